import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { mostLinks } from '../../cluster/cluster-nodes.ts';
import type { Companion } from '../../companion/companion.ts';
import { companionFindings } from '../../companion/findings.ts';
import type { Parameter } from '../../companion/parameters.ts';
import type { Service } from '../../companion/services.ts';
import type { Located } from '../../companion/shape.ts';
import { addressKey, parseIpAddress } from '../../keepalived/words/ip-address.ts';
import type { PlanNode, Primitive } from '../../plan/plan.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { findGroupByName } from '../model/named-groups.ts';
import { dataAgents, sharedTypes, systemdUnit } from '../model/placed-service.ts';
import { buildResources, fsidsTwice } from './service-resources.ts';

/**
 * Circles of names that wait for each other, each with its steps from one name back to it. A name is in one circle at most:
 * the next one is found when the first is fixed.
 *
 * @param waits each name with those that it waits for, and the places that say so
 */
export function circlesIn(waits: ReadonlyMap<string, readonly Located<string>[]>): Located<string>[][] {
  const circles: Located<string>[][] = [];
  const told = new Set<string>();
  const done = new Set<string>();
  const visit = (name: string, names: readonly string[], way: readonly Located<string>[]) => {
    if (names.includes(name)) {
      const circle = way.slice(names.indexOf(name));
      if (!circle.some(({ value }) => told.has(value))) circles.push(circle);
      for (const { value } of circle) told.add(value);
    } else if (!done.has(name)) {
      for (const step of waits.get(name) ?? []) visit(step.value, [...names, name], [...way, step]);
      done.add(name);
    }
  };
  for (const name of waits.keys()) visit(name, [], []);
  return circles;
}

/** Addresses of nodes in the companion file that pcs does not use for links. */
export function checkLinks({ nodes: told }: Companion, nodes: readonly PlanNode[]): Diagnostic[] {
  const links = Math.min(...nodes.map(({ addresses }) => addresses.length));
  const short = nodes.find(({ addresses }) => addresses.length <= links)?.name ?? '';
  const seen = new Map<string, string>();
  return told.flatMap(({ name, addresses }) =>
    addresses.flatMap(({ value, at }, index) => {
      const parsed = parseIpAddress(value);
      // Names are compared as written.
      const key = parsed ? addressKey(parsed) : value;
      const other = seen.get(key);
      seen.set(key, name.value);
      const across = nodes
        .map((node) => ({ name: node.name, address: parseIpAddress(node.addresses[index] ?? '') }))
        .find(({ address }) => address?.family !== parsed?.family);
      const refusal =
        other !== undefined
          ? `${value} is already an address of ${other}`
          : index >= mostLinks
            ? `${name.value} has more than ${mostLinks} addresses`
            : index < links && parsed && across?.address
              ? `${value} and ${across.address.text} of ${across.name} are not both IPv4 or both IPv6`
              : undefined;
      if (refusal !== undefined) return report(companionFindings.noLink, { summary: refusal, at });
      if (index < links) return [];
      const has = ['no known address', 'one address at most'][links] ?? `${links} addresses at most`;
      return report(companionFindings.linkUnused, {
        summary: `${value} of ${name.value} is not used as a link: ${short} has ${has}`,
        at,
        help: `give ${short} an address on that network too`,
      });
    }),
  );
}

/** Something that only one resource of the cluster can use. */
interface Use {
  /** What the message says about the first service, after its name. */
  readonly words: string;
  /** Equal for all that use the same thing, if the words are not. */
  readonly key?: string;
  readonly detail?: string;
  readonly help: string;
  /** Services that move together may share it. */
  readonly onlyApart?: true;
}

