// This table says how far each feature is tested. The README, the report and the first page are made from it.
// A test shows that a form of the gate uses each stable feature that a plan can show.

import { changesMacAddress, getResourceLookupTables, profileOf } from '../../plan/contents.ts';
import type { Plan, PlanAddress, Primitive } from '../../plan/plan.ts';
import { hasStaticEntries } from '../../plan/static-network.ts';
import { testedSystems } from '../../plan/tested-systems.ts';
import { unwrapAgent } from '../../plan/wrapped-agents.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import { countCorosyncLinks } from '../commands/commands.ts';

/**
 * A feature without `isUsedBy` is one that a plan does not show. That function can return a more exact name in place of
 * true.
 */
type Feature = readonly [name: string, isUsedBy?: (plan: Plan) => boolean | string];

interface Tier {
  readonly name: 'Stable' | 'Limited' | 'Experimental';
  /** Full sentences that tell a user what to do, and why. */
  readonly meaning: string;
  readonly features: readonly Feature[];
}

const usesRule =
  (...rules: string[]) =>
  (plan: Plan): boolean =>
    getResourceLookupTables(plan).primitives.some(({ origin }) => rules.includes(origin.rule));

const usesAgent =
  (name: string) =>
  (plan: Plan): boolean =>
    getResourceLookupTables(plan).primitives.some(({ agent }) => unwrapAgent(agent) === name);

/** The fast profile uses the agents of kp2pcm without need, and is a feature of its own. */
const needsOwnAgent =
  (name: string) =>
  (plan: Plan): boolean =>
    profileOf(plan) !== 'fast' && usesAgent(`ocf:kp2pcm:${name}`)(plan);

const usesUnicast = ({ fates }: Plan): boolean =>
  fates.some(({ path, fate }) => path.includes('/unicast_peer') && fate !== 'ignored');

const hasVipsOfFamily =
  (family: PlanAddress['family']) =>
  (plan: Plan): boolean =>
    getResourceLookupTables(plan).addresses.some((vip) => vip.family === family);

/** Keepalived always tracks the interface of an instance, so only a further interface counts. */
function tracksFurtherInterface(plan: Plan): boolean {
  const { primitives, addresses } = getResourceLookupTables(plan);
  const ofVips = addresses.flatMap(({ interfaces }) => Object.values(interfaces));
  return primitives.some(
    ({ origin, attributes }) =>
      origin.rule === 'track-interface' && !ofVips.includes(attributes['interface'] ?? ''),
  );
}

const nameUntestedSystems = ({ untestedSystems = [] }: Plan): string | false =>
  untestedSystems.length > 0 && `${joinWithAnd(untestedSystems)} (only ${testedSystems} are tested)`;

/** Only a pair that nothing protects from a split brain ignores quorum by default. A database may default to demote. */
function hasOtherQuorumPolicy({ cluster, nodes, followed = [] }: Plan): boolean {
  const isBarePair = nodes.length <= 2 && cluster.fencing === 'none' && !cluster.quorumDevice;
  const defaults = [isBarePair ? 'ignore' : 'stop', ...(followed.length > 0 ? ['demote'] : [])];
  return !defaults.includes(cluster.quorumPolicy);
}

const isStorage = ({ agent }: Primitive): boolean =>
  /:(?:Filesystem|exportfs|nfsserver|nfsnotify|nfs-ganesha)$/.test(agent);

const hasDeclaredService = (plan: Plan): boolean =>
  getResourceLookupTables(plan).services.some(
    (service) => service.origin.rule === 'service' && !isStorage(service),
  );

const hasKernelServer = (plan: Plan): boolean =>
  getResourceLookupTables(plan).services.some(({ agent }) =>
    /:(?:exportfs|nfsserver|nfsnotify|nfs-(?:kernel-)?server)$/.test(agent),
  );

const hasManagedUnits = usesRule('managed-service', 'notified-service');

/** The gate has no unit that holds data, so a database counts even if the cluster only restarts it. */
const managesDatabase = (plan: Plan): boolean =>
  (plan.followed ?? []).length > 0 ||
  usesAgent('systemd:drbd')(plan) ||
  (hasManagedUnits(plan) && (plan.databases ?? []).length > 0);

const balancesWith =
  (program: string) =>
  ({ balancers = [] }: Plan): boolean =>
    balancers.some(({ keeper }) => keeper === program);

