// Plays the events of events.ts on one pair, first under Keepalived and then under Pacemaker. Managed units are then
// compared with a cluster that is written by hand.
import { estimateCrashLoopDelayMs } from '../../../src/emit/report/unit-delays.ts';
import { estimateDowntimeByEvent } from '../../../src/plan/downtime-by-event.ts';
import type { FailoverEventName } from '../../../src/plan/failover-events.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { isWithinLimit } from '../../../src/rehearsal/announced-limits.ts';
import { requireExitStatus } from '../harness/bundle.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { EventLog, type EventRow } from '../prove/event-row.ts';
import { publishResults } from '../prove/measured-page.ts';
import { printLine } from '../prove/watch.ts';
import { events, type PlayedEvent, type Scene, type System, waitForIdleHost } from './events.ts';
import { buildClusterByHand } from './hand-written-cluster.ts';
import { allowanceMs } from './judge.ts';
import { Migration } from './migration.ts';
import { check, clusterName, countFailedChecks, machines, options, release, variant } from './options.ts';
import {
  listFilesOfNode,
  measureOutage,
  type Outage,
  services,
  startServicePair,
  waitForServicesOn,
} from './service-pair.ts';

const { nodes } = variant;
const cluster = await LiveCluster.boot(clusterName, machines);
const migration = new Migration(cluster, variant, (node) => listFilesOfNode(variant, node));

const rows: EventRow[] = [];
const outagesOfKeepalived = new Map<string, Outage>();
const outagesOfPacemaker = new Map<string, Outage>();
const chosen = events.filter(
  ({ title, needsManagedUnits }) =>
    new RegExp(options.only).test(title) && (variant.isManaged || !needsManagedUnits),
);

/** Runs an event, and adds a row for each service to the results. */
async function measure(
  system: System | 'By hand',
  event: string,
  run: () => Promise<unknown>,
): Promise<Outage> {
  const outage = await measureOutage(cluster, `${system}, ${event}`, () =>
    run().catch((error: Error) => check(false, `${event}: ${error.message}`)),
  );
  for (const [unit, requests] of outage.requestsByUnit) {
    const log = new EventLog(cluster, `${unit}, ${system}`, (row) => rows.push(row));
    await log.addRow(event, [], { ...requests, twoOwnersMs: outage.twoOwnersMs });
  }
  return outage;
}

function checkTime(isMet: boolean, label: string, { failedMs }: Outage, limit: string): void {
  const text = `${label}: requests failed for ${failedMs} ms, and ${limit} ms`;
  if (!isMet && options.busy) printLine(`slow    ${text}`);
  else check(isMet, text);
}

const estimateMs = (plan: Plan, name: FailoverEventName): number =>
  estimateDowntimeByEvent(plan)?.[name].pacemakerRequestsMs ?? 0;

/** A crash without `Restart=` costs the check's 2 s, and Pacemaker's 2 s until it asks for the result of a start. */
const ceilingOfCrashMs = 4000;
/** A failback only stops and starts two VIPs, which takes less than a second on an idle machine. */
const ceilingOfFailbackMs = 3000;

function checkEstimate(label: string, outage: Outage, limitMs: number): void {
  checkTime(isWithinLimit(outage.failedMs, limitMs), label, outage, `the estimate is ${limitMs}`);
}

/** Returns the node that holds both VIPs. With nopreempt, the VIPs may have ended on different nodes. */
async function gatherVips(system: System): Promise<string> {
  const [first = 'lb1', second] = await Promise.all(
    services.map(async ({ vip }) => (await cluster.findNodesWithAddress(vip))[0]),
  );
  const active = variant.preempts ? 'lb1' : first;
  if (!variant.preempts && second && second !== first) {
    const move = `crm_resource --move --resource VI_2 --node ${first}; crm_resource --wait; crm_resource --clear --resource VI_2`;
    await cluster.run(second, system === 'Pacemaker' ? move : 'systemctl restart keepalived');
  }
  await waitForServicesOn(cluster, active);
  return active;
}

