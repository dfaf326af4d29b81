import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { LiveCluster, pause } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { pingDuring } from '../harness/watched.ts';
import { buildOneInstanceSetup } from '../prove/setups.ts';

const nodes = ['lb1', 'lb2'];
const address = '192.0.2.50';
const agent = '/usr/lib/ocf/resource.d/kp2pcm/vip';
const standby = 'crm_standby --node lb1 --update on';

describe.skipIf(!canRunClusterTests())('an interrupted move of a VIP in the fast profile', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    const setup = buildOneInstanceSetup(`${address}/24`);
    await startKeepalived(cluster, setup);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, nodes, { agents: 'fast' }));
    await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
  });
  afterAll(() => cluster?.destroy());

  /**
   * Patches the vip resource agent on a node, so that it runs `script` at the start of the given OCF action. Returns a
   * function that restores the original agent.
   */
  async function injectIntoAgentAction(
    node: string,
    action: string,
    script: string,
  ): Promise<() => Promise<unknown>> {
    await cluster.run(
      node,
      `cp -p ${agent} ${agent}.kept; sed -i '2i if [ "$1" = ${action} ]; then ${script}; fi' ${agent}`,
    );
    return () => cluster.run(node, `mv ${agent}.kept ${agent}`);
  }

  /** Takes lb1 out of standby, clears the failures of the VIP resource, and waits until lb1 holds the VIP again. */
  async function restoreVipToLb1(): Promise<void> {
    await cluster.run('lb2', 'crm_standby --node lb1 --delete; crm_resource --cleanup --resource ip-VI_1');
    await waitForVipOnNode(cluster, address, 'lb1');
    await pause(3000);
  }

  it('causes less than 1.5 s of downtime if migrate_from fails on the new node', async () => {
    const restoreAgent = await injectIntoAgentAction('lb2', 'migrate_from', 'exit 1');
    const [pingResult] = await pingDuring(cluster, 'the new node refuses it', [address], async () => {
      await cluster.run('lb1', standby);
      await pause(3000);
      await waitForVipOnNode(cluster, address, 'lb2');
    });
    await restoreAgent();
    expect(pingResult?.longestGapMs).toBeLessThan(1500);
    await restoreVipToLb1();
  });

  it('leaves the VIP on the new node if the old node dies during the move', async () => {
    const restoreAgent = await injectIntoAgentAction('lb2', 'migrate_from', 'sleep 2');
    const [pingResult] = await pingDuring(cluster, 'the old node dies', [address], async () => {
      await cluster.run('lb1', standby);
      await pause(500);
      await cluster.powerOff('lb1');
      await pause(5000);
      await waitForVipOnNode(cluster, address, 'lb2');
    });
    await restoreAgent();
    expect(pingResult?.longestGapMs).toBeLessThan(6000);
    await cluster.powerOn('lb1');
    await restoreVipToLb1();
  });

  it('returns the VIP to the old node if the standby is cancelled during the move', async () => {
    const restoreAgent = await injectIntoAgentAction('lb2', 'migrate_from', 'sleep 2');
    const [pingResult] = await pingDuring(cluster, 'it is not wanted any more', [address], async () => {
      await cluster.run('lb1', standby);
      await pause(500);
      await cluster.run('lb1', 'crm_standby --node lb1 --delete');
      await pause(5000);
      await waitForVipOnNode(cluster, address, 'lb1');
    });
    await restoreAgent();
    expect(pingResult?.longestGapMs).toBeLessThan(1500);
    await restoreVipToLb1();
  });

  it('leaves the VIP on the new node if pacemaker-controld of the DC is killed during the move', async () => {
    const restoreAgent = await injectIntoAgentAction('lb2', 'migrate_from', 'sleep 2');
    const leader = (await cluster.run('lb1', 'crmadmin --dc_lookup')).trim().split(' ').at(-1) ?? '';
    const [pingResult] = await pingDuring(cluster, 'the controller is lost', [address], async () => {
      await cluster.run('lb1', standby);
      await pause(500);
      await cluster.run(leader, 'pkill -KILL -x pacemaker-contr');
      await pause(10_000);
      await waitForVipOnNode(cluster, address, 'lb2');
    });
    await restoreAgent();
    expect(pingResult?.longestGapMs).toBeLessThan(1500);
    await restoreVipToLb1();
  });

  it('leaves only the new node answering if the old node cannot delete the VIP', async () => {
    const ip = '#!/bin/sh\n[ "$1" = -force ] || exec /bin/ip "$@"\ngrep -v "^address del" | /bin/ip "$@"\n';
    await cluster.writeFile('lb1', '/root/refusing/ip', ip, '755');
    const restoreAgent = await injectIntoAgentAction('lb1', 'stop', 'PATH=/root/refusing:$PATH');
    const [pingResult] = await pingDuring(cluster, 'it cannot be deleted', [address], async () => {
      await cluster.run('lb1', standby);
      await pause(5000);
    });
    await restoreAgent();
    expect(pingResult?.lost).toBe(0);
    expect(pingResult?.twoOwnersMs).toBeLessThan(1000);
    expect(await cluster.findNodesWithAddress(address)).toEqual(['lb2']);
    await restoreVipToLb1();
  });

  it('is reported by check.sh as a VIP on two nodes if the stop fails on the old node', async () => {
    const restoreAgent = await injectIntoAgentAction('lb1', 'stop', 'exit 1');
    const [pingResult] = await pingDuring(cluster, 'the old node keeps it', [address], async () => {
      await cluster.run('lb1', standby);
      await pause(3000);
    });
    const checkResult = await cluster.tryRun('lb1', 'cd /root/migration && bash check.sh 2>&1');
    expect(checkResult.status).not.toBe(0);
    expect(checkResult.stdout).toMatch(/192\.0\.2\.50 is on more than one node: lb1 lb2/);
    await restoreAgent();
    expect(pingResult?.lost).toBe(0);
    await restoreVipToLb1();
  });
});
