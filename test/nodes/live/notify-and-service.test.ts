import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, generateOutputFiles, runScript, runScriptOrThrow } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  type Setup,
  startKeepalived,
  waitForVipOnNode,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { countHttpRequestsDuring } from '../harness/web-servers.ts';
import { haproxySetupScript } from '../prove/shapes.ts';
import { printLine } from '../prove/watch.ts';

const nodes = ['lb1', 'lb2'];
const address = '192.0.2.50';
/** The weight of haproxy is too small to move the VIP in Keepalived. The other check fails while /run/bad exists. */
const setup: Setup = {
  lines: [
    ...buildConfigBlock('global_defs', 'script_user root'),
    ...buildConfigBlock('vrrp_script chk', 'script "/usr/bin/killall -0 haproxy"', 'interval 2', 'weight 2'),
    ...buildConfigBlock('vrrp_script alive', 'script "/usr/bin/test ! -e /run/bad"', 'interval 1'),
  ],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${address}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: [...buildConfigBlock('track_script', 'chk', 'alive'), 'notify /root/notify.sh'],
    },
  ],
};
const notifyScript = '#!/bin/sh\necho "$(date +%s%3N) $(uname -n) $3" >>/root/notified\n';
const restartByHand = 'systemctl restart haproxy';

let cluster: LiveCluster;

/** Returns the notify calls of both nodes in the order of their start. The nodes share one clock. */
async function readNotifyCalls() {
  const logs = await Promise.all(nodes.map((node) => cluster.run(node, 'cat /root/notified')));
  const lines = logs.join('').split('\n').filter(Boolean).sort();
  return lines.map((line) => ({ atMs: Number.parseInt(line, 10), call: line.replace(/^\d+ /, '') }));
}

const waitForIdleCluster = () =>
  cluster.run('lb2', '! systemctl is-active --quiet pacemaker || crm_resource --wait --timeout=120');

/** Runs an event while a client sends HTTP requests. Prints the notify calls and the failed requests, and returns both. */
async function observe(event: string, run: () => Promise<unknown>) {
  await cluster.runOnAll(': >/root/notified');
  const [requests] = await countHttpRequestsDuring(cluster, address, [80], run);
  const calls = await readNotifyCalls();
  const log = calls.map(({ atMs, call }) => `${call} +${atMs - (calls[0]?.atMs ?? 0)} ms`).join(', ');
  printLine(
    `${event}: ${log || 'no notify call'}; ${requests?.failed} of ${requests?.sent} requests failed, at most ${requests?.longestGapMs} ms in a row`,
  );
  return { calls: calls.map(({ call }) => call), failed: requests?.failed };
}

async function waitForMaster(node: string): Promise<void> {
  await waitUntil(`notify_master has run on ${node}`, 120, async () =>
    (await readNotifyCalls()).some(({ call }) => call === `${node} MASTER`),
  );
  await waitForVipOnNode(cluster, address, node);
  await waitForIdleCluster();
}

/** Runs a command on lb1 that moves the VIP to a node, and returns the notify calls. */
async function move(event: string, command: string, node: string): Promise<string[]> {
  const { calls } = await observe(event, async () => {
    await cluster.run('lb1', command);
    await waitForMaster(node);
  });
  return calls;
}

/** Stops and starts haproxy on lb2, and makes the check on lb1 fail right afterwards. Then moves the VIP back. */
async function failOverAfter(side: string, event: string, command: string): Promise<string[]> {
  const { calls } = await observe(`${side}, failover after ${event}`, async () => {
    await cluster.run('lb2', command);
    await cluster.run('lb1', 'touch /run/bad');
    // A blocked stop would keep the VIP away for a minute.
    await waitUntil('the VIP is on lb2', 30, async () =>
      (await cluster.findNodesWithAddress(address)).includes('lb2'),
    );
    await waitForMaster('lb2');
  });
  await cluster.run('lb2', 'systemctl is-active haproxy');
  // The failures of one event must not count towards the next.
  await cluster.tryRun('lb2', 'crm_resource --cleanup --resource haproxy');
  await move(`${side}, failback`, 'rm /run/bad', 'lb1');
  return calls;
}

/** A returning node runs its own BACKUP script at a time that does not depend on the other node. */
const expectFailback = (calls: readonly string[]) =>
  expect(calls.filter((call) => call !== 'lb1 BACKUP')).toEqual(['lb2 BACKUP', 'lb1 MASTER']);

