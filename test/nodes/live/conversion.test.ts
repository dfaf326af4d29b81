import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { AgentProfile } from '../../../src/plan/plan.ts';
import { bundleOf, deliverBundle, runIn } from '../harness/bundle.ts';
import {
  addressesOf,
  block,
  type Setup,
  startKeepalived,
  waitForHolder,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, until } from '../harness/live-cluster.ts';
import { requireCluster } from '../harness/require-cluster.ts';
import { summaryOf, untouched, watched } from '../harness/watched.ts';

const nodes = ['lb1', 'lb2'];
const destination = '198.51.100.0/24';

/** The Keepalived configuration from which an earlier kp2pcm version generated the scripts in archived/. */
const setup: Setup = {
  instances: [
    {
      name: 'VI_WEB',
      routerId: 51,
      addresses: ['192.0.2.50/24', '192.0.2.51/24'],
      priorities: { lb1: 250, lb2: 100 },
      lines: block('virtual_routes', `${destination} via 192.0.2.254 dev eth0`),
    },
    { name: 'VI_SIX', routerId: 52, addresses: ['2001:db8:77::50/64'], priorities: { lb1: 250, lb2: 100 } },
  ],
};

const agentDirectory = '/usr/lib/ocf/resource.d/kp2pcm';

describe.skipIf(!requireCluster())('a cluster that was made before there were profiles', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    await startKeepalived(cluster, setup);
    const archive = readFileSync(new URL('archived/13e1c686.tar.gz', import.meta.url), 'base64');
    const unpack = 'mkdir -p /root/old; base64 -d | tar -C /root/old -xz; echo password >/root/old/password';
    await cluster.run('lb1', unpack, archive);
    for (const agents of ['standard', 'fast'] as const)
      await deliverBundle(cluster, 'lb1', bundleOf(setup, nodes, { agents }), `/root/${agents}`);
  });
  afterAll(() => cluster?.down());

  async function runWithoutLoss(what: string, command: string): Promise<string> {
    let output = '';
    const seen = await watched(cluster, what, addressesOf(setup), async () => {
      const { status, stdout } = await cluster.attempt('lb1', `${command} 2>&1`);
      expect(status, stdout).toBe(0);
      output = stdout;
    });
    expect(seen.map(summaryOf), output).toEqual(
      addressesOf(setup).map((address) => untouched(address, 'lb1')),
    );
    expect(await countRoutes(), output).toEqual([1, 0]);
    return output;
  }

  const migrate = (folder: AgentProfile | 'old') =>
    runWithoutLoss(`to ${folder}`, `cd /root/${folder} && bash migrate.sh --yes --password-file password`);

  const askNodes = (command: string) =>
    Promise.all(nodes.map(async (node) => (await cluster.attempt(node, command)).stdout));

  const countRoutes = async () => (await askNodes(`ip route show exact ${destination} | wc -l`)).map(Number);

  async function expectAgents(...names: readonly string[]): Promise<void> {
    const listed = names.map((name) => `${name}\n`).join('');
    expect(await askNodes(`ls ${agentDirectory} | grep -vx watcher.py`)).toEqual([listed, listed]);
  }

  /**
   * Moves the VIPs and the route to lb2 and back to lb1. This checks that no process left over from the replaced
   * resource agents restores a VIP or route that the new agents have removed.
   */
  async function moveAwayAndBack(): Promise<void> {
    for (const [command, holder, routes] of [
      ['standby', 'lb2', '0,1'],
      ['unstandby', 'lb1', '1,0'],
    ] as const) {
      await cluster.run('lb1', `pcs node ${command} lb1; crm_resource --wait`);
      await until(`the route is on ${holder} alone`, 60, async () => (await countRoutes()).join() === routes);
      for (const address of addressesOf(setup)) await waitForHolder(cluster, address, holder);
    }
    await cluster.run('lb1', 'crm_resource --wait');
  }

  it('gets the new names of the fast profile, and keeps its name', async () => {
    await migrate('old');
    await expectAgents('IPaddr2', 'route', 'track');
    const output = await migrate('fast');
    expect(output).toContain('The cluster keeps its name, keepalived,');
    expect(output).not.toContain('--agents');
    await expectAgents('ip-route', 'track', 'vip');
    await moveAwayAndBack();
    const { status, stdout } = await cluster.attempt(
      'lb1',
      'bash /root/fast/rollback.sh --yes --destroy-cluster 2>&1',
    );
    expect(status, stdout).toBe(0);
    await expectAgents();
  });

  it('is converted to standard and back, and its archived rollback.sh names the right script', async () => {
    await migrate('old');
    const toStandard = await migrate('standard');
    expect(toStandard).toContain('kp2pcm --agents fast');
    expect(toStandard).not.toMatch(/^\+ .*pcs.* --force/m);
    await expectAgents();
    expect(await askNodes("pgrep -f 'kp2pcm/watc[h]'")).toEqual(['', '']);
    await moveAwayAndBack();

    expect(await migrate('fast')).toContain('kp2pcm --agents standard');
    await expectAgents('ip-route', 'track', 'vip');
    await moveAwayAndBack();

    const refused = await runIn(cluster, 'lb1', '/root/old', 'rollback.sh');
    expect(refused.status, refused.stdout).toBe(1);
    expect(await askNodes('systemctl is-active keepalived pacemaker')).toEqual(
      nodes.map(() => 'inactive\nactive\n'),
    );
    const [named = 'false'] = /KP_WORK_DIR=\S+ bash \S+\/rollback\.sh/.exec(refused.stdout) ?? [];
    await runWithoutLoss('rollback', `${named} --yes`);
    expect(await askNodes('systemctl is-active keepalived pacemaker')).toEqual(
      nodes.map(() => 'active\ninactive\n'),
    );
    // The stopped cluster still has its resources.
    await expectAgents('ip-route', 'track', 'vip');
  }, 1_800_000);
});
