import { type Diagnostic, report, type Span } from '../../../grammar/source/diagnostic.ts';
import type { NeededBy, Service } from '../../companion/services.ts';
import type { NodeConfiguration, NotifyScript } from '../../keepalived/node-configuration.ts';
import { listServiceNamesOfResourceAgent } from '../../keepalived/services/service-idioms.ts';
import type { Origin, PlanBody } from '../../plan/plan.ts';
import { convertLineAndColumnToRange } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from './moving-group.ts';
import { findResourceGroupByVrrpName, findResourceGroupsNeedingService } from './named-groups.ts';

export const ganeshaAgent = 'systemd:nfs-ganesha';

function listSystemdUnitsOfService({ what }: Service): string[] {
  if (what.kind === 'filesystem') return [];
  const names = { nfs: 'nfsserver', ganesha: 'nfs-ganesha', nginx: 'nginx' };
  return listServiceNamesOfResourceAgent(what.kind === 'agent' ? what.agent.value : names[what.kind]);
}

/**
 * Returns the systemd unit that a `systemd:` or `service:` agent runs. The instance name of a template unit, as in
 * `openvpn@office`, is kept.
 */
export function getSystemdUnitFromAgentName(agent: string): string | undefined {
  return /^(?:systemd|service):(.+?)(?:\.service)?$/.exec(agent)?.[1];
}

/** Describes how systemd is kept from starting a unit at boot, once the cluster runs it. */
export function describeHandoverOfUnit(unit: string, nodes: string): string {
  const [, version, cluster] = unitOfPostgresqlCluster.exec(unit) ?? [];
  return version === undefined
    ? `migrate.sh disables ${unit} in systemd without stopping it, and rollback.sh enables it again if it was enabled.`
    : // systemctl disable is not enough for PostgreSQL, because a systemd generator enables the unit again at each boot.
      `So that systemd no longer starts it, replace \`auto\` with \`manual\` in \`/etc/postgresql/${version}/${cluster}/start.conf\` on ${nodes}.`;
}

const unitOfPostgresqlCluster = /^postgresql@([\d.]+)-(.+?)(?:\.service)?$/;

/** False if the user must turn off the start of the unit at boot, because migrate.sh cannot. */
export const isUnitDisabledByScript = (unit: string): boolean => !unitOfPostgresqlCluster.test(unit);

/**
 * Maps a wrapper unit of Debian and Ubuntu, such as postgresql, to the systemd unit of the real daemon, such as
 * postgresql@15-main. A wrapper unit only runs /bin/true, so it stays active when the daemon crashes.
 * The values are only examples for a warning. Other distributions do not use these units as wrappers.
 */
const wrapperUnits: ReadonlyMap<string, string> = new Map([
  ['postgresql', 'postgresql@15-main'],
  ['postfix', 'postfix@-'],
  ['openvpn', 'openvpn@NAME'],
]);

/**
 * Warns about resources whose systemd unit only runs /bin/true on Debian and Ubuntu, such as postgresql.service.
 * Pacemaker would not notice a failure of the real daemon.
 */
export function warnOfSystemdUnitsThatNeverFail(
  { resources }: PlanBody,
  nodes: readonly NodeConfiguration[],
): Diagnostic[] {
  return resources.flatMap((resource) => {
    const agent = resource.kind === 'primitive' ? resource.agent : '';
    const [, unit = ''] = /^systemd:(.+?)(?:\.service)?$/.exec(agent) ?? [];
    const instance = wrapperUnits.get(unit);
    const canFail = ({ facts }: NodeConfiguration) =>
      /^(?:rhel|centos|rocky|almalinux|ol|fedora|amzn|sles|opensuse)\b/.test(facts?.distribution ?? '') ||
      facts?.units?.some((one) => one.unit === unit && one.state === 'running');
    if (instance === undefined || nodes.every(canFail)) return [];
    return report(pacemakerFindings.unitWithoutProcess, {
      summary: `on Debian and Ubuntu the unit ${unit} never fails`,
      detail: `This unit only runs /bin/true. The real service is an instance such as ${instance}, and Pacemaker would not notice if it stopped.`,
      at: convertLineAndColumnToRange(resource.origin.from[0]),
      help:
        `find the running instance with systemctl list-units '${unit}@*'. ` +
        `Use it in the check, as in systemctl is-active ${instance}, or as the agent in kp2pcm.yaml`,
    });
  });
}