describe.skipIf(!canRunClusterTests())('a pair with a notify script and a managed service', () => {
  beforeAll(async () => {
    cluster = await LiveCluster.boot(`notify-and-service-${process.pid}`, nodes);
    for (const node of nodes) await cluster.writeFile(node, '/root/notify.sh', notifyScript, '755');
    await cluster.runOnAll(`${haproxySetupScript}\nsystemctl enable haproxy`);
    await startKeepalived(cluster, setup);
    const files = generateOutputFiles(setup, nodes, { agents: 'standard', manageServices: true });
    await copyOutputToNode(cluster, 'lb1', files);
  });
  afterAll(() => cluster?.destroy());

  it('under Keepalived notifies the old node before the new MASTER, and fails over after a manual service restart', async () => {
    // Keepalived does not always get to run its STOP script before systemd ends the processes of its unit.
    const calls = await move('Keepalived, stop', 'systemctl stop keepalived', 'lb2');
    expect([['lb1 STOP', 'lb2 MASTER'], ['lb2 MASTER']]).toContainEqual(calls);
    await move('Keepalived, start', 'systemctl start keepalived', 'lb1');
    await observe('Keepalived, restart by hand on the active node', () => cluster.run('lb1', restartByHand));
    expect(await failOverAfter('Keepalived', 'a restart by hand', restartByHand)).toEqual([
      'lb1 FAULT',
      'lb2 MASTER',
    ]);
  });

  it('is migrated without a failed request or a notify call', async () => {
    const result = await observe('migration', () => runScriptOrThrow(cluster, 'lb1', 'migrate.sh'));
    expect(result).toEqual({ calls: [], failed: 0 });
  });

  it.each([
    ['standby', 'crm_standby --update on', 'crm_standby --delete', 'STOP'],
    ['pcs resource move', 'crm_resource --move -r VI_1 -N lb2', 'crm_resource --clear -r VI_1', 'BACKUP'],
    ['pcs cluster stop', 'pcs cluster stop --force', 'pcs cluster start', 'STOP'],
    // Pacemaker runs one action at a time on a node whose load is high.
    [
      'standby while throttled',
      'crm_attribute -n node-action-limit -v 1; crm_standby --update on',
      'crm_standby --delete',
      'STOP',
    ],
  ])(
    'notifies the old node before the new MASTER after %s, and in the failback',
    async (event, leave, comeBack, state) => {
      expect(await move(`Pacemaker, ${event}`, leave, 'lb2')).toEqual([`lb1 ${state}`, 'lb2 MASTER']);
      expectFailback(await move('Pacemaker, failback', comeBack, 'lb1'));
      await cluster.run('lb1', 'crm_attribute -n node-action-limit --delete');
    },
  );

  it('keeps the VIP on the active node when the service is restarted there by hand', async () => {
    const { calls } = await observe('Pacemaker, restart by hand on the active node', async () => {
      await cluster.run('lb1', restartByHand);
      await waitForIdleCluster();
    });
    expect([calls, await cluster.findNodesWithAddress(address)]).toEqual([[], ['lb1']]);
  });

  it('fails over after the service on the standby node was restarted by hand', async () => {
    expect(await failOverAfter('Pacemaker', 'a restart by hand', restartByHand)).toEqual([
      'lb1 FAULT',
      'lb2 MASTER',
    ]);
  });

  it('keeps the VIP with a broken service because of its small weight, which is CRITICAL for check.sh', async () => {
    const configuration = '/etc/haproxy/haproxy.cfg';
    await cluster.run('lb1', `mv ${configuration} /root; systemctl stop haproxy`);
    const { stdout } = await runScript(cluster, 'lb1', 'check.sh', '--brief');
    expect(stdout).toMatch(/^CRITICAL - haproxy is down on lb1/);
    await waitForIdleCluster();
    await cluster.run(
      'lb1',
      `mv /root/haproxy.cfg ${configuration}; ${/run there: ([\w ;=-]+)/.exec(stdout)?.[1]}`,
    );
    await waitUntil(
      'haproxy runs',
      60,
      async () => (await cluster.tryRun('lb1', 'systemctl is-active haproxy')).status === 0,
    );
    await waitForIdleCluster();
  });

  it('is rolled back without a failed request, and the service keeps its Restart=always', async () => {
    const readRestart = () =>
      Promise.all(nodes.map((node) => cluster.run(node, 'systemctl show --property=Restart haproxy')));
    expect(await readRestart()).not.toContain('Restart=no\n');
    const { failed } = await observe('rollback', () => runScriptOrThrow(cluster, 'lb1', 'rollback.sh'));
    expect([failed, ...(await readRestart())]).toEqual([0, 'Restart=always\n', 'Restart=always\n']);
  });
});
