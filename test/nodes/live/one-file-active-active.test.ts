import { describe, expect, it, onTestFinished } from 'vitest';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { renderKeepalivedConf, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';
import { countHttpRequestsDuring, installWebServer } from '../harness/web-servers.ts';

const vips = { lb1: '192.0.2.50', lb2: '192.0.2.51' };
const port = 8081;

/** Each node is the MASTER of one instance, and the BACKUP of the other. */
const setup = (node: string): Setup => ({
  instances: Object.entries(vips).map(([master, vip], index) => ({
    name: `VI_${index + 1}`,
    routerId: 51 + index,
    addresses: [`${vip}/24`],
    priorities: { lb1: 100, lb2: 100, [master]: 150 },
    lines: node === master ? ['state MASTER'] : [],
  })),
});

describe.skipIf(!canRunClusterTests())('an active/active pair', () => {
  const workplace = useTemporaryDirectory();

  it('is migrated and rolled back from one file, without a failed request', async () => {
    workplace.write({ 'keepalived.conf': renderKeepalivedConf(setup, 'lb2') });
    const { stdout: script, stderr } = await workplace.kp2pcm(['keepalived.conf']);
    expect(stderr).toMatch(/\nNext: read the script.*\n$/);

    const cluster = await LiveCluster.boot(`test-${process.pid}`, ['lb1', 'lb2']);
    onTestFinished(() => cluster.destroy());
    const { start } = await installWebServer(cluster, port);
    await cluster.runOnAll(`${start} </dev/null >/dev/null 2>&1`);
    await startKeepalived(cluster, setup);
    await cluster.writeFile('lb2', '/root/one/migrate.sh', script);
    await cluster.writeFile('lb2', '/root/password', 'password\n', '600');

    async function run(command: string): Promise<string> {
      const { status, stdout } = await cluster.tryRun('lb2', `${command} 2>&1`);
      expect(status, stdout).toBe(0);
      return stdout;
    }

    async function migrateAndRollBack(): Promise<void> {
      await run('bash /root/one/migrate.sh --yes --peer lb1 --password-file /root/password');
      // Without these preferences, the VIPs would stay now, but would not fail back.
      const locations = await run(`cibadmin --query --scope constraints | grep '<rsc_location .* node='`);
      const scores = locations
        .trim()
        .split('\n')
        .map((line) =>
          ['rsc', 'node', 'score'].map((name) => line.match(` ${name}="([^"]*)"`)?.[1]).join(' '),
        );
      expect(scores).toEqual(
        expect.arrayContaining(['VI_1 lb1 101', 'VI_1 lb2 100', 'VI_2 lb1 149', 'VI_2 lb2 150']),
      );
      expect(await run('bash /root/one/rollback.sh --yes')).toContain('Keepalived holds the VIPs.');
    }

    async function expectNoFailedRequest(vip: string, action: () => Promise<void>): Promise<void> {
      const [requests] = await countHttpRequestsDuring(cluster, vip, [port], action);
      expect(requests?.sent).toBeGreaterThan(100);
      expect(requests).toMatchObject({ failed: 0 });
    }

    const pings = await pingDuring(cluster, 'migration and rollback', Object.values(vips), () =>
      expectNoFailedRequest(vips.lb1, () => expectNoFailedRequest(vips.lb2, migrateAndRollBack)),
    );
    expect(pings.map(summarizePings)).toEqual(
      Object.entries(vips).map(([node, vip]) => buildNoLossSummary(vip, node)),
    );
    for (const node of cluster.nodes) {
      const { stdout } = await cluster.tryRun(node, 'systemctl is-active keepalived pacemaker');
      expect(stdout).toBe('active\ninactive\n');
    }
  });
});
