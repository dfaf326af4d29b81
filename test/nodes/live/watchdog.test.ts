import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { withLog } from '../harness/script-log.ts';
import {
  DevicePair,
  installedScripts,
  pair,
  passwordOptions,
  readCommandsOfManual,
  vipOfLb1,
  vipOfLb2,
} from './device-pair.ts';

describe.skipIf(!canRunClusterTests())('a pair with a watchdog and a quorum device', () => {
  let nodes: DevicePair;

  beforeAll(async () => {
    nodes = await DevicePair.boot('watchdog');
    await nodes.migrate('watchdog');
  });
  afterAll(() => nodes?.cluster.destroy());

  const readResets = () =>
    runCommandOrThrow(
      nodes.cluster.buildNamespaceCommand('bash', '-c', 'cat /run/cluster/nodes/*/watchdog/resets || true'),
    );

  it('is updated and gets the certificates of a reinstalled device, without a failed request or a reset', async () => {
    await nodes.expectNoFailedRequest('update with a reinstalled device', async () => {
      await nodes.reinstallDevice();
      const log = await nodes.runOrFail(withLog(`bash /root/new/migrate.sh --yes ${passwordOptions}`));
      expect(log).toContain('setup_local_qnetd_certs');
    });
    expect(await readResets()).toBe('');
  });

  it('does not reset the last node while a slow resource stops at a shutdown', async () => {
    await nodes.runOrFail(
      'pcs resource create slow ocf:heartbeat:Delay startdelay=0 mondelay=0 stopdelay=25 op stop timeout=60s --disabled',
    );
    await nodes.runOrFail('pcs cluster stop', 'lb2');
    await nodes.runOrFail('pcs resource enable slow --wait');
    // As at a shutdown, systemd stops all units of the cluster in one transaction.
    await nodes.runOrFail('systemctl stop corosync corosync-qdevice pacemaker');
    expect(await readResets()).toBe('');
  });

  it('starts the VIPs on one node without the device after the command of the manual', async () => {
    const { cluster } = nodes;
    const [command, restore] = readCommandsOfManual('fencing.md', 'Run the last node without the device');
    await Promise.all([cluster.powerOff('lb2'), cluster.powerOff('lb3')]);
    await nodes.runOrFail('pcs cluster start');
    await nodes.waitForBriefStatus('lb1', /^CRITICAL - .* is on no node that answers/m);
    await nodes.runOrFail(`crm_resource -r slow -p stopdelay -v 0 && ${command}`);
    await nodes.waitForHttpAnswer(vipOfLb2);
    await waitForVipOnNode(cluster, vipOfLb1, 'lb1');
    await cluster.powerOn('lb3');
    await cluster.powerOn('lb2');
    await nodes.startWebServer('lb2');
    await nodes.restoreQuorumPolicy(restore ?? '');
    expect(await readResets()).toBe('');
  });

  it('is rolled back without a failed request, and keeps no drop-in', async () => {
    await nodes.runOrFail('pcs resource delete slow');
    await nodes.expectNoFailedRequest('rollback', () =>
      nodes.runOrFail(`bash ${installedScripts}/rollback.sh --yes`),
    );
    for (const node of pair)
      expect(await nodes.runOrFail('find /etc/systemd/system -name kp2pcm.conf', node)).toBe('');
    expect(await readResets()).toBe('');
  });
});
