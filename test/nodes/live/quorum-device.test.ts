import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderKeepalivedConf, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { withLog } from '../harness/script-log.ts';
import { pingDuring } from '../harness/watched.ts';
import {
  DevicePair,
  installedScripts,
  passwordOptions,
  readCommandsOfManual,
  vipOfLb1,
  vipOfLb2,
} from './device-pair.ts';
import { setup } from './setups/active-active-setup.ts';

describe.skipIf(!canRunClusterTests())('an active/active pair with a quorum device', () => {
  let nodes: DevicePair;

  beforeAll(async () => {
    nodes = await DevicePair.boot('device');
    await nodes.migrate('device');
  });
  afterAll(() => nodes?.cluster.destroy());

  it('has a tie breaker that is not a node ID', async () => {
    expect(await nodes.runOrFail('grep tie_breaker /etc/corosync/corosync.conf', 'lb2')).toContain(
      'tie_breaker: highest',
    );
    // The scripts recognise an old corosync-qnetd by another value in this line.
    expect(await nodes.runOrFail('corosync-qdevice-tool -sv')).toMatch(/^KAP Tie-breaker:\s+Enabled$/m);
  });

  it('moves all VIPs to the tie breaker if the nodes lose contact', async () => {
    const { cluster } = nodes;
    const drop = (hook: string, end: string) =>
      `chain ${hook} { type filter hook ${hook} priority -300; ip ${end} 192.0.2.2 drop; }`;
    const cut = async () => {
      await cluster.run(
        'lb1',
        'nft -f -',
        `table inet cut {\n${drop('input', 'saddr')}\n${drop('output', 'daddr')}\n}`,
      );
      await waitForVipOnNode(cluster, vipOfLb1, 'lb2');
      await nodes.waitForHttpAnswer(vipOfLb1);
      await nodes.waitForBriefStatus('lb1', /^WARNING - lb1 has lost contact to the other node/m);
      await nodes.waitForBriefStatus('lb2', /^WARNING - lb1 is offline/m);
      await cluster.run('lb1', 'nft delete table inet cut');
      await nodes.waitUntilHealthy();
    };
    const [moved] = await pingDuring(cluster, 'cut', [vipOfLb1], () =>
      nodes.expectNoFailedRequest('cut', cut, [vipOfLb2]),
    );
    expect(moved?.twoOwnersMs).toBeLessThanOrEqual(1000);
  });
});

describe.skipIf(!canRunClusterTests())('a newly migrated pair with a quorum device', () => {
  let nodes: DevicePair;

  beforeAll(async () => {
    nodes = await DevicePair.boot('device-repairs');
    await nodes.migrate('device');
  });
  afterAll(() => nodes?.cluster.destroy());

  it('gets new certificates from a reinstalled device, without a failed request', async () => {
    const migrate = `bash ${installedScripts}/migrate.sh`;
    await nodes.expectNoFailedRequest('reinstalled device', async () => {
      await nodes.reinstallDevice();
      const { status, stdout } = await nodes.run(`${migrate} --yes --step check`);
      expect(stdout).toMatch(/^NOT OK +the quorum device lb3 does not vote/m);
      expect([status, /^Done/m.test(stdout)], stdout).toEqual([1, false]);
      const log = await nodes.runOrFail(withLog(`${migrate} --yes ${passwordOptions}`));
      expect(log).toContain('setup_local_qnetd_certs');
      expect(log).not.toContain('pcs quorum device remove');
    });
  });

  it('keeps its VIPs while the tie breaker is replaced with the commands of the manual', async () => {
    const { cluster } = nodes;
    const [remove, migrate] = readCommandsOfManual('operation.md', 'Replace a machine');
    await cluster.powerOff('lb2');
    await waitForVipOnNode(cluster, vipOfLb2, 'lb1');
    await nodes.waitForHttpAnswer(vipOfLb2);
    await nodes.expectNoFailedRequest('removal of lb2', () => nodes.runOrFail(remove ?? ''));
    const addNewMachine = async () => {
      await cluster.eraseNodeDisk('lb2');
      await cluster.powerOn('lb2');
      await nodes.startWebServer('lb2');
      await cluster.writeFile('lb2', '/etc/keepalived/keepalived.conf', renderKeepalivedConf(setup, 'lb2'));
      await nodes.runOrFail(`${migrate} --yes ${passwordOptions}`);
      await nodes.waitUntilHealthy();
    };
    // The VIPs of lb2 fail back to the new machine, which interrupts them.
    await nodes.expectNoFailedRequest('new lb2', addNewMachine, [vipOfLb1]);
  });

  it('reports a stopped cluster as a warning while the other node has the VIPs', async () => {
    await nodes.runOrFail('pcs cluster stop', 'lb2');
    await waitForVipOnNode(nodes.cluster, vipOfLb2, 'lb1');
    await nodes.waitForBriefStatus(
      'lb2',
      /^WARNING - the cluster is not running on lb2, but the VIPs are up/,
    );
  });

  it('runs on one node without the device after the command of the manual, until the others are back', async () => {
    const { cluster } = nodes;
    const [command, restore] = readCommandsOfManual('fencing.md', 'Run the last node without the device');
    await Promise.all([cluster.powerOff('lb2'), cluster.powerOff('lb3')]);
    await nodes.waitForBriefStatus('lb1', /^CRITICAL - the quorum device lb3 .* is on no node that answers/m);
    await nodes.runOrFail(command ?? '');
    for (const vip of [vipOfLb1, vipOfLb2]) await nodes.waitForHttpAnswer(vip);
    const bootOthers = async () => {
      await cluster.powerOn('lb3');
      await cluster.powerOn('lb2');
      await nodes.restoreQuorumPolicy(restore ?? '');
    };
    await nodes.expectNoFailedRequest('return of the others', bootOthers, [vipOfLb1]);
    expect(await nodes.runOrFail('corosync-quorumtool -s')).toMatch(
      /^Expected votes: +3$[\s\S]*^Quorum: +2 /m,
    );
    await nodes.runOrFail(`bash ${installedScripts}/check.sh`);
  });
});
