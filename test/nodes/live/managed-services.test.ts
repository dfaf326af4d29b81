// Plays the same events under Keepalived and under Pacemaker, and holds the cluster to the estimates of its report.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { estimateDowntimeByEvent } from '../../../src/plan/downtime-by-event.ts';
import type { FailoverEventName } from '../../../src/plan/failover-events.ts';
import { isWithinLimit } from '../../../src/rehearsal/announced-limits.ts';
import { copyOutputToNode, runScriptOrThrow } from '../harness/bundle.ts';
import { LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { printLine } from '../prove/watch.ts';
import {
  checkTimeoutS,
  measureOutage,
  openConnections,
  pair,
  planServicePair,
  startServicePair,
  waitForServicesOn,
} from './service-pair.ts';

type System = 'Keepalived' | 'Pacemaker';

/** An event on lb1, which holds both VIPs. */
interface PlayedEvent {
  readonly title: string;
  /** The row of the report that limits the failed requests. Without one, no request may fail. */
  readonly estimate?: FailoverEventName;
  /** The time of the user's own check, which the report leaves out. */
  readonly checkMs?: number;
  readonly cause: (system: System) => Promise<unknown>;
  readonly repair: (system: System) => Promise<unknown>;
}

let cluster: LiveCluster;
const plan = planServicePair();
const signalServices = (signal: string) =>
  cluster.run('lb1', `systemctl kill --signal=${signal} nginx haproxy`);
const dropTrafficFrom = (node: string, address: string) =>
  cluster.run(
    node,
    'nft -f -',
    `table inet cut {\nchain input { type filter hook input priority -300; ip saddr ${address} drop; }\n}`,
  );

// The reboot comes first, while Pacemaker has only adopted the services. The crash then hits services that it has started.
const events: readonly PlayedEvent[] = [
  {
    title: 'a reboot with open connections',
    estimate: 'stop',
    cause: async () => {
      await openConnections(cluster);
      await cluster.tryRun('lb1', 'systemctl poweroff');
      await waitUntil('lb1 is off', 60, async () => (await cluster.tryRun('lb1', 'true')).status !== 0);
      await cluster.powerOff('lb1');
      await waitForServicesOn(cluster, 'lb2');
    },
    repair: () => cluster.powerOn('lb1'),
  },
  {
    title: 'a standby with open connections',
    estimate: 'stop',
    cause: async (system) => {
      await openConnections(cluster);
      const standby = 'pcs node standby lb1 --wait=60; ! systemctl is-active nginx';
      await cluster.run('lb1', system === 'Keepalived' ? 'systemctl stop keepalived' : standby);
      await waitForServicesOn(cluster, 'lb2');
    },
    repair: (system) =>
      cluster.run('lb1', system === 'Keepalived' ? 'systemctl start keepalived' : 'pcs node unstandby lb1'),
  },
  {
    title: 'a crash',
    estimate: 'failedService',
    cause: async () => {
      await signalServices('KILL');
      await waitForServicesOn(cluster, 'lb1');
    },
    repair: async (system) => {
      if (system === 'Pacemaker') await cluster.run('lb1', 'crm_resource --wait; crm_resource --cleanup');
    },
  },
  {
    title: 'a hang',
    estimate: 'failedWeightedCheck',
    checkMs: 2 * checkTimeoutS * 1000,
    cause: async () => {
      await signalServices('STOP');
      await waitForServicesOn(cluster, 'lb2');
    },
    repair: () => signalServices('CONT'),
  },
  {
    title: 'a cut between the nodes',
    cause: async () => {
      await Promise.all([dropTrafficFrom('lb1', '192.0.2.2'), dropTrafficFrom('lb2', '192.0.2.1')]);
      await pause(10_000);
    },
    repair: async (system) => {
      for (const node of pair) await cluster.run(node, 'nft delete table inet cut');
      if (system === 'Keepalived') await pause(3000);
    },
  },
  {
    title: 'a power failure',
    estimate: 'death',
    cause: async () => {
      await cluster.powerOff('lb1');
      await waitForServicesOn(cluster, 'lb2');
    },
    repair: () => cluster.powerOn('lb1'),
  },
];

async function waitUntilWhole(system: System): Promise<void> {
  const isWhole = `crm_mon -1 | grep -q 'Online: . lb1 lb2' && crm_resource --wait --timeout=30`;
  if (system === 'Pacemaker')
    await waitUntil(
      'the cluster is whole',
      120,
      async () => (await cluster.tryRun('lb1', isWhole)).status === 0,
    );
  await waitForServicesOn(cluster, 'lb1');
}

async function play(system: System, { title, cause, repair }: PlayedEvent) {
  const failure = await measureOutage(cluster, `${system}, ${title}`, () => cause(system));
  const { stdout: failedActions } = await cluster.tryRun('lb2', `crm_mon --output-as=xml | grep '<failure '`);
  const recovery = await measureOutage(cluster, `${system}, the end of ${title}`, async () => {
    await repair(system);
    await waitUntilWhole(system);
  });
  // After a split brain, the client may still send to the node that has given up the VIP.
  await cluster.run('client', 'ip neighbour flush all');
  return { failure, recovery, failedActions };
}

function expectWithinEstimate(timeMs: number, name: FailoverEventName, furtherMs = 0): void {
  const limitMs = (estimateDowntimeByEvent(plan)?.[name].pacemakerRequestsMs ?? 0) + furtherMs;
  const text = `${name}: requests failed for ${timeMs} ms, and the estimate is ${limitMs} ms`;
  printLine(text);
  expect.soft(isWithinLimit(timeMs, limitMs), text).toBe(true);
}

/** Returns the main process and the state at boot of both services on both nodes. */
async function readUnits(property: 'MainPID' | 'UnitFileState'): Promise<string[]> {
  const show = `systemctl show --value --property=${property} nginx haproxy`;
  return (await Promise.all(pair.map((node) => cluster.run(node, show)))).join('').trim().split(/\s+/);
}

async function expectUnnoticedScript(script: string, options: string, unitState: string): Promise<void> {
  const processes = await readUnits('MainPID');
  const outage = await measureOutage(cluster, script, () =>
    runScriptOrThrow(cluster, 'lb1', script, options),
  );
  expect(outage).toEqual({ failedRequests: 0, longestGapMs: 0, twoOwnersMs: 0 });
  expect(await readUnits('MainPID')).toEqual(processes);
  expect(await readUnits('UnitFileState')).toEqual(Array(4).fill(unitState));
}

describe.skipIf(!canRunClusterTests())('a pair with nginx, haproxy and a quorum device', () => {
  beforeAll(async () => {
    cluster = await LiveCluster.boot(`managed-services-${process.pid}`, [...pair, 'lb3']);
    await startServicePair(cluster);
    await copyOutputToNode(cluster, 'lb1', emitArtefacts(plan));
  });
  afterAll(() => cluster?.destroy());

  it.each(events)('under Keepalived survives $title', async (event) => {
    const { failure } = await play('Keepalived', event);
    if (!event.estimate) expect(failure.twoOwnersMs).toBeGreaterThan(1000);
  });

  it('is migrated without a failed request or a restart, and its units are disabled', () =>
    expectUnnoticedScript('migrate.sh', '--device-password-file password', 'disabled'));

  it.each(events)('under Pacemaker keeps to its report in $title, and in the failback', async (event) => {
    const { failure, recovery, failedActions } = await play('Pacemaker', event);
    if (event.estimate) expectWithinEstimate(failure.longestGapMs, event.estimate, event.checkMs);
    else expect.soft(failure.failedRequests + recovery.failedRequests).toBe(0);
    expectWithinEstimate(recovery.longestGapMs, 'failback');
    expect(failure.twoOwnersMs + recovery.twoOwnersMs).toBe(0);
    if (event.estimate !== 'failedService') expect(failedActions).toBe('');
  });

  it('is rolled back without a failed request or a restart, and its units are enabled again', async () => {
    await expectUnnoticedScript('rollback.sh', '', 'enabled');
    for (const node of pair)
      expect(await cluster.run(node, 'systemctl show --value -p DropInPaths nginx haproxy')).not.toMatch(
        /pacemaker|kp2pcm/,
      );
  });
});
