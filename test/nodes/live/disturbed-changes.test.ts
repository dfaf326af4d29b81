import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import {
  copyOutputToNode,
  generateOutputFiles,
  nodeOutputDirectory,
  runScriptInDirectory,
} from '../harness/bundle.ts';
import {
  getHighestPriorityNode,
  type Instance,
  listSetupVips,
  type Setup,
  startKeepalived,
  waitForVipsOnPreferredNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { getTestProgramPath } from '../harness/test-programs.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

const nodes = ['lb1', 'lb2', 'lb3'];
const [web, api] = ['192.0.2.50', '192.0.2.60'];

/**
 * Builds a Keepalived configuration with two instances. `newAddress` becomes the first VIP of VI_WEB. If each VIP has
 * its own resource, migrate.sh needs two CIB patches to add a VIP in that position.
 */
const buildSetup = (
  newAddress?: string,
  webOverrides: Partial<Instance> = {},
  apiOverrides: Partial<Instance> = {},
): Setup => ({
  instances: [
    {
      name: 'VI_WEB',
      routerId: 51,
      addresses: [...(newAddress ? [`${newAddress}/24`] : []), `${web}/24`],
      priorities: { lb1: 150, lb2: 100, lb3: 50 },
      ...webOverrides,
    },
    {
      name: 'VI_API',
      routerId: 52,
      addresses: [`${api}/24`],
      priorities: { lb1: 100, lb2: 150, lb3: 50 },
      ...apiOverrides,
    },
  ],
});

describe.skipIf(!canRunClusterTests())('an update of a running cluster', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    await cluster.writeFile(
      'lb1',
      '/root/between.sh',
      readFileSync(getTestProgramPath('between.sh'), 'utf8'),
    );
    await startKeepalived(cluster, buildSetup());
    await applyConfigurationChange(buildSetup());
  });
  afterAll(() => cluster?.destroy());

  /**
   * Applies a Keepalived configuration with migrate.sh, and expects success. Then checks that the nodes have exactly
   * the configured VIPs, and that no temporary constraint or maintenance mode remains.
   */
  async function applyConfigurationChange(next: Setup, options: TranslateOptions = {}): Promise<void> {
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(next, nodes, { agents: 'fast', ...options }));
    const { status, stdout } = await runScriptInDirectory(cluster, 'lb1', nodeOutputDirectory, 'migrate.sh');
    expect(status, stdout).toBe(0);
    await waitForVipsOnPreferredNodes(cluster, next);
    const vips = [...(await cluster.mapAddressesToNodes()).keys()].filter((address) =>
      /^192\.0\.2\.[5-9]/.test(address),
    );
    expect(vips.sort()).toEqual(listSetupVips(next).sort());
    const configuration = await cluster.run('lb1', 'cibadmin --query --scope configuration');
    expect(configuration).not.toMatch(/kp-cutover|name="maintenance-mode" value="true"/);
  }

  /**
   * Runs migrate.sh for a new configuration, and runs the shell command `between` on lb1 between its two CIB patches.
   */
  async function runCommandMidMigration(
    next: Setup,
    between: string,
    options: TranslateOptions = {},
  ): Promise<CommandResult> {
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(next, nodes, { agents: 'fast', ...options }));
    await cluster.run('lb1', 'rm -f /root/between-has-run');
    const ended = await runScriptInDirectory(
      cluster,
      'lb1',
      nodeOutputDirectory,
      'migrate.sh',
      `BASH_ENV=/root/between.sh BETWEEN='${between}'`,
    );
    expect(await cluster.run('lb1', 'ls /root/between-has-run'), ended.stdout).not.toBe('');
    return ended;
  }

  /** Runs an action, and checks that the given VIPs lose no ping and stay on their preferred nodes. */
  async function expectVipsUnaffected(
    label: string,
    addresses: readonly string[],
    run: () => Promise<unknown>,
  ): Promise<void> {
    const pingResults = await pingDuring(cluster, label, [web, api], run);
    const holders = new Map(
      buildSetup().instances.map((instance) => [instance.addresses[0], getHighestPriorityNode(instance)]),
    );
    // Allow up to one second on two nodes, because a VIP that moves is briefly on both the old and the new node.
    for (const { twoOwnersMs } of pingResults) expect(twoOwnersMs).toBeLessThan(1000);
    expect(pingResults.filter(({ address }) => addresses.includes(address)).map(summarizePings)).toEqual(
      addresses.map((address) => buildNoLossSummary(address, holders.get(`${address}/24`) ?? '')),
    );
  }

  const killMigrationMidway = async (next: Setup, options: TranslateOptions = {}) => {
    const { status, stdout } = await runCommandMidMigration(next, 'kill -KILL $$', options);
    expect(status, stdout).toBe(137);
  };

  it('is completed by running migrate.sh again after it was killed', async () => {
    await expectVipsUnaffected('killed, then the same', [web, api], async () => {
      await killMigrationMidway(buildSetup('192.0.2.51'));
      await applyConfigurationChange(buildSetup('192.0.2.51'));
    });
  });

  it('restores an earlier plan after two other updates were killed', async () => {
    await expectVipsUnaffected('two killed, then an earlier plan', [web, api], async () => {
      await killMigrationMidway(buildSetup('192.0.2.52'));
      await killMigrationMidway(buildSetup('192.0.2.53'));
      await applyConfigurationChange(buildSetup('192.0.2.51'));
    });
  });

  it('can be repeated if a node dies in the middle', async () => {
    await expectVipsUnaffected('a node dies during the change', [web], async () => {
      const { stdout } = await runCommandMidMigration(
        buildSetup('192.0.2.55'),
        'echo off lb2 >/power/request; sleep 1',
      );
      expect(stdout).toMatch(/^(?:!!|Warning:) .*lb2/m);
      await cluster.powerOn('lb2');
      await applyConfigurationChange(buildSetup('192.0.2.55'));
    });
  });

  it('keeps a standby that an administrator sets while it runs', async () => {
    const next = buildSetup('192.0.2.56');
    await expectVipsUnaffected('a standby during the change', [api], async () => {
      const { stdout } = await runCommandMidMigration(
        next,
        'ssh lb3 crm_standby -N lb1 -v on >/dev/null; sleep 1',
      );
      expect(await cluster.run('lb1', 'crm_standby -N lb1 -G -q'), stdout).toBe('on\n');
      await cluster.run('lb1', 'crm_standby -N lb1 -D');
      await waitForVipsOnPreferredNodes(cluster, next);
    });
  });

  it('is refused if another update has started at the same time on another node', async () => {
    await expectVipsUnaffected('three changes at once', [web, api], async () => {
      for (const [index, node] of nodes.entries())
        await copyOutputToNode(
          cluster,
          node,
          generateOutputFiles(buildSetup(`192.0.2.7${index}`), nodes, { agents: 'fast' }),
        );
      const ended = await Promise.all(
        nodes.map((node) => runScriptInDirectory(cluster, node, nodeOutputDirectory, 'migrate.sh')),
      );
      const refusedRuns = ended.filter(({ status }) => status !== 0);
      expect(refusedRuns.length).toBeGreaterThanOrEqual(2);
      for (const { stdout } of refusedRuns) expect(stdout).toContain('Another kp2pcm script is running');
    });
  });

  it('switches between the profiles without a lost ping', async () => {
    const next = buildSetup(undefined, { addresses: [`${web}/24`, '192.0.2.57/24', '192.0.2.58/24'] });
    await expectVipsUnaffected('standard, fast', [web, api], async () => {
      for (const agents of ['standard', 'fast'] as const) await applyConfigurationChange(next, { agents });
    });
  });

  it('with one resource for each VIP is completed by running migrate.sh again after it was killed', async () => {
    const single = { agents: 'standard' } as const;
    await applyConfigurationChange(buildSetup(), single);
    await expectVipsUnaffected('killed between the halves', [web, api], async () => {
      await killMigrationMidway(buildSetup('192.0.2.54'), single);
      await applyConfigurationChange(buildSetup('192.0.2.54'), single);
    });
  });

  it('moves a VIP to a VLAN interface', async () => {
    // Use a VXLAN in place of a VLAN, because the kernels of some test machines do not support VLANs.
    await cluster.runOnAll('ip link add vlan7 type vxlan id 7 dev eth0 dstport 4789; ip link set vlan7 up');
    await expectVipsUnaffected('a VLAN in place of an interface', [web], async () => {
      await applyConfigurationChange(buildSetup(undefined, {}, { interface: 'vlan7' }));
      expect(await cluster.run('lb2', `ip -o addr show to ${api}`)).toMatch(/^\d+: vlan7 .*\n$/);
    });
  });

  it('takes over a service from systemd with --manage-services, and hands it back without that option', async () => {
    await cluster.runOnAll('systemctl start nginx');
    const lines = ['track_script {', '    chk_nginx', '}'];
    const next: Setup = {
      lines: ['vrrp_script chk_nginx {', '    script "/usr/bin/killall -0 nginx"', '    user root', '}'],
      ...buildSetup(undefined, { lines }),
    };
    await expectVipsUnaffected('a service is managed, then not', [web], async () => {
      for (const manageServices of [true, false]) {
        await applyConfigurationChange(next, { manageServices });
        await cluster.runOnAll('systemctl is-active nginx');
      }
    });
  });
});