async function waitUntilWhole(system: System): Promise<string> {
  const status = `crm_resource --wait --timeout=30 && crm_mon -1 --inactive >/run/status`;
  const isWhole = `${status} && grep -q 'Online: . ${nodes.join(' ')}' /run/status && ! grep -E 'Stopped|Failed' /run/status`;
  if (system === 'Pacemaker')
    await waitUntil(
      'the cluster is whole',
      120,
      async () => (await cluster.tryRun('lb1', isWhole)).status === 0,
    );
  return gatherVips(system);
}

/** The log also tells whether Pacemaker has throttled itself, which it reports every 30 s. */
async function printLogsOfController(sinceS: number): Promise<void> {
  for (const node of nodes)
    printLine(
      await cluster.run(node, `journalctl -t pacemaker-controld -o short-precise --since @${sinceS - 30}`),
    );
}

async function repair(event: PlayedEvent, scene: Scene): Promise<void> {
  await event.repair?.(scene);
  // Pacemaker counts a start as failed if a cleanup interrupts it, so the manual waits first.
  if (scene.system === 'Pacemaker' && event.failsService)
    await cluster.run(scene.active, 'crm_resource --wait --timeout=120; pcs resource cleanup');
  await waitUntilWhole(scene.system);
}

async function play(system: System, event: PlayedEvent, plan: Plan): Promise<void> {
  const { title, estimate, checkMs = 0, unmanagedMs = 0, managedMs = 0, finding } = event;
  const active = await gatherVips(system);
  const scene: Scene = { cluster, system, nodes, active, next: active === 'lb1' ? 'lb2' : 'lb1' };
  const before = await readProcessesAndStarts();
  const [sinceS, failuresBefore] = [Math.floor(Date.now() / 1000), countFailedChecks()];
  if (!options.busy || event.prepare !== waitForIdleHost) await event.prepare?.(scene);
  const failure = await measure(system, title, () => event.cause(scene));
  const failedActions = (await cluster.tryRun(scene.next, `crm_mon --output-as=xml | grep '<failure '`))
    .stdout;
  if (finding && variant.isManaged && system === 'Pacemaker') {
    const { status, stdout } = await migration.run('check.sh');
    check(status === 1 && finding.test(stdout), `${title}: check.sh reports that ${finding.source}`);
  }
  const recovery = await measure(system, `the end of ${title}`, () => repair(event, scene));
  // After a split brain, the client may still send to the node that has given up the VIP.
  await cluster.run('client', 'ip neighbour flush all');
  if (system === 'Keepalived') {
    outagesOfKeepalived.set(title, failure);
    if (event.splitsKeepalived) check(failure.twoOwnersMs > 1000, `${title} splits the brain of Keepalived`);
    return;
  }
  outagesOfPacemaker.set(title, failure);
  const loopMs = event.isCrashLoop ? estimateCrashLoopDelayMs(plan) : 0;
  const extraMs = allowanceMs + loopMs + (variant.isManaged ? managedMs : 0);
  const limitMs = (outagesOfKeepalived.get(title)?.failedMs ?? Infinity) + extraMs;
  if (event.crashes && variant.isManaged)
    checkEstimate(
      title,
      failure,
      event.crashes *
        Math.min(estimateMs(plan, 'failedCheck') + estimateMs(plan, 'failback'), ceilingOfCrashMs),
    );
  else checkTime(failure.failedMs <= limitMs, title, failure, `the limit is ${limitMs}`);
  // With nopreempt, the checks have no weights.
  const row = !variant.preempts && estimate === 'failedWeightedCheck' ? 'failedCheck' : estimate;
  if (row && (variant.isManaged || row !== 'failedService'))
    checkEstimate(
      title,
      failure,
      estimateMs(plan, row) + checkMs + (variant.isManaged ? loopMs : unmanagedMs),
    );
  if (event.isHarmless)
    check((await readProcessesAndStarts()) === before, `${title}: nothing moves or restarts`);
  if (event.isHarmless) check(recovery.failedMs === 0, `the end of ${title}: no request fails`);
  else
    checkEstimate(
      `the end of ${title}`,
      recovery,
      Math.min(estimateMs(plan, 'failback'), ceilingOfFailbackMs),
    );
  check(failure.twoOwnersMs + recovery.twoOwnersMs === 0, `${title}: no VIP is on two nodes`);
  if (!event.failsService) check(failedActions === '', `${title}: no action fails ${failedActions}`);
  if (countFailedChecks() > failuresBefore) await printLogsOfController(sinceS);
}

