import { metaAttributes, type Parameter, parameters } from './parameters.ts';
import {
  byKind,
  byName,
  choice,
  entries,
  instanceName,
  type Located,
  line,
  list,
  located,
  made,
  mapping,
  named,
  needed,
  oneOrMore,
  optional,
  optionalList,
  path,
  type Read,
  resourceName,
  type Shape,
  text,
  time,
  wholeNumber,
  yes,
} from './shape.ts';

/** A service from kp2pcm.yaml. It either moves with the VIPs of an instance or runs on every node. */
export interface Service {
  readonly name: Located<string>;
  readonly what: ServiceKind;
  readonly place: ServicePlace;
  readonly parameters: readonly Parameter[];
  readonly operations: readonly ServiceOperation[];
  readonly meta: readonly Parameter[];
}

export type ServicePlace =
  | {
      readonly kind: 'follows';
      /** The name of the vrrp_instance or vrrp_sync_group that the service follows. */
      readonly instance: Located<string>;
      /**
       * Whether the service starts before or after the VIPs. An NFS service has resources on both sides of the VIPs.
       */
      readonly start: 'before' | 'after';
    }
  | {
      readonly kind: 'clone';
      readonly after: readonly Located<string>[];
      readonly neededBy: readonly NeededBy[];
    };

/**
 * An instance that depends on a cloned service. It prefers nodes where the service runs by `score`, or requires such a
 * node if the score is INFINITY.
 */
export interface NeededBy {
  readonly instance: Located<string>;
  readonly score: number | 'INFINITY';
}

export type ServiceKind =
  | { readonly kind: 'agent'; readonly agent: Located<string> }
  | { readonly kind: 'nginx'; readonly nginx: NginxService }
  | { readonly kind: 'filesystem'; readonly filesystem: MountedFilesystem }
  | { readonly kind: 'nfs'; readonly nfs: NfsService }
  | { readonly kind: 'ganesha'; readonly ganesha: GaneshaService };

export type NginxService = Read<typeof nginx>;
export type MountedFilesystem = Read<typeof filesystem>;
export type NfsService = Read<typeof nfs>;
export type GaneshaService = Read<typeof ganesha>;
export type NfsExport = NfsService['exports'][number];

export interface ServiceOperation {
  readonly name: 'monitor' | 'start' | 'stop';
  readonly interval?: string;
  readonly timeout?: string;
  readonly onFail?: string;
  /** The value of OCF_CHECK_LEVEL, which selects a more thorough monitor operation. */
  readonly checkLevel?: number;
}

const filesystem = named(
  'filesystem',
  'A file system',
  mapping({
    device: needed(line, 'The block device, or another source that mount(8) accepts.'),
    directory: needed(path, 'The mount point.'),
    type: needed(line, 'The type of the file system.'),
    options: optional(line, 'Options of mount(8).'),
  }),
);

const nfsExport = named(
  'export',
  'An export',
  mapping({
    directory: needed(path, 'The exported directory.'),
    clients: needed(line, 'The clients that may mount it, as in exports(5): `10.0.0.0/24`, `*`.'),
    options: optional(line, 'Options of exports(5).'),
    fsid: optional(
      located(text({ takes: 'a number or a UUID', pattern: /^[0-9A-Fa-f-]+$/, numbers: true })),
      'The ID by which clients recognise the export. It is the same on all nodes. The default is a unique number, usually the position in the list.',
    ),
  }),
);

const nfs = named(
  'nfs',
  'An NFS server',
  mapping({
    filesystem: optional(
      filesystem,
      'The file system to mount before the server starts. Omit this key if the data is on every node.',
    ),
    state: optional(
      path,
      'The directory in which the server stores the locks of its clients. The default is `nfsinfo` in the directory of the file system.',
    ),
    exports: needed(list(nfsExport), 'The exports, in this order.'),
  }),
);

const ganesha = named(
  'ganesha',
  'An NFS-Ganesha server',
  mapping({
    filesystem: optional(
      filesystem,
      'The file system to mount before the VIPs start. Omit this key if the data is on every node.',
    ),
    state: optional(
      path,
      'The directory in which the server records its clients, so that they keep their locks after a failover. The default is `ganesha` in the directory of the file system.',
    ),
  }),
);

const nginx = named(
  'nginx',
  'An nginx server',
  mapping({
    configuration: optional(path, 'The configuration file. The default is /etc/nginx/nginx.conf.'),
    status: optional(line, 'The URL of a status page, which is checked every 30 s.'),
    program: optional(path, 'The nginx executable. The default is /usr/sbin/nginx.'),
  }),
);

const operation = named(
  'operation',
  'An operation',
  mapping({
    interval: optional(time, 'How often a monitor operation runs.'),
    timeout: optional(time, 'How long the operation may take.'),
    'on-fail': optional(
      choice(['ignore', 'block', 'stop', 'restart', 'standby', 'fence']),
      'What the cluster does if the operation fails.',
    ),
    'check-level': optional(
      wholeNumber(0, 100),
      'How thorough the monitor is (OCF_CHECK_LEVEL), if the agent has several levels.',
    ),
  }),
);

