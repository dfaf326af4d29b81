import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { planNodes } from '../../memory-tree.ts';
import { copyOutputToNode, requireExitStatus, runScriptInDirectory } from '../harness/bundle.ts';
import { setUpCompanyNodes } from '../harness/company-nodes.ts';
import {
  buildConfigBlock,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
  waitForVipOnNode,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

const vip = '192.0.2.50';
const screenLines = 24;

/** The unicast addresses become the addresses of the plan. */
const buildSetup =
  (nodes: readonly string[]) =>
  (node: string): Setup => {
    const getAddress = (name: string): string => `192.0.2.${nodes.indexOf(name) + 1}`;
    const lines = [
      `unicast_src_ip ${getAddress(node)}`,
      ...buildConfigBlock('unicast_peer', ...nodes.filter((name) => name !== node).map(getAddress)),
      ...buildConfigBlock('track_script', 'chk_app'),
    ];
    const priorities = Object.fromEntries(nodes.map((name, index) => [name, 150 - 10 * index]));
    return {
      lines: buildConfigBlock('vrrp_script chk_app', 'script "/usr/bin/test ! -e /run/bad"', 'interval 1'),
      instances: [{ name: 'VI_1', routerId: 51, addresses: [`${vip}/24`], priorities, lines }],
    };
  };

function translate(nodes: readonly string[]) {
  const texts = nodes.map((node) => [node, renderKeepalivedConf(buildSetup(nodes), node)]);
  return planNodes(Object.fromEntries(texts)).plan;
}

/** Lets root on lb1 log in to all nodes while the action runs. */
async function withRootLogin<Result>(cluster: LiveCluster, action: () => Promise<Result>): Promise<Result> {
  const key = await cluster.run(
    'lb1',
    `ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519; cat /root/.ssh/id_ed25519.pub
    echo 'StrictHostKeyChecking accept-new' >/root/.ssh/config; echo 'LogLevel ERROR' >>/root/.ssh/config`,
  );
  for (const node of cluster.nodes) await cluster.writeFile(node, '/root/.ssh/authorized_keys', key, '600');
  const setting = '/etc/ssh/sshd_config.d/00-root.conf';
  await cluster.runOnAll(`echo 'PermitRootLogin yes' >${setting}; systemctl restart ssh`);
  try {
    return await action();
  } finally {
    await cluster.runOnAll(`rm -rf ${setting} /root/.ssh /run/kp2pcm-ssh-*; systemctl restart ssh`);
  }
}

/** Runs the firewall commands that a script has printed, and returns the nodes for which it has printed some. */
async function applyPrintedRules(cluster: LiveCluster, output: string): Promise<string[]> {
  const rules = [...output.matchAll(/Run on (\S+): (.*)/g)];
  for (const [, node = '', commands = ''] of rules) await cluster.run(node, commands);
  return rules.map(([, node = '']) => node);
}

function expectQuiet(output: string): void {
  process.stdout.write(output);
  expect(output).not.toMatch(/Warning|!!|Destroying|etc\/hosts/);
  expect(output.trimEnd().split('\n').length).toBeLessThanOrEqual(screenLines);
}

describe.skipIf(!canRunClusterTests())('three nodes behind firewalls, without ssh between them,', () => {
  const nodes = ['lb1', 'lb2', 'lb3'];
  const directory = '/root/migration';
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    await setUpCompanyNodes(cluster);
    await startKeepalived(cluster, buildSetup(nodes));
    await copyOutputToNode(cluster, 'lb1', emitArtefacts(translate(nodes)), directory);
  });
  afterAll(() => cluster?.destroy());

  const migrate = () =>
    cluster.tryRun('lb1', `cd ${directory}; bash migrate.sh --install --yes --password-file password 2>&1`);
  const check = (node: string, options = '') =>
    cluster.tryRun(node, `bash /var/lib/kp2pcm/cluster/scripts/check.sh ${options} 2>&1`);

  async function expectBriefStatus(status: number, line: RegExp, on = nodes): Promise<void> {
    for (const node of on)
      await expect
        .poll(() => check(node, '--brief'), { timeout: 90_000, interval: 1000 })
        .toMatchObject({ status, stdout: expect.stringMatching(line) });
  }

  it('are told to use kp2pcm run', async () => {
    expect(requireExitStatus(1, await migrate())).toMatch(/cannot reach lb2\. [^.]*: kp2pcm run migrate\.sh/);
  });

  it('get their firewall rules before Pacemaker is installed, and are then migrated quietly', () =>
    withRootLogin(cluster, async () => {
      const readState = () => cluster.run('lb2', 'nft list ruleset; ss -Hlntu; type pcs 2>&1 || true');
      const before = await readState();
      const refusal = requireExitStatus(1, await migrate());
      process.stdout.write(refusal);
      expect(refusal).toContain('!! lb2: lb1 lb3 cannot reach TCP port 2224 and UDP port 5405 here.');
      await expect.poll(readState).toBe(before);
      expect(await applyPrintedRules(cluster, refusal)).toEqual(nodes);
      expectQuiet(requireExitStatus(0, await migrate()));
      expect(await cluster.run('lb1', 'cat /var/lib/kp2pcm/cluster/migrate.log')).toContain('Destroying');
    }));

  it('are OK on every node, and pass the drill', async () => {
    await expectBriefStatus(0, /^OK - 1 addresses, 3 nodes\n$/);
    expectQuiet(requireExitStatus(0, await check('lb2')));
    expectQuiet(requireExitStatus(0, await check('lb2', '--drill --yes')));
  });

  it('name the check that has taken the VIP down', async () => {
    await cluster.runOnAll('touch /run/bad');
    await expectBriefStatus(
      2,
      /^CRITICAL - 192\.0\.2\.50 is down, because \S*chk_app fails on every node\n$/,
    );
    expect(requireExitStatus(1, await check('lb3'))).toMatch(/is down, because \S*chk_app fails/);
    await cluster.run('lb3', 'pcs node standby lb3 --wait; rm /run/bad');
    await expectBriefStatus(2, /^CRITICAL - lb3 is on standby.* 192\.0\.2\.50 is down/);
    await cluster.runOnAll('rm -f /run/bad; pcs node unstandby lb3');
    await expectBriefStatus(0, /^OK/);
  });

  it('notice a VIP that is gone while Pacemaker still lists it', async () => {
    await cluster.run('lb1', 'pcs property set maintenance-mode=true; crm_resource --wait');
    await expectBriefStatus(1, /^WARNING - .*maintenance mode/);
    await cluster.run('lb1', `ip address del ${vip}/24 dev eth0`);
    await expectBriefStatus(2, /^CRITICAL - .*maintenance mode.* 192\.0\.2\.50 (?:is down|does not)/);
    await cluster.run('lb1', `ip address add ${vip}/24 dev eth0; pcs property set maintenance-mode=false`);
    await expectBriefStatus(0, /^OK/);
  });

  it('only warn while the cluster is stopped on a standby node', async () => {
    await cluster.run('lb3', 'pcs cluster stop');
    await expectBriefStatus(1, /^WARNING - the cluster is not running on lb3, but the VIPs are up/, ['lb3']);
    await expectBriefStatus(1, /^WARNING - lb3 is offline/, ['lb1', 'lb2']);
    await cluster.run('lb3', 'pcs cluster start');
    await expectBriefStatus(0, /^OK/);
  });

  it('print the command that runs the last node, and need all votes again afterwards', async () => {
    await Promise.all(['lb1', 'lb2'].map((node) => cluster.powerOff(node)));
    await expectBriefStatus(2, /^CRITICAL - lb1 is offline.*on no node that answers/, ['lb3']);
    const output = requireExitStatus(1, await check('lb3'));
    process.stdout.write(output);
    expect(output.match(/^NOT OK/gm)).toHaveLength(4);
    await cluster.run('lb3', /Then run: (.*)/.exec(output)?.[1] ?? 'false');
    await waitForVipOnNode(cluster, vip, 'lb3');
    await expectBriefStatus(1, /^WARNING/, ['lb3']);
    await Promise.all(['lb1', 'lb2'].map((node) => cluster.powerOn(node)));
    expect(await cluster.run('lb1', 'nft list ruleset')).toContain('tcp dport 2224 accept');
    await expectBriefStatus(0, /^OK/);
    expect(await cluster.run('lb3', 'corosync-quorumtool -s')).toMatch(/Expected votes: +3/);
  });

  it('are rolled back quietly', () =>
    withRootLogin(cluster, async () => {
      expectQuiet(requireExitStatus(0, await runScriptInDirectory(cluster, 'lb1', directory, 'rollback.sh')));
    }));
});