/** Services that use what another one uses already: on one node they conflict, on two nodes they may destroy data. */
function usedTwice(services: readonly Service[], groups: readonly MovingGroup[]): Diagnostic[] {
  const known = new Map<string, Service>();
  return services.flatMap((service) => {
    // Without the name, which is part of each placeholder of a secret.
    const nameless = { ...service, name: { ...service.name, value: '' } };
    const uses = buildResources(nameless, [], '').primitives.flatMap(usesOf);
    const found = uses.flatMap(({ words, key = words, detail, help, onlyApart }) => {
      const first = known.get(key);
      if (!first || (onlyApart && moveTogether(first, service, groups))) return [];
      return report(key.startsWith('unit ') ? companionFindings.unitTwice : companionFindings.usedTwice, {
        summary: `${first.name.value} already ${words}`,
        detail,
        at: placeOf(service),
        notes: [{ text: 'the first service is here', at: placeOf(first) }],
        help,
      });
    });
    for (const { words, key = words } of uses) if (!known.has(key)) known.set(key, service);
    return found.slice(0, 1);
  });
}

function moveTogether({ place }: Service, { place: other }: Service, groups: readonly MovingGroup[]) {
  if (place.kind !== 'follows' || other.kind !== 'follows') return false;
  return findGroupByName(groups, place.instance.value) === findGroupByName(groups, other.instance.value);
}

function placeOf({ name, what }: Service) {
  return what.kind === 'agent' ? what.agent.at : name.at;
}

const oneClone = 'merge them into one service with clone: true, and list every instance under needed-by';

function usesOf({ agent, attributes }: Primitive): Use[] {
  const unit = systemdUnit(agent);
  return [
    unit === undefined ? [] : { key: `unit ${unit}`, words: `runs ${agent}`, help: oneClone },
    serverOf(unit === undefined ? agent : `unit ${unit}`, attributes),
    agent === 'ocf:heartbeat:Filesystem' ? mountUses(attributes) : dataUse(agent, attributes),
  ].flat();
}

/** Apache's configuration in the packages of distributions, as their units use it. */
const usualApache = /^\/etc\/(?:httpd\/conf\/httpd|apache2\/(?:apache2|httpd))\.conf$/;

/** A server that mistakes another one for itself because of the same pid file; for NFS, a node has only one. */
function serverOf(program: string, { configfile = '' }: Primitive['attributes']): Use | [] {
  if (/^(?:ocf:heartbeat:nfsserver|unit nfs-(?:(?:kernel-)?server|ganesha))$/.test(program))
    return {
      words: 'runs the NFS server',
      detail:
        'A node can run only one NFS server. If both services run on one node, stopping either of them also stops the server for the clients of the other.',
      help: 'list all exports of VIPs that move together in one `nfs`. To serve NFS from several nodes at once, run the server on every node, as in docs/companion.md, and give each instance its own file system and exports',
    };
  const isNginx = /^(?:ocf:heartbeat:|unit )nginx$/.test(program);
  if (!isNginx && !/^(?:ocf:heartbeat:apache|unit (?:httpd|apache2))$/.test(program)) return [];
  const usual = isNginx ? configfile || '/etc/nginx/nginx.conf' : configfile.replace(usualApache, '');
  const server = `${isNginx ? 'nginx' : 'Apache'} with ${usual || 'its default configuration'}`;
  return {
    words: `runs ${server}`,
    detail:
      'If both services run on one node, each treats the other’s processes as its own, and stops them when it stops.',
    help: `${oneClone}. Or give each service its own configuration, with its own PID file and addresses`,
  };
}

/** A disk may be mounted twice on one node, but not on two nodes; a directory can have only one file system. */
function mountUses({
  device = '',
  directory = '',
  fstype = '',
  options = '',
}: Primitive['attributes']): Use[] {
  const isDisk = !sharedTypes.test(fstype) && !/(?:^|,)r?bind(?:,|$)/.test(options);
  const disk: Use = {
    words: `mounts ${device}`,
    detail:
      'The services follow different instances, whose VIPs may be on different nodes. A file system is destroyed if two nodes mount it at once.',
    help: 'give each instance its own disk. Or put the instances into one vrrp_sync_group, so that they move together, and mount the disk once',
    onlyApart: true,
  };
  const mounted: Use = {
    words: `mounts a file system at ${directory.replace(/(?<=.)\/+$/, '')}`,
    detail:
      'If both services run on one node, the second counts as already mounted, and stopping either of them unmounts the directory.',
    help: 'give each service its own directory',
  };
  return isDisk ? [disk, mounted] : [mounted];
}

