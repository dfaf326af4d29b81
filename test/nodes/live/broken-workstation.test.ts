import { mkdirSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { CompanyWorkstation } from '../harness/company-workstation.ts';
import { startKeepalived, waitForVipsOnPreferredNodes } from '../harness/keepalived-nodes.ts';
import { LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring } from '../harness/watched.ts';
import { countHttpRequestsDuring } from '../harness/web-servers.ts';
import { setup } from './archived/company-setup.ts';
import {
  expectKeepalivedToRunAgain,
  expectNoInterruptionDuring,
  nodes,
  proxyPort,
  startProxies,
  webVip,
} from './web-pair.ts';

const expectedPings = [buildNoLossSummary(webVip, 'lb1'), buildNoLossSummary('192.0.2.60', 'lb2')];
const vips = expectedPings.map(({ address }) => address);

/** Matches the order with which the script lets the other node act at the same moment as its own. */
const goSignal = /"stdin": ?"go\\n"/;

/** Matches output of the script. Other messages have the same words, because they carry copies of the scripts. */
const matchOutput = (text: string) => new RegExp(`^\\{"type": "script".*${text}`);

describe.skipIf(!canRunClusterTests())('when kp2pcm run loses its connection', () => {
  let cluster: LiveCluster;
  let workstation: CompanyWorkstation;
  const migrate = ['run', 'migration/migrate.sh', '--install'];

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    workstation = await CompanyWorkstation.setUpWithNodes(cluster);
    await startProxies(cluster);
    await startKeepalived(cluster, setup);
    await workstation.kp2pcm('collect', ...workstation.logins);
    await workstation.kp2pcm('--manage-services', '-o', 'migration', ...workstation.aliases);
    await workstation.runPrintedFirewallCommands(await workstation.tryKp2pcm(migrate));
  });
  afterAll(() => {
    workstation?.remove();
    return cluster?.destroy();
  });

  async function extractArchive(name: string, directory: string): Promise<void> {
    const archive = fileURLToPath(new URL(name, import.meta.url));
    mkdirSync(workstation.path(directory));
    await runCommandOrThrow(['tar', '-C', workstation.path(directory), '-xzf', archive]);
  }

  const expectUndisturbedVips = (label: string, run: () => Promise<unknown>) =>
    expectNoInterruptionDuring(cluster, label, run, expectedPings, [proxyPort]);

  /** A VIP may be on both nodes for a while, but it must always answer. */
  async function expectAnsweringVips(label: string, run: () => Promise<unknown>): Promise<void> {
    const pings = await pingDuring(cluster, label, vips, async () => {
      expect(await countHttpRequestsDuring(cluster, webVip, [proxyPort], run)).toMatchObject([{ failed: 0 }]);
    });
    expect(pings.map(({ lost }) => lost)).toEqual([0, 0]);
  }

  async function breakAt(...words: Parameters<CompanyWorkstation['runUntilBreak']>): Promise<void> {
    const { exitCode, stdout, stderr } = await workstation.runUntilBreak(...words);
    expect([exitCode, stderr], stdout + stderr).toEqual([4, expect.stringContaining('KP649')]);
  }

  const waitUntilRelaysHaveEnded = () =>
    waitUntil('the relays have ended by themselves', 120, async () => {
      const searches = await Promise.all(nodes.map((node) => cluster.tryRun(node, 'pgrep -f kp2pcm-ru[n]')));
      return searches.every(({ stdout }) => stdout === '');
    });

  it.each([
    ['preflight', matchOutput('== preflight'), false],
    ['preflight', matchOutput('Type yes'), false],
    ['backup', matchOutput('== backup'), true],
    ['prepare', /"stdout": ?"Reading package lists/, false],
    ['cluster', matchOutput('== cluster'), true],
    ['configure', matchOutput('== configure'), false],
    ['cutover', matchOutput('== cutover'), false],
  ])('in the %s step, at %s, the VIPs are not disturbed', async (step, pattern, isSilent) => {
    await expectUndisturbedVips(step, () => breakAt(migrate, pattern, { isSilent }));
    const log = await cluster.run('lb1', 'cat /var/lib/kp2pcm/cluster/migrate.log');
    expect(log.split('Running migrate.sh').at(-1)).toContain(`== ${step}`);
  });

  it('while Keepalived is suspended, Keepalived resumes on both nodes', async () => {
    await expectAnsweringVips('suspended', async () => {
      await breakAt(migrate, /"stdout": ?"asleep/, { isSilent: true });
      await waitUntilRelaysHaveEnded();
    });
    await cluster.runOnAll('pgrep -x keepalived && ! pgrep -x -r T keepalived');
    await waitForVipsOnPreferredNodes(cluster, setup);
  });

  it('with the order to kill Keepalived, it is killed on both nodes, and nothing is left behind', async () => {
    await expectUndisturbedVips('the order to kill', async () => {
      await breakAt(migrate, goSignal, { skip: 1 });
      await waitUntilRelaysHaveEnded();
    });
    await cluster.runOnAll('! pgrep -x keepalived');
    await workstation.expectNothingLeftBehind();
  });

  it('in the check step, the same command completes the migration', () =>
    expectUndisturbedVips('check', async () => {
      await breakAt(migrate, matchOutput('== check'));
      expect((await workstation.kp2pcm(...migrate)).stdout).toContain('Done.');
    }));

  it('in the drill, the node comes back from standby', async () => {
    await breakAt(['run', 'migration/check.sh', '--drill'], matchOutput('has left lb1'));
    await waitUntilRelaysHaveEnded();
    await waitForVipsOnPreferredNodes(cluster, setup);
    expect((await workstation.kp2pcm('run', 'migration/check.sh', '--brief')).stdout).toMatch(/^OK - /);
  });

  it('in the rollback, the VIPs answer, and the same command completes it', async () => {
    const rollback = ['run', 'migration/rollback.sh', '--destroy-cluster'];
    await expectAnsweringVips('rollback.sh', async () => {
      await breakAt(rollback, matchOutput('== maintenance'));
      await breakAt(rollback, goSignal);
      await breakAt(rollback, matchOutput('== (?:stop|destroy) the cluster'));
      await workstation.kp2pcm(...rollback);
    });
    await expectKeepalivedToRunAgain(cluster);
    await waitForVipsOnPreferredNodes(cluster, setup);
  });

  it('with the scripts of 0.6.0, rollback.sh comes back to the workstation, and the same command completes it', async () => {
    await extractArchive('archived/0.6.0-company.tar.gz', 'archive');
    const archived = workstation.read('archive/rollback.sh');
    rmSync(workstation.path('archive/rollback.sh'));
    await expectUndisturbedVips('0.6.0', async () => {
      await workstation.kp2pcm('run', 'archive/migrate.sh');
      expect(workstation.read('archive/rollback.sh')).toBe(archived);
      const rollback = ['run', 'archive/rollback.sh', '--destroy-cluster'];
      await breakAt(rollback, /node_unmask_keepalived keepalived.service/);
      await workstation.kp2pcm(...rollback);
    });
    await expectKeepalivedToRunAgain(cluster);
  });

  it('with the plain scripts of 1.0.0, the same command resumes them', async () => {
    await extractArchive('archived/1.0.0-company-plain.tar.gz', 'plain');
    const plainMigrate = ['run', 'plain/migrate.sh'];
    await expectUndisturbedVips('plain migrate.sh', async () => {
      await breakAt(plainMigrate, matchOutput('Create the cluster'));
      // Any other script would have stopped after this time.
      await pause(20_000);
      await breakAt(plainMigrate, goSignal, { skip: 1 });
      expect((await workstation.kp2pcm(...plainMigrate)).stderr).toContain('Resuming the interrupted run');
    });
    await workstation.kp2pcm('run', 'plain/check.sh');
    await expectUndisturbedVips('plain rollback.sh', async () => {
      await breakAt(['run', 'plain/rollback.sh'], /'node_move_vips_to_lo'/);
      await workstation.kp2pcm('run', 'plain/rollback.sh');
    });
    await expectKeepalivedToRunAgain(cluster);
    await workstation.expectNothingLeftBehind();
  });
});
