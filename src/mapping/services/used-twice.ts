import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { companionFindings } from '../../companion/findings.ts';
import type { Service } from '../../companion/service-shape.ts';
import type { Primitive } from '../../plan/plan.ts';
import type { MovingGroup } from '../addresses/moving-group.ts';
import { groupNamed } from './companion-names.ts';
import { dataAgents, sharedTypes } from './data-agents.ts';
import { buildResources } from './service-resources.ts';
import { systemdUnit } from './unit-names.ts';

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
export function usedTwice(services: readonly Service[], groups: readonly MovingGroup[]): Diagnostic[] {
  const known = new Map<string, Service>();
  return services.flatMap((service) => {
    // Without the name, which is part of each placeholder of a secret.
    const nameless = { ...service, name: { ...service.name, value: '' } };
    const uses = buildResources(nameless, [], '').primitives.flatMap(usesOf);
    const found = uses.flatMap(({ words, key = words, detail, help, onlyApart }) => {
      const first = known.get(key);
      if (!first || (onlyApart && moveTogether(first, service, groups))) return [];
      return report(key.startsWith('unit ') ? companionFindings.unitTwice : companionFindings.usedTwice, {
        summary: `${first.name.value} ${words} already`,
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
  return groupNamed(groups, place.instance.value) === groupNamed(groups, other.instance.value);
}

function placeOf({ name, what }: Service) {
  return what.kind === 'agent' ? what.agent.at : name.at;
}

const oneClone = 'merge them into one service: clone: true, and needed-by with every instance';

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
        'A node has only one. If both services run on one node, the first to stop ends the NFS server for the clients of the other.',
      help: 'list the exports of addresses that move together in one `nfs`. For NFS on several nodes at once, run the server on every node, as in docs/companion.md, and give each instance its own file system and exports',
    };
  const isNginx = /^(?:ocf:heartbeat:|unit )nginx$/.test(program);
  if (!isNginx && !/^(?:ocf:heartbeat:apache|unit (?:httpd|apache2))$/.test(program)) return [];
  const usual = isNginx ? configfile || '/etc/nginx/nginx.conf' : configfile.replace(usualApache, '');
  const server = `${isNginx ? 'nginx' : 'Apache'} with ${usual || 'its usual configuration'}`;
  return {
    words: `runs ${server}`,
    detail:
      'If both services run on one node, each treats the other’s processes as its own, and stops them when it stops.',
    help: `${oneClone}; or give each its own configuration, with its own pid file and addresses`,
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
      'The services follow different instances, whose addresses may be on different nodes. A file system that two nodes mount at once is destroyed.',
    help: 'give each instance its own disk; or put the instances into one vrrp_sync_group, so that they move together, and mount the disk once',
    onlyApart: true,
  };
  const mounted: Use = {
    words: `mounts something at ${directory.replace(/(?<=.)\/+$/, '')}`,
    detail:
      'If both services run on one node, the second is considered mounted, and the first to stop unmounts it.',
    help: 'give each its own directory',
  };
  return isDisk ? [disk, mounted] : [mounted];
}

/** Databases, volume groups, virtual machines: with the same parameters it is the same one. */
function dataUse(agent: string, attributes: Primitive['attributes']): Use | [] {
  if (!dataAgents.test(agent) || agent === 'ocf:heartbeat:nfsserver') return [];
  return {
    key: JSON.stringify([agent, Object.entries(attributes).sort()]),
    words: `runs ${agent} with the same parameters`,
    detail: 'Both would open the same data, possibly on two nodes at once, which destroys it.',
    help: 'keep one of them, or set different data in their parameters',
  };
}
