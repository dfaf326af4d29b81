import { maskedSecret } from '../../keepalived/secrets.ts';
import type { EventCause } from '../../plan/failover-events.ts';
import { type CausedFailure, findAnnouncedHolders } from '../../rehearsal/announced-holders.ts';
import { describeOmittedEvents, type FailureEvent, listFailureEvents } from '../../rehearsal/events.ts';
import { failsRehearsal, judgeEvent } from '../../rehearsal/judge.ts';
import { type Layout, listWhatIsNotRehearsed, type RehearsalNode } from '../../rehearsal/layout.ts';
import {
  type Observation,
  type ObservedEvent,
  type Rehearsal,
  rehearsalFormat,
} from '../../rehearsal/result.ts';
import { shortenLine } from '../../rehearsal/script-output.ts';
import { findUnitOfCheck, writeCheckSwitch, writeSingleFailureAtCutover } from '../../rehearsal/stand-ins.ts';
import { type NodeCluster, pause } from '../nodes/node-cluster.ts';
import type { Stage } from './failure-switches.ts';
import { causeAndRepair } from './failures.ts';
import { bootAndFitNodes, readSoftwareReleases, runStandInFunctions } from './fitted-nodes.ts';
import { copyScriptsToNode, runGeneratedScript, type ScriptName } from './generated-scripts.ts';
import { formatPlacement, Observer, type Snapshot } from './observer.ts';

export interface RehearsalRequest {
  readonly layout: Layout;
  readonly files: readonly { readonly name: string; readonly text: string }[];
  readonly editedFiles: readonly string[];
  /** True if the cluster has virtual servers, which the layout and the files leave out. */
  readonly lacksVirtualServers: boolean;
  readonly kinds: readonly EventCause[];
  /** If true, the rehearsal ends before the rollback, so that the user can look at the Pacemaker cluster. */
  readonly keepsCluster: boolean;
  /** Is called at the start of each step, with a line for the user. */
  readonly announce: (step: string) => void;
  /** Is called with each piece of a script's output. */
  readonly log: (script: ScriptName, text: string) => void;
}

/** What a rehearsal has found so far. It fills this in as it goes, so that an interrupted one has a result too. */
export interface Findings {
  software: Record<string, string>;
  unservedVips: readonly string[];
  migration: ObservedEvent[];
  readonly failures: ObservedEvent[];
  rollback: ObservedEvent[];
}

export const createFindings = (): Findings => ({
  software: {},
  unservedVips: [],
  migration: [],
  failures: [],
  rollback: [],
});

/** Runs a whole rehearsal on a cluster whose machines are still powered off. */
export async function runRehearsal(
  cluster: NodeCluster,
  given: RehearsalRequest,
  found: Findings,
): Promise<void> {
  const { layout, files, kinds, keepsCluster } = given;
  const events = listFailureEvents(layout, kinds);
  // The steps are the boot, Keepalived's start, each failure and repair under both systems, and the scripts.
  const stepCount = 2 + 4 * events.length + (keepsCluster ? 2 : 3);
  let step = 0;
  const announceDetail = (text: string): void => given.announce(`[${step}/${stepCount}] ${text}`);
  const announce = (text: string): void => {
    step += 1;
    announceDetail(text);
  };
  announce(`Booting ${layout.nodes.map(({ name }) => name).join(', ')}`);
  await bootAndFitNodes(cluster, layout);
  const stage = { cluster, layout, observer: new Observer(cluster, layout) };
  announce('Keepalived: starting');
  const [first, software] = await Promise.all([
    startFirstElection(stage),
    readSoftwareReleases(cluster),
    copyScriptsToNode(cluster, files, layout.plan),
  ]);
  Object.assign(found, { software, unservedVips: stage.observer.unservedVips });
  const underKeepalived: Observation[][] = [];
  for (const event of events) {
    const observations = await causeAndRepair(stage, event, undefined, announce);
    underKeepalived.push(observations);
    found.failures.push(...listRows(event, observations));
  }
  // With nopreempt, the VIPs have not come back. Start again, so that both systems meet the failures in the same state.
  if (formatPlacement(await stage.observer.takeSnapshot()) !== formatPlacement(first))
    await repeatElection(stage, first);

  const scripts = { ...given, announce, announceDetail };
  await Promise.all(
    layout.nodes.map((node) => runStandInFunctions(cluster, node, writeSingleFailureAtCutover(node))),
  );
  found.migration = await observeScripts(stage, ['migrate.sh', 'check.sh'], scripts);
  const isMigrated = found.migration[0]?.script?.exitCode === 0;
  const caused: CausedFailure[] = [];
  for (const [at, event] of isMigrated ? events.entries() : []) {
    const pacemaker = await causeAndRepair(stage, event, underKeepalived[at] ?? [], announce);
    caused.push({ event, node: pacemaker[0]?.node ?? '' });
    const rows = listRows(event, underKeepalived[at] ?? [], pacemaker, findAnnouncedHolders(layout, caused));
    const node = layout.nodes.find(({ name }) => name === pacemaker[0]?.node);
    const failedUnit = node && event.check && findUnitOfCheck(layout, node, event.check)?.unit;
    const completeRows = rows.map((row) => ({ ...row, ...(failedUnit && { failedUnit }) }));
    found.failures.splice(rows.length * at, rows.length, ...completeRows);
  }
  // After a refusal by preflight there is nothing to roll back. After any later failure, the rollback must work too.
  const findRollback = 'find /var/lib/kp2pcm -name rollback.sh | grep -q .';
  const canRollBack = isMigrated || (await cluster.tryRun('lb1', findRollback)).status === 0;
  if (canRollBack && !keepsCluster) found.rollback = await observeScripts(stage, ['rollback.sh'], scripts);
}

