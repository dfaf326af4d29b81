// One round of the gate: a migration, the events, a rollback and a second migration.
import { copyOutputToNode, runScriptInDirectory } from '../harness/bundle.ts';
import { LiveCluster, pause } from '../harness/live-cluster.ts';
import { requireExitStatus } from '../harness/plain-scripts.ts';
import { countHttpRequestsDuring } from '../harness/web-servers.ts';
import { printLine } from '../prove/watch.ts';
import { brokenService, type Target } from './event.ts';
import { events } from './events.ts';
import { type Form, getPeer, listNodes } from './forms.ts';
import { allowanceMs, getActiveNode, judgeServer } from './judge.ts';
import { Pair } from './pair.ts';
import { playEvent, waitForCheckScript, waitForRecovery, waitUntilFaultless } from './play-event.ts';
import { regenerateForm, translateForm } from './scripts.ts';

/** The steps after the events. The first rollback finds the VIPs on another node than the next migration does. */
export const closingSteps = ['rollback-after-failover', 'migrate', 'rollback-with-late-keepalived'];

async function runScriptUnderRequests(
  pair: Pair,
  script: 'migrate.sh' | 'rollback.sh',
  run = () => (script === 'migrate.sh' ? pair.migrate() : pair.runStoredScript('lb2', script)),
): Promise<string[]> {
  const faults: string[] = [];
  let output = '';
  const watch = async ([service, ...others]: Form['services']): Promise<void> => {
    if (!service) {
      output = requireExitStatus(0, await run());
      pair.isMigrated = script === 'migrate.sh';
      // Keepalived and Pacemaker may still react after the script has ended.
      return pause(4000);
    }
    const { vip, port } = service;
    const [counts] = await countHttpRequestsDuring(pair.cluster, vip, [port], () => watch(others));
    const text = `${counts?.failed} of ${counts?.sent} requests to ${vip} have failed`;
    printLine(`        ${text}`);
    if (!counts?.sent || counts.failed > 0) faults.push(text);
  };
  await watch(pair.form.services);
  if (faults.length > 0) printLine(output);
  return faults;
}

async function migrate(pair: Pair): Promise<string[]> {
  return [
    ...(await runScriptUnderRequests(pair, 'migrate.sh')),
    ...(await waitForRecovery(pair)),
    ...(await waitForCheckScript(pair, 'lb2')),
  ];
}

async function rollBackAfterFailover(pair: Pair): Promise<string[]> {
  const node = getActiveNode(await pair.readState());
  await brokenService.cause(pair, node);
  const faults = await waitUntilFaultless(allowanceMs, async () =>
    judgeServer(await pair.readState(), getPeer(node)),
  );
  faults.push(...(await runScriptUnderRequests(pair, 'rollback.sh')));
  await brokenService.repair(pair, node);
  if (pair.form.check.includes('stop keepalived')) await pair.cluster.run(node, 'systemctl start keepalived');
  return [...faults, ...(await waitForRecovery(pair))];
}

async function rollBackWithLateKeepalived(pair: Pair): Promise<string[]> {
  await pair.runOnAll(`printf '[Service]\\nExecStartPre=/bin/sleep 6\\n' |
    install -D -m 644 /dev/stdin /etc/systemd/system/keepalived.service.d/late.conf; systemctl daemon-reload`);
  return [...(await runScriptUnderRequests(pair, 'rollback.sh')), ...(await waitForRecovery(pair))];
}

/**
 * Runs the rollback.sh of the first migration, alone in its directory. If an update has changed the plan ID, that script
 * must refuse. The archive then gets the script of the update, as the manual says.
 */
async function rollBackWithArchivedScript(pair: Pair, release?: string): Promise<string[]> {
  const { cluster } = pair;
  const [directory, stored] = ['/root/archive', '/var/lib/kp2pcm/cluster/scripts/rollback.sh'];
  const archive = translateForm(pair.form, release).filter(({ name }) => name === 'rollback.sh');
  await copyOutputToNode(cluster, 'lb2', archive, directory);
  const run = () => runScriptInDirectory(cluster, 'lb2', directory, 'rollback.sh');
  const readPlanId = (path: string): Promise<string> => cluster.run('lb2', `grep ^PLAN_ID= ${path}`);
  if ((await readPlanId(`${directory}/rollback.sh`)) !== (await readPlanId(stored))) {
    const refusal = requireExitStatus(1, await run());
    printLine(refusal);
    if (!refusal.includes(stored)) return ['the outdated rollback.sh does not name the right one'];
    await cluster.run('lb2', `cp ${stored} ${directory}`);
  }
  return [...(await runScriptUnderRequests(pair, 'rollback.sh', run)), ...(await waitForRecovery(pair))];
}

async function playStep(step: string, witness: Pair, tested: Pair, release?: string): Promise<string[]> {
  if (step === 'update') await copyOutputToNode(tested.cluster, 'lb1', translateForm(tested.form));
  if (step === 'regenerate')
    await copyOutputToNode(tested.cluster, 'lb1', regenerateForm(tested.form, release));
  if (['migrate', 'update', 'regenerate'].includes(step)) return migrate(tested);
  if (step === 'archived-rollback') return rollBackWithArchivedScript(tested, release);
  if (step === 'rollback-after-failover') return rollBackAfterFailover(tested);
  if (step === 'rollback-with-late-keepalived') return rollBackWithLateKeepalived(tested);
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
    LiveCluster.boot(name, form.options.includes('lb3') ? [...nodes, 'lb3'] : nodes),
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
      const faults = await playStep(step, witness, tested, release).catch(async (error) => {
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