async function readFromNodes(script: string): Promise<string> {
  const outputs = await Promise.all(nodes.map((node) => cluster.run(node, script)));
  return outputs.join(' ').trim().replace(/\s+/g, ' ');
}

/** Returns a property of both services on all nodes. */
const readUnits = (property: string) =>
  readFromNodes(`systemctl show --value --property=${property} nginx haproxy`);

const readProcessesAndStarts = async (): Promise<string> =>
  `${await readUnits('MainPID')} ${await readFromNodes("journalctl -b -t pacemaker-controld | grep -c 'start operation for vip' || :")}`;

async function runUnnoticedScript(script: 'migrate.sh' | 'rollback.sh', unitState: string): Promise<void> {
  const processes = await readUnits('MainPID');
  let result = { status: 1, stdout: '', stderr: '' };
  const { failedMs, twoOwnersMs } = await measure('Pacemaker', script, async () => {
    result = await migration.run(script);
  });
  requireExitStatus(0, result);
  check(failedMs + twoOwnersMs === 0, `${script}: no request fails`);
  check((await readUnits('MainPID')) === processes, `${script}: no service restarts`);
  const states = (await readUnits('UnitFileState')).split(' ');
  check(
    states.every((state) => state === unitState),
    `${script}: the units are ${unitState}`,
  );
}

/** Plays the events under both systems, and leaves the pair under Keepalived. */
async function playRound(): Promise<void> {
  let plan = await migration.translate(release);
  const ownSettings = await readUnits('Restart,RestartUSec,DropInPaths');
  if (!options['without-keepalived']) for (const event of chosen) await play('Keepalived', event, plan);
  await runUnnoticedScript('migrate.sh', variant.isManaged ? 'disabled' : 'enabled');
  if (options.update) {
    plan = await migration.translate();
    await runUnnoticedScript('migrate.sh', variant.isManaged ? 'disabled' : 'enabled');
  }
  if (options.busy) await cluster.run('lb1', 'crm_attribute --name load-threshold --update 0%');
  for (const event of chosen) await play('Pacemaker', event, plan);
  const { status, stdout } = await migration.run('check.sh');
  check(status === 0, `check.sh finds the cluster healthy${status === 0 ? '' : `\n${stdout}`}`);
  await runUnnoticedScript('rollback.sh', 'enabled');
  const settings = await readUnits('Restart,RestartUSec,DropInPaths');
  check(settings === ownSettings, `rollback.sh: the units have their own settings: ${settings}`);
}

async function compareWithClusterByHand(compared: readonly PlayedEvent[]): Promise<void> {
  await buildClusterByHand(cluster, nodes);
  const scene: Scene = { cluster, system: 'Pacemaker', nodes, active: 'lb1', next: 'lb2' };
  for (const event of compared) {
    await event.prepare?.(scene);
    const { failedMs } = await measure('By hand', event.title, () => event.cause(scene));
    const migrated = outagesOfPacemaker.get(event.title) as Outage;
    checkTime(migrated.failedMs <= failedMs, event.title, migrated, `by hand for ${failedMs}`);
    await repair(event, scene);
  }
}

try {
  await startServicePair(cluster, variant);
  // The moment of a failure changes its downtime by about a second, so one round is not enough for the manual.
  for (let round = 0; round < (options.record ? 3 : 1); round++) await playRound();
  if (options.record) publishResults('advised', rows);
  const compared = chosen.filter((event) => event.isAlsoPlayedByHand);
  if (variant.isManaged && variant.preempts && compared.length > 0) await compareWithClusterByHand(compared);
} finally {
  migration.remove();
  await cluster.destroy();
}
