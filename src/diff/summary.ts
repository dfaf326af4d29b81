import { entryIn } from '../../grammar/source/grouped.ts';
import { reportChecks } from '../emit/report-checks.ts';
import { listOf } from '../emit/report-instances.ts';
import { explainQuorum } from '../emit/report-quorum.ts';
import type { ClusterEvent, TrackedObject } from '../keepalived/election.ts';
import { contentsOf } from '../plan/contents.ts';
import { attributePrefixes } from '../plan/element-ids.ts';
import { secondsInWords } from '../plan/failover-time.ts';
import type { Fate, FateKind, Plan, PlanInstance, Primitive } from '../plan/plan.ts';
import { visibleLine } from '../shell/quote-text.ts';
import { PlacementModel, usualNode } from '../verify/placement-model.ts';
import { groupNames, withLaterNames } from './address-changes.ts';
import type { PlanChange } from './compare-plans.ts';

/** What the failure of a node, or of a check on it, does to the groups that it has. */
interface Failover {
  readonly group: string;
  /** `lb1 fails`, `check-haproxy fails on lb1`. */
  readonly cause: string;
  /** Where the group is afterwards; the same node, or none. */
  readonly from: string;
  readonly to: string | undefined;
}

const kinds: Readonly<Record<string, TrackedObject['kind']>> = {
  'ocf:kp2pcm:track': 'script',
  'ocf:kp2pcm:track-process': 'process',
  'ocf:pacemaker:ping': 'bfd',
};

/** What each group does if its node fails, or a check on it. */
function failoversOf(plan: Plan): Failover[] {
  const { locations, setting, byId } = contentsOf(plan);
  const following = new Set(plan.followed?.map(({ group }) => group));
  return plan.instances.flatMap(({ group: id }) => {
    if (following.has(id)) return [];
    const own = locations.get(id) ?? [];
    const watched = new Set(
      own.flatMap((constraint) => ('attribute' in constraint ? constraint.attribute : [])),
    );
    const watching = [...watched].flatMap((name) => setting.get(name) ?? []);
    const group = byId.get(id);
    // A part of the plan is enough, and the time grows with the plan, not with its square.
    const part = { ...plan, resources: [...(group ? [group] : []), ...watching], constraints: own };
    return failoversOfGroup({ ...part, instances: [], colocations: [] }, id, watching);
  });
}

function failoversOfGroup(plan: Plan, group: string, checks: readonly Primitive[]): Failover[] {
  const objects = checks.flatMap((check) => {
    const object = trackedBy(check);
    return object ? [{ check: check.id, object }] : [];
  });
  const tracked = objects.map(({ object }) => object);
  const contender = { node: '', members: [], syncGroup: { tracked, countsMemberWeights: false, from: [] } };
  const elections = [{ name: group, contenders: [contender] }];
  const model = new PlacementModel({ plan, elections, diagnostics: [] });
  const start = model.start();
  const from = start.placements.get(group)?.nodes[0];
  if (from === undefined) return [];
  const failover = (cause: string, event: ClusterEvent): Failover => {
    const [to] = model.next(start, event, { quorate: true }).placements.get(group)?.nodes ?? [];
    return { group, cause, from, to };
  };
  return [
    failover(`${from} fails`, { kind: 'dies', node: from }),
    ...objects.map(({ check, object }) =>
      failover(`${check} fails on ${from}`, { kind: 'fails', node: from, object }),
    ),
  ];
}

/** What the model knows a check by. */
function trackedBy({ agent, attributes, origin }: Primitive): TrackedObject | undefined {
  const kind = attributes['interface'] === undefined ? entryIn(kinds, agent) : 'interface';
  if (!kind) return undefined;
  const name =
    attributes['interface'] ?? (attributes['name'] ?? '').slice(attributePrefixes[kind].length + 1);
  const from = origin.from.map((place) => ({ ...place, endLine: place.line, endColumn: place.column }));
  return { kind, name, weight: 0, reverse: false, from };
}

/** Failures after which a group is elsewhere than before the change. */
function changedFailovers(before: Plan, after: Plan): string[] {
  const keyOf = ({ group, cause }: Failover) => `${group} ${cause}`;
  const formerOnes = new Map(failoversOf(before).map((failover) => [keyOf(failover), failover]));
  return failoversOf(after).flatMap((now) => {
    const former = formerOnes.get(keyOf(now));
    if (!former || former.to === now.to) return [];
    return `If ${now.cause}, ${now.group} ${resultOf(now)}. Before the change, it ${resultOf(former, true)}.`;
  });
}

function resultOf({ from, to }: Failover, isPast = false): string {
  if (to === undefined) return isPast ? 'ran on no node' : 'runs on no node';
  if (to === from) return isPast ? 'stayed there' : 'stays there';
  return `${isPast ? 'moved' : 'moves'} to ${to}`;
}

