import { type Diagnostic, report, type Span } from '../../../grammar/source/diagnostic.ts';
import type { NeededBy, Service } from '../../companion/services.ts';
import { unitsOfAgent } from '../../keepalived/services/service-idioms.ts';
import type { Origin, PlanBody } from '../../plan/plan.ts';
import { spanOfPlace } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from './moving-group.ts';
import { findGroupByName, groupDependentsByResourceGroup } from './named-groups.ts';

function unitsOfService({ what }: Service): string[] {
  if (what.kind === 'filesystem') return [];
  const names = { nfs: 'nfsserver', ganesha: 'nfs-ganesha', nginx: 'nginx' };
  return unitsOfAgent(what.kind === 'agent' ? what.agent.value : names[what.kind]);
}

/** The unit of a systemd agent; each instance of a template is a separate unit. */
export function systemdUnit(agent: string): string | undefined {
  return /^(?:systemd|service):(.+?)(?:\.service)?$/.exec(agent)?.[1];
}

/** How to disable the start at boot of a unit that the cluster runs, without stopping it now. */
export function notAtBoot(unit: string, nodes: string): string {
  const [, version, cluster] = /^postgresql@([\d.]+)-(.+?)(?:\.service)?$/.exec(unit) ?? [];
  return version === undefined
    ? `run \`systemctl disable ${unit}\` on ${nodes}, without --now`
    : // A generator enables it again at each boot.
      `replace \`auto\` with \`manual\` in \`/etc/postgresql/${version}/${cluster}/start.conf\` on ${nodes}`;
}

/**
 * Units of Debian and Ubuntu that run /bin/true and always stay active, each with an instance of the template that
 * does the work. Other distributions have a service of the same name.
 */
const wrappers: ReadonlyMap<string, string> = new Map([
  ['postgresql', 'postgresql@15-main'],
  ['postfix', 'postfix@-'],
  ['openvpn', 'openvpn@NAME'],
]);

/** Services of the plan whose failure Pacemaker may not notice. */
export function reportUnitsWithoutProcess({ resources }: PlanBody): Diagnostic[] {
  return resources.flatMap((resource) => {
    const agent = resource.kind === 'primitive' ? resource.agent : '';
    const [, unit = ''] = /^systemd:(.+?)(?:\.service)?$/.exec(agent) ?? [];
    const instance = wrappers.get(unit);
    if (instance === undefined) return [];
    return report(pacemakerFindings.unitWithoutProcess, {
      summary: `on Debian and Ubuntu the unit ${unit} never fails`,
      detail: `This unit only runs /bin/true. The real service is an instance such as ${instance}, and Pacemaker would not notice if it stopped.`,
      at: spanOfPlace(resource.origin.from[0]),
      help: `find the running instance with systemctl list-units '${unit}@*'. Use it in the check, as in systemctl is-active ${instance}, or as the agent in kp2pcm.yaml`,
    });
  });
}

/** A service that the cluster runs: one of kp2pcm.yaml, or one that --manage-services has found. */
export interface PlacedService extends Service {
  /** By which checks and notify scripts name it. */
  readonly units: readonly string[];
  /** The group that it follows. Undefined for a clone, and if the instance does not exist. */
  readonly home?: MovingGroup | undefined;
  /** The groups that need a clone. */
  readonly needing: readonly (NeededBy & { readonly group: MovingGroup })[];
  /** Of --manage-services. Stored plans, the scripts and verify know such a service by the rule of its origin. */
  readonly found?: { readonly unit: string; readonly nodes: readonly string[]; readonly origin: Origin };
}

/** A service of kp2pcm.yaml with its groups. Members of a sync group with the same score share one colocation. */
export function placeService(service: Service, groups: readonly MovingGroup[]): PlacedService {
  const { place } = service;
  const needing = groupDependentsByResourceGroup(place.kind === 'clone' ? place.neededBy : [], groups);
  return {
    ...service,
    units: unitsOfService(service),
    home: place.kind === 'follows' ? findGroupByName(groups, place.instance.value) : undefined,
    needing: needing.map(({ group, needed: [first] }) => ({ ...first, group })),
  };
}

/** What kp2pcm.yaml would say of a unit, besides its place and its operations. */
export function foundUnit(id: string, at: Span, found: NonNullable<PlacedService['found']>) {
  const what = { kind: 'agent', agent: { value: `systemd:${found.unit}`, at } } as const;
  return { name: { value: id, at }, what, parameters: [], meta: [], units: [found.unit], found };
}

/**
 * Where a service runs, seen from a group; the group with which it moves (for a clone the same group); and the score with
 * which the group needs a clone. Undefined if the instance does not exist.
 */
export function placeOf({ place, home, needing }: PlacedService, group: MovingGroup) {
  if (place.kind === 'clone') {
    const score = needing.find((needed) => needed.group === group)?.score;
    return { runs: 'on every node', home: group, score } as const;
  }
  const runs = home === group ? 'in the group' : 'in another group';
  return home && ({ runs, home, score: undefined } as const);
}

/** Its name in a sentence. */
export function serviceInWords({ name, found }: PlacedService): string {
  return found ? name.value : `${name.value} of kp2pcm.yaml`;
}

/**
 * Agents that open data which only one node may write at a time, by the last part of their names. A node that only seems
 * to have failed may continue to write: without fencing that destroys the data.
 */
export const dataAgents =
  /(?:^|:)(?:Filesystem|nfsserver|exportfs|LVM|LVM-activate|clvm|drbd|ZFS|Raid1|mdraid|crypt|iscsi|iSCSITarget|iSCSILogicalUnit|VirtualDomain|mysql|mariadb|pgsql|oracle|db2)$/;

/** File systems that several nodes may mount: from a server, which coordinates the writers itself, or in memory. */
export const sharedTypes = /^(?:nfs4?|cifs|smb3|glusterfs|ceph|fuse\..*|lustre|gfs2|ocfs2|tmpfs)$/;

/** Whether data may be destroyed if two nodes run the service. */
export function holdsData({ what, parameters, place }: Service): boolean {
  switch (what.kind) {
    case 'nginx':
      return false;
    case 'filesystem':
      return !sharedTypes.test(what.filesystem.type);
    case 'nfs':
    case 'ganesha': {
      const { filesystem } = what.kind === 'nfs' ? what.nfs : what.ganesha;
      return filesystem !== undefined && !sharedTypes.test(filesystem.type);
    }
    case 'agent': {
      const type = parameters.find(({ name }) => name === 'fstype')?.value;
      const shared = typeof type === 'string' && sharedTypes.test(type);
      return place.kind === 'follows' && dataAgents.test(what.agent.value) && !shared;
    }
  }
}
