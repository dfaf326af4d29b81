// One round of the gate: a migration, the events, a rollback and a second migration.
import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import { copyOutputToNode } from '../harness/bundle.ts';
import { LiveCluster, pause } from '../harness/live-cluster.ts';
import { requireExitStatus } from '../harness/plain-scripts.ts';
import type { RequestCounts } from '../harness/web-servers.ts';
import { printLine } from '../prove/watch.ts';
import { brokenService, type Target } from './event.ts';
import { events } from './events.ts';
import { type Form, getPeer, listMachines, listNodes } from './forms.ts';
import { allowanceMs, getActiveNode, judgeServer } from './judge.ts';
import { countRequestsDuring, describeGaps } from './lost-requests.ts';
import { Pair } from './pair.ts';
import { playEvent, waitForCheckScript, waitForRecovery, waitUntilFaultless } from './play-event.ts';
import { regenerateForm, translateForm } from './scripts.ts';

/** The steps after the events. The first rollback finds the VIPs on another node than the next migration does. */
export const closingSteps = ['rollback-after-failover', 'migrate', 'rollback-with-late-keepalived'];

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

/** A state file that stays would make the next migration take its resource for running. */
async function rollBack(pairs: Pairs): Promise<string[]> {
  const { tested } = pairs;
  const faults = await runScriptUnderRequests(pairs, 'rollback.sh', () => tested.rollBack());
  for (const node of tested.nodes) {
    const files = await tested.cluster.run(node, 'find /run/resource-agents -type f | xargs -r');
    if (files) faults.push(`the rollback has left state files on ${node}: ${files}`);
  }
  return faults;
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
  const faults = await waitUntilFaultless(allowanceMs, async () =>
    judgeServer(await pair.readState(), getPeer(node)),
  );
  faults.push(...(await rollBack(pairs)));
  await brokenService.repair(pair, node);
  if (pair.form.check.includes('stop keepalived')) await pair.cluster.run(node, 'systemctl start keepalived');
  return [...faults, ...(await waitForRecovery(pair))];
}

async function rollBackWithLateKeepalived(pairs: Pairs): Promise<string[]> {
  const pair = pairs.tested;
  await pair.runOnAll(`printf '[Service]\\nExecStartPre=/bin/sleep 6\\n' |
    install -D -m 644 /dev/stdin /etc/systemd/system/keepalived.service.d/late.conf; systemctl daemon-reload`);
  return [...(await rollBack(pairs)), ...(await waitForRecovery(pair))];
}

/**
 * Runs the rollback.sh of the first migration, alone in its directory. If an update has changed the plan ID, that script
 * must refuse. The archive then gets the script of the update, as the manual says.
 */
async function rollBackWithArchivedScript(pairs: Pairs, release?: string): Promise<string[]> {
  const pair = pairs.tested;
  const { cluster } = pair;
  const [directory, stored] = ['/root/archive', '/var/lib/kp2pcm/cluster/scripts/rollback.sh'];
  const archive = translateForm(pair.form, release).filter(({ name }) => name === 'rollback.sh');
  await copyOutputToNode(cluster, 'lb2', archive, directory);
  const run = () => pair.runScript('lb2', `cd ${directory}; bash rollback.sh --yes`);
  const readPlanId = (path: string): Promise<string> => cluster.run('lb2', `grep ^PLAN_ID= ${path}`);
  if ((await readPlanId(`${directory}/rollback.sh`)) !== (await readPlanId(stored))) {
    const refusal = requireExitStatus(1, await run());
    printLine(refusal);
    if (!refusal.includes(stored)) return ['the outdated rollback.sh does not name the right one'];
    await cluster.run('lb2', `cp ${stored} ${directory}`);
  }
  return [...(await runScriptUnderRequests(pairs, 'rollback.sh', run)), ...(await waitForRecovery(pair))];
}

async function playStep(step: string, pairs: Pairs, release?: string): Promise<string[]> {
  const { witness, tested } = pairs;
  if (step === 'update') await copyOutputToNode(tested.cluster, 'lb1', translateForm(tested.form));
  if (step === 'regenerate')
    await copyOutputToNode(tested.cluster, 'lb1', regenerateForm(tested.form, release));
  if (['migrate', 'update', 'regenerate'].includes(step)) return migrate(pairs);
  if (step === 'archived-rollback') return rollBackWithArchivedScript(pairs, release);
  if (step === 'rollback-after-failover') return rollBackAfterFailover(pairs);
  if (step === 'rollback-with-late-keepalived') return rollBackWithLateKeepalived(pairs);
  const [, name = '', target] = /^(.*):(active|other|both)$/.exec(step) ?? [];
  const event = events[name];
  if (!event) throw new Error(`There is no step ${step}. An example is reboot:active.`);
  return playEvent(event, target as Target, witness, tested);
}

async function printJournals({ cluster, nodes }: Pair, sinceMs: number): Promise<void> {
  const command = `journalctl -o short-precise --since @${Math.floor(sinceMs / 1000)}; crm_mon -1Arf`;
  for (const node of nodes) printLine((await cluster.tryRun(node, command)).stdout.replace(/^/gm, '    | '));
}

/**
 * Migrates a pair, plays the steps, and returns all faults. Nothing is cleaned between the steps.
 * @param release The checkout of another release, whose scripts are used until the step `update` or `regenerate`.
 */
export async function playRound(form: Form, steps: readonly string[], release?: string): Promise<string[]> {
  const name = process.env['KP2PCM_CLUSTER'] ?? `gate-${process.pid}`;
  const nodes = listNodes(form);
  const files = translateForm(form, release);
  const clusters = await Promise.all([
    LiveCluster.boot(`${name}-k`, nodes),
    LiveCluster.boot(name, listMachines(form)),
  ]);
  const [witness, tested] = [new Pair(clusters[0], form), new Pair(clusters[1], form)];
  const found: string[] = [];
  try {
    await witness.runOnAll('systemctl disable --now pacemaker corosync pcsd pcsd-ruby');
    await Promise.all([witness.startKeepalived(), tested.startKeepalived()]);
    await copyOutputToNode(tested.cluster, 'lb1', files);
    for (const step of ['migrate', ...steps]) {
      const sinceMs = Date.now();
      printLine(`== ${step}`);
      const faults = await playStep(step, { witness, tested }, release).catch(async (error) => {
        for (const pair of [witness, tested]) await printJournals(pair, sinceMs);
        throw error;
      });
      for (const fault of faults) printLine(`NOT OK  ${fault}`);
      if (faults.length > 0) for (const pair of [witness, tested]) await printJournals(pair, sinceMs);
      else printLine(`ok      after ${Math.round((Date.now() - sinceMs) / 1000)} s`);
      found.push(...faults.map((fault) => `${step}: ${fault}`));
    }
    return found;
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.destroy()));
  }
}
