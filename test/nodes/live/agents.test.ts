import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  type Setup,
  startKeepalived,
  waitForVipOnNode,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

const nodes = ['lb1', 'lb2'];
const address = '192.0.2.50';
const setup: Setup = {
  lines: [
    ...buildConfigBlock('global_defs', 'script_user root', 'umask 027'),
    ...buildConfigBlock('vrrp_script web', 'script "/usr/bin/test ! -e /root/bad"', 'interval 2'),
  ],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${address}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: [...buildConfigBlock('track_script', 'web'), 'notify /usr/local/bin/tell'],
    },
  ],
};

/**
 * A notify script that logs each VRRP state with the time and the umask. It starts a background process in the MASTER
 * state, and kills that process in any other state.
 */
const notifyScript = `#!/bin/sh
echo "$3 $(date +%s.%N) $(umask)" >>/root/states
if [ "$3" = MASTER ]; then sleep 9999 & else pkill -xf 'sleep 9999'; fi
`;
const vipArrivalLogger = `ip -o monitor address | while read -r line; do
  case $line in Deleted*) ;; *${address}/*) date +%s.%N >>/root/arrivals ;; esac
done`;

describe.skipIf(!canRunClusterTests()).each(['standard', 'fast'] as const)(
  'the agents of the %s profile',
  (agents) => {
    let cluster: LiveCluster;
    const runOnLb1 = async (script: string) => (await cluster.tryRun('lb1', script)).stdout.trim();
    const waitForClusterIdle = () => cluster.run('lb2', 'crm_resource --wait --timeout=120');
    const readCheckAttribute = () =>
      runOnLb1('crm_attribute --type status --node lb1 --name kp_check_web --query --quiet');
    const waitForNotifyState = (state: string) =>
      waitUntil(`lb1 is ${state}`, 90, async () =>
        (await runOnLb1('tail -n 1 /root/states')).startsWith(state),
      );

    beforeAll(async () => {
      cluster = await LiveCluster.boot(`agents-${process.pid}`, nodes);
      for (const node of nodes) await cluster.writeFile(node, '/usr/local/bin/tell', notifyScript, '755');
      await startKeepalived(cluster, setup);
      await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, nodes, { agents }));
      await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
      await cluster.writeFile('lb1', '/root/record-arrivals', vipArrivalLogger);
      await cluster.run('lb1', 'systemd-run /bin/sh /root/record-arrivals');
    }, 900_000);
    afterAll(() => cluster?.destroy());

    it('run a background process only if the profile is fast, as kp2pcm-watcher.service', async () => {
      const state = await runOnLb1('systemctl is-active kp2pcm-watcher.service');
      const programs = await runOnLb1("pgrep -cf 'kp2pcm/watcher[.]py'");
      expect([state, programs]).toEqual(agents === 'fast' ? ['active', '1'] : ['inactive', '0']);
    });

    it.each([
      ['a check recovers', 'touch /root/bad', 'FAULT', 'rm /root/bad'],
      ['standby ends', 'crm_standby --update on', 'STOP', 'crm_standby --update off'],
    ])(
      'run the BACKUP and MASTER notify scripts in order and without a long wait when %s',
      async (event, leaveCommand, stateAfterLeaving, returnCommand) => {
        await cluster.run('lb1', leaveCommand);
        await waitForVipOnNode(cluster, address, 'lb2');
        await waitForNotifyState(stateAfterLeaving);
        await waitForClusterIdle();
        await cluster.run('lb1', returnCommand);
        await waitForNotifyState('MASTER');
        const lines = (await runOnLb1('tail -n 3 /root/states')).split('\n').map((line) => line.split(' '));
        expect(lines.map(([state, , umask]) => `${state} ${umask}`)).toEqual([
          `${stateAfterLeaving} 0027`,
          'BACKUP 0027',
          'MASTER 0027',
        ]);
        const delayS = Number(lines[2]?.[1]) - Number(await runOnLb1('tail -n 1 /root/arrivals'));
        console.log(`${agents}: MASTER ran ${delayS.toFixed(2)} s after the VIP arrived when ${event}`);
        // Check that the notify script for MASTER did not wait for the VIP to leave the node. Such a wait takes at
        // least 10 s. A limit of 9 s detects it, and still allows for a busy machine.
        expect(delayS).toBeLessThan(9);
        await waitForClusterIdle();
      },
    );

    it('keep the check result and a daemon of a notify script when Pacemaker restarts in maintenance mode', async () => {
      const daemon = await runOnLb1("pgrep -xf 'sleep 9999'");
      expect(daemon).toMatch(/^\d+$/);
      await cluster.run('lb1', 'crm_attribute --name maintenance-mode --update true');
      await waitForClusterIdle();
      await cluster.run('lb1', 'systemctl restart pacemaker');
      await waitUntil('the probe has sent the result', 90, async () => (await readCheckAttribute()) === '0');
      await cluster.run('lb1', 'crm_attribute --name maintenance-mode --update false');
      await waitForClusterIdle();
      expect([await cluster.findNodesWithAddress(address), await runOnLb1("pgrep -xf 'sleep 9999'")]).toEqual(
        [['lb1'], daemon],
      );
    });

    it('send the check result again after pacemaker-attrd has crashed', async () => {
      const readRecordedAttrdPid = () =>
        runOnLb1("cut -d ' ' -f 6 /run/resource-agents/track-check-web.state.script.state.result");
      const crashedPid = await runOnLb1('pidof pacemaker-attrd');
      await cluster.run('lb1', `kill -9 ${crashedPid}`);
      await waitUntil('the new daemon has the result', 40, async () => {
        const recordedPid = await readRecordedAttrdPid();
        return (
          recordedPid !== crashedPid &&
          recordedPid === (await runOnLb1('pidof pacemaker-attrd')) &&
          (await readCheckAttribute()) === '0'
        );
      });
      await waitForVipOnNode(cluster, address, 'lb1');
      await waitForClusterIdle();
    });

    it.skipIf(agents === 'standard')(
      'restore a deleted VIP without a fail count, even after the watcher was killed',
      async () => {
        await cluster.run('lb1', 'systemctl kill --signal KILL kp2pcm-watcher.service');
        await cluster.run('lb1', `ip address del ${address}/24 dev eth0`);
        await waitForVipOnNode(cluster, address, 'lb1');
        expect(await runOnLb1('crm_failcount --query --resource ip-VI_1')).toMatch(/value=0$/);
      },
    );
  },
);
