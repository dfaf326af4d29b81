import { maskedSecret } from '../../keepalived/secrets.ts';
import {
  describeOmittedEvents,
  type EventKind,
  type FailureEvent,
  listFailureEvents,
} from '../../rehearsal/events.ts';
import { failsRehearsal, judgeEvent } from '../../rehearsal/judge.ts';
import { type Layout, listWhatIsNotRehearsed } from '../../rehearsal/layout.ts';
import {
  type Observation,
  type ObservedEvent,
  type Rehearsal,
  rehearsalFormat,
  type ScriptRun,
} from '../../rehearsal/result.ts';
import { writeCheckSwitch, writeSingleFailureAtCutover } from '../../rehearsal/stand-ins.ts';
import type { LiveCluster } from '../nodes/live-cluster.ts';
import { causeAndRepair, type Stage } from './failures.ts';
import { bootAndFitNodes, readSoftwareReleases, runStandInFunctions } from './fitted-nodes.ts';
import { copyScriptsToNode, runGeneratedScript, type ScriptName } from './generated-scripts.ts';
import { formatPlacement, Observer, type Snapshot } from './observer.ts';

export interface RehearsalRequest {
  readonly layout: Layout;
  readonly files: readonly { readonly name: string; readonly text: string }[];
  readonly kinds: readonly EventKind[];
  /** If true, the rehearsal ends before the rollback, so that the user can look at the Pacemaker cluster. */
  readonly keepsCluster: boolean;
  /** Is called at the start of each step, with a line for the user. */
  readonly announce: (step: string) => void;
  /** Is called with each piece of a script's output. */
  readonly log: (script: ScriptName, text: string) => void;
}

/** Runs a whole rehearsal on a cluster whose machines are still powered off. */
export async function runRehearsal(cluster: LiveCluster, request: RehearsalRequest): Promise<Rehearsal> {
  const { layout, files, kinds, keepsCluster, announce } = request;
  const { plan } = layout;
  announce(`Booting ${layout.nodes.map(({ name }) => name).join(', ')}`);
  await bootAndFitNodes(cluster, layout);
  await copyScriptsToNode(cluster, files, plan);
  const stage = { cluster, layout, observer: new Observer(cluster, layout) };
  const events = listFailureEvents(layout, kinds);
  const underKeepalived = await observeKeepalived(stage, events, announce);

  for (const node of layout.nodes)
    await runStandInFunctions(cluster, node, writeSingleFailureAtCutover(node));
  const migration = await observeScript(stage, 'migrate.sh', request);
  const isMigrated = migration.script?.exitCode === 0;
  const check = isMigrated ? [await observeScript(stage, 'check.sh', request)] : [];
  const failures: ObservedEvent[] = [];
  for (const [at, event] of events.entries()) {
    const keepalived = underKeepalived[at] ?? [];
    const pacemaker = isMigrated ? await causeAndRepair(stage, event, keepalived, announce) : [];
    for (const [step, title] of event.titles.entries())
      failures.push({
        kind: event.kind,
        title,
        isRepair: step === 1,
        ...(keepalived[step] && { keepalived: keepalived[step] }),
        ...(pacemaker[step] && { pacemaker: pacemaker[step] }),
      });
  }
  // After a refusal by preflight there is nothing to roll back. After any later failure, the rollback must work too.
  const findRollback = 'find /var/lib/kp2pcm -name rollback.sh | grep -q .';
  const canRollBack = isMigrated || (await cluster.tryRun('lb1', findRollback)).status === 0;
  const rollback = canRollBack && !keepsCluster ? [await observeScript(stage, 'rollback.sh', request)] : [];

  const judged = [migration, ...check, ...failures, ...rollback].map((event) => judgeEvent(event, plan));
  return {
    format: rehearsalFormat,
    passed: !judged.some(failsRehearsal),
    planId: plan.planId,
    nodes: layout.nodes.map(({ name }) => name),
    software: await readSoftwareReleases(cluster),
    events: judged,
    notRehearsed: [
      ...listWhatIsNotRehearsed(layout),
      ...describeOmittedEvents(kinds),
      ...(keepsCluster ? ['The rollback, because the nodes were kept.'] : []),
    ],
  };
}

/** Starts Keepalived, and causes each failure. Afterwards the VIPs are where they were at the start. */
async function observeKeepalived(
  stage: Stage,
  events: readonly FailureEvent[],
  announce: (step: string) => void,
): Promise<Observation[][]> {
  announce('Keepalived: starting');
  await failChecksThatFailByDesign(stage);
  const first = await startKeepalived(stage);
  if (first.holders.every((nodes) => nodes.length === 0)) throw new Error(await explainMissingVips(stage));
  await stage.observer.learnWhichVipsAnswerPings();
  const observations: Observation[][] = [];
  for (const event of events) observations.push(await causeAndRepair(stage, event, undefined, announce));
  // With nopreempt, the VIPs have not come back. Start again, so that both systems meet the failures in the same state.
  if (formatPlacement(await stage.observer.takeSnapshot()) !== formatPlacement(first))
    await startKeepalived(stage);
  return observations;
}

/** A check that kp2pcm.yaml declares with `succeeds-on` succeeds on one node. Such checks take turns in the choice of that node. */
async function failChecksThatFailByDesign({ cluster, layout }: Stage): Promise<void> {
  const { roleChecks = [] } = layout.plan;
  for (const [at, node] of layout.nodes.entries()) {
    const failing = roleChecks.filter((_, index) => index % layout.nodes.length !== at);
    const switches = failing.flatMap(({ name }) =>
      (['script', 'file'] as const).map((kind) => writeCheckSwitch(layout, node, { kind, name }, true)),
    );
    await runStandInFunctions(cluster, node, switches.join('\n'));
  }
}

/** Starts or restarts Keepalived on all nodes at once, and waits for the election. */
async function startKeepalived({ cluster, layout, observer }: Stage): Promise<Snapshot> {
  const runOnNodes = (script: string) =>
    Promise.all(layout.nodes.map(({ machine }) => cluster.tryRun(machine, script)));
  await runOnNodes('systemctl --quiet stop keepalived.service');
  const before = await observer.takeSnapshot();
  await runOnNodes('systemctl --quiet enable --now keepalived.service');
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

async function observeScript(
  { cluster, layout, observer }: Stage,
  name: ScriptName,
  { announce, log }: RehearsalRequest,
): Promise<ObservedEvent> {
  announce(name);
  const showStep = (text: string): void => {
    log(name, text);
    for (const [, step] of text.matchAll(/^(?:== |\d\. )(.{1,60})/gm)) announce(`${name}: ${step}`);
  };
  const row = { kind: scriptKinds[name], title: name, isRepair: false };
  const run = () => runGeneratedScript(cluster, name, layout.plan, showStep);
  if (name === 'check.sh') return { ...row, script: await run() };
  let script: ScriptRun | undefined;
  const cause = async (): Promise<void> => {
    script = await run();
  };
  // The observation can end with the script, because each script itself waits until the new daemon has settled.
  const pacemaker = await observer.observe(cause, { isDone: () => true, leastMs: 0, mostMs: 10_000 });
  return { ...row, pacemaker, ...(script && { script }) };
}
