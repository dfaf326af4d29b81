import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bundleOf, deliverBundle, mustRun } from '../harness/bundle.ts';
import { block, type Setup, startKeepalived, waitForHolder } from '../harness/keepalived-nodes.ts';
import { LiveCluster, until } from '../harness/live-cluster.ts';
import { requireCluster } from '../harness/require-cluster.ts';

const nodes = ['lb1', 'lb2'];
const address = '192.0.2.50';
const setup: Setup = {
  lines: [
    ...block('global_defs', 'script_user root', 'umask 027'),
    ...block('vrrp_script web', 'script "/usr/bin/test ! -e /root/bad"', 'interval 2'),
  ],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${address}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: [...block('track_script', 'web'), 'notify /usr/local/bin/tell'],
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
const recordArrivals = `ip -o monitor address | while read -r line; do
  case $line in Deleted*) ;; *${address}/*) date +%s.%N >>/root/arrivals ;; esac
done`;

describe.skipIf(!requireCluster()).each(['standard', 'fast'] as const)(
  'the agents of the %s profile',
  (agents) => {
    let cluster: LiveCluster;
    const read = async (script: string) => (await cluster.attempt('lb1', script)).stdout.trim();
    const settle = () => cluster.run('lb2', 'crm_resource --wait --timeout=120');
    const readAttribute = () =>
      read('crm_attribute --type status --node lb1 --name kp_check_web --query --quiet');
    const waitForState = (state: string) =>
      until(`lb1 is ${state}`, 90, async () => (await read('tail -n 1 /root/states')).startsWith(state));

    beforeAll(async () => {
      cluster = await LiveCluster.boot(`agents-${process.pid}`, nodes);
      for (const node of nodes) await cluster.write(node, '/usr/local/bin/tell', notifyScript, '755');
      await startKeepalived(cluster, setup);
      await deliverBundle(cluster, 'lb1', bundleOf(setup, nodes, { agents }));
      await mustRun(cluster, 'lb1', 'migrate.sh');
      await cluster.write('lb1', '/root/record-arrivals', recordArrivals);
      await cluster.run('lb1', 'systemd-run /bin/sh /root/record-arrivals');
    }, 900_000);
    afterAll(() => cluster?.down());

    it('have a resident process only in the fast profile, as a unit', async () => {
      const state = await read('systemctl is-active kp2pcm-watcher.service');
      const programs = await read("pgrep -cf 'kp2pcm/(watcher.py|track repeat)'");
      expect([state, programs]).toEqual(agents === 'fast' ? ['active', '1'] : ['inactive', '0']);
    });

    it.each([
      ['a check recovers', 'touch /root/bad', 'FAULT', 'rm /root/bad'],
      ['standby ends', 'crm_standby --update on', 'STOP', 'crm_standby --update off'],
    ])(
      'run BACKUP and MASTER without waiting for the VIP to leave when %s',
      async (event, leave, away, back) => {
        await cluster.run('lb1', leave);
        await waitForHolder(cluster, address, 'lb2');
        await waitForState(away);
        await settle();
        await cluster.run('lb1', back);
        await waitForState('MASTER');
        const lines = (await read('tail -n 3 /root/states')).split('\n').map((line) => line.split(' '));
        expect(lines.map(([state, , umask]) => `${state} ${umask}`)).toEqual([
          `${away} 0027`,
          'BACKUP 0027',
          'MASTER 0027',
        ]);
        const delayS = Number(lines[2]?.[1]) - Number(await read('tail -n 1 /root/arrivals'));
        console.log(`${agents}: MASTER ran ${delayS.toFixed(2)} s after the VIP arrived when ${event}`);
        // Check that the notify script for MASTER did not wait for the VIP to leave the node. Such a wait takes at
        // least 10 s. A limit of 9 s detects it, and still allows for a busy machine.
        expect(delayS).toBeLessThan(9);
        await settle();
      },
    );

    it('keep a daemon and the result of the check over a restart of Pacemaker in maintenance mode', async () => {
      const daemon = await read("pgrep -xf 'sleep 9999'");
      expect(daemon).toMatch(/^\d+$/);
      await cluster.run('lb1', 'crm_attribute --name maintenance-mode --update true');
      await settle();
      await cluster.run('lb1', 'systemctl restart pacemaker');
      await until('the probe has sent the result', 90, async () => (await readAttribute()) === '0');
      await cluster.run('lb1', 'crm_attribute --name maintenance-mode --update false');
      await settle();
      expect([await cluster.holders(address), await read("pgrep -xf 'sleep 9999'")]).toEqual([
        ['lb1'],
        daemon,
      ]);
    });

    it('send the result again after a crash of the attribute daemon', async () => {
      const readReceiver = () => read("cut -d ' ' -f 6 /run/resource-agents/track-check-web.state.result");
      const crashed = await read('pidof pacemaker-attrd');
      await cluster.run('lb1', `kill -9 ${crashed}`);
      await until('the new daemon has the result', 40, async () => {
        const receiver = await readReceiver();
        return (
          receiver !== crashed &&
          receiver === (await read('pidof pacemaker-attrd')) &&
          (await readAttribute()) === '0'
        );
      });
      await waitForHolder(cluster, address, 'lb1');
      await settle();
    });

    it.skipIf(agents === 'standard')(
      'add a deleted VIP again without a failure, also after the watcher was killed',
      async () => {
        await cluster.run('lb1', 'systemctl kill --signal KILL kp2pcm-watcher.service');
        await cluster.run('lb1', `ip address del ${address}/24 dev eth0`);
        await waitForHolder(cluster, address, 'lb1');
        expect(await read('crm_failcount --query --resource ip-VI_1')).toMatch(/value=0$/);
      },
    );
  },
);
