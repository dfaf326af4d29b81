// This table says how far each feature is tested. The README, the report and the first page are made from it.

import { getResourceLookupTables, profileOf } from '../../plan/contents.ts';
import type { Plan, Primitive } from '../../plan/plan.ts';
import { countCorosyncLinks } from '../commands/commands.ts';

/** A feature without `isUsedBy` is one that a plan does not show, or need not name. */
type Feature = readonly [name: string, isUsedBy?: (plan: Plan) => boolean];

interface Tier {
  readonly name: 'Stable' | 'Limited' | 'Experimental';
  readonly meaning: string;
  readonly features: readonly Feature[];
}

const usesRule =
  (...rules: string[]) =>
  (plan: Plan): boolean =>
    getResourceLookupTables(plan).primitives.some(({ origin }) => rules.includes(origin.rule));

const isStorage = ({ agent }: Primitive): boolean =>
  /:(?:Filesystem|exportfs|nfsserver|nfsnotify|nfs-ganesha)$/.test(agent);

const hasVirtualInterface = (plan: Plan): boolean =>
  usesRule('vmac')(plan) || getResourceLookupTables(plan).addresses.some(({ leaves }) => leaves);

export const tiers: readonly Tier[] = [
  {
    name: 'Stable',
    meaning: 'Runs on live nodes in CI or the release gate',
    features: [
      ['pairs on Debian 12'],
      ['IPv4 and IPv6 VIPs'],
      ['routes'],
      ['check and notify scripts'],
      ['`track_interface`'],
      ['unicast'],
      ['`nopreempt`'],
      ['sync groups'],
      ['the quorum device'],
      ['updates'],
      ['check.sh'],
      ['the rollback'],
      ['`collect`'],
      ['`run`'],
      ['`--plain`'],
    ],
  },
  {
    name: 'Limited',
    meaning: 'Runs on live nodes only in `npm run test:all`',
    features: [
      ['three or four nodes', ({ nodes }) => nodes.length === 3 || nodes.length === 4],
      ['several Corosync links', ({ nodes }) => countCorosyncLinks(nodes) > 1],
      ['fencing', ({ cluster }) => cluster.fencing !== 'none'],
      ['disks and NFS', (plan) => getResourceLookupTables(plan).services.some(isStorage)],
      ['`vrrp_strict` or `no_accept`', usesRule('no-accept')],
      ['`use_vmac` or `use_ipvlan`', hasVirtualInterface],
      ['`--agents fast`', (plan) => profileOf(plan) === 'fast'],
      ['mail alerts', ({ alerts }) => alerts.length > 0],
      ['joining an existing cluster'],
      ['`rehearse`'],
    ],
  },
  {
    name: 'Experimental',
    meaning: 'Has had serious faults in successive releases',
    features: [
      ['managed services', (plan) => !getResourceLookupTables(plan).services.every(isStorage)],
      ['databases and DRBD', ({ followed = [] }) => followed.length > 0],
    ],
  },
  {
    name: 'Experimental',
    meaning: 'Fails its live test because of a known fault',
    features: [['LVS', ({ balancers = [] }) => balancers.length > 0]],
  },
  {
    name: 'Experimental',
    meaning: 'Has no regular live test',
    features: [
      ['five or more nodes', ({ nodes }) => nodes.length > 4],
      ['instances without a VIP', ({ warnings = [] }) => warnings.some(({ code }) => code === 'KP347')],
      ['`track_file`', usesRule('track-file')],
      ['`track_process`', usesRule('track-process')],
      ['ping monitors', usesRule('track-bfd', 'ping-script')],
      ['`preempt_delay`', usesRule('preempt-delay')],
      ['`promote_secondaries`', usesRule('promote-secondaries')],
      ['`virtual_rules`', usesRule('virtual-rule')],
      [
        'static network settings',
        ({ files }) => files.some(({ path }) => path.endsWith('/kp2pcm-static-network')),
      ],
      ['FIFOs', usesRule('notify-fifo')],
      ['other systems'],
      ['the exports of `--emit`'],
      ['other cluster features'],
    ],
  },
];

/** Returns a line such as "Limited: LVS. Experimental: FIFOs.", or '' if the plan uses only stable features. */
export function nameFeaturesOutsideStableTier(plan: Plan): string {
  return ['Limited', 'Experimental']
    .flatMap((tier) => {
      const used = tiers
        .flatMap(({ name, features }) => (name === tier ? features : []))
        .flatMap(([name, isUsedBy]) => (isUsedBy?.(plan) ? name : []));
      return used.length > 0 ? `${tier}: ${used.join(', ')}.` : [];
    })
    .join(' ');
}