export const tiers: readonly Tier[] = [
  {
    name: 'Stable',
    meaning: 'Use it in production. Each release must pass failover tests with it on live nodes.',
    features: [
      [testedSystems],
      ['two nodes', ({ nodes }) => nodes.length === 2],
      ['three nodes', ({ nodes }) => nodes.length === 3],
      ['IPv4 VIPs', hasVipsOfFamily('ipv4')],
      ['IPv6 VIPs', hasVipsOfFamily('ipv6')],
      ['simple routes', usesAgent('ocf:heartbeat:Route')],
      ['check scripts', usesRule('track-script')],
      ['notify scripts', usesRule('notify')],
      ['`track_interface`', tracksFurtherInterface],
      ['unicast', usesUnicast],
      ['`nopreempt`', ({ instances }) => instances.some(({ preempts }) => !preempts)],
      ['sync groups', ({ instances }) => instances.some((group) => group.instances.length > 1)],
      ['`track_file`', usesRule('track-file')],
      ['`track_process`', usesRule('track-process')],
      ['`preempt_delay`', usesRule('preempt-delay')],
      ['the keyword `promote_secondaries`', usesRule('promote-secondaries')],
      ['`virtual_rules`', usesRule('virtual-rule')],
      ['`vrrp_strict` or `no_accept`', usesRule('no-accept')],
      ['`use_vmac` with `--vmac macvlan`', usesRule('vmac')],
      ['LVS', balancesWith('keepalived')],
      ['several Corosync links', ({ nodes }) => countCorosyncLinks(nodes) > 1],
      ['the quorum device', ({ cluster }) => cluster.quorumDevice !== undefined],
      ['fencing devices', ({ cluster }) => cluster.fencing === 'devices'],
      ['disks and nfs-ganesha', (plan) => getResourceLookupTables(plan).services.some(isStorage)],
      ['updates'],
      ['check.sh'],
      ['the rollback'],
      ['`collect`'],
      ['`run`'],
    ],
  },
  {
    name: 'Limited',
    meaning: 'Try it on test machines first. It is tested on live nodes, but with fewer kinds of failure.',
    features: [
      ['four nodes', ({ nodes }) => nodes.length === 4],
      ['routes that need the agent `ip-route`', needsOwnAgent('ip-route')],
      ['VIPs that need the agent `vip`', needsOwnAgent('vip')],
      [
        'VRRP on a network without a Corosync link',
        ({ cluster }) => cluster.unlinkedInterfaces !== undefined,
      ],
      ['another quorum policy than the default', hasOtherQuorumPolicy],
      [
        'fencing devices in a pair',
        ({ cluster, nodes }) => cluster.fencing === 'devices' && nodes.length < 3,
      ],
      ['a watchdog', ({ cluster }) => cluster.watchdog !== undefined],
      ["the kernel's NFS server", hasKernelServer],
      [
        'disks without fencing',
        (plan) => getResourceLookupTables(plan).hasMounts && plan.cluster.fencing === 'none',
      ],
      ['`use_vmac` or `use_ipvlan` without its interface', changesMacAddress],
      // Before Pacemaker 3.0.1, an upgrade of systemd or libc can restart a healthy unit, and so move a VIP.
      ['`--manage-services`', hasManagedUnits],
      ['`--agents fast`', (plan) => profileOf(plan) === 'fast'],
      ['mail alerts', ({ alerts }) => alerts.length > 0],
      ['joining an existing cluster'],
      ['`rehearse`'],
    ],
  },
  {
    name: 'Experimental',
    meaning:
      'Read the known faults, and test each failover yourself before you rely on it. It has had serious faults, or has no regular test on live nodes.',
    features: [
      ['other services of kp2pcm.yaml', hasDeclaredService],
      ['databases and DRBD', managesDatabase],
      ['five or more nodes', ({ nodes }) => nodes.length > 4],
      ['instances without a VIP', ({ warnings = [] }) => warnings.some(({ code }) => code === 'KP347')],
      ['ping monitors', usesRule('track-bfd', 'ping-script')],
      ['static network settings', hasStaticEntries],
      ['FIFOs', usesRule('notify-fifo')],
      ['`--lvs ldirectord`', balancesWith('ldirectord')],
      ['other systems, such as RHEL and Ubuntu', nameUntestedSystems],
      ['`--emit` with `pcs`, `cib`, `crmsh` or `ansible`'],
      ['other cluster features'],
    ],
  },
];

/** Returns a line such as "Limited: a watchdog. Experimental: LVS.", or '' if the plan uses only stable features. */
export function nameFeaturesOutsideStableTier(plan: Plan): string {
  return tiers
    .filter(({ name }) => name !== 'Stable')
    .flatMap(({ name: tier, features }) => {
      const used = features.flatMap(([name, isUsedBy]) => {
        const use = isUsedBy?.(plan);
        return use === true ? name : use || [];
      });
      return used.length > 0 ? `${tier}: ${used.join(', ')}.` : [];
    })
    .join(' ');
}
