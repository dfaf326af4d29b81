// KP2PCM_RELEASE=CHECKOUT migrates with another built release. The first test is then an update from that release.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { rebootNodes } from '../harness/boot-network.ts';
import {
  copyOutputToNode,
  generateOutputFiles,
  nodeOutputDirectory,
  runScriptInDirectory,
} from '../harness/bundle.ts';
import {
  buildConfigBlock,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { pingDuring } from '../harness/watched.ts';
import { otherRelease, pair, setup, vip, waitUntilPairIsWhole } from './booting-pair.ts';

const unit = 'kp2pcm-static-network.service';
const [addressOfLb1, addressOfLb2] = ['192.0.2.61', '192.0.2.62'];
const addEth1 = 'ip link add eth1 up type veth peer name far1; ip link set far1 up';

/** Each node has an address and two routes in every version. The number selects a further address, route and rule. */
const buildSetup = (version: number) => (node: string) => ({
  ...setup,
  lines: [
    ...buildConfigBlock(
      'static_ipaddress',
      `${node === 'lb1' ? addressOfLb1 : addressOfLb2}/24 dev eth0`,
      `198.18.${version}.1/24 dev eth0`,
    ),
    ...buildConfigBlock(
      'static_routes',
      '198.51.100.0/24 via 192.0.2.100 dev eth0',
      '203.0.113.0/24 dev eth1',
      `198.19.${version}.0/24 via 192.0.2.100 dev eth0`,
    ),
    ...buildConfigBlock('static_rules', `from 198.18.${version}.0/24 table 7 preference 50`),
  ],
});
const listPlanned = (version: number) =>
  `198.18.${version}.0 198.18.${version}.1 198.19.${version}.0 198.51.100.0 203.0.113.0`;

let cluster: LiveCluster;

async function listEntries(node: string): Promise<string> {
  const text = await cluster.run(node, 'ip -4 -br address; ip route show proto 18; ip rule');
  return (text.match(/\b(?:198|203)\.[\d.]+/g) ?? []).sort().join(' ');
}

const expectEntries = (node: string, entries: string) =>
  expect.poll(() => listEntries(node), { timeout: 5000 }).toBe(entries);

async function runWithoutLoss(script: 'migrate.sh' | 'rollback.sh', addresses: string[]): Promise<string> {
  let output = '';
  const pings = await pingDuring(cluster, script, [vip, ...addresses], async () => {
    const { status, stdout } = await runScriptInDirectory(cluster, 'lb1', nodeOutputDirectory, script);
    expect(status, stdout).toBe(0);
    output = stdout;
  });
  expect(
    pings.map(({ lost }) => lost),
    output,
  ).toEqual(pings.map(() => 0));
  return output;
}

async function migrate(setups: (node: string) => Setup, addresses = [addressOfLb1, addressOfLb2]) {
  await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setups, pair));
  const output = await runWithoutLoss('migrate.sh', addresses);
  for (const node of pair)
    await cluster.writeFile(node, '/etc/keepalived/keepalived.conf', renderKeepalivedConf(setups, node));
  return output;
}

/** With 1.0.0, the owner had to enable the unit. Here the owner has done that on only one node. */
async function migrateWithOtherRelease(): Promise<void> {
  const cwd = mkdtempSync(join(tmpdir(), 'kp2pcm-static-'));
  for (const node of pair)
    writeFileSync(join(cwd, `${node}.conf`), renderKeepalivedConf(buildSetup(1), node));
  execFileSync('node', [`${otherRelease}/dist/kp2pcm.cjs`, '-o', 'out', 'lb1.conf', 'lb2.conf'], {
    cwd,
    stdio: 'pipe',
  });
  const text = readFileSync(join(cwd, 'out', 'migrate.sh'), 'utf8');
  rmSync(cwd, { recursive: true });
  await copyOutputToNode(cluster, 'lb1', [{ name: 'migrate.sh', text }]);
  await runWithoutLoss('migrate.sh', []);
  await cluster.run('lb1', `systemctl enable --now ${unit}`);
}

const check = () => cluster.tryRun('lb1', `bash ${nodeOutputDirectory}/check.sh 2>&1`);

describe.skipIf(!canRunClusterTests())('static addresses, routes and rules', () => {
  beforeAll(async () => {
    cluster = await LiveCluster.boot(`static-${process.pid}`, pair);
    await cluster.runOnAll(addEth1);
    await startKeepalived(cluster, buildSetup(1));
    if (otherRelease) return migrateWithOtherRelease();
    await migrate(buildSetup(1));
    await cluster.runOnAll(`systemctl is-enabled ${unit}; systemctl is-active ${unit}`);
  }, 900_000);
  afterAll(() => cluster?.destroy());

  it('follow an update, which does not touch the unchanged ones', async () => {
    await cluster.runOnAll('systemd-run --unit=deletions sh -c "ip monitor address route >/root/events"');
    const output = await migrate(buildSetup(2));
    expect(output).toMatch(/- ip -4 address add 198\.18\.1\.1.*\n.*\+ ip -4 address add 198\.18\.2\.1/);
    for (const node of pair) {
      expect(await listEntries(node)).toBe(listPlanned(2));
      const deleted = await cluster.run(node, 'grep ^Deleted /root/events');
      expect(deleted).not.toMatch(/192\.0\.2\.6|198\.51|203\.0/);
    }
  });

  it('are there after a boot before the cluster starts, and when a late interface has come', async () => {
    await rebootNodes(cluster, ['lb2']);
    await waitUntilPairIsWhole(cluster);
    expect(await listEntries('lb2')).toBe(listPlanned(2).replace(' 203.0.113.0', ''));
    const show = `systemctl show --value -p ExecMainStartTimestampMonotonic`;
    await cluster.run('lb2', `test $(${show} ${unit}) -lt $(${show} corosync)`);
    const { stdout } = await check();
    await cluster.run('lb2', addEth1);
    expect(stdout).toMatch(/NOT OK +lb2 lacks a static entry: .*203\.0\.113\.0.*\s+Repair the network/);
    await expectEntries('lb2', listPlanned(2));
  });

  it('are restored by the command that check.sh advises for a disabled unit', async () => {
    await cluster.run('lb2', `systemctl disable --now ${unit}; ip route del 198.51.100.0/24`);
    const { stdout } = await check();
    const [, remedy = 'false'] = /NOT OK +lb2 would lack its static .*\s+Run there: (.*)/.exec(stdout) ?? [];
    await cluster.run('lb2', remedy);
    expect(await listEntries('lb2')).toBe(listPlanned(2));
    expect(await check()).toMatchObject({ status: 0 });
  });

  it('are removed with their unit from a node that has none left', async () => {
    await migrate((node) => (node === 'lb1' ? buildSetup(1)(node) : setup), [addressOfLb1]);
    expect([await listEntries('lb1'), await listEntries('lb2')]).toEqual([listPlanned(1), '']);
    expect(await cluster.run('lb2', 'find /etc/systemd /usr/local/sbin -name "kp2pcm-static*"')).toBe('');
  });

  it('stay through a rollback, which removes the unit', async () => {
    const before = await listEntries('lb1');
    await runWithoutLoss('rollback.sh', [addressOfLb1]);
    expect(await listEntries('lb1')).toBe(before);
    expect(await cluster.run('lb1', 'find /etc/systemd /usr/local/sbin -name "kp2pcm-static*"')).toBe('');
    expect((await cluster.tryRun('lb1', `systemctl is-active ${unit}`)).stdout).not.toBe('active\n');
  });
});
