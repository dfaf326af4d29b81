import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runScript, runScriptOrThrow } from '../harness/bundle.ts';
import {
  waitForVipOnNode,
  waitForVipsOnNodes,
  waitForVipsOnPreferredNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { pingDuring } from '../harness/watched.ts';
import { Workstation } from '../harness/workstation.ts';
import {
  addresses,
  expectKeepalivedToRunAgain,
  expectNoInterruptionDuring,
  nodes,
  setup,
  startWebPair,
  waitForRoutesAndNotifyCalls,
  webVip,
} from './web-pair.ts';

describe.skipIf(!canRunClusterTests())('an active/active pair in the default profile', () => {
  let cluster: LiveCluster;
  let workstation: Workstation;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    await startWebPair(cluster);
    workstation = new Workstation(cluster);
    await workstation.kp2pcm('collect', ...nodes);
    await workstation.translateAndCopyTo('lb1');
  });
  afterAll(() => {
    workstation?.remove();
    return cluster?.destroy();
  });

  /** Waits until the web VIP is on this node only, and the web server there answers the client. */
  async function waitForWebServerOn(node: string): Promise<void> {
    await waitForVipOnNode(cluster, webVip, node);
    const request = `python3 -c 'import urllib.request as r; r.build_opener(r.ProxyHandler({})).open("http://${webVip}/", timeout=1)'`;
    await waitUntil(
      `the web server answers on ${node}`,
      60,
      async () => (await cluster.tryRun('client', request)).status === 0,
    );
  }

  it('is collected with its script and its facts, and a second run changes nothing', async () => {
    expect(workstation.read('lb2/usr/local/bin/tell.sh')).toBe(
      await cluster.run('lb2', 'cat /usr/local/bin/tell.sh'),
    );
    const plan = JSON.parse(workstation.read('migration/plan.json'));
    expect(plan.nodes).toMatchObject([{ addresses: ['192.0.2.1'] }, { addresses: ['192.0.2.2'] }]);
    expect(await cluster.run('lb1', 'keepalived --version 2>&1')).toContain(`v${plan.release} `);
    const { stderr } = await workstation.kp2pcm('collect', ...nodes);
    expect(stderr).toMatch(/^lb1\/: 4 files unchanged.*\nlb2\/: 4 files unchanged/);
  });

  it('is migrated without a lost ping, a failed request or a call of the notify script', async () => {
    const readNotifyCalls = () => Promise.all(nodes.map((node) => cluster.run(node, 'cat /root/told')));
    const callsBefore = await readNotifyCalls();
    await expectNoInterruptionDuring(cluster, 'migrate.sh', () =>
      runScriptOrThrow(cluster, 'lb1', 'migrate.sh'),
    );
    expect(await runScriptOrThrow(cluster, 'lb1', 'check.sh')).toContain('All checks passed.');
    expect(await readNotifyCalls()).toEqual(callsBefore);
  });

  it('gets a new VIP from an updated plan, without interrupting the other VIPs', async () => {
    for (const path of nodes.map((node) => `${node}/etc/keepalived/keepalived.conf`))
      workstation.write(
        path,
        workstation.read(path).replace('192.0.2.60/24 dev eth0', '$&\n192.0.2.61/24 dev eth0'),
      );
    await workstation.translateAndCopyTo('lb1');
    await expectNoInterruptionDuring(cluster, 'the next migrate.sh', async () => {
      expect(await runScriptOrThrow(cluster, 'lb1', 'migrate.sh')).toContain('192.0.2.61 is added on lb2');
    });
    expect(await cluster.findNodesWithAddress('192.0.2.61')).toEqual(['lb2']);
  });

  it.each([
    ['a check fails', 'touch /root/bad', 'rm /root/bad'],
    ['a node goes on standby', 'crm_standby --node lb1 --update on', 'crm_standby --node lb1 --delete'],
  ])('fails over when %s and fails back, with no VIP ever on two nodes', async (event, cause, repair) => {
    const results = await pingDuring(cluster, event, addresses, async () => {
      await cluster.run('lb1', cause);
      await waitForWebServerOn('lb2');
      await cluster.run('lb1', repair);
      await waitForWebServerOn('lb1');
      await waitForVipsOnPreferredNodes(cluster, setup);
      await waitForRoutesAndNotifyCalls(cluster, 'lb1', 'lb2');
    });
    expect(results.filter(({ twoOwnersMs }) => twoOwnersMs > 0)).toEqual([]);
  });

  it('continues with one node when the other dies, and fails back when it returns', async () => {
    const results = await pingDuring(cluster, 'power cut', addresses, async () => {
      await cluster.powerOff('lb2');
      await waitForVipsOnNodes(cluster, new Map(addresses.map((address) => [address, 'lb1'])));
    });
    for (const { twoOwnersMs } of results) expect(twoOwnersMs).toBe(0);
    await cluster.powerOn('lb2');
    await waitForVipsOnPreferredNodes(cluster, setup);
    await waitForRoutesAndNotifyCalls(cluster, 'lb1', 'lb2');
  });

  it('is rolled back without a lost ping or a failed request, and rollback.sh can run a second time', async () => {
    await expectNoInterruptionDuring(cluster, 'rollback.sh', async () => {
      await runScriptOrThrow(cluster, 'lb1', 'rollback.sh');
      await runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--destroy-cluster');
    });
    await waitForRoutesAndNotifyCalls(cluster, 'lb1', 'lb2');
    await expectKeepalivedToRunAgain(cluster);
    expect((await runScript(cluster, 'lb1', 'check.sh')).status).not.toBe(0);
  });
});
