// Plays pairs of faults on two equal pairs at the same time. One keeps Keepalived, and the other is migrated.
import { parseDurationMs } from '../../../src/plan/detection-time.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { requireExitStatus } from '../harness/bundle.ts';
import { LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { measureOverlapMs, type Period, readOutages } from '../harness/request-log.ts';
import { printLine } from '../prove/watch.ts';
import { drawFaultPairs, type FaultPair, knownPairs, leave, nothing } from './drawn-faults.ts';
import { judgeService, type Observation } from './judge.ts';
import { Migration } from './migration.ts';
import { check, clusterName, options, release, variant } from './options.ts';
import { startQuorumDevice } from './service-pair.ts';
import {
  listFilesOfSlowNode,
  pair,
  readServiceActions,
  type ServiceAction,
  slowServices,
  slowUnits,
  startSlowPair,
} from './slow-pair.ts';

const clusters = await Promise.all([
  LiveCluster.boot(`${clusterName}-k`, pair),
  LiveCluster.boot(clusterName, [...pair, 'lb3']),
]);
const [reference, migrated] = clusters;
const migration = new Migration(migrated, variant, listFilesOfSlowNode);

/** A service answers in the end if it has done so for longer than mayfly lives. */
const steadyMs = 6000;

async function observe(sinceMs: number, actions: readonly ServiceAction[] = []) {
  const [before, after] = await Promise.all([readOutages(reference), readOutages(migrated)]);
  const describe = (outages: readonly Period[]): Observation => ({
    failedMs: measureOverlapMs(sinceMs, outages),
    answersInTheEnd: outages.every(([, toMs]) => toMs < Date.now() - steadyMs),
  });
  return slowServices.map(({ unit, vip }) => {
    const [keepalived, pacemaker] = [describe(before(vip)), describe(after(vip))];
    const measureWaitMs = (...waits: readonly ServiceAction[]): number =>
      measureOverlapMs(
        sinceMs,
        after(vip),
        waits.map(({ period }) => period),
      );
    const verdict = judgeService(keepalived, pacemaker, measureWaitMs(...actions));
    const waits = actions
      .filter((action) => verdict === 'held up' && measureWaitMs(action) > 1000)
      .map((action) => `, ${measureWaitMs(action)} ms during the ${action.name}`);
    return { unit, keepalived, pacemaker, verdict, waits };
  });
}

const runOnBoth = (node: string, script: string) => Promise.all(clusters.map((one) => one.run(node, script)));

async function play(
  { onStandby, delayS, onActive }: FaultPair,
  leastMs: number,
  mostMs: number,
): Promise<void> {
  printLine(`== On lb2, ${onStandby.title}. ${delayS} s later on lb1, ${onActive.title}.`);
  const sinceMs = Date.now();
  await runOnBoth('lb2', onStandby.command);
  await pause(delayS * 1000);
  await runOnBoth('lb1', onActive.command);
  await pause(leastMs);
  while (Date.now() < sinceMs + mostMs && (await observe(sinceMs)).some(({ verdict }) => verdict === 'down'))
    await pause(2000);
  // A planned move must not wait for the stops that it causes itself.
  const actions = onStandby === nothing && onActive === leave ? [] : await readServiceActions(migrated);
  const format = ({ failedMs, answersInTheEnd }: Observation): string =>
    `${failedMs} ms${answersInTheEnd ? '' : ' and down'}`;
  const results = await observe(sinceMs, actions);
  for (const { unit, keepalived, pacemaker, verdict, waits } of results) {
    const text = `${unit}: Keepalived ${format(keepalived)}, Pacemaker ${format(pacemaker)} (${verdict}${waits.join('')})`;
    if (keepalived.failedMs + pacemaker.failedMs > 0) check(verdict === 'ok' || verdict === 'held up', text);
  }
  if (results.some(({ verdict }) => verdict === 'slow' || verdict === 'down'))
    for (const node of pair)
      printLine(
        await migrated.run(node, `journalctl -o short-precise --since @${Math.floor(sinceMs / 1000) - 5}`),
      );
}

/** Does what a person would do, and waits until every check succeeds and every VIP is back. */
async function repair(): Promise<void> {
  const start = `rm -f /run/fault-*; systemctl reset-failed; systemctl start --no-block ${slowUnits}`;
  await Promise.all(
    pair.flatMap((node) => [
      reference.run(node, `${start} keepalived`),
      migrated.run(node, `${start}; crm_standby -D; crm_resource --cleanup --node ${node}`),
    ]),
  );
  const listens = slowServices.map(({ port }) => `: </dev/tcp/127.0.0.1/${port}`).join(' && ');
  const isQuiet = `! crm_mon -1Ar | grep -E 'kp_check.*: 1|Stopp|Starting|FAILED'`;
  // A start that fails right after the cleanup is tried again only when that failure has expired.
  await waitUntil('both pairs are whole', 480, async () => {
    await pause(2000);
    if ((await migrated.tryRun('lb1', isQuiet)).status !== 0) return false;
    for (const cluster of clusters) {
      const holders = await cluster.mapAddressesToNodes();
      if (slowServices.some(({ vip }) => holders.get(vip)?.join() !== 'lb1')) return false;
      for (const node of pair) if ((await cluster.tryRun(node, listens)).status !== 0) return false;
    }
    return true;
  });
}

const readUnits = async (properties: string, units = slowUnits): Promise<string> =>
  (
    await Promise.all(pair.map((node) => migrated.run(node, `systemctl show -p ${properties} ${units}`)))
  ).join('');
const readOwnSettings = (): Promise<string> =>
  readUnits('Id,Restart,RestartUSec', `${slowUnits} old-shop old-mayfly`);

async function runUnnoticedScript(script: 'migrate.sh' | 'rollback.sh'): Promise<void> {
  const [sinceMs, processes] = [Date.now(), await readUnits('MainPID')];
  requireExitStatus(0, await migration.run(script));
  const failedMs = Math.max(...(await observe(sinceMs)).map(({ pacemaker }) => pacemaker.failedMs));
  check(failedMs === 0, `${script}: requests fail for ${failedMs} ms`);
  check((await readUnits('MainPID')) === processes, `${script}: no service restarts`);
}

function findLongestTimeoutMs({ resources }: Plan): number {
  const timeouts = resources.flatMap((resource) => [
    resource.meta['failure-timeout'],
    ...(resource.kind === 'primitive' ? resource.operations.map((one) => one.options['timeout']) : []),
  ]);
  return Math.max(...timeouts.map((timeout) => parseDurationMs(timeout ?? '0')));
}

try {
  let [plan] = await Promise.all([
    migration.translate(release),
    startQuorumDevice(migrated),
    ...clusters.map(startSlowPair),
  ]);
  await waitUntil('all services answer', 90, async () =>
    (await observe(Date.now())).every(({ pacemaker }) => pacemaker.answersInTheEnd),
  );
  const [ownSettings, ownFiles] = [await readOwnSettings(), await readUnits('DropInPaths,UnitFileState')];
  const checkOwnSettings = async (): Promise<void> =>
    check((await readOwnSettings()) === ownSettings, 'the units have their own Restart= and aliases');
  await runUnnoticedScript('migrate.sh');
  if (options.busy) await migrated.run('lb1', 'crm_attribute --name load-threshold --update 0%');
  if (options.update) {
    plan = await migration.translate();
    await runUnnoticedScript('migrate.sh');
  }
  // A failure expires this long after it happened, which can be a start that has timed out.
  const mostMs = findLongestTimeoutMs(plan) * 1.5;
  const pairs = [
    ...(options['only-drawn'] ? [] : knownPairs),
    ...drawFaultPairs(Number(options.seed), Number(options.events)),
  ];
  await checkOwnSettings();
  for (const faults of pairs) {
    await play(faults, options.watch === undefined ? mostMs : Number(options.watch) * 1000, mostMs);
    await repair();
  }
  await checkOwnSettings();
  // The last repair ends with a failback. A request that it loses counts as failed until the next one, 1.2 s later.
  await pause(1500);
  await runUnnoticedScript('rollback.sh');
  check((await readUnits('DropInPaths,UnitFileState')) === ownFiles, 'rollback.sh: the units are as before');
} finally {
  migration.remove();
  await Promise.all(clusters.map((cluster) => cluster.destroy()));
}