const operationNamed = (name: ServiceOperation['name']): Shape<ServiceOperation> =>
  made(operation, ({ 'on-fail': onFail, 'check-level': checkLevel, ...times }) => ({
    name,
    ...times,
    ...(onFail && { onFail }),
    ...(checkLevel !== undefined && { checkLevel }),
  }));

const { scalar: oneMonitor, list: monitors } = oneOrMore(operationNamed('monitor'));

/** The shape of the `operations` key of a service. */
const operations: Shape<readonly ServiceOperation[]> = named(
  'operations',
  'The operations',
  made(
    mapping({
      monitor: optionalList(
        byKind({ mapping: oneMonitor, list: monitors }),
        'One monitor operation, or a list of several with different intervals.',
      ),
      start: optional(operationNamed('start'), 'The start operation.'),
      stop: optional(operationNamed('stop'), 'The stop operation.'),
    }),
    ({ monitor, start, stop }) => [...monitor, ...(start ? [start] : []), ...(stop ? [stop] : [])],
  ),
);

const instance = located(text(instanceName));
const weight = wholeNumber(1, 253, 'INFINITY');
const neededAlways = made(instance, (name): NeededBy => ({ instance: name, score: 'INFINITY' }));

const shape = mapping(
  {
    follows: optional(
      instance,
      'The vrrp_instance or vrrp_sync_group whose VIPs the service moves with. The service becomes a member of their resource group.',
    ),
    clone: optional(yes, 'The service runs on every node.'),
    agent: optional(
      located(
        text({
          takes: 'an agent such as ocf:heartbeat:apache or systemd:httpd',
          pattern: /^[A-Za-z0-9_]+:[A-Za-z0-9_.@:-]+$/,
        }),
      ),
      'The resource agent, with its class.',
    ),
    nginx: optional(nginx, 'An nginx server, with the agent `ocf:heartbeat:nginx`.'),
    filesystem: optional(filesystem, 'A file system that is mounted on the node that holds the VIPs.'),
    nfs: optional(
      nfs,
      'A kernel NFS server. The file system, the server and the exports start before the VIPs.',
    ),
    ganesha: optional(
      ganesha,
      'An NFS-Ganesha server, which starts after the VIPs and stops before them. Its exports are defined in /etc/ganesha/ganesha.conf.',
    ),
    start: optional(
      choice(['before', 'after']),
      'Whether the service starts before or after the VIPs. The default is `before` for a file system and `after` for other services.',
    ),
    after: optionalList(
      byKind(oneOrMore(instance)),
      'Clones and instances that start before this clone if they start at the same time.',
    ),
    'needed-by': optionalList(
      byKind({
        ...oneOrMore(neededAlways),
        mapping: entries(instanceName, weight, (name, score): NeededBy => ({ instance: name, score })),
      }),
      'Instances that may run only on nodes where this clone runs. Alternatively, map each instance to a weight, which is added to the score of every node where the clone runs.',
    ),
    parameters: optionalList(parameters, "The agent's parameters."),
    operations: optionalList(operations, 'Intervals and timeouts of the monitor, start and stop operations.'),
    meta: optionalList(
      metaAttributes,
      'Meta attributes of the resource, such as `migration-threshold` or `resource-stickiness`.',
    ),
  },
  {
    oneOf: [
      ['follows', 'clone'],
      ['agent', 'nginx', 'filesystem', 'nfs', 'ganesha'],
    ],
    excludes: {
      clone: ['start', 'filesystem', 'nfs', 'ganesha'],
      follows: ['after', 'needed-by'],
      nfs: ['start', 'parameters', 'operations', 'meta'],
      ganesha: ['start', 'parameters', 'operations', 'meta'],
    },
  },
);

const service = made(shape, (read): Omit<Service, 'name'> | undefined => {
  const { agent, nginx: web, filesystem: disk, nfs: server, ganesha: user } = read;
  const { follows, start, after, 'needed-by': neededBy } = read;
  const what: ServiceKind | undefined =
    (agent && { kind: 'agent', agent }) ??
    (web && { kind: 'nginx', nginx: web }) ??
    (disk && { kind: 'filesystem', filesystem: disk }) ??
    (server && { kind: 'nfs', nfs: server }) ??
    (user && { kind: 'ganesha', ganesha: user });
  const place: ServicePlace = follows
    ? { kind: 'follows', instance: follows, start: start ?? (disk || server || user ? 'before' : 'after') }
    : { kind: 'clone', after, neededBy };
  return what && { what, place, parameters: read.parameters, operations: read.operations, meta: read.meta };
});

/** The shape of the `services` key, which maps user-chosen names to services. */
export const services: Shape<readonly Service[]> = byName(
  resourceName,
  named('service', 'A service', service),
);
