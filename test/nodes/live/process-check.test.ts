import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { nodeOutputDirectory, requireExitStatus } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
  waitForVipOnNode,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

const vip = '192.0.2.50';
const setup = (node: string): Setup => ({
  lines: [
    ...buildConfigBlock('global_defs', 'script_user root', 'enable_script_security'),
    ...buildConfigBlock(
      'vrrp_script storefront',
      'script "/usr/bin/pgrep -f storefront"',
      'interval 2',
      'timeout 20',
    ),
    ...buildConfigBlock('vrrp_script probe', 'script "/opt/probe check"', 'interval 2', 'timeout 20'),
  ],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${vip}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: [
        ...(node === 'lb1' ? ['state MASTER'] : []),
        ...buildConfigBlock('track_script', 'storefront', 'probe'),
        'notify "/opt/probe notify"',
      ],
    },
  ],
});

/** Records what a script inherits, except for the nice value, which the harness changes for a whole node. */
const probe = `#!/bin/bash
(
  echo "$PWD $PATH $LANG $(umask) $(id -G) $(ps -o cls= $$) $(($(ps -o pgid= $$) == $$))"
  ls /proc/self/fd
  grep -E '^(Sig(Blk|Ign)|Cap|NoNewPrivs|Seccomp)' /proc/self/status
  cat /proc/self/{limits,oom_score_adj}
) >/run/inherited.$$
mv /run/inherited.$$ /run/inherited-by-$1
echo "$4" >>/run/runs-of-$1
`;
const startApplication = `systemd-run --unit shop bash -c 'exec -a storefront sleep infinity' 2>&1`;

describe.skipIf(!canRunClusterTests())('a pair with a `pgrep -f` check', { timeout: 1_800_000 }, () => {
  const workplace = useTemporaryDirectory();
  let cluster: LiveCluster;
  let inheritedFromKeepalived: string;

  const readInherited = () => cluster.run('lb1', 'tail -n +1 /run/inherited-by-{check,notify}');
  const upload = (script: string) => cluster.writeFile('lb1', `${nodeOutputDirectory}/migrate.sh`, script);
  const migrate = () =>
    cluster.tryRun(
      'lb1',
      `bash ${nodeOutputDirectory}/migrate.sh --yes --peer lb2 --password-file /root/password 2>&1`,
    );

  async function translate(): Promise<void> {
    workplace.write({ 'keepalived.conf': renderKeepalivedConf(setup, 'lb1') });
    await upload((await workplace.kp2pcm(['keepalived.conf'])).stdout);
  }

  /** Lets a script find an unsafe file on lb2, and runs the command that it advises. */
  async function expectRefusalAndRepair(run: typeof migrate): Promise<void> {
    await cluster.run('lb2', 'chown nobody /opt/probe; chmod 777 /opt/probe');
    const output = requireExitStatus(1, await run()).replace(/\s+/g, ' ');
    expect(output).toContain('lb2: enable_script_security turns /opt/probe off');
    await cluster.run('lb2', /chown -h .*? go-w \S+/.exec(output)?.[0] ?? 'false');
  }

  async function expectVipToFollowApplication(): Promise<void> {
    await cluster.run('lb1', 'systemctl stop shop');
    await waitForVipOnNode(cluster, vip, 'lb2');
    await cluster.run('lb1', `crm_resource --wait; ${startApplication}`);
    await waitForVipOnNode(cluster, vip, 'lb1');
    await waitUntil('the notify script has run', 60, async () =>
      (await cluster.run('lb1', 'cat /run/runs-of-notify')).endsWith('FAULT\nBACKUP\nMASTER\n'),
    );
    expect.soft(await readInherited()).toBe(inheritedFromKeepalived);
  }

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`process-${process.pid}`, ['lb1', 'lb2']);
    for (const node of cluster.nodes) await cluster.writeFile(node, '/opt/probe', probe, '755');
    await cluster.writeFile('lb1', '/root/password', 'password\n', '600');
    await cluster.runOnAll(startApplication);
    await startKeepalived(cluster, setup);
    inheritedFromKeepalived = await readInherited();
  });
  afterAll(() => cluster?.destroy());

  it('follows its application after a migration from one file', async () => {
    await translate();
    await expectRefusalAndRepair(migrate);
    requireExitStatus(0, await migrate());
    await expectVipToFollowApplication();
    await expectRefusalAndRepair(() =>
      cluster.tryRun('lb1', 'bash /var/lib/kp2pcm/cluster/scripts/check.sh 2>&1'),
    );
    requireExitStatus(
      0,
      await cluster.tryRun('lb1', `bash ${nodeOutputDirectory}/rollback.sh --yes --destroy-cluster 2>&1`),
    );
  });
});