/** Databases, volume groups, virtual machines: with the same parameters it is the same one. */
function dataUse(agent: string, attributes: Primitive['attributes']): Use | [] {
  if (!dataAgents.test(agent) || agent === 'ocf:heartbeat:nfsserver') return [];
  return {
    key: JSON.stringify([agent, Object.entries(attributes).sort()]),
    words: `runs ${agent} with the same parameters`,
    detail: 'Both services would open the same data, possibly on two nodes at once, which would destroy it.',
    help: 'keep only one of the services, or point their parameters at different data',
  };
}

/** Services of the companion file that the cluster cannot run as written. */
export function checkServices({ services }: Companion, groups: readonly MovingGroup[]): Diagnostic[] {
  const used = usedTwice(services, groups);
  return [
    ...used,
    // Two NFS servers are refused anyway, and both number their exports from 1.
    ...(used.length === 0 ? fsidsTwice(services) : []),
    ...waitingInCircles(services),
    ...services.flatMap(refusedAgent),
  ];
}

/** The scheduler calls such a transition invalid, and starts none of them (Pacemaker 2.1.5). */
function waitingInCircles(services: readonly Service[]): Diagnostic[] {
  const waits = new Map(
    services.map(({ name, place }) => [name.value, place.kind === 'clone' ? place.after : []]),
  );
  return circlesIn(waits).map((circle) => {
    const names = circle.map(({ value }) => value);
    return report(companionFindings.waitsInCircle, {
      summary:
        names.length === 1
          ? `${names[0]} starts after itself`
          : `services start after each other in a circle: ${[names.at(-1), ...names].join(' after ')}`,
      detail: 'None of them would ever start.',
      at: circle[0]?.at,
      notes: circle.slice(1).map(({ value, at }) => ({ text: `after ${value}`, at })),
      help: 'remove one of these entries',
    });
  });
}

/**
 * Agents that need promotion: their metadata has the action promote (resource-agents 4.12,
 * Pacemaker 2.1.5); drbd and pgsqlms are from other projects, and their documentation says the same.
 */
const promoted =
  /^ocf:(?:linbit:drbd|pacemaker:Stateful|heartbeat:(?:drbd|galera|mariadb|redis|mpathpersist|sg_persist|rabbitmq-server-ha|conntrackd|Stateful|pgsqlms))$/;

/** Those that also run without replication, and the parameters that enable it. */
function replicates(agent: string, { name, value }: Parameter): boolean {
  return (
    (agent === 'ocf:heartbeat:pgsql' && name === 'rep_mode' && (value === 'sync' || value === 'async')) ||
    (agent === 'ocf:heartbeat:mysql' && (name === 'replication_user' || name === 'replication_passwd'))
  );
}

function refusedAgent({ what, parameters }: Service): Diagnostic | [] {
  if (what.kind !== 'agent') return [];
  const { value: agent, at } = what.agent;
  const [first] = parameters;
  if (systemdUnit(agent) !== undefined && first)
    return report(companionFindings.unitHasParameters, {
      summary: `${agent} takes no parameters, so ${first.name} cannot be set`,
      at: first.at,
      help: 'put the setting into the unit or a drop-in on every node, or use an OCF agent that has such a parameter',
    });
  if (!promoted.test(agent) && !parameters.some((parameter) => replicates(agent, parameter))) return [];
  const name = agent.replace(/^.*:/, '');
  return report(companionFindings.needsPromotion, {
    summary: `${agent} must be promoted, which kp2pcm does not do`,
    detail: 'As a member of a resource group or as a plain clone, it would start but never be promoted.',
    at,
    help: `create the resource in the cluster before the migration (pcs resource create ${name} ${agent} … promotable). Let the instance follow it with \`follows: ${name}-clone\` under \`instances\`. Services that follow the instance then start after the promotion`,
  });
}
