import { getResourceLookupTables, hasUnmanagedNfsServer } from '../../../plan/contents.ts';
import type { Plan, PlanStorage, PlanWarning } from '../../../plan/plan.ts';
import { listProtectionsFromSplitBrain } from '../../../plan/protection.ts';
import { findWarnings } from '../../../plan/warnings.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import { createPlaceFormatter } from '../places.ts';
import { describeDataScripts, groupDataScriptsByTarget } from '../scripts.ts';
import {
  canLostLinkCauseLastingSplitBrain,
  failsBack,
  hasCheckOfGalera,
  hasDeclinedFencing,
  hasUnreadNotifyScripts,
  isManagedByCluster,
  listDatabasesWithoutPromoter,
  movesData,
  remainingProblem,
} from './situation.ts';

/** What is at stake, with the gravest kind first. */
const riskKinds = [
  'a failover is lost',
  'data is at risk',
  'the VIPs can go down',
  'a lost link can cause a split brain',
  'a failover does not work today',
  'a failover may be lost',
  'data may be at risk',
  'the VIPs move differently',
] as const;

/** Something that a reviewer must know before any gain. */
export interface Risk {
  readonly kind: (typeof riskKinds)[number];
  readonly text: string;
  /** The code of the warning that has the place and the remedy. */
  readonly code?: string;
  /** What the user should do first, if it is not the usual step for this kind of risk. */
  readonly firstStep?: string;
  /** True if the migration causes the risk. Keepalived has the other risks too. */
  readonly isNew?: boolean;
  /** True if kp2pcm.yaml accepts all warnings behind the risk. */
  readonly isAccepted?: boolean;
}

/** The warnings that belong in the opening. If a code has several effects, the pattern selects one by its detail. */
const graveWarnings: readonly (readonly [
  code: string,
  kind: Risk['kind'],
  text: string,
  pattern?: RegExp,
])[] = [
  [
    'KP382',
    'a failover is lost',
    'A script gives up the VIPs by stopping Keepalived. With Pacemaker that moves nothing, so the VIPs stay on a node whose service has failed.',
    /would no longer happen/,
  ],
  [
    'KP382',
    'a failover may be lost',
    'A check gives up the VIPs by stopping Keepalived. With Pacemaker only its weight counts, which may be too small to move the VIPs.',
    /with weight/,
  ],
  [
    'KP382',
    'the VIPs move differently',
    'A check stops Keepalived, which kept the VIPs off that node until somebody started it again. With Pacemaker they fail back as soon as the check succeeds.',
    /moves them back/,
  ],
  [
    'KP384',
    'a failover may be lost',
    'A notify_down script probably gives up the VIPs by stopping Keepalived. With Pacemaker that moves nothing.',
  ],
  [
    'KP380',
    'a failover may be lost',
    'Pacemaker may monitor a unit that stays active when the service has failed.',
  ],
  [
    'KP358',
    'a failover does not work today',
    'A notify script stops a service that a check tests, so that check fails on the standby nodes. The migration does not fix that.',
    remainingProblem,
  ],
  ['KP356', 'a failover may be lost', 'A check succeeds only on the node that already runs its service.'],
  [
    'KP572',
    'a failover may be lost',
    'A script may need Keepalived, which no longer runs after the migration.',
  ],
  [
    'KP310',
    'a failover may be lost',
    'The cluster does not run some notify scripts, so their part of a failover is missing.',
  ],
  [
    'KP386',
    'the VIPs can go down',
    'A check tests whether Keepalived is running, so it can fail on all nodes after the cutover.',
  ],
  [
    'KP383',
    'the VIPs can go down',
    'A script can start Keepalived beside Pacemaker. Both then add and remove the VIPs.',
  ],
  [
    'KP600',
    'data is at risk',
    'A script changes the role of data that the cluster promotes too. That can leave two primaries.',
  ],
  [
    'KP604',
    'data is at risk',
    'Pacemaker and another program both choose the primary. They can choose different nodes.',
  ],
  [
    'KP602',
    'data may be at risk',
    'The scripts cannot check the replication of a resource that the cluster promotes.',
  ],
];

/** Lists the risks of a migration, with the gravest first. */
export function listRisks(plan: Plan): Risk[] {
  const risks = [
    ...listRisksFromWarnings(plan),
    ...listRisksOfMissingLinks(plan),
    ...listRisksOfDataScripts(plan),
    ...listRisksOfUnfencedResources(plan),
    ...listRisksOfOtherStorage(plan),
    ...listRisksOfDatabases(plan),
    ...listRisksOfGalera(plan),
  ];
  return risks.sort((one, other) => riskKinds.indexOf(one.kind) - riskKinds.indexOf(other.kind));
}