/** A service that the cluster runs. It is either defined in kp2pcm.yaml or found by --manage-services. */
export interface PlacedService extends Service {
  /** The systemd unit names by which track scripts and notify scripts refer to this service. */
  readonly units: readonly string[];
  /**
   * The resource group that contains this service. Undefined if the service is a clone, or if kp2pcm.yaml assigns the
   * service to an unknown vrrp_instance.
   */
  readonly home?: MovingGroup | undefined;
  /** The resource groups that depend on this service. The list is empty unless the service runs as a clone. */
  readonly dependentGroups: readonly (NeededBy & { readonly group: MovingGroup })[];
  /**
   * Present if the service is not defined in kp2pcm.yaml, but the option --manage-services found its systemd unit in a
   * track script, a tracked process or a notify script.
   */
  readonly found?: {
    readonly unit: string;
    readonly nodes: readonly string[];
    readonly origin: Origin;
    /** True if the check restarted the unit. */
    readonly wasRestarted?: boolean;
    /** The notify scripts that started and stopped the unit. */
    readonly scripts?: readonly NotifyScript[];
  };
}

/**
 * Looks up the resource groups that belong to a service of kp2pcm.yaml, such as haproxy. For example, `follows: VI_1`
 * links the service to the resource group of VI_1. Returns a copy of the service that includes these links.
 */
export function linkServiceToResourceGroups(service: Service, groups: readonly MovingGroup[]): PlacedService {
  const { place } = service;
  const needing = findResourceGroupsNeedingService(place.kind === 'clone' ? place.neededBy : [], groups);
  return {
    ...service,
    units: listSystemdUnitsOfService(service),
    home: place.kind === 'follows' ? findResourceGroupByVrrpName(groups, place.instance.value) : undefined,
    dependentGroups: needing.map(({ group, needed: [first] }) => ({ ...first, group })),
  };
}

/**
 * Creates a service definition, like one in kp2pcm.yaml, for a systemd unit that --manage-services has found. The
 * caller must still add where the service runs and how it is monitored.
 */
export function createServiceDefinitionForUnit(
  id: string,
  at: Span,
  found: NonNullable<PlacedService['found']>,
) {
  const what = { kind: 'agent', agent: { value: `systemd:${found.unit}`, at } } as const;
  return { name: { value: id, at }, what, parameters: [], meta: [], units: [found.unit], found };
}

/**
 * Tells whether a service such as haproxy runs together with the VIPs of `group`. The answer is "in the group", "in
 * another group" or "on every node" (a clone).
 */
export function findWhichGroupOrCloneRunsService(
  { place, home, dependentGroups }: PlacedService,
  group: MovingGroup,
) {
  if (place.kind === 'clone') {
    // Look up the score of the colocation constraint between the resource group and this cloned service. The score is
    // undefined if there is no such constraint.
    const score = dependentGroups.find((needed) => needed.group === group)?.score;
    return { runs: 'on every node', home: group, score } as const;
  }
  const runs = home === group ? 'in the group' : 'in another group';
  // Return undefined if kp2pcm.yaml assigns the service to a vrrp_instance that does not exist.
  return home && ({ runs, home, score: undefined } as const);
}

/** Returns the name of a service for use in a message, and mentions kp2pcm.yaml if the service is defined there. */
export function formatServiceName({ name, found }: PlacedService): string {
  return found ? name.value : `${name.value} of kp2pcm.yaml`;
}

/**
 * Matches the agents whose data only one node may write at a time. Without fencing, a node that only seems to have
 * failed may keep writing and destroy the data.
 */
export const dataAgents =
  /(?:^|:)(?:Filesystem|nfsserver|exportfs|LVM|LVM-activate|clvm|drbd|ZFS|Raid1|mdraid|crypt|iscsi|iSCSITarget|iSCSILogicalUnit|VirtualDomain|mysql|mariadb|pgsql|oracle|db2)$/;

/**
 * Matches the file system types that several nodes may safely mount at once: network, cluster and in-memory file
 * systems.
 */
export const sharedFilesystemTypes = /^(?:nfs4?|cifs|smb3|glusterfs|ceph|fuse\..*|lustre|gfs2|ocfs2|tmpfs)$/;

/** True if running the service on two nodes at once may destroy data. */
export function canSplitBrainCorruptData({ what, parameters, place }: Service): boolean {
  switch (what.kind) {
    case 'nginx':
      return false;
    case 'filesystem':
      return !sharedFilesystemTypes.test(what.filesystem.type);
    case 'nfs':
    case 'ganesha': {
      const { filesystem } = what.kind === 'nfs' ? what.nfs : what.ganesha;
      return filesystem !== undefined && !sharedFilesystemTypes.test(filesystem.type);
    }
    case 'agent': {
      const type = parameters.find(({ name }) => name === 'fstype')?.value;
      const shared = typeof type === 'string' && sharedFilesystemTypes.test(type);
      return place.kind === 'follows' && dataAgents.test(what.agent.value) && !shared;
    }
  }
}
