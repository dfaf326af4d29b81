import { getStateDirectoryPath } from '../../../src/emit/plain/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { planNodes, translateSingleFile } from '../../memory-tree.ts';
import {
  copyOutputToNode,
  generateOutputFiles,
  nodeOutputDirectory,
  runScriptInDirectory,
} from '../harness/bundle.ts';
import {
  type Instance,
  listSetupVips,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
  waitForVipOnNode,
  waitForVipsOnPreferredNodes,
} from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import {
  requireExitStatus,
  runPlainMigration,
  runPlainScript,
  uploadPlainScripts,
} from '../harness/plain-scripts.ts';
import { countHttpRequestsDuring, installWebServer } from '../harness/web-servers.ts';
import { EventLog, type RowReporter } from './event-row.ts';
import { printLine } from './watch.ts';

const vip = '192.0.2.50';
const instance: Instance = {
  name: 'VI_1',
  routerId: 51,
  addresses: [`${vip}/24`],
  priorities: { lb1: 150, lb2: 100, lb3: 50 },
};
const pair: Setup = { instances: [instance] };
const plainOptions: TranslateOptions = { agents: 'standard', plain: true };

/** Runs the scripts of `kp2pcm --plain` on one test cluster, while a client pings the VIPs and sends HTTP requests. */
class PlainTrial {
  readonly cluster: LiveCluster;
  readonly setup: Setup;
  readonly plan: Plan;
  private readonly log: EventLog;

  constructor(cluster: LiveCluster, name: string, setup: Setup, plan: Plan, report: RowReporter) {
    this.cluster = cluster;
    this.setup = setup;
    this.plan = plan;
    this.log = new EventLog(cluster, `\`--plain\`: ${name}`, report);
  }

  /**
   * Runs an action and reports two result rows: one for the pings to all VIPs, and one for HTTP requests to the first
   * VIP.
   */
  async measureEvent(event: string, run: () => Promise<unknown>): Promise<void> {
    const [requests] = await countHttpRequestsDuring(this.cluster, vip, [80], () =>
      this.log.measureEvent(event, listSetupVips(this.setup), run, 2000),
    );
    printLine(`${event}: ${requests?.failed} of ${requests?.sent} requests failed`);
    await this.log.addConnectionCounts(
      `${event}: HTTP requests`,
      requests?.sent ?? 0,
      requests?.failed ?? 0,
      0,
    );
  }

  async migrate(names: readonly string[] = []): Promise<void> {
    requireExitStatus(0, await runPlainMigration(this.cluster, { names }));
  }

  /** Runs a script, such as rollback.sh, that migrate.sh has stored on a node. Throws unless it exits with `status`. */
  async runStoredScript(node: string, script: string, status: number): Promise<string> {
    const path = `${getStateDirectoryPath(this.plan)}/${script}`;
    return requireExitStatus(status, await runPlainScript(this.cluster, node, path));
  }

  /**
   * Throws unless Keepalived holds the VIPs again, and the migration has left no resource or temporary setting behind.
   */
  async requireKeepalivedRestored(): Promise<void> {
    await waitForVipsOnPreferredNodes(this.cluster, this.setup);
    await this.cluster.runOnAll(`systemctl is-active keepalived; systemctl is-enabled keepalived
      test "$(systemctl show -p KillMode -p Restart keepalived)" = "$(cat /root/unit-before)"
      test -z "$(ip -o address show dev lo scope global; ip route show table all proto 242)"
      test -z "$(grep -s '<primitive' /var/lib/pacemaker/cib/cib.xml; findmnt /etc/keepalived/keepalived.conf)"`);
  }

  async rollBack(node: string): Promise<void> {
    await this.runStoredScript(node, 'rollback.sh', 0);
    await this.requireKeepalivedRestored();
  }
}

function buildPlainPlan(cluster: LiveCluster, setup: Setup): Plan {
  const texts = Object.fromEntries(cluster.nodes.map((node) => [node, renderKeepalivedConf(setup, node)]));
  return planNodes(texts, plainOptions).plan;
}

async function saveUnitAndStartKeepalived(cluster: LiveCluster, setup: Setup): Promise<void> {
  await cluster.runOnAll('systemctl show -p KillMode -p Restart keepalived >/root/unit-before');
  await startKeepalived(cluster, setup);
}

async function startWebServers(cluster: LiveCluster): Promise<void> {
  const { start } = await installWebServer(cluster, 80);
  await cluster.runOnAll(`${start} >/dev/null 2>&1`);
}

/**
 * Measures the `--plain` scripts on two nodes: the migration, and a rollback after the VIP has moved. Then checks that
 * the full migrate.sh (generated without `--plain`) can take over the cluster.
 */
