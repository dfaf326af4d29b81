// The way of a new user with the advised pair, on nodes with Debian 11 that imitate another system.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { getCachePath } from '../../../src/cli/nodes/installed-programs.ts';
import { buildImageOnce } from '../../../src/cli/nodes/node-image.ts';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { type NetworkManager, rebootNodes, selectNetworkManager } from '../harness/boot-network.ts';
import { CompanyWorkstation } from '../harness/company-workstation.ts';
import { buildConfigBlock, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { ensureTestImage } from '../harness/test-image.ts';
import { countHttpRequestsDuring } from '../harness/web-servers.ts';
import { ensureRhelPrograms } from './rhel-programs.ts';

const pair = ['lb1', 'lb2'];
export const vip = '192.0.2.50';
export const setup: Setup = {
  lines: [
    ...buildConfigBlock('global_defs', 'script_user root'),
    ...buildConfigBlock('vrrp_script chk_nginx', 'script "/usr/bin/killall -0 nginx"', 'interval 2'),
  ],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${vip}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: buildConfigBlock('track_script', 'chk_nginx'),
    },
  ],
};

const getPath = (name: string) => fileURLToPath(new URL(name, import.meta.url));

/** Returns the name of a script in this directory, and its arguments. */
type Imitation = (machine: string) => readonly [string, ...string[]];

export async function imitateSystem(cluster: LiveCluster, imitation: Imitation): Promise<void> {
  const [image, downloader] = [await ensureTestImage(), getPath('packages.sh')];
  const packages = getCachePath('other-systems', `${image}\n${readFileSync(downloader, 'utf8')}`);
  await buildImageOnce(downloader, packages, image);
  const share = (folder: string, name: string) =>
    runCommandOrThrow(cluster.buildNamespaceCommand('cp', '-rT', folder, `/run/cluster/exchange/${name}`));
  await share(packages, 'other-systems');
  if (imitation('lb1')[0] === 'imitate-rhel.sh') await share(await ensureRhelPrograms(), 'rhel-programs');
  await Promise.all(
    cluster.nodes.map(async (machine) => {
      const [script, ...words] = imitation(machine);
      await cluster.writeFile(machine, '/root/imitate.sh', readFileSync(getPath(script), 'utf8'), '755');
      await cluster.run(
        machine,
        `export DEBIAN_FRONTEND=noninteractive
        cp /exchange/other-systems/*.deb /var/cache/apt/archives/
        /root/imitate.sh ${words.join(' ')}`,
      );
    }),
  );
}

/** Declares the tests. Every command of the user runs on the workstation. The quorum machine is lb3. */
export function testAdvisedPairOn(manager: NetworkManager, imitation: Imitation): void {
  let cluster: LiveCluster;
  let workstation: CompanyWorkstation;

  const translate = () =>
    workstation.kp2pcm('--manage-services', '--quorum-device', 'lb3', '-o', 'migration', 'web-1', 'web-2');
  const migrate = ['run', '--device-login', 'admin@web-3', 'migration/migrate.sh', '--install'];

  /** Runs the command of the user while a client sends requests. Returns its output, and the failed requests. */
  async function countFailedRequests(...argv: readonly string[]) {
    let output = '';
    const [requests] = await countHttpRequestsDuring(cluster, vip, [80], async () => {
      const { stdout, stderr } = await workstation.kp2pcm(...argv);
      output = stdout + stderr;
    });
    process.stdout.write(`${output}${argv.join(' ')}: ${JSON.stringify(requests)}\n`);
    expect(requests?.sent).toBeGreaterThan(100);
    return { output, ...requests };
  }

  beforeAll(async () => {
    vi.stubEnv('KP2PCM_SUITE', 'bullseye');
    cluster = await LiveCluster.boot(`test-${process.pid}`, [...pair, 'lb3']);
    for (const node of pair) await selectNetworkManager(cluster, node, manager);
    await rebootNodes(cluster, pair);
    workstation = await CompanyWorkstation.setUpWithNodes(cluster);
    await cluster.runOnAll(
      'DEBIAN_FRONTEND=noninteractive dpkg --purge --force-depends corosync-qdevice corosync-qnetd resource-agents-paf pacemaker-resource-agents',
    );
    await imitateSystem(cluster, imitation);
    for (const node of pair) await cluster.run(node, 'systemctl enable --now nginx');
    await startKeepalived(cluster, setup, pair);
  });
  afterAll(() => {
    workstation?.remove();
    return cluster?.destroy();
  });

  it('gets one command that opens the firewalls of all three machines, for the nodes only', async () => {
    await workstation.kp2pcm('collect', ...workstation.logins.slice(0, 2));
    await translate();
    const stopped = await workstation.tryKp2pcm(migrate);
    process.stdout.write(stopped.stdout + stopped.stderr);
    expect(stopped.exitCode).toBe(1);
    expect(await workstation.runPrintedFirewallCommands(stopped)).toBe(3);
  });

  it('is migrated by the next command, without a failed request', async () => {
    expect(await countFailedRequests(...migrate)).toMatchObject({ failed: 0 });
    await cluster.runOnAll('test ! -e /root/needrestart-has-run');
    for (const number of [1, 2, 3]) {
      const connect = `timeout 2 bash -c ': </dev/tcp/192.0.2.${number}/2224'`;
      const statuses = ['lb1', 'client'].map(async (from) => (await cluster.tryRun(from, connect)).status);
      expect(await Promise.all(statuses)).toEqual([0, expect.toSatisfy((status) => status !== 0)]);
    }
  });

  it('passes the drill', async () => {
    const { output, longestGapMs } = await countFailedRequests('run', 'migration/check.sh', '--drill');
    expect(output).toContain('All checks passed.');
    // The drill really moves the VIP, which is down for a moment.
    expect(longestGapMs).toBeLessThan(1500);
  });

  it('gets a further VIP without a failed request', async () => {
    for (const path of ['web-1', 'web-2'].map((name) => `${name}/etc/keepalived/keepalived.conf`))
      workstation.write(path, workstation.read(path).replace(`${vip}/24 dev eth0`, '$&\n192.0.2.51/24'));
    await translate();
    expect(await countFailedRequests('run', 'migration/migrate.sh')).toMatchObject({ failed: 0 });
    expect(await cluster.findNodesWithAddress('192.0.2.51')).toEqual(['lb1']);
    for (const node of pair)
      await cluster.run(node, `sed -i '/${vip}.24 dev eth0/a 192.0.2.51/24' /etc/keepalived/keepalived.conf`);
  });

  it('is rolled back without a failed request, and leaves no failed unit', async () => {
    expect(await countFailedRequests('run', 'migration/rollback.sh')).toMatchObject({ failed: 0 });
    const state =
      "systemctl is-active keepalived nginx; systemctl list-units --failed --no-legend 'corosync*' 'pacemaker*'";
    for (const node of pair) expect(await cluster.run(node, state)).toBe('active\nactive\n');
  });
}
