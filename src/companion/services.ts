import { metaAttributes, type Parameter, parameters } from './parameters.ts';
import {
  acceptSingleItemOrList,
  chooseValidatorByYamlType,
  createDictionaryValidator,
  createEnumValidator,
  createIntegerValidator,
  createListValidator,
  createStringValidator,
  createValidatorForMappingWithFixedKeys,
  createValidatorForObjectsKeyedByName,
  defineNamedJsonSchema,
  defineNamedMapping,
  defineOptionalYamlKey,
  defineOptionalYamlListKey,
  defineRequiredYamlKey,
  instanceName,
  type Located,
  line,
  mapValidatorResult,
  path,
  resourceName,
  time,
  type Validator,
  type ValidatorResult,
  wrapValidatorToRecordSourcePosition,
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
      /** The name of the vrrp_instance or vrrp_sync_group whose VIPs this service moves with in a failover. */
      readonly instance: Located<string>;
      /**
       * Whether the service starts before or after the VIPs. An NFS service is split: some of its resources start
       * before the VIPs, and the rest after them.
       */
      readonly start: 'before' | 'after';
    }
  | {
      readonly kind: 'clone';
      readonly after: readonly Located<string>[];
      readonly neededBy: readonly NeededBy[];
    };

/**
 * An entry under `needed-by` in kp2pcm.yaml: a VRRP instance that needs a cloned service, such as haproxy. The VIPs of
 * the instance gain `score` on each node where the service is running.
 * With INFINITY, the VIPs are down if no node runs the service.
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

export type NginxService = ValidatorResult<typeof nginx>;
export type MountedFilesystem = ValidatorResult<typeof filesystem>;
export type NfsService = ValidatorResult<typeof nfs>;
export type GaneshaService = ValidatorResult<typeof ganesha>;
export type NfsExport = NfsService['exports'][number];

export interface ServiceOperation {
  readonly name: 'monitor' | 'start' | 'stop';
  readonly interval?: string;
  readonly timeout?: string;
  readonly onFail?: string;
  /** The value of OCF_CHECK_LEVEL, which selects a more thorough monitor operation. */
  readonly checkLevel?: number;
}

const filesystem = defineNamedMapping('filesystem', 'A file system', {
  device: defineRequiredYamlKey(line, 'The block device, or another source that mount(8) accepts.'),
  directory: defineRequiredYamlKey(path, 'The mount point.'),
  type: defineRequiredYamlKey(line, 'The type of the file system.'),
  options: defineOptionalYamlKey(line, 'Options of mount(8).'),
});

const nfsExport = defineNamedMapping('export', 'An export', {
  directory: defineRequiredYamlKey(path, 'The exported directory.'),
  clients: defineRequiredYamlKey(
    line,
    'The clients that may mount it, as in exports(5): `10.0.0.0/24`, `*`.',
  ),
  options: defineOptionalYamlKey(line, 'Options of exports(5).'),
  fsid: defineOptionalYamlKey(
    wrapValidatorToRecordSourcePosition(
      createStringValidator({ takes: 'a number or a UUID', pattern: /^[0-9A-Fa-f-]+$/, numbers: true }),
    ),
    'The ID by which clients recognise the export. It is the same on all nodes. The default is a unique number, usually the position in the list.',
  ),
});

const nfs = defineNamedMapping('nfs', 'An NFS server', {
  filesystem: defineOptionalYamlKey(
    filesystem,
    'The file system to mount before the server starts. Omit this key if the data is on every node.',
  ),
  state: defineOptionalYamlKey(
    path,
    'The directory in which the server stores the locks of its clients. The default is `nfsinfo` in the directory of the file system.',
  ),
  exports: defineRequiredYamlKey(createListValidator(nfsExport), 'The exports, in this order.'),
});

const ganesha = defineNamedMapping('ganesha', 'An NFS-Ganesha server', {
  filesystem: defineOptionalYamlKey(
    filesystem,
    'The file system to mount before the VIPs start. Omit this key if the data is on every node.',
  ),
  state: defineOptionalYamlKey(
    path,
    'The directory in which the server records its clients, so that they keep their locks after a ' +
      'failover. The default is `ganesha` in the directory of the file system.',
  ),
});

const nginx = defineNamedMapping('nginx', 'An nginx server', {
  configuration: defineOptionalYamlKey(path, 'The configuration file. The default is /etc/nginx/nginx.conf.'),
  status: defineOptionalYamlKey(line, 'The URL of a status page, which is checked every 30 s.'),
  program: defineOptionalYamlKey(path, 'The nginx executable. The default is /usr/sbin/nginx.'),
});

export const operation = defineNamedMapping('operation', 'An operation', {
  interval: defineOptionalYamlKey(time, 'How often a monitor operation runs.'),
  timeout: defineOptionalYamlKey(time, 'How long the operation may take.'),
  'on-fail': defineOptionalYamlKey(
    createEnumValidator(['ignore', 'block', 'stop', 'restart', 'standby', 'fence']),
    'What the cluster does if the operation fails.',
  ),
  'check-level': defineOptionalYamlKey(
    createIntegerValidator(0, 100),
    'How thorough the monitor is (OCF_CHECK_LEVEL), if the agent has several levels.',
  ),
});

const createResourceOperationValidator = (name: ServiceOperation['name']): Validator<ServiceOperation> =>
  mapValidatorResult(operation, ({ 'on-fail': onFail, 'check-level': checkLevel, ...times }) => ({
    name,
    ...times,
    ...(onFail && { onFail }),
    ...(checkLevel !== undefined && { checkLevel }),
  }));

