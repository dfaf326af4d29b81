import type { Finding } from '../../../../grammar/source/diagnostic.ts';
import { riskFindings } from '../../../diagnostics/risk-findings.ts';
import { getResourceLookupTables } from '../../../plan/contents.ts';
import { formatFileAndLine, type Plan, type PlanStorage, type PlanWarning } from '../../../plan/plan.ts';
import { listProtectionsFromSplitBrain } from '../../../plan/protection.ts';
import { hasUnmanagedNfsServer, listExportsWithoutDisk } from '../../../plan/unmanaged-nfs-server.ts';
import { findWarnings } from '../../../plan/warnings.ts';
import { escapeToSingleLine } from '../../../shell/quote-text.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import { createPlaceFormatter } from '../places.ts';
import { describeDataScripts, groupDataScriptsByTarget } from '../scripts.ts';
import { graveWarnings } from './grave-warnings.ts';
import { type RiskKind, riskKinds } from './risk-kinds.ts';
import {
  canLostLinkCauseLastingSplitBrain,
  failsBack,
  hasCheckOfGalera,
  hasDeclinedFencing,
  hasUnreadNotifyScripts,
  isManagedByCluster,
  listDatabasesWithoutPromoter,
  movesData,
} from './situation.ts';

/** Something that a reviewer must know before any gain. */
export interface Risk {
  readonly kind: RiskKind;
  readonly text: string;
  /** One sentence for the first lines of migrate.sh, if the risk is about data and `text` is too long for them. */
  readonly brief?: string;
  /** What the verdict says in place of the general phrase for this kind of risk. */
  readonly phrases?: readonly string[];
  /** The code of the warning that has the place and the remedy. */
  readonly code?: string;
  /** The message by which the user accepts a risk that has no warning. */
  readonly finding?: Finding;
  /** What the user should do first, if it is not the usual step for this kind of risk. */
  readonly firstStep?: string;
  /** True if the migration causes the risk. Keepalived has the other risks too. */
  readonly isNew?: boolean;
  /** The user's reasons, if kp2pcm.yaml accepts all warnings behind the risk. */
  readonly accepted?: string | undefined;
}

/** Lists the risks of a migration, with the gravest first. */
export function listRisks(plan: Plan): Risk[] {
  const risks = [
    ...listRisksFromWarnings(plan),
    ...listRisksOfLinks(plan),
    ...listRisksOfUntranslatedVips(plan),
    ...listRisksOfDataScripts(plan),
    ...listRisksOfUnfencedResources(plan),
    ...listRisksOfExports(plan),
    ...listRisksOfOtherStorage(plan),
    ...listRisksOfDatabases(plan),
    ...listRisksOfGalera(plan),
  ];
  const order = Object.keys(riskKinds);
  return risks
    .map((risk) =>
      risk.finding
        ? { ...risk, accepted: joinReasons(findWarnings(plan, risk.finding.code)) ?? risk.accepted }
        : risk,
    )
    .sort((one, other) => order.indexOf(one.kind) - order.indexOf(other.kind));
}

function listRisksOfLinks(plan: Plan): Risk[] {
  const warnings = findWarnings(plan, 'KP224');
  if (warnings.length === 0) return [];
  return [
    { ...describeRiskOfMissingLinks(plan), code: 'KP224', isNew: true, accepted: joinReasons(warnings) },
  ];
}

function describeRiskOfMissingLinks(plan: Plan): Risk {
  if (canLostLinkCauseLastingSplitBrain(plan))
    return {
      kind: 'split-brain',
      text:
        'Corosync has only one link. If the active node loses it, the VIPs of a group that does not need this link ' +
        'stay there, and another node starts them too. That lasts until the link is back. With Keepalived, these VIPs stayed on one node.',
    };
  return {
    kind: 'vips-move-differently',
    text: 'Corosync does not have a link on each network of VRRP. A failure of its network then affects the VIPs outside that network too.',
  };
}

