import type { FailoverCluster } from '../../../cluster/failover-cluster.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import type { Companion } from '../../../companion/companion.ts';
import type {
  CheckedService,
  NodeConfiguration,
  VrrpScript,
} from '../../../keepalived/node-configuration.ts';
import {
  listServiceNamesOfResourceAgent,
  recogniseServiceOrPingCheck,
  type SimpleCheck,
} from '../../../keepalived/services/service-idioms.ts';
import { recogniseServiceTest } from '../../../keepalived/services/service-tests.ts';
import type { TrackedProcess } from '../../../keepalived/tracking/tracked-objects.ts';
import type { MovingGroup } from '../../model/moving-group.ts';
import {
  type Checks,
  getEffectiveTrackEntries,
  type ObjectCheck,
  type TrackEffect,
} from '../../model/tracking.ts';

/** The input for deciding which Keepalived checks and notify scripts can be replaced by Pacemaker resources. */
export interface ServiceDecisionInput {
  readonly cluster: FailoverCluster;
  readonly groups: readonly MovingGroup[];
  readonly companion: Companion | undefined;
  /** The check scripts whose content must change no resource, because an earlier release wrote the output directory. */
  readonly heldBackChecks?: ReadonlySet<string>;
  /** The agents of the earlier plan. The facts do not rename or remove a unit that the cluster may already run. */
  readonly earlierAgents?: readonly string[];
  /** True if the user has not asked for more services than the earlier plan has. */
  readonly keepsEarlierServices?: boolean;
}

/** What the facts say about a unit. */
type Evidence = 'confirmed' | 'no-unit' | 'idle' | 'never-fails' | 'restarts-without-end' | 'none';

/** True if the facts show that the unit does not suit a clone. */
export const isRefuted = (evidence: Evidence) => evidence !== 'confirmed' && evidence !== 'none';

/** A vrrp_script or vrrp_track_process, together with the service or host that it tests. */
export type AnalysedCheck = ReturnType<typeof identifyServicesTestedByChecks>[number];

export function identifyServicesTestedByChecks({ scripts, processes }: Checks, input: ServiceDecisionInput) {
  const { groups, companion } = input;
  const declared = new Map(companion?.checks?.map((entry) => [entry.name.value, entry]));
  // Index the track_script and track_process entries by name. Searching all entries for each script or process would be
  // too slow, because a configuration may have thousands of them.
  const effects = groups.flatMap((group) =>
    getEffectiveTrackEntries(group.source).effects.map((effect) => ({ group, effect })),
  );
  const tracked = groupByKey(effects, ({ effect }) => buildTrackedObjectKey(effect));
  const analyseCheck = (kind: 'script' | 'process', check: ObjectCheck<VrrpScript | TrackedProcess>) => {
    const { name, variants } = check;
    const entry = declared.get(name);
    const unit = kind === 'script' ? entry?.service : undefined;
    const nodes = variants.flatMap((variant) => variant.nodes);
    const isHeldBack = input.heldBackChecks?.has(name) === true;
    const isRead = kind === 'script' && unit === undefined && !entry?.['succeeds-on'] && !isHeldBack;
    const inScript = isRead ? findServicesOfScript(name, nodes, input) : [];
    const tested = identifyTarget(check, unit, inScript, input);
    const byGroup = groupByKey(
      tracked.get(buildTrackedObjectKey({ kind, name })) ?? [],
      ({ group }) => group,
    );
    return {
      kind,
      name,
      check,
      /** True if kp2pcm.yaml names the service that this check tests. */
      isDeclared: unit !== undefined,
      /**
       * The service or host that the check tests. Undefined if the check tests more, if the nodes test different
       * things, or if the check must go on failing on some nodes.
       */
      idiom: entry?.['succeeds-on'] ? undefined : tested.idiom,
      evidence: tested.evidence,
      /** The services that the script tests on all nodes, if it is more than a single test. */
      inScript,
      /** How often Keepalived runs the check. If the nodes differ, this is the shortest interval. */
      intervalMs: Math.min(
        // A vrrp_track_process has no interval, so use one second. Keepalived notices the exit of a process at once.
        ...variants.map(({ definition }) => ('intervalMs' in definition ? definition.intervalMs : 1000)),
      ),
      definitions: variants.flatMap(({ directives }) => directives),
      nodes,
      /** Each resource group that tracks this script or process, with the tracking weight on each node (`effects`). */
      tracked: [...byGroup].map(([group, groupEntries]) => ({
        group,
        effects: adaptWeightsToScript(
          groupEntries.map(({ effect }) => effect),
          inScript,
        ),
      })),
    };
  };
  return [
    ...scripts.map((check) => analyseCheck('script', check)),
    ...processes.map((check) => analyseCheck('process', check)),
  ];
}

/** A script that stops Keepalived gives up the VIPs whatever its weight, as a check with weight 0 does. */
export function adaptWeightsToScript(
  effects: readonly TrackEffect[],
  inScript: readonly CheckedService[],
): readonly TrackEffect[] {
  const givesUpVips = inScript.some(({ role, stopsKeepalived }) => role === 'replaced' && stopsKeepalived);
  return givesUpVips ? effects.map((effect) => ({ ...effect, weight: 0 })) : effects;
}

export function buildTrackedObjectKey({ kind, name }: Pick<TrackEffect, 'kind' | 'name'>): string {
  return `${kind} ${name}`;
}