/** A reviewer reads no more of them. */
const mostSentences = 10;

/** What the changes mean for the cluster besides the addresses, in at most ten plain sentences; what stays the same is said last. */
export function summaryOf(before: Plan, after: Plan, changes: readonly PlanChange[]): string[] {
  if (changes.length === 0) return [];
  const former = withLaterNames(before, after);
  const checks = changedChecks(former, after);
  const [oldTime, time] = [before, after].map(({ cluster }) => secondsInWords(cluster.failoverMs));
  const failover = `If a node fails, its VIPs are up on another node after about ${time}`;
  const changed = [
    ...changedFailovers(former, after),
    ...changedNodes(before, after),
    ...changedNames(before, after),
    ...changedGroups(former, after),
    ...checks,
    ...(oldTime === time ? [] : [`${failover} instead of ${oldTime}.`]),
    ...changedSettings(before, after),
    ...otherChanges(before, after, changes),
  ];
  const same = [
    ...assumedNodes(after),
    ...(checks.length === 0 ? ['The checks stay the same.'] : []),
    ...firstReports(before, after),
    ...(oldTime === time ? [`${failover}, as before.`] : []),
  ];
  const shown = [...changed, ...same].slice(0, mostSentences);
  const left = changed.length - mostSentences + 1;
  if (left > 1)
    shown.splice(-1, 1, `${left} more changes are not shown. Use --format json to see all of them.`);
  return shown.map(visibleLine);
}

/** New lines of the configurations that are not translated as they are, with the reason. */
export function lossesOf(before: Plan, after: Plan): string[] {
  const inWords = ({ path, fate, reason }: Fate) =>
    `${path} is ${fate === 'manual' ? 'a manual step' : fate}: ${reason}`;
  const known = new Set(before.fates.map(inWords));
  const losses = new Set(after.fates.filter(({ fate }) => lossy.includes(fate)).map(inWords));
  const said = [...losses].filter((loss) => !known.has(loss));
  const more = said.length - mostLosses;
  return [
    ...said.slice(0, mostLosses),
    ...(more > 0 ? [`${more} more directives are not translated exactly.`] : []),
  ].map(visibleLine);
}

const mostLosses = 3;
const lossy: readonly FateKind[] = ['approximate', 'manual', 'ignored', 'unknown'];

/** Names that only one side has. */
function onlyIn(some: readonly string[], others: readonly string[]): string[] {
  return some.filter((name) => !others.includes(name));
}

/** A sentence about several things, or none. */
function ifAny(names: readonly string[], singular: string, several: string): string[] {
  return names.length === 0 ? [] : [`${listOf(names)} ${names.length === 1 ? singular : several}.`];
}

function changedNodes(before: Plan, after: Plan): string[] {
  const namesOf = ({ nodes }: Plan) => nodes.map(({ name }) => name);
  const [old, fresh] = [namesOf(before), namesOf(after)];
  return [
    ...ifAny(onlyIn(fresh, old), 'is a new node of the cluster', 'are new nodes of the cluster'),
    ...ifAny(onlyIn(old, fresh), 'is no longer a node of the cluster', 'are no longer nodes of the cluster'),
  ];
}

/** Nodes that only the file of another one mentions. */
function assumedNodes({ nodes }: Plan): string[] {
  const assumed = nodes.filter(({ file }) => file === undefined).map(({ name }) => name);
  const why =
    "only one node's configuration is given, and the names and priorities of its peers are not known";
  return ifAny(assumed, `is assumed: ${why}`, `are assumed: ${why}`);
}

function changedNames(before: Plan, after: Plan): string[] {
  const names = groupNames(before, after);
  return before.instances.flatMap(({ group }) => {
    const fresh = names.get(group) ?? group;
    const isRenamed = fresh !== group && after.instances.some((instance) => instance.group === fresh);
    return isRenamed ? [`The group ${group} is now called ${fresh}.`] : [];
  });
}

/** What stays is said of their addresses. */
function changedGroups(before: Plan, after: Plan): string[] {
  const formerOnes = new Map(before.instances.map((instance) => [instance.group, instance]));
  return after.instances.flatMap((now) => {
    const former = formerOnes.get(now.group);
    const holder = usualNode(after, now);
    if (!former)
      return [`The group ${now.group} is new${holder === undefined ? '' : `, and prefers ${holder}`}.`];
    const old = usualNode(before, former);
    return [
      ...(holder === old ? [] : [holderInWords(now, holder, old)]),
      ...prioritiesInWords(now, former, holder === old ? holder : undefined),
      ...(now.preempts === former.preempts
        ? []
        : now.preempts
          ? [`${now.group} now fails back when a node with a higher priority recovers.`]
          : [`${now.group} no longer fails back when a node with a higher priority recovers.`]),
    ];
  });
}