function listRisksOfUntranslatedVips(plan: Plan): Risk[] {
  const places = plan.fates
    .filter(({ fate, path }) => fate === 'manual' && path.includes('/virtual_ipaddress'))
    .map(formatFileAndLine);
  const warnings = findWarnings(plan, 'KP312').filter(({ from }) =>
    from.some((place) => places.includes(formatFileAndLine(place))),
  );
  if (warnings.length === 0) return [];
  const text = 'The cluster does not run a VIP that Keepalived holds today.';
  return [{ kind: 'vips-down', text, code: 'KP312', isNew: true, accepted: joinReasons(warnings) }];
}

function listRisksOfUnfencedResources(plan: Plan): Risk[] {
  const isMoved = getResourceLookupTables(plan).hasMounts || plan.followed !== undefined;
  if (!isMoved || plan.cluster.fencing !== 'none') return [];
  const text =
    'The cluster moves data between nodes without fencing. In a split brain two nodes write to it, as with Keepalived.';
  return [
    {
      kind: 'data-at-risk',
      text,
      finding: riskFindings.unfencedData,
      accepted: joinReasons(findWarnings(plan, 'KP388')),
    },
  ];
}

/** Returns the reasons with which the warnings are accepted, or undefined unless all of them are. */
function joinReasons(warnings: readonly PlanWarning[]): string | undefined {
  const reasons = new Set(warnings.map(({ accepted }) => accepted));
  return reasons.size === 0 || reasons.has(undefined) ? undefined : [...reasons].join(' ');
}

function listRisksFromWarnings(plan: Plan): Risk[] {
  return graveWarnings.flatMap(({ effect, isQuoted, ...risk }) => {
    const warnings = findWarnings(plan, risk.code).filter((warning) => !effect || warning.effect === effect);
    if (warnings.length === 0) return [];
    const phrases = warnings.flatMap(({ summary, accepted }) =>
      accepted === undefined ? escapeToSingleLine(summary) : [],
    );
    return { ...risk, ...(isQuoted && { phrases }), accepted: joinReasons(warnings) };
  });
}

/** Returns the sentences that say why a script which moves data is not safe in this cluster. */
function explainRiskOfUnawaitedScripts(plan: Plan): string {
  const unfenced =
    findWarnings(plan, 'KP636').length > 0
      ? 'Only the fencing in your script protects the data from a split brain.'
      : 'There is no fencing either, so a split brain can destroy data. Keepalived has the same risks.';
  const fencing =
    plan.cluster.fencing === 'none'
      ? unfenced
      : 'Fencing does not prevent that, because it acts only on a node that has failed.';
  return `The cluster does not wait for a script and does not check its result, so two nodes can write at once. ${fencing}${describeFailback(plan)}`;
}

function describeFailback(plan: Plan): string {
  return failsBack(plan) ? ' The VIPs also fail back by themselves, even to a node whose data is old.' : '';
}

const adviceForGateway =
  'If the server exports a cluster file system such as CephFS or Gluster, no storage moves, so accept KP658 in kp2pcm.yaml.';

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
      kind: 'data-at-risk',
      text: `${unmanaged.join(' ')} ${explainRiskOfUnawaitedScripts(plan)}`,
      brief:
        'Your scripts move data, and the cluster does not wait for them, so two nodes can write at once.',
      finding: riskFindings.scriptsMoveData,
      accepted: groups.every(([{ target }]) => target === 'disk')
        ? joinReasons(findWarnings(plan, 'KP501', 'KP502'))
        : undefined,
    });
  else if (hasUnmanagedNfsServer(plan))
    risks.push({
      kind: 'data-maybe-at-risk',
      finding: riskFindings.unmanagedNfsServer,
      brief: 'The cluster does not move the storage of your NFS server, so two nodes can write at once.',
      text:
        'The VIPs belong to an NFS server, but the cluster does not move its storage or the locks of its clients. ' +
        `Your scripts may move the storage. ${explainRiskOfUnawaitedScripts(plan)} ${adviceForGateway}`,
    });
  if (managed.length > 0)
    risks.push({
      kind: 'data-at-risk',
      isNew: true,
      finding: riskFindings.scriptsAgainstCluster,
      brief: 'Your scripts and the cluster move the same data, and work against each other.',
      text: `${managed.join(' ')} The cluster does the same, so the scripts work against it. Fencing does not prevent that.`,
    });
  return risks;
}