const { scalar: oneMonitor, list: monitors } = acceptSingleItemOrList(
  createResourceOperationValidator('monitor'),
);

/** The schema of the `operations` key of a service in kp2pcm.yaml. */
const operations: Validator<readonly ServiceOperation[]> = defineNamedJsonSchema(
  'operations',
  'The operations',
  mapValidatorResult(
    createValidatorForMappingWithFixedKeys({
      monitor: defineOptionalYamlListKey(
        chooseValidatorByYamlType({ mapping: oneMonitor, list: monitors }),
        'One monitor operation, or a list of several with different intervals.',
      ),
      start: defineOptionalYamlKey(createResourceOperationValidator('start'), 'The start operation.'),
      stop: defineOptionalYamlKey(createResourceOperationValidator('stop'), 'The stop operation.'),
    }),
    ({ monitor, start, stop }) => [...monitor, ...(start ? [start] : []), ...(stop ? [stop] : [])],
  ),
);

const instance = wrapValidatorToRecordSourcePosition(createStringValidator(instanceName));
const weight = createIntegerValidator(1, 253, 'INFINITY');
const neededAlways = mapValidatorResult(
  instance,
  (name): NeededBy => ({ instance: name, score: 'INFINITY' }),
);

const serviceKeysValidator = createValidatorForMappingWithFixedKeys(
  {
    follows: defineOptionalYamlKey(
      instance,
      'The vrrp_instance or vrrp_sync_group whose VIPs the service moves with. The service becomes a member of their resource group.',
    ),
    clone: defineOptionalYamlKey(yes, 'The service runs on every node.'),
    agent: defineOptionalYamlKey(
      wrapValidatorToRecordSourcePosition(
        mapValidatorResult(
          createStringValidator({
            takes: 'an agent such as ocf:heartbeat:apache or systemd:httpd',
            pattern: /^[A-Za-z0-9_]+:[A-Za-z0-9_.@:-]+$/,
          }),
          // A unit has one spelling, without the suffix. With it, Pacemaker up to 2.1.9, and 3.0.0, looks for its drop-in
          // in NAME.service.service.d (lib/services/systemd.c), and a shutdown hangs until the stop times out.
          (agent) => agent.replace(/^(systemd:.+)\.service$/, '$1'),
        ),
      ),
      'The resource agent, with its class.',
    ),
    nginx: defineOptionalYamlKey(
      nginx,
      'An nginx server, with the agent `ocf:heartbeat:nginx` in a wrapper of kp2pcm.',
    ),
    filesystem: defineOptionalYamlKey(
      filesystem,
      'A file system that is mounted on the node that holds the VIPs.',
    ),
    nfs: defineOptionalYamlKey(
      nfs,
      'A kernel NFS server. The file system, the server and the exports start before the VIPs.',
    ),
    ganesha: defineOptionalYamlKey(
      ganesha,
      'An NFS-Ganesha server, which starts after the VIPs and stops before them. Its exports are defined in /etc/ganesha/ganesha.conf.',
    ),
    start: defineOptionalYamlKey(
      createEnumValidator(['before', 'after']),
      'Whether the service starts before or after the VIPs. The default is `before` for a file system and `after` for other services.',
    ),
    after: defineOptionalYamlListKey(
      chooseValidatorByYamlType(acceptSingleItemOrList(instance)),
      'Clones and instances that start before this clone if they start at the same time.',
    ),
    'needed-by': defineOptionalYamlListKey(
      chooseValidatorByYamlType({
        ...acceptSingleItemOrList(neededAlways),
        mapping: createDictionaryValidator(
          instanceName,
          weight,
          (name, score): NeededBy => ({ instance: name, score }),
        ),
      }),
      'Instances that may run only on nodes where this clone runs. ' +
        'Alternatively, map each instance to a weight, so that it also stays up if no node runs the clone. ' +
        'As in Keepalived, a weight moves nothing with nopreempt, or unless it exceeds the difference of the priorities.',
    ),
    parameters: defineOptionalYamlListKey(parameters, "The agent's parameters."),
    operations: defineOptionalYamlListKey(
      operations,
      'Intervals and timeouts of the monitor, start and stop operations.',
    ),
    meta: defineOptionalYamlListKey(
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

const service = mapValidatorResult(serviceKeysValidator, (settings): Omit<Service, 'name'> | undefined => {
  const { agent, nginx: web, filesystem: disk, nfs: server, ganesha: ganeshaServer } = settings;
  const { follows, start, after, 'needed-by': neededBy } = settings;
  const what: ServiceKind | undefined =
    (agent && { kind: 'agent', agent }) ??
    (web && { kind: 'nginx', nginx: web }) ??
    (disk && { kind: 'filesystem', filesystem: disk }) ??
    (server && { kind: 'nfs', nfs: server }) ??
    (ganeshaServer && { kind: 'ganesha', ganesha: ganeshaServer });
  const place: ServicePlace = follows
    ? {
        kind: 'follows',
        instance: follows,
        start: start ?? (disk || server || ganeshaServer ? 'before' : 'after'),
      }
    : { kind: 'clone', after, neededBy };
  return (
    what && {
      what,
      place,
      parameters: settings.parameters,
      operations: settings.operations,
      meta: settings.meta,
    }
  );
});

/** The schema of the `services` key of kp2pcm.yaml, which maps user-chosen names to services. */
export const services: Validator<readonly Service[]> = createValidatorForObjectsKeyedByName(
  resourceName,
  defineNamedJsonSchema('service', 'A service', service),
);