async function measurePlainTwoNodes(cluster: LiveCluster, report: RowReporter): Promise<void> {
  await startWebServers(cluster);
  await saveUnitAndStartKeepalived(cluster, pair);
  const trial = new PlainTrial(cluster, 'a pair', pair, buildPlainPlan(cluster, pair), report);
  await uploadPlainScripts(cluster, trial.plan, 'directory');
  await trial.measureEvent('migrate.sh', () => trial.migrate());
  await trial.runStoredScript('lb2', 'check.sh', 0);
  const secondRunOutput = requireExitStatus(1, await runPlainMigration(cluster));
  if (!secondRunOutput.includes('lb1 is in a cluster'))
    throw new Error(`The cluster is not noticed:\n${secondRunOutput}`);
  await cluster.run('lb1', 'crm_standby --node lb1 --update on');
  await waitForVipOnNode(cluster, vip, 'lb2');
  await trial.runStoredScript('lb1', 'check.sh', 1);
  await trial.measureEvent('rollback.sh after the VIP has moved', () => trial.rollBack('lb1'));

  await trial.migrate();
  const changedSetup: Setup = { instances: [{ ...instance, addresses: [`${vip}/24`, '192.0.2.51/24'] }] };
  await copyOutputToNode(
    cluster,
    'lb2',
    generateOutputFiles(changedSetup, cluster.nodes, { agents: 'standard' }),
    '/root/full',
  );
  await trial.measureEvent('the full migrate.sh takes over and adds a VIP', async () => {
    requireExitStatus(0, await runScriptInDirectory(cluster, 'lb2', '/root/full', 'migrate.sh'));
    await waitForVipOnNode(cluster, '192.0.2.51', 'lb1');
  });
  await trial.runStoredScript('lb1', 'rollback.sh', 1);
  for (const node of cluster.nodes)
    await cluster.writeFile(
      node,
      '/etc/keepalived/keepalived.conf',
      renderKeepalivedConf(changedSetup, node),
    );
  await trial.measureEvent('the full rollback.sh after that', async () => {
    requireExitStatus(0, await runScriptInDirectory(cluster, 'lb2', '/root/full', 'rollback.sh'));
    await cluster.runOnAll('systemctl is-active keepalived; systemctl is-enabled keepalived');
  });
}

/**
 * Maps the description of a place in migrate.sh to the start of the command there. The test kills migrate.sh just
 * before that command.
 */
type KillPoints = Readonly<Record<string, string>>;

const beforeCutover: KillPoints = {
  'after step 1': 'echo "2.',
  'after step 2': 'echo "3.',
  'in step 3': 'quietly pcs cluster setup',
  'after step 3': 'echo "4.',
  'after step 4': 'echo "5.',
  'after step 5': 'echo "6.',
};

const inCutover: KillPoints = {
  'in step 6, before Pacemaker manages the VIP': 'pcs resource manage',
  'in step 6, before the MASTER is killed': 'run_synchronized_on_nodes',
  'after step 6': 'echo "7.',
};

/**
 * Builds a measurement that kills the `--plain` migrate.sh at each given point, and then runs rollback.sh. The script
 * is generated from a single keepalived.conf, so it gets the node names as arguments.
 */
const buildKillMeasurement =
  (killPoints: KillPoints) => async (cluster: LiveCluster, report: RowReporter) => {
    await startWebServers(cluster);
    await saveUnitAndStartKeepalived(cluster, pair);
    const { plan } = translateSingleFile(renderKeepalivedConf(pair, 'lb1'), plainOptions);
    if (!plan) throw new Error('The configuration is not translated.');
    const trial = new PlainTrial(cluster, 'a pair, from one keepalived.conf', pair, plan, report);
    await uploadPlainScripts(cluster, plan, 'one file');
    for (const [place, killBefore] of Object.entries(killPoints))
      await trial.measureEvent(`migrate.sh is killed ${place}; rollback.sh`, async () => {
        requireExitStatus(137, await runPlainMigration(cluster, { names: cluster.nodes, killBefore }));
        requireExitStatus(0, await runPlainScript(cluster, 'lb1', `${nodeOutputDirectory}/rollback.sh`));
        await trial.requireKeepalivedRestored();
      });
  };

/**
 * The measurements of the `--plain` scripts for `npm run tool -- cluster:prove`, by name. Each entry gives the number of nodes
 * and the function to run.
 */
export const plainParts = {
  'plain-pair': [[2, measurePlainTwoNodes]],
  'plain-kills-before-cutover': [[2, buildKillMeasurement(beforeCutover)]],
  'plain-kills-in-cutover': [[2, buildKillMeasurement(inCutover)]],
} as const;
