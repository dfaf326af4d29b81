// One round of the gate: a migration, the events, a rollback and a second migration.
import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import { copyOutputToNode, requireExitStatus } from '../harness/bundle.ts';
import { LiveCluster, pause } from '../harness/live-cluster.ts';
import type { RequestCounts } from '../harness/web-servers.ts';
import { printLine } from '../prove/watch.ts';
import { refuseRollbackAfterDrift } from './drifted-configuration.ts';
import { brokenService } from './event.ts';
import { events } from './events.ts';
import { adaptFormToRelease, type Form, getPeer, listMachines, listNodes } from './forms.ts';
import { getActiveNode, judgeServer, patienceMs } from './judge.ts';
import { listLeakedPasswords } from './leaked-passwords.ts';
import { countRequestsDuring, describeGaps } from './lost-requests.ts';
import { Pair } from './pair.ts';
import { playEvent, waitForCheckScript, waitForRecovery, waitUntilFaultless } from './play-event.ts';
import { translateForm } from './scripts.ts';
import { delayKeepalived, listLeftStateFiles, parseEventStep, playSteps } from './steps.ts';
import { prepareUpdate, rollBackWithArchivedScript } from './update-steps.ts';

/** The witness keeps Keepalived. */
interface Pairs {
  readonly witness: Pair;
  readonly tested: Pair;
}

async function runScriptUnderRequests(
  { witness, tested }: Pairs,
  script: 'migrate.sh' | 'rollback.sh',
  run: () => Promise<CommandResult>,
): Promise<string[]> {
  let counts: RequestCounts[] = [];
  const countsOfWitness = await countRequestsDuring(witness, async () => {
    counts = await countRequestsDuring(tested, async () => {
      requireExitStatus(0, await run());
      tested.isMigrated = script === 'migrate.sh';
      // Keepalived and Pacemaker may still react after the script has ended.
      await pause(4000);
    });
  });
  const gapsOfWitness = countsOfWitness.flatMap(({ gaps }) => gaps);
  const faults = counts.flatMap(({ sent, failed, gaps }, index) => {
    const text = `${failed} of ${sent} requests to ${tested.form.services[index]?.vip} have failed`;
    printLine(`        ${text}`);
    return sent > 0 && failed === 0
      ? []
      : [text, ...describeGaps(gaps, gapsOfWitness, tested.output)].join('\n');
  });
  if (faults.length > 0) printLine(tested.output.map(({ text }) => text).join(''));
  return faults;
}

async function rollBack(pairs: Pairs): Promise<string[]> {
  const faults = await runScriptUnderRequests(pairs, 'rollback.sh', () => pairs.tested.rollBack());
  return [...faults, ...(await listLeftStateFiles(pairs.tested))];
}

async function migrate(pairs: Pairs): Promise<string[]> {
  const pair = pairs.tested;
  return [
    ...(await runScriptUnderRequests(pairs, 'migrate.sh', () => pair.migrate())),
    ...(await waitForRecovery(pair)),
    ...(await waitForCheckScript(pair, 'lb2')),
  ];
}

async function rollBackAfterFailover(pairs: Pairs): Promise<string[]> {
  const pair = pairs.tested;
  const node = getActiveNode(await pair.readState());
  await brokenService.cause(pair, node);
  const faults = await waitUntilFaultless(patienceMs, async () =>
    judgeServer(await pair.readState(), getPeer(node)),
  );
  faults.push(...(await rollBack(pairs)));
  // In a namespace, Keepalived finds a tracked process only at a reload. The rollback has reloaded only the peer.
  if (pair.form.globalLines?.some((line) => line.includes('vrrp_track_process')))
    await pair.cluster.run(node, 'systemctl reload keepalived');
  await brokenService.repair(pair, node);
  if (pair.form.check?.includes('stop keepalived'))
    await pair.cluster.run(node, 'systemctl start keepalived');
  return [...faults, ...(await waitForRecovery(pair))];
}

async function rollBackWithLateKeepalived(pairs: Pairs): Promise<string[]> {
  const pair = pairs.tested;
  await delayKeepalived(pair);
  return [...(await rollBack(pairs)), ...(await waitForRecovery(pair))];
}

async function playStep(step: string, pairs: Pairs, release?: string): Promise<string[]> {
  const { witness, tested } = pairs;
  if (step === 'update') await copyOutputToNode(tested.cluster, 'lb1', translateForm(tested.form));
  if (step === 'regenerate') await prepareUpdate(tested, release);
  if (step === 'update' || step === 'regenerate') tested.isPlain = false;
  if (['migrate', 'update', 'regenerate'].includes(step)) return migrate(pairs);
  if (step === 'archived-rollback')
    return rollBackWithArchivedScript(tested, async (run) => [
      ...(await runScriptUnderRequests(pairs, 'rollback.sh', run)),
      ...(await waitForRecovery(tested)),
    ]);
  if (step === 'drifted-keepalived-conf') return refuseRollbackAfterDrift(tested);
  if (step === 'rollback-after-failover') return rollBackAfterFailover(pairs);
  if (step === 'rollback-with-late-keepalived') return rollBackWithLateKeepalived(pairs);
  const [event, target] = parseEventStep(step, events);
  const ceilingMs = tested.form.ceilingsMs?.[step];
  return playEvent({ ...event, ...(ceilingMs && { ceilingMs }) }, target, witness, tested);
}

/**
 * Migrates a pair, plays the steps, and returns all faults. Nothing is cleaned between the steps.
 * @param release The checkout of another release, whose scripts are used until the step `update` or `regenerate`.
 */
export async function playRound(form: Form, steps: readonly string[], release?: string): Promise<string[]> {
  const name = process.env['KP2PCM_CLUSTER'] ?? `gate-${process.pid}`;
  const nodes = listNodes(form);
  const files = translateForm(adaptFormToRelease(form, release), release);
  const clusters = await Promise.all([
    LiveCluster.boot(`${name}-k`, nodes),
    LiveCluster.boot(name, listMachines(form)),
  ]);
  const [witness, tested] = [new Pair(clusters[0], form), new Pair(clusters[1], form)];
  tested.isPlain = Boolean(release && form.wasPlain);
  try {
    await witness.runOnAll('systemctl disable --now pacemaker corosync pcsd pcsd-ruby');
    await Promise.all([witness.startKeepalived(), tested.startKeepalived()]);
    await copyOutputToNode(tested.cluster, 'lb1', files);
    return await playSteps(['migrate', ...steps], [witness, tested], async (step) => [
      ...(await playStep(step, { witness, tested }, release)),
      // The logs of a cluster that an earlier release has made still have the password.
      ...(form.needsPassword && !release ? await listLeakedPasswords(tested) : []),
    ]);
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.destroy()));
  }
}
