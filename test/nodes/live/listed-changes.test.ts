import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { libraryName } from '../../../src/emit/output-files.ts';
import { isFileNamed, readSteps } from '../../emit/worlds/listed-changes.ts';
import { otherRelease } from '../data/manual.ts';
import { copyOutputToNode, generateOutputFiles, runScriptInDirectory } from '../harness/bundle.ts';
import { buildConfigBlock, renderKeepalivedConf, startKeepalived } from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';
import { Workstation } from '../harness/workstation.ts';
import { printLine } from '../prove/watch.ts';

const nodes = ['lb1', 'lb2'];
const vip = '192.0.2.50';
const setup = {
  lines: buildConfigBlock('vrrp_script web', 'script "/usr/bin/systemctl is-active nginx"', 'interval 5'),
  instances: [
    {
      name: 'WEB',
      routerId: 50,
      addresses: [`${vip}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: buildConfigBlock('track_script', 'web'),
    },
  ],
};

/** These files are written by a command, so the first page names that command. */
const filesOfCommands = [
  ['chpasswd', /^\/etc\/(?:shadow|passwd)-?$/],
  ['systemctl enable --now pcsd', /^\/etc\/systemd\/system\/.*\/pcsd|^\/etc\/rc.\.d\/...pcsd$/],
  ['pcs cluster enable', /^\/etc\/(?:systemd\/system|rc.\.d)\/.*(?:corosync|pacemaker)(?:\.service)?$/],
  ['pcs cluster start', /^\/var\/lib\/corosync\//],
  ['systemctl disable keepalived', /^\/etc\/(?:systemd\/system\/.*\/|rc.\.d\/...)keepalived(?:\.service)?$/],
  ['systemctl mask keepalived', /^\/etc\/systemd\/system\/keepalived\.service$/],
  ['rollback.sh is written beside', /^\/root\/first\/rollback\.sh$/],
] as const;

/** The scripts write a log before they ask. ssh, systemd and the scheduler keep records of their own. */
const records = /^\/var\/lib\/(?:kp2pcm\/cluster\/\w+\.log$|systemd\/|pacemaker\/pengine\/)|\/known_hosts/;

describe.skipIf(!canRunClusterTests())('the files of two nodes', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`listed-${process.pid}`, nodes);
    await cluster.runOnAll("systemctl enable --now nginx; usermod -p '*' hacluster");
    await startKeepalived(cluster, setup);
    const script = generateOutputFiles(setup, nodes).filter(
      ({ name }) => name === 'migrate.sh' || name === libraryName,
    );
    await copyOutputToNode(cluster, 'lb1', script, '/root/first');
    await copyOutputToNode(
      cluster,
      'lb1',
      generateOutputFiles(setup, nodes, { manageServices: true, agents: 'fast' }),
      '/root/next',
    );
    // Debian's own cluster writes its CIB when it has elected a DC.
    const hasElectedDc =
      'grep -q cluster-name /var/lib/pacemaker/cib/cib.xml && crmadmin -S node1 2>&1 | grep -q S_IDLE';
    for (const node of nodes)
      await waitUntil(
        `the cluster of ${node} is idle`,
        90,
        async () => (await cluster.tryRun(node, hasElectedDc)).status === 0,
      );
  });
  afterAll(() => cluster?.destroy());

  async function listFilesChangedBy(action: () => Promise<unknown>): Promise<string[]> {
    const readFiles = async () => {
      const list = (node: string) =>
        cluster.run(
          node,
          `find /etc /usr /opt /root /var/lib /run/systemd/system ! -type d ! -name '*.pyc' -printf '%p\\t${node} %m %s %T@ %l\\n'`,
        );
      return new Set((await Promise.all(nodes.map(list))).join('').split('\n'));
    };
    const before = await readFiles();
    await action();
    const after = await readFiles();
    const lines = [...before, ...after].filter((line) => before.has(line) !== after.has(line));
    return [...new Set(lines.map((line) => line.replace(/\t.*/, '')))].filter((path) => !records.test(path));
  }

  async function decline(folder: string, command = 'migrate.sh --password-file password'): Promise<void> {
    const { stdout } = await cluster.tryRun(
      'lb1',
      `cd ${folder}; script -qec 'bash ${command}' /dev/null <<<no`,
    );
    expect(stdout).toMatch(/Not confirmed\.[\s!]*Nothing has been changed\.\s*$/);
  }

  async function runWithoutLoss(folder: string, script: 'migrate.sh' | 'rollback.sh'): Promise<void> {
    const pings = await pingDuring(cluster, script, [vip], async () => {
      const { status, stdout } = await runScriptInDirectory(cluster, 'lb1', folder, script);
      expect(status, stdout).toBe(0);
    });
    expect(pings.map(summarizePings)).toEqual([buildNoLossSummary(vip, 'lb1')]);
  }

  it('are the same after a declined migration', async () => {
    expect(await listFilesChangedBy(() => decline('/root/first'))).toEqual([]);
  });

  it('differ after a migration only as its first page says', async () => {
    const steps = readSteps(await cluster.run('lb1', 'cat /root/first/migrate.sh'));
    const changed = await listFilesChangedBy(() => runWithoutLoss('/root/first', 'migrate.sh'));
    printLine(changed.filter((path) => !path.startsWith('/var/lib/kp2pcm/')).join(' '));
    const isExplained = (path: string) =>
      isFileNamed(steps, path) ||
      filesOfCommands.some(([command, files]) => steps.includes(command) && files.test(path));
    expect(changed).toContain('/etc/shadow');
    expect(changed.filter((path) => !isExplained(path))).toEqual([]);
  });

  it('are the same after a declined update and a declined rollback', async () => {
    expect(await listFilesChangedBy(() => decline('/root/next'))).toEqual([]);
    expect(await listFilesChangedBy(() => decline('/root/first', 'rollback.sh'))).toEqual([]);
  });

  it('are repaired by migrate.sh after check.sh has found an empty one', async () => {
    const check = async () =>
      (await cluster.tryRun('lb1', 'bash /var/lib/kp2pcm/cluster/scripts/check.sh')).stdout;
    await cluster.run('lb2', ': >/etc/systemd/system/corosync.service.d/kp2pcm.conf');
    expect(await check()).toMatch(/^NOT OK .*kp2pcm\.conf on lb2 is missing, damaged/);
    await runWithoutLoss('/root/first', 'migrate.sh');
    expect(await check()).toContain('All checks passed.');
  });

  it.runIf(otherRelease)('are updated from KP2PCM_RELEASE and rolled back without a lost ping', async () => {
    await cluster.run(
      'lb1',
      'test ! -e /root/first/rollback.sh || bash /root/first/rollback.sh --yes --destroy-cluster',
    );
    const workstation = new Workstation(cluster);
    for (const node of nodes) workstation.write(`${node}.conf`, renderKeepalivedConf(setup, node));
    const text = execFileSync('node', [`${otherRelease}/dist/kp2pcm.cjs`, 'lb1.conf', 'lb2.conf'], {
      cwd: workstation.path('.'),
      encoding: 'utf8',
      stdio: 'pipe',
    });
    workstation.remove();
    await copyOutputToNode(cluster, 'lb1', [{ name: 'migrate.sh', text, executable: true }], '/root/old');
    await runWithoutLoss('/root/old', 'migrate.sh');
    await runWithoutLoss('/root/first', 'migrate.sh');
    await runWithoutLoss('/root/first', 'rollback.sh');
  });
});
