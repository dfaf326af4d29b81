import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, generateOutputFiles, runScript, runScriptOrThrow } from '../harness/bundle.ts';
import {
  listSetupVips,
  type Setup,
  startKeepalived,
  waitForVipsOnNodes,
  waitForVipsOnPreferredNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

const nodes = ['lb1', 'lb2'];
/** An active/active Keepalived configuration. Each node holds some VIPs, and can take over those of the other node. */
const setup: Setup = {
  instances: [
    { name: 'VI_1', routerId: 51, addresses: ['192.0.2.50/24'], priorities: { lb1: 150, lb2: 100 } },
    { name: 'VI_2', routerId: 52, addresses: ['192.0.2.51/24'], priorities: { lb1: 100, lb2: 150 } },
    { name: 'VI_6', routerId: 53, addresses: ['2001:db8:77::50/64'], priorities: { lb1: 100, lb2: 150 } },
  ],
};
const addresses = listSetupVips(setup);
const [first = '', ...others] = addresses;
const expectedSummaries = [
  buildNoLossSummary(first, 'lb1'),
  ...others.map((address) => buildNoLossSummary(address, 'lb2')),
];

describe.skipIf(!canRunClusterTests())('in an active/active pair,', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    await startKeepalived(cluster, setup);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, nodes));
  });
  afterAll(() => cluster?.destroy());

  it('migrate.sh takes over each VIP on its current node without a lost ping', async () => {
    const pingResults = await pingDuring(cluster, 'migrate.sh', addresses, () =>
      runScriptOrThrow(cluster, 'lb1', 'migrate.sh'),
    );
    expect(pingResults.map(summarizePings)).toEqual(expectedSummaries);
  });

  it('migrate.sh stops and keeps the cluster running if one node has lost its corosync.conf', async () => {
    await cluster.run('lb2', 'mv /etc/corosync/corosync.conf /root');
    for (const step of ['preflight', 'cluster']) {
      const { status, stdout } = await runScript(cluster, 'lb1', 'migrate.sh', `--step ${step}`);
      expect(stdout).toContain('This script never destroys a cluster');
      expect(status).toBe(1);
    }
    await cluster.run('lb2', 'mv /root/corosync.conf /etc/corosync');
    expect(await runScriptOrThrow(cluster, 'lb1', 'check.sh')).toContain('All checks passed.');
  });

  it('a node that boots alone takes all VIPs, as with Keepalived', async () => {
    await Promise.all(nodes.map((node) => cluster.powerOff(node)));
    await cluster.powerOn('lb2');
    await waitForVipsOnNodes(cluster, new Map(addresses.map((address) => [address, 'lb2'])));
  });

  it('the other node gets its VIPs back when it returns', async () => {
    await cluster.powerOn('lb1');
    await waitForVipsOnPreferredNodes(cluster, setup);
  });

  it('rollback.sh hands each VIP back to Keepalived on its current node without a lost ping', async () => {
    const pingResults = await pingDuring(cluster, 'rollback.sh', addresses, () =>
      runScriptOrThrow(cluster, 'lb1', 'rollback.sh'),
    );
    expect(pingResults.map(summarizePings)).toEqual(expectedSummaries);
  });

  it('a node that was left out of the rollback takes no VIP when it returns', async () => {
    await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
    await cluster.powerOff('lb2');
    await waitForVipsOnNodes(cluster, new Map(addresses.map((address) => [address, 'lb1'])));
    await runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--without lb2');
    const pingResults = await pingDuring(
      cluster,
      'the return of a node that was left out',
      addresses,
      async () => {
        await cluster.powerOn('lb2');
        await waitUntil('lb2 has joined', 60, async () => {
          const { stdout } = await cluster.tryRun('lb2', 'crm_node --partition');
          return nodes.every((node) => stdout.includes(node));
        });
        await cluster.run('lb2', 'crm_resource --wait --timeout=60');
      },
    );
    expect(pingResults.map(summarizePings)).toEqual(
      addresses.map((address) => buildNoLossSummary(address, 'lb1')),
    );
    await runScriptOrThrow(cluster, 'lb1', 'rollback.sh');
    await waitForVipsOnPreferredNodes(cluster, setup);
    for (const node of nodes) {
      const { stdout } = await cluster.tryRun(node, 'systemctl is-active keepalived pacemaker');
      expect(stdout).toBe('active\ninactive\n');
    }
  });

  it('rollback.sh --destroy-cluster removes the cluster, and can be run again', async () => {
    for (let times = 0; times < 2; times += 1)
      await runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--destroy-cluster');
    for (const node of nodes) {
      const { stdout } = await cluster.tryRun(
        node,
        'ls /etc/corosync/corosync.conf; systemctl is-active keepalived',
      );
      expect(stdout).toBe('active\n');
    }
    await waitForVipsOnPreferredNodes(cluster, setup);
  });
});