function holderInWords(now: PlanInstance, holder?: string, old?: string): string {
  const before = `Before the change, it ${old === undefined ? 'preferred no node' : `was active on ${old}`}`;
  if (holder === undefined)
    return `${now.group} now prefers no node, because the scores are equal. ${before}.`;
  if (now.preempts) return `${now.group} is now active on ${holder}. ${before}.`;
  return `${now.group} now prefers ${holder}, but does not fail back to it automatically.`;
}

/** @param staysOn the node that has the group before and after */
function prioritiesInWords(now: PlanInstance, former: PlanInstance, staysOn?: string): string[] {
  const changed = now.nodes.flatMap(({ node, priority }) => {
    const earlier = former.nodes.find((ranked) => ranked.node === node)?.priority;
    const isKnown = priority !== undefined && earlier !== undefined;
    return isKnown && earlier !== priority ? [`${priority} on ${node} (was ${earlier})`] : [];
  });
  if (changed.length === 0) return [];
  const stays = staysOn === undefined ? '' : `. The group stays active on ${staysOn}`;
  return [`The priority of ${now.group} is now ${listOf(changed)}${stays}.`];
}

function changedChecks(before: Plan, after: Plan): string[] {
  const formerOnes = new Map(reportChecks(before).map((check) => [check.id, check]));
  const now = reportChecks(after);
  const removed = [...formerOnes.keys()].filter((name) => !now.some(({ id }) => id === name));
  return [
    ...now.flatMap(({ id, what, timing, effects }) => {
      const former = formerOnes.get(id);
      const effect = effects.join('; ') || 'no effect on VIPs';
      if (!former) return [`${id} is a new check (${what}, ${timing}): ${effect}.`];
      return [
        ...(former.what === what ? [] : [`${id} now checks ${what} instead of ${former.what}.`]),
        ...(former.timing === timing ? [] : [`${id} now runs ${timing} (was: ${former.timing}).`]),
        ...(former.effects.join('; ') === effects.join('; ')
          ? []
          : [`${id} now has a different effect: ${effect}.`]),
      ];
    }),
    ...ifAny(removed, 'is no longer checked', 'are no longer checked'),
  ];
}

/** The commands show this score, which follows from the others. */
function firstReports(before: Plan, after: Plan): string[] {
  const scoresOf = ({ constraints }: Plan) =>
    new Map(
      constraints.flatMap((constraint) =>
        constraint.kind === 'unreported' ? [[constraint.id, constraint.score] as const] : [],
      ),
    );
  const former = scoresOf(before);
  const isOther = [...scoresOf(after)].some(([id, score]) => (former.get(id) ?? score) !== score);
  const same =
    'Constraints that end in -unreported get a new score. Their effect stays the same: a node does not take over VIPs from another node until its checks have reported.';
  return isOther ? [same] : [];
}

function changedSettings(before: Plan, after: Plan): string[] {
  const [former, now] = [before.cluster, after.cluster];
  const partition = ({ cluster, nodes }: Plan) => explainQuorum(cluster, nodes.length).partition;
  return [
    ...(former.name === now.name ? [] : [`The cluster is now called ${now.name} instead of ${former.name}.`]),
    ...(former.fencing === now.fencing ? [] : [`Fencing is now ${now.fencing === 'none' ? 'off' : 'on'}.`]),
    ...(partition(before) === partition(after) ? [] : [partition(after)]),
  ];
}

const areas: readonly PlanChange['area'][] = ['resource', 'file', 'alert', 'fencing level', 'manual step'];

/** Parameters of an address that the line about it names. */
const ownPlace = ['ip', 'addresses', 'cidr_netmask', 'nic'];

/** Resources, files and steps that no other sentence is about. */
function otherChanges(before: Plan, after: Plan, changes: readonly PlanChange[]): string[] {
  const told = new Set(
    [before, after].flatMap((plan) => [
      ...reportChecks(plan).flatMap(({ id }) => [id, `${id}-clone`]),
      ...plan.instances.map(({ group }) => group),
    ]),
  );
  const addresses = new Set(
    [before, after].flatMap((plan) => contentsOf(plan).addresses.map(({ resource }) => resource)),
  );
  const isTold = ({ kind, name, fields }: PlanChange) =>
    told.has(name) ||
    (addresses.has(name) && (kind !== 'changed' || fields.every(({ field }) => ownPlace.includes(field))));
  const rest = changes.filter(
    (change) => areas.includes(change.area) && !(change.area === 'resource' && isTold(change)),
  );
  return (['added', 'removed', 'changed'] as const).flatMap((kind) => {
    const names = rest.filter((change) => change.kind === kind).map(({ area, name }) => `${area} ${name}`);
    return names.length === 0 ? [] : [`Also ${kind}: ${listOf(names)}.`];
  });
}