function identifyTarget(
  { variants }: ObjectCheck<VrrpScript | TrackedProcess>,
  declaredUnit: string | undefined,
  inScript: readonly ServiceOfScript[],
  input: ServiceDecisionInput,
): { readonly idiom: SimpleCheck | undefined; readonly evidence: Evidence } {
  if (declaredUnit !== undefined)
    return { idiom: { kind: 'service', unit: declaredUnit, isGuess: false }, evidence: 'none' };
  const replaced = inScript.find(({ role }) => role === 'replaced');
  if (replaced) {
    const { unit, process, evidence } = replaced;
    return { idiom: { kind: 'service', unit, isGuess: process !== undefined }, evidence };
  }
  const [idiom, ...others] = variants.map(({ definition }) => recogniseServiceOrPingCheck(definition));
  const isAlike = others.every((other) => JSON.stringify(other) === JSON.stringify(idiom));
  if (!isAlike || idiom?.kind !== 'service') return { idiom: isAlike ? idiom : undefined, evidence: 'none' };
  const nodes = variants.flatMap((variant) => variant.nodes);
  const { unit, evidence } = lookUpUnitInFacts(idiom.unit, nodes, input);
  return { idiom: { ...idiom, unit }, evidence };
}

/** A service that a script tests, with the name that the facts give its unit. */
export interface ServiceOfScript extends CheckedService {
  readonly evidence: Evidence;
}

const selectConfigurations = (nodes: readonly string[], { configurations }: FailoverCluster) =>
  configurations.filter(({ node }) => nodes.includes(node));

type ServicesByScript = ReadonlyMap<string, readonly CheckedService[]>;
const indexesByNode = new WeakMap<NodeConfiguration, ServicesByScript>();

/** A search for each script would be too slow, because a configuration may have thousands of them. */
function indexServicesByScript(node: NodeConfiguration): ServicesByScript {
  const index =
    indexesByNode.get(node) ?? new Map(node.analysedScripts?.map(({ name, services }) => [name, services]));
  indexesByNode.set(node, index);
  return index;
}

/** Returns the services that a vrrp_script tests on each of these nodes. The copy that does most decides the role. */
export function findServicesOfScript(
  name: string,
  nodes: readonly string[],
  input: ServiceDecisionInput,
): ServiceOfScript[] {
  const configurations = selectConfigurations(nodes, input.cluster);
  if (!configurations.some((node) => indexServicesByScript(node).has(name))) return [];
  const copies = configurations.map((node) => listServicesOfCopy(name, node));
  const units = new Set(copies[0]?.map(({ unit }) => unit));
  const found = [...units].flatMap((unit): ServiceOfScript[] => {
    const same = copies.flatMap((services) => services.find((service) => service.unit === unit) ?? []);
    const [deciding] = ['kept', 'beside', 'replaced'].flatMap((role) =>
      same.filter((one) => one.role === role),
    );
    if (!deciding || same.length < copies.length) return [];
    return [
      {
        ...deciding,
        ...lookUpUnitInFacts(unit, nodes, input),
        isDoubtful: same.some(({ isDoubtful }) => isDoubtful),
        uncovered: same.flatMap(({ uncovered }) => uncovered),
        controlsService: same.some((one) => one.controlsService),
        stopsKeepalived: same.some((one) => one.stopsKeepalived),
        needsKeepalivedWhileRunning: same.some((one) => one.needsKeepalivedWhileRunning),
      },
    ];
  });
  // A script that one service replaces has no say about the others.
  const replaced = found.find(({ role }) => role === 'replaced');
  return replaced ? [replaced] : found;
}

/** One node may have the test in keepalived.conf, and another in a file. */
function listServicesOfCopy(name: string, node: NodeConfiguration): readonly CheckedService[] {
  const analysed = indexServicesByScript(node).get(name);
  if (analysed) return analysed;
  const script = node.scripts.find((candidate) => candidate.name === name);
  const test = script && recogniseServiceTest([script.argv]);
  if (!test || !recogniseServiceOrPingCheck(script)) return [];
  const { unit, process } = test;
  return [
    {
      unit,
      process,
      isDoubtful: false,
      role: 'replaced',
      uncovered: [],
      stopsKeepalived: false,
      needsKeepalivedWhileRunning: false,
    },
  ];
}

/** Returns the unit that runs a service according to the facts of the nodes. */
export function lookUpUnitInFacts(
  name: string,
  nodes: readonly string[],
  { cluster, companion, earlierAgents = [] }: ServiceDecisionInput,
): { readonly unit: string; readonly evidence: Evidence } {
  const entries = selectConfigurations(nodes, cluster).map(({ facts }) =>
    facts?.units?.find((entry) => entry.name === name),
  );
  const answers = new Set(entries.flatMap((entry) => (entry ? [entry.unit] : [])));
  const [unit] = answers;
  const isComplete = answers.size === 1 && !entries.includes(undefined);
  // In a crash loop, a unit is "activating". Pacemaker before 3.0.1 then moves no VIP until its monitor has timed out.
  const states = entries.map((entry) => (entry?.restartsWithoutEnd ? 'restarts-without-end' : entry?.state));
  const flaw = (['never-fails', 'idle', 'restarts-without-end'] as const).find((one) => states.includes(one));
  const isFlawed = flaw !== undefined && !earlierAgents.includes(`systemd:${unit}`);
  if (isComplete && unit === name && !isFlawed) return { unit, evidence: 'confirmed' };
  const declared = (companion?.services ?? []).flatMap(({ what }) =>
    what.kind === 'agent' ? what.agent.value : [],
  );
  if ([...earlierAgents, ...declared].some((agent) => listServiceNamesOfResourceAgent(agent).includes(name)))
    return { unit: name, evidence: 'none' };
  if (answers.has(undefined) || answers.size > 1) return { unit: name, evidence: 'no-unit' };
  if (isFlawed) return { unit: unit ?? name, evidence: flaw };
  return isComplete && unit !== undefined
    ? { unit, evidence: 'confirmed' }
    : { unit: name, evidence: 'none' };
}
