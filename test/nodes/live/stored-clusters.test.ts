// The clusters of this file are made by the stored scripts of earlier releases.
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { extractStoredSite, type StoredSite } from '../../earlier-releases/stored/archive.ts';
import { readManualBlock } from '../data/manual.ts';
import { copyOutputToNode, requireExitStatus, runScriptInDirectory } from '../harness/bundle.ts';
import { waitForVipsOnNodes } from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { answeredPlainMigration } from '../harness/plain-scripts.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';
import { countHttpRequestsDuring, installWebServer } from '../harness/web-servers.ts';

const nodes = ['lb1', 'lb2'];
const vips = ['192.0.2.50', '192.0.2.51', '2001:db8:77::50'];

describe.skipIf(!canRunClusterTests())('a cluster', () => {
  const workplace = useTemporaryDirectory();
  let cluster: LiveCluster;

  beforeEach(async () => {
    cluster = await LiveCluster.boot(`stored-${process.pid}`, nodes);
  }, 900_000);
  afterEach(() => cluster?.destroy(), 120_000);

  async function run(folder: string, script: 'migrate.sh' | 'rollback.sh', expected = 0): Promise<string> {
    const { status, stdout } = await runScriptInDirectory(cluster, 'lb1', `/root/${folder}`, script);
    expect(status, stdout).toBe(expected);
    return stdout;
  }

  /** Migrates with the stored scripts. lb1 gets them in /root/stored, and the regenerated ones in /root/out. */
  async function migrateWithStoredScripts(site: StoredSite): Promise<void> {
    const read = (...names: string[]): string => readFileSync(workplace.path(...names), 'utf8');
    extractStoredSite(site, workplace.path());
    cpSync(workplace.path('out'), workplace.path('stored'), { recursive: true });
    expect(await workplace.kp2pcm(['regenerate', 'out'])).toMatchObject({ exitCode: 0 });
    for (const folder of ['stored', 'out']) {
      const files = readdirSync(workplace.path(folder)).map((name) => ({ name, text: read(folder, name) }));
      await copyOutputToNode(cluster, 'lb1', files, `/root/${folder}`);
    }
    for (const node of nodes) {
      await cluster.writeFile(node, '/etc/keepalived/keepalived.conf', read(`${node}.conf`));
      await cluster.run(node, 'systemctl enable --now keepalived 2>/dev/null');
    }
    await waitForVipsOnNodes(cluster, new Map(vips.map((vip) => [vip, 'lb1'])));
    await (site.endsWith('--plain') ? migratePlainly() : run('stored', 'migrate.sh'));
  }

  async function migratePlainly(): Promise<void> {
    requireExitStatus(0, await cluster.tryRun('lb1', `cd /root/stored\n${answeredPlainMigration}`));
  }

  async function expectNoLostPing(label: string, action: () => Promise<unknown>): Promise<void> {
    const pings = await pingDuring(cluster, label, vips, action);
    expect(pings.map(summarizePings)).toEqual(vips.map((vip) => buildNoLossSummary(vip, 'lb1')));
  }

  function readConfigurationAndFiles(): Promise<string[]> {
    const files = "find /var/lib/kp2pcm /usr/lib/ocf/resource.d/kp2pcm /etc/systemd -type f ! -name '*.log'";
    const command = `cibadmin --query --scope configuration; ${files} | sort | xargs sha256sum`;
    return Promise.all(nodes.map((node) => cluster.run(node, command)));
  }

  it('of 0.9.1 is refused, and is rolled back and migrated again as the refusal says', async () => {
    await migrateWithStoredScripts('0.9.1');
    await expectNoLostPing('refusal, rollback and second migration', async () => {
      const before = await readConfigurationAndFiles();
      const refusal = await run('out', 'migrate.sh', 1);
      expect(refusal).toMatch(/kp2pcm 1\.0\.0 first, or roll it back and migrate again/);
      const [command = ''] = /KP_WORK_DIR=\S+ bash \S+\/rollback\.sh.*/.exec(refusal) ?? [];
      expect(await run('out', 'rollback.sh', 1)).toContain(command);
      expect(await readConfigurationAndFiles()).toEqual(before);
      await cluster.run('lb1', `${command} --yes 2>&1`);
      await run('out', 'migrate.sh');
    });
    await cluster.run('lb1', 'bash /root/out/check.sh 2>&1');
  }, 900_000);

  it('of 1.0.0 with --plain is updated without a failed request, and its archived rollback.sh works until then', async () => {
    const { start } = await installWebServer(cluster, 80);
    await cluster.runOnAll(`${start} >/dev/null 2>&1`);
    await migrateWithStoredScripts('1.0.0 with --plain');
    expect(await workplace.kp2pcm(['rehearse', 'stored'])).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining('kp2pcm regenerate'),
    });
    await cluster.run('lb1', 'install -D /root/stored/rollback.sh /root/archive/rollback.sh');
    const rollBackPlainly = () => cluster.tryRun('lb1', 'bash /root/archive/rollback.sh 2>&1', 'yes\n');
    const expectKeepalivedToRun = () => cluster.runOnAll('systemctl is-active keepalived');

    const [requests] = await countHttpRequestsDuring(cluster, '192.0.2.50', [80], async () => {
      requireExitStatus(0, await rollBackPlainly());
      await expectKeepalivedToRun();
      await migratePlainly();
      await expectNoLostPing('update of a plain cluster', () => run('out', 'migrate.sh'));
      expect(requireExitStatus(1, await rollBackPlainly())).toContain('/cluster/scripts/rollback.sh');
      await cluster.run('lb1', 'bash /root/out/check.sh 2>&1');

      // The backup is still the one that the plain script has made.
      const { planId } = JSON.parse(readFileSync(workplace.path('stored', 'plan.json'), 'utf8'));
      const restore = readManualBlock('rollback.md', 'Restore keepalived.conf', 'sh', 1);
      await cluster.run('lb2', `rm /etc/keepalived/keepalived.conf; ${restore.replace('PLAN-ID', planId)}`);
      await run('out', 'rollback.sh');
      await expectKeepalivedToRun();
    });
    expect(requests?.sent).toBeGreaterThan(0);
    expect(requests?.failed).toBe(0);
  }, 900_000);

  it.each(['list', 'single'] as const)(
    'of 1.0.0 with --addresses %s is updated without a lost ping, and its archived rollback.sh names the new one',
    async (form) => {
      await migrateWithStoredScripts(`1.0.0 with --addresses ${form}`);
      await expectNoLostPing(`update of ${form}`, () => run('out', 'migrate.sh'));
      const agents = await cluster.run('lb1', 'ls /usr/lib/ocf/resource.d/kp2pcm');
      expect(agents.split('\n').filter((name) => /^(?:vip|address)/.test(name))).toEqual(['vip']);
      expect(await run('stored', 'rollback.sh', 1)).toContain('/var/lib/kp2pcm/cluster/scripts/rollback.sh');
      await cluster.run('lb1', 'bash /root/out/check.sh 2>&1');
    },
    900_000,
  );
});
