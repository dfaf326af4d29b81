import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bundleOf, deliverBundle, mustRun, runScript } from '../harness/bundle.ts';
import { type Setup, startKeepalived, waitForHolder } from '../harness/keepalived-nodes.ts';
import { LiveCluster, until } from '../harness/live-cluster.ts';
import { requireCluster } from '../harness/require-cluster.ts';
import { summaryOf, untouched, watched } from '../harness/watched.ts';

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

describe.skipIf(!requireCluster())('a check that fails', () => {
  let cluster: LiveCluster;

  /** Waits until the node attribute kp_check_web shows that the track script fails on the given node. */
  const isBad = (node: string) =>
    until(`the check is bad on ${node}`, 120, async () => {
      const name = 'attrd_updater --query --name kp_check_web';
      const { stdout } = await cluster.attempt('lb2', `${name} --node ${node}`);
      return stdout.includes('value="1"');
    });

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    await startKeepalived(cluster, setup);
    await deliverBundle(cluster, 'lb1', bundleOf(setup, nodes));
    await mustRun(cluster, 'lb1', 'migrate.sh');
  });
  afterAll(() => cluster?.down());

  it('keeps the addresses off a better node that returns, without a lost probe', async () => {
    await cluster.run('lb1', 'touch /root/bad');
    await waitForHolder(cluster, address, 'lb2');
    await cluster.powerOff('lb1');
    const seen = await watched(cluster, 'a return with a failing check', [address], async () => {
      await cluster.powerOn('lb1');
      await isBad('lb1');
      await cluster.run('lb2', 'crm_resource --wait --timeout=60');
    });
    expect(seen.map(summaryOf)).toEqual([untouched(address, 'lb2')]);
  });

  it('on every node is a fault to check.sh', async () => {
    await cluster.run('lb2', 'touch /root/bad');
    await isBad('lb2');
    const { status, stdout } = await runScript(cluster, 'lb1', 'check.sh');
    expect(stdout).toMatch(/^NOT OK +check-web is not healthy on any node/m);
    expect(stdout).not.toContain('All checks passed.');
    expect(status).not.toBe(0);
  });

  it('lets the better node have them when it is good again', async () => {
    await cluster.runOnAll('rm /root/bad');
    await waitForHolder(cluster, address, 'lb1');
  });
});