const listRows = (
  { kind, titles, detectionMs }: FailureEvent,
  keepalived: readonly Observation[],
  pacemaker: readonly Observation[] = [],
  announced: readonly NonNullable<ObservedEvent['announcedHolders']>[] = [],
): ObservedEvent[] =>
  titles.map((title, step) => ({
    kind,
    title,
    isRepair: step === 1,
    ...(detectionMs && { detectionMs }),
    ...(keepalived[step] && { keepalived: keepalived[step] }),
    ...(pacemaker[step] && { pacemaker: pacemaker[step] }),
    ...(announced[step]?.length && { announcedHolders: announced[step] }),
  }));

/** Judges the findings, and returns the result. */
export function concludeRehearsal(
  request: RehearsalRequest,
  found: Findings,
  isInterrupted: boolean,
): Rehearsal {
  const { layout, kinds, keepsCluster, editedFiles, lacksVirtualServers } = request;
  const { software, unservedVips, migration, failures, rollback } = found;
  const events = [...migration, ...failures, ...rollback].map((event) => judgeEvent(event, layout.plan));
  const omissions = [
    lacksVirtualServers &&
      'The virtual servers, because they need IPVS and the real servers. The files were translated and run without them.',
    ...listWhatIsNotRehearsed(layout),
    unservedVips.length > 0 &&
      `Requests to ${unservedVips.join(', ')}, which answered none even under Keepalived, as with vrrp_strict. They count as failed while no healthy node holds the VIP.`,
    ...describeOmittedEvents(kinds),
    keepsCluster && 'The rollback, because the nodes were kept.',
  ];
  return {
    format: rehearsalFormat,
    passed: !isInterrupted && !events.some(failsRehearsal),
    planId: layout.plan.planId,
    nodes: layout.nodes.map(({ name }) => name),
    software,
    events,
    notRehearsed: omissions.filter((sentence) => sentence !== false),
    ...(editedFiles.length > 0 && { editedFiles }),
    ...(isInterrupted && { isInterrupted }),
  };
}

/** Starts Keepalived for the first time, and returns where it has put the VIPs. */
async function startFirstElection(stage: Stage): Promise<Snapshot> {
  await failChecksThatFailByDesign(stage);
  const first = await startKeepalived(stage, stage.layout.nodes);
  if (first.holders.every((nodes) => nodes.length === 0)) throw new Error(await explainMissingVips(stage));
  await stage.observer.learnWhichVipsAnswer();
  return first;
}

