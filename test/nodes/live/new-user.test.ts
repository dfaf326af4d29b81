import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CompanyWorkstation } from '../harness/company-workstation.ts';
import { type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { printLine } from '../prove/watch.ts';
import { pair, readCommandsOfManual } from './device-pair.ts';

const setup: Setup = {
  instances: [
    { name: 'VI_1', routerId: 51, addresses: ['192.0.2.50/24'], priorities: { lb1: 150, lb2: 100 } },
  ],
};

/** Makes lb3 a machine without any cluster software, on which apt installs recommended packages as it does by default. */
const removeDevicePackages = `export DEBIAN_FRONTEND=noninteractive
  apt-get -qy purge corosync-qdevice pacemaker-resource-agents resource-agents-paf cluster-glue pacemaker-common corosync-qnetd pcs
  userdel hacluster || true; groupdel haclient || true
  rm -rf /etc/corosync /var/lib/pcsd /etc/apt/apt.conf.d/no-recommends; cp /exchange/packages/*.deb /var/cache/apt/archives/`;

describe.skipIf(!canRunClusterTests())(
  'a new user with three host names, closed firewalls and a sudo that logs,',
  () => {
    let cluster: LiveCluster;
    let workstation: CompanyWorkstation;
    const typed: string[] = [];
    const migrate = 'kp2pcm run --device-login admin@web-3 migration/migrate.sh --install';
    const translate = 'kp2pcm --quorum-device lb3 -o migration/ web-1/ web-2/';

    /** Types a command, which may begin with variables, and expects its exit code. */
    async function type(command: string, exitCode = 0) {
      typed.push(command);
      const run = await workstation.tryKp2pcm(
        command
          .replace(/^.*?kp2pcm run/, 'kp2pcm run')
          .split(' ')
          .slice(1),
      );
      printLine(`$ ${command}\n${run.stderr}${run.stdout}`);
      expect(run.exitCode, run.stdout + run.stderr).toBe(exitCode);
      return run;
    }

    async function expectDeviceWithoutCluster(): Promise<void> {
      const units = ['pcsd', 'corosync-qnetd', 'corosync', 'pacemaker'];
      const states = await cluster.run(
        'lb3',
        `systemctl show --value --property=LoadState,ActiveState ${units.join(' ')}`,
      );
      expect(states.trim().split(/\s+/).join(' ')).toBe(
        'loaded active loaded active not-found inactive not-found inactive',
      );
    }

    beforeAll(async () => {
      cluster = await LiveCluster.boot(`new-user-${process.pid}`, [...pair, 'lb3']);
      workstation = await CompanyWorkstation.setUpWithNodes(cluster);
      await cluster.run('lb3', removeDevicePackages);
      await cluster.runOnAll(
        "echo 'Defaults log_input, log_output, !compress_io, iolog_flush' >/etc/sudoers.d/logs; chmod 440 /etc/sudoers.d/logs",
      );
      await startKeepalived(cluster, setup, pair);
    });
    afterAll(() => {
      workstation?.remove();
      return cluster?.destroy();
    });

    it('passes the drill after at most 9 commands, all typed on the workstation', async () => {
      await type('kp2pcm collect admin@web-1 admin@web-2');
      await type(translate);
      const stopped = await type(migrate, 1);
      expect((await cluster.tryRun('lb3', 'command -v pcs corosync-qnetd')).stdout).toBe('');
      // Without a terminal, the test feeds sudo with copies of its password. sudo would log all but the first.
      await cluster.runOnAll('mv /etc/sudoers.d/logs /root/');
      const machines = await workstation.runPrintedFirewallCommands(stopped);
      await cluster.runOnAll('mv /root/logs /etc/sudoers.d/');
      expect(machines).toBe(3);
      const { stdout, stderr, sudoPrompts } = await type(migrate);
      expect([sudoPrompts, stderr.includes('pass through sudo')]).toEqual([2, false]);
      const drill = await type(/To test the failover: (.*)/.exec(stdout)?.[1] ?? '');
      expect(drill.stdout).toContain('All checks passed.');
      expect(typed.length + machines).toBeLessThanOrEqual(9);
      await expectDeviceWithoutCluster();
    });

    it('finds no password in the logs of sudo, or anywhere else', async () => {
      await cluster.runOnAll('grep -rq kp2pcm-direct /var/log/sudo-io');
      await workstation.expectNothingLeftBehind();
    });

    it('changes the plan without a restart of the serving device, and undoes that with the printed command', async () => {
      const readDaemon = () => cluster.run('lb3', 'systemctl show --property=MainPID corosync-qnetd');
      const daemon = await readDaemon();
      await cluster.run('lb3', 'systemctl stop pcsd');
      for (const path of ['web-1', 'web-2'].map((alias) => `${alias}/etc/keepalived/keepalived.conf`))
        workstation.write(
          path,
          workstation.read(path).replace('192.0.2.50/24 dev eth0', '$&\n192.0.2.51/24 dev eth0'),
        );
      await type(translate);
      const { stdout } = await type(migrate);
      expect(stdout).toContain('is prepared: start pcsd.');
      expect([await readDaemon(), await cluster.findNodesWithAddress('192.0.2.51')]).toEqual([
        daemon,
        ['lb1'],
      ]);
      await type(/To undo the change: (.*)/.exec(stdout)?.[1] ?? '');
      expect(await cluster.findNodesWithAddress('192.0.2.51')).toEqual([]);
    });

    it('is told which rollback.sh fits the undone plan, and is left with no failed unit', async () => {
      const { stderr } = await type('kp2pcm run migration/rollback.sh', 1);
      await type(/Run on your workstation: (.*)/.exec(stderr)?.[1] ?? '');
      await cluster.runOnAll('! systemctl is-failed corosync-qdevice');
      expect(await cluster.run('lb1', 'systemctl is-active keepalived')).toBe('active\n');
    });

    it('is told the remedy if sudo has the setting noexec', async () => {
      await cluster.run('lb1', "echo 'Defaults noexec' >>/etc/sudoers.d/logs");
      expect((await type('kp2pcm run migration/check.sh', 4)).stderr).toContain('!noexec');
    });

    it('starts no cluster with the commands that the manual has for the third machine', async () => {
      const [commands = ''] = readCommandsOfManual('fencing.md', 'Prepare the third machine by hand');
      await cluster.run('lb3', removeDevicePackages);
      await cluster.run('lb3', `${commands.replace('apt install', '$& -y').replace('passwd', 'id')}`);
      await expectDeviceWithoutCluster();
    });
  },
);