function listRisksOfExports(plan: Plan): Risk[] {
  const directories = listExportsWithoutDisk(plan);
  // A disk that a script mounts has a risk of its own.
  if (directories.length === 0 || plan.dataScripts?.some(({ target }) => target === 'disk')) return [];
  const text =
    `The cluster exports ${escapeToSingleLine(joinWithAnd(directories))}, but does not move the data. ` +
    `If each node has its own copy, a failover loses the writes that were not copied yet.${describeFailback(plan)} ${adviceForGateway}`;
  const firstStep =
    'add the disk of the exports to kp2pcm.yaml, or make sure that all nodes have the same files';
  const brief = 'The cluster does not move the data of the NFS exports, so a failover can lose writes.';
  return [{ kind: 'data-maybe-at-risk', finding: riskFindings.unmanagedNfsServer, text, brief, firstStep }];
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
      kind: isCertain ? 'data-at-risk' : 'data-maybe-at-risk',
      finding: riskFindings.otherStorage,
      text: `Your scripts ${actions}. ${reason}`,
      brief: `Your scripts ${actions}, and two nodes can write at once.`,
    },
  ];
}

function listRisksOfDatabases(plan: Plan): Risk[] {
  const databases = listDatabasesWithoutPromoter(plan).filter(({ isGalera }) => !isGalera);
  const products = databases.map(({ product }) => product);
  if (products.length === 0 || (movesData(plan) && !plan.otherStorage)) return [];
  const subject = `The VIPs seem to lead to a database (${products.join(', ')}). kp2pcm infers that from ${createPlaceFormatter(plan)(databases.flatMap(({ from }) => from))}.`;
  const toRisks = (reason: string): Risk[] => {
    const text = `${subject} ${reason} See docs/guide/database.md.`;
    const brief = `The VIPs seem to lead to a database (${products.join(', ')}), and clients can write to a second or outdated copy.`;
    return [{ kind: 'data-maybe-at-risk', finding: riskFindings.unmanagedDatabase, text, brief }];
  };
  if (hasUnreadNotifyScripts(plan))
    return toRisks(
      `Your notify scripts may promote it, but kp2pcm was not given all their files. ${explainRiskOfUnawaitedScripts(plan)}`,
    );
  const splitBrain =
    plan.cluster.fencing !== 'none'
      ? ''
      : listProtectionsFromSplitBrain(plan).length === 0
        ? ' In a split brain, clients write to both, and the copies diverge. Keepalived has the same risk.'
        : ' Without fencing, a node that hangs can keep the VIPs, and the copies then diverge.';
  const dangers = splitBrain + describeFailback(plan);
  if (dangers === '') return [];
  return toRisks(
    `kp2pcm found nothing that promotes it. If several servers accept writes, only the VIPs keep the clients on one of them.${dangers}`,
  );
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
      text: `kp2pcm was not given all your notify scripts. If one of them bootstraps Galera, it can create a second cluster with different data.`,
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
  const brief =
    'The VIPs seem to lead to a Galera cluster, and clients can meet old data or conflicting writes.';
  return [
    { kind: 'data-maybe-at-risk', text, brief, finding: riskFindings.galera, firstStep: gravest.firstStep },
  ];
}

/** True if some data is at risk even with fencing, whether or not the cluster has it. */
export function hasDataBeyondFencing(plan: Plan): boolean {
  const fencing = plan.cluster.fencing === 'none' ? 'devices' : plan.cluster.fencing;
  return listRisks({ ...plan, cluster: { ...plan.cluster, fencing } }).some(isAboutData);
}

export function isAboutData({ kind }: Pick<Risk, 'kind'>): boolean {
  return riskKinds[kind].stake === 'data';
}

/** True if the migration certainly makes something worse. */
export function forbidsMigration({ kind, isNew = false }: Risk): boolean {
  return isNew && riskKinds[kind].harm === 'certain';
}

/** Returns the code with which the user accepts a risk in kp2pcm.yaml. */
export function getCodeOfRisk({ code, finding }: Risk): string {
  return code ?? finding?.code ?? '';
}