/** A check that kp2pcm.yaml declares with `succeeds-on` succeeds on one node. Such checks take turns in the choice of that node. */
async function failChecksThatFailByDesign({ cluster, layout }: Stage): Promise<void> {
  const { roleChecks = [] } = layout.plan;
  for (const [at, node] of layout.nodes.entries()) {
    const failing = roleChecks.filter((_, index) => index % layout.nodes.length !== at);
    const switches = failing.flatMap(({ name }) =>
      (['script', 'file'] as const).map((kind) => writeCheckSwitch(node, { kind, name }, true)),
    );
    if (switches.length > 0) await runStandInFunctions(cluster, node, switches.join('\n'));
  }
}

const runOnNodes = ({ cluster }: Stage, nodes: readonly RehearsalNode[], script: string): Promise<unknown> =>
  Promise.all(nodes.map(({ machine }) => cluster.tryRun(machine, script)));

/** Restarts Keepalived. The nodes that have won the first election start first, because equal nodes win by chance. */
async function repeatElection(stage: Stage, first: Snapshot): Promise<void> {
  const { nodes } = stage.layout;
  await runOnNodes(stage, nodes, 'systemctl --quiet stop keepalived.service');
  for (const hasWon of [true, false]) {
    const starting = nodes.filter(({ name }) => first.holders.flat().includes(name) === hasWon);
    if (starting.length > 0) await startKeepalived(stage, starting);
  }
}

/** Starts Keepalived on some nodes at once, and waits for the election. */
async function startKeepalived(stage: Stage, nodes: readonly RehearsalNode[]): Promise<Snapshot> {
  const { layout, observer } = stage;
  const before = await observer.takeSnapshot();
  await runOnNodes(stage, nodes, 'systemctl --quiet enable --now keepalived.service');
  const electionMs = Math.max(
    ...listFailureEvents(layout, ['check', 'leave']).map(({ reactionMs }) => reactionMs[1]),
  );
  const startMs = Date.now();
  const isDone = ({ holders }: Snapshot) =>
    Date.now() > startMs + electionMs && holders.every((nodes) => nodes.length === 1);
  return observer.waitForEnd(before, { isDone, leastMs: electionMs, mostMs: 2 * electionMs + 5000 });
}

async function explainMissingVips({ cluster, layout }: Stage): Promise<string> {
  const { stdout } = await cluster.tryRun(
    'lb1',
    'journalctl --unit=keepalived.service --output=cat --lines=8',
  );
  return `Keepalived has not brought up any VIP. Its log on ${layout.nodes[0]?.name} ends with:\n${maskSecretsOf(layout, stdout)}`;
}

/** Replaces the passwords of the configurations in a log of the nodes. */
export function maskSecretsOf({ nodes }: Layout, text: string): string {
  const secrets = nodes
    .flatMap(({ configuration }) => configuration.secrets)
    .filter((secret) => secret !== '');
  return secrets.reduce((masked, secret) => masked.replaceAll(secret, maskedSecret), text);
}

const scriptKinds = {
  'migrate.sh': 'migrate',
  'check.sh': 'check-script',
  'rollback.sh': 'rollback',
} as const;

/**
 * Runs scripts one after the other, until one fails. The client watches until a takeover time has passed since the end
 * of the first, because a Keepalived that has missed an advert acts only then. The whole observation counts for the first.
 */
async function observeScripts(
  { cluster, layout, observer }: Stage,
  names: readonly ScriptName[],
  { announce, announceDetail, log }: RehearsalRequest & { readonly announceDetail: (text: string) => void },
): Promise<ObservedEvent[]> {
  const rows: ObservedEvent[] = [];
  const run = async (): Promise<void> => {
    let watch: Promise<void> | undefined;
    for (const name of names) {
      announce(name);
      const script = await runGeneratedScript(cluster, name, layout.plan, (text) => {
        log(name, text);
        for (const [, step = ''] of text.matchAll(/^(?:== |\d\. )(.+)/gm))
          announceDetail(`${name}: ${shortenLine(step, 70)}`);
      });
      rows.push({ kind: scriptKinds[name], title: name, isRepair: false, script });
      if (script.exitCode !== 0) break;
      watch ??= pause(Math.max(...layout.plan.instances.map(({ failoverMs }) => failoverMs)));
    }
    await watch;
  };
  const pacemaker = await observer.observe({ run }, () => ({
    isDone: () => true,
    leastMs: 0,
    mostMs: 10_000,
    quietMs: 300,
  }));
  return rows.map((row, at) => (at === 0 ? { ...row, pacemaker } : row));
}