function listRisksOfMissingLinks(plan: Plan): Risk[] {
  const warnings = findWarnings(plan, 'KP224');
  if (warnings.length === 0) return [];
  const risk: Risk = canLostLinkCauseLastingSplitBrain(plan)
    ? {
        kind: 'a lost link can cause a split brain',
        text:
          'Corosync has only one link. If the active node loses it, the VIPs of a group that does not need this link ' +
          'stay there, and another node starts them too. That lasts until the link is back. With Keepalived, these VIPs stayed on one node.',
      }
    : {
        kind: 'the VIPs move differently',
        text: 'Corosync does not have a link on each network of VRRP. A failure of its network then affects the VIPs on the other networks too.',
      };
  return [{ ...risk, code: 'KP224', isNew: true, isAccepted: areAllAccepted(warnings) }];
}

function listRisksOfUnfencedResources(plan: Plan): Risk[] {
  const isMoved = getResourceLookupTables(plan).hasMounts || plan.followed !== undefined;
  if (!isMoved || plan.cluster.fencing !== 'none') return [];
  const text =
    'The cluster moves data between nodes without fencing. In a split brain two nodes write to it, as with Keepalived.';
  return [{ kind: 'data is at risk', text, isAccepted: areAllAccepted(findWarnings(plan, 'KP388')) }];
}

const areAllAccepted = (warnings: readonly PlanWarning[]): boolean =>
  warnings.length > 0 && warnings.every(({ accepted }) => accepted !== undefined);

function listRisksFromWarnings(plan: Plan): Risk[] {
  return graveWarnings.flatMap(([code, kind, text, pattern]) => {
    const warnings = findWarnings(plan, code).filter(({ detail = '' }) => pattern?.test(detail) ?? true);
    return warnings.length > 0
      ? [{ kind, text, code, isNew: !kind.endsWith('today'), isAccepted: areAllAccepted(warnings) }]
      : [];
  });
}

/** Returns the sentences that say why a script which moves data is not safe in this cluster. */
function explainRiskOfUnawaitedScripts(plan: Plan): string {
  const fencing =
    plan.cluster.fencing === 'none'
      ? 'There is no fencing either, so a split brain can destroy data. Keepalived has the same risks.'
      : 'Fencing does not prevent that, because it acts only on a node that has failed.';
  return `The cluster does not wait for a script and does not check its result, so two nodes can write at once. ${fencing}${describeFailback(plan)}`;
}

function describeFailback(plan: Plan): string {
  return failsBack(plan) ? ' The VIPs also fail back by themselves, even to a node whose data is old.' : '';
}

function listRisksOfDataScripts(plan: Plan): Risk[] {
  const groups = groupDataScriptsByTarget(plan);
  const clauses = (isManaged: boolean): string[] =>
    groups.flatMap((scripts) =>
      isManagedByCluster(plan, scripts[0].target) === isManaged ? `${describeDataScripts(scripts)}.` : [],
    );
  const [unmanaged, managed] = [clauses(false), clauses(true)];
  const risks: Risk[] = [];
  if (unmanaged.length > 0)
    risks.push({
      kind: 'data is at risk',
      text: `${unmanaged.join(' ')} ${explainRiskOfUnawaitedScripts(plan)}`,
      isAccepted:
        groups.every(([{ target }]) => target === 'disk') &&
        areAllAccepted(findWarnings(plan, 'KP501', 'KP502')),
    });
  else if (hasUnmanagedNfsServer(plan))
    risks.push({
      kind: 'data may be at risk',
      text:
        'The VIPs belong to an NFS server, but the cluster does not move its storage or the locks of its clients. ' +
        `Your scripts may move the storage. ${explainRiskOfUnawaitedScripts(plan)}`,
    });
  if (managed.length > 0)
    risks.push({
      kind: 'data is at risk',
      isNew: true,
      text: `${managed.join(' ')} The cluster does the same, so the scripts work against it. Fencing does not prevent that.`,
    });
  return risks;
}

const storageDescriptions: Readonly<Record<PlanStorage['kind'], string>> = {
  LVM: 'activate LVM volumes',
  iSCSI: 'check or control an iSCSI target',
  'file synchronisation': 'check or control the copying of files between the nodes',
};

