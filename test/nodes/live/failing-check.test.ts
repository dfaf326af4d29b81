import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, generateOutputFiles, runScript, runScriptOrThrow } from '../harness/bundle.ts';
import { type Setup, startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

const nodes = ['lb1', 'lb2'];
const address = '192.0.2.50';
/** A Keepalived configuration whose track script fails while /root/bad exists. That file survives a power cut. */
const setup: Setup = {
  lines: ['vrrp_script web {', '    script "/usr/bin/test ! -e /root/bad"', '    user root', '}'],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${address}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: ['track_script {', '    web', '}'],
    },
  ],
};

describe.skipIf(!canRunClusterTests())('a failing track script', () => {
  let cluster: LiveCluster;

  /** Waits until the node attribute kp_check_web shows that the track script fails on the given node. */
  const waitForCheckFailure = (node: string) =>
    waitUntil(`the check is bad on ${node}`, 120, async () => {
      const query = 'attrd_updater --query --name kp_check_web';
      const { stdout } = await cluster.tryRun('lb2', `${query} --node ${node}`);
      return stdout.includes('value="1"');
    });

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    await startKeepalived(cluster, setup);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, nodes));
    await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
  });
  afterAll(() => cluster?.destroy());

  it('prevents a failback to the preferred node when that node returns, and no ping is lost', async () => {
    await cluster.run('lb1', 'touch /root/bad');
    await waitForVipOnNode(cluster, address, 'lb2');
    await cluster.powerOff('lb1');
    const pingResults = await pingDuring(cluster, 'a return with a failing check', [address], async () => {
      await cluster.powerOn('lb1');
      await waitForCheckFailure('lb1');
      await cluster.run('lb2', 'crm_resource --wait --timeout=60');
    });
    expect(pingResults.map(summarizePings)).toEqual([buildNoLossSummary(address, 'lb2')]);
  });

  it('makes check.sh fail if it fails on every node', async () => {
    await cluster.run('lb2', 'touch /root/bad');
    await waitForCheckFailure('lb2');
    const { status, stdout } = await runScript(cluster, 'lb1', 'check.sh');
    expect(stdout).toMatch(/^NOT OK +check-web is not healthy on any node/m);
    expect(stdout).not.toContain('All checks passed.');
    expect(status).not.toBe(0);
  });

  it('allows the failback to the preferred node once it succeeds again', async () => {
    await cluster.runOnAll('rm /root/bad');
    await waitForVipOnNode(cluster, address, 'lb1');
  });
});