function listRisksOfOtherStorage(plan: Plan): Risk[] {
  const { otherStorage = [], replacedScripts = [], cluster } = plan;
  // The name of a replaced script may end with the path of its file.
  const replaced = new Set(replacedScripts.map(({ script }) => script.replace(/ \(.*/s, '')));
  const stillRun = otherStorage.filter(({ script }) => /^notify/.test(script) && !replaced.has(script));
  if (otherStorage.length === 0 || (stillRun.length === 0 && cluster.fencing !== 'none')) return [];
  const actions = joinWithAnd([...new Set(otherStorage.map(({ kind }) => storageDescriptions[kind]))]);
  const reason =
    stillRun.length > 0
      ? explainRiskOfUnawaitedScripts(plan)
      : `Without fencing, two nodes can write at once in a split brain, as with Keepalived.${describeFailback(plan)}`;
  const isCertain = stillRun.some(({ kind }) => kind === 'LVM');
  return [
    {
      kind: isCertain ? 'data is at risk' : 'data may be at risk',
      text: `Your scripts ${actions}. ${reason}`,
    },
  ];
}

const howToGiveScripts =
  'To give them, pass a directory for each node that has its files under their full paths, such as lb1/etc/keepalived.';

function listRisksOfDatabases(plan: Plan): Risk[] {
  const databases = listDatabasesWithoutPromoter(plan).filter(({ isGalera }) => !isGalera);
  const products = databases.map(({ product }) => product);
  if (products.length === 0 || (movesData(plan) && !plan.otherStorage)) return [];
  const subject = `The VIPs seem to lead to a database (${products.join(', ')}). kp2pcm infers that from ${createPlaceFormatter(plan)(databases.flatMap(({ from }) => from))}.`;
  if (hasUnreadNotifyScripts(plan))
    return [
      {
        kind: 'data may be at risk',
        text: `${subject} Your notify scripts may promote it, but kp2pcm was not given all their files. ${howToGiveScripts} ${explainRiskOfUnawaitedScripts(plan)}`,
      },
    ];
  const splitBrain =
    plan.cluster.fencing !== 'none'
      ? ''
      : listProtectionsFromSplitBrain(plan).length === 0
        ? ' In a split brain, clients write to both, and the copies diverge. Keepalived has the same risk.'
        : ' Without fencing, a node that hangs can keep the VIPs, and the copies then diverge.';
  const dangers = splitBrain + describeFailback(plan);
  if (dangers === '') return [];
  return [
    {
      kind: 'data may be at risk',
      text: `${subject} kp2pcm found nothing that promotes it. If several servers accept writes, only the VIPs keep the clients on one of them.${dangers}`,
    },
  ];
}

/** Galera has a quorum of its own, so its risks are not those of two independent primaries. */
function listRisksOfGalera(plan: Plan): Risk[] {
  if (!listDatabasesWithoutPromoter(plan).some(({ isGalera }) => isGalera)) return [];
  const dangers = [
    {
      applies: !hasCheckOfGalera(plan),
      text: 'Unless a check without a weight asks for the state of Galera, the VIPs can stay on a server that refuses queries or has old data. kp2pcm has not recognised such a check.',
      firstStep: 'make sure that a check keeps the VIPs off a Galera server that is not in sync',
    },
    {
      applies: hasUnreadNotifyScripts(plan),
      text: `kp2pcm was not given all your notify scripts. ${howToGiveScripts} If one of them bootstraps Galera, it can create a second cluster with different data.`,
      firstStep: 'make sure that no notify script bootstraps Galera',
    },
    {
      applies: plan.cluster.fencing === 'none',
      text: 'Without fencing, the VIPs can be active on two servers, and transactions that conflict then fail.',
      firstStep: hasDeclinedFencing(plan)
        ? 'make sure that your clients repeat a transaction that fails'
        : 'decide on fencing to keep the writers on one server',
    },
  ].filter(({ applies }) => applies);
  const [gravest] = dangers;
  if (!gravest) return [];
  const text =
    'The VIPs seem to lead to a Galera cluster (MySQL or MariaDB). Galera has a quorum of its own, which keeps its ' +
    `copies from diverging. ${dangers.map((danger) => danger.text).join(' ')} The same applies with Keepalived.`;
  return [{ kind: 'data may be at risk', text, firstStep: gravest.firstStep }];
}

/** True if some data is at risk even with fencing, whether or not the cluster has it. */
export function hasDataBeyondFencing(plan: Plan): boolean {
  const fencing = plan.cluster.fencing === 'none' ? 'devices' : plan.cluster.fencing;
  return listRisks({ ...plan, cluster: { ...plan.cluster, fencing } }).some(isAboutData);
}

export function isAboutData({ kind }: Risk): boolean {
  return kind.startsWith('data');
}
