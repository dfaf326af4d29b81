import { getPlainScriptsStateDirectory } from '../../../src/emit/plain/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import type { TranslateOptions } from '../../../src/translation.ts';
import { planNodes, translateAlone } from '../../memory-tree.ts';
import { bundleFolder, bundleOf, deliverBundle, runIn } from '../harness/bundle.ts';
import {
  addressesOf,
  block,
  type Instance,
  keepalivedConf,
  type Setup,
  startKeepalived,
  waitForBestNodes,
  waitForHolder,
} from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { deliverPlain, requireStatus, runPlainMigration, runPlainScript } from '../harness/plain-scripts.ts';
import { countRequests, installWebServer } from '../harness/web-servers.ts';
import { EventLog, type Report } from './event-row.ts';
import { withFencing } from './fencing.ts';
import { haproxy } from './shapes.ts';
import { say } from './watch.ts';

const vip = '192.0.2.50';
const instance: Instance = {
  name: 'VI_1',
  routerId: 51,
  addresses: [`${vip}/24`],
  priorities: { lb1: 150, lb2: 100, lb3: 50 },
};
const pair: Setup = { instances: [instance] };
const plain: TranslateOptions = { agents: 'standard', plain: true };

/** One cluster with a web server, on which the plain scripts run while a client probes the VIPs and sends requests. */
class PlainTrial {
  readonly cluster: LiveCluster;
  readonly setup: Setup;
  readonly plan: Plan;
  private readonly log: EventLog;

  constructor(cluster: LiveCluster, name: string, setup: Setup, plan: Plan, report: Report) {
    this.cluster = cluster;
    this.setup = setup;
    this.plan = plan;
    this.log = new EventLog(cluster, `\`--plain\`: ${name}`, report);
  }

  /** Reports two rows: the probes of all VIPs, and the HTTP requests to the first one. */
  async measure(event: string, run: () => Promise<unknown>): Promise<void> {
    const [requests] = await countRequests(this.cluster, vip, [80], () =>
      this.log.during(event, addressesOf(this.setup), run, 2000),
    );
    say(`${event}: ${requests?.failed} of ${requests?.sent} requests failed`);
    await this.log.addConnections(`${event}: HTTP requests`, requests?.sent ?? 0, requests?.failed ?? 0, 0);
  }

  async migrate(names: readonly string[] = []): Promise<void> {
    requireStatus(0, await runPlainMigration(this.cluster, { names }));
  }

  /** Runs the copy of a script that migrate.sh has left on a node. */
  async runCopy(node: string, script: string, status: number): Promise<string> {
    const path = `${getPlainScriptsStateDirectory(this.plan)}/${script}`;
    return requireStatus(status, await runPlainScript(this.cluster, node, path));
  }

  /** Throws unless the nodes are as they were before the migration. */
  async requireKeepalived(): Promise<void> {
    await waitForBestNodes(this.cluster, this.setup);
    await this.cluster.runOnAll(`systemctl is-active keepalived; systemctl is-enabled keepalived
      test "$(systemctl show -p KillMode -p Restart keepalived)" = "$(cat /root/unit-before)"
      test -z "$(ip -o address show dev lo scope global; ip route show table all proto 242)"
      test -z "$(grep -s '<primitive' /var/lib/pacemaker/cib/cib.xml; findmnt /etc/keepalived/keepalived.conf)"`);
  }

  async rollBack(node: string): Promise<void> {
    await this.runCopy(node, 'rollback.sh', 0);
    await this.requireKeepalived();
  }
}

function planOf(cluster: LiveCluster, setup: Setup, options: TranslateOptions = {}): Plan {
  const texts = Object.fromEntries(cluster.nodes.map((node) => [node, keepalivedConf(setup, node)]));
  return planNodes(texts, { ...options, ...plain }).plan;
}

async function startNodes(cluster: LiveCluster, setup: Setup): Promise<void> {
  await cluster.runOnAll('systemctl show -p KillMode -p Restart keepalived >/root/unit-before');
  await startKeepalived(cluster, setup);
}

async function startWebServers(cluster: LiveCluster): Promise<void> {
  const { start } = await installWebServer(cluster, 80);
  await cluster.runOnAll(`${start} >/dev/null 2>&1`);
}

/** A pair: there and back, back with a VIP that has moved, and the takeover by the full migrate.sh. */
async function provePair(cluster: LiveCluster, report: Report): Promise<void> {
  await startWebServers(cluster);
  await startNodes(cluster, pair);
  const trial = new PlainTrial(cluster, 'a pair', pair, planOf(cluster, pair), report);
  await deliverPlain(cluster, trial.plan, 'directory');
  await trial.measure('migrate.sh', () => trial.migrate());
  await trial.runCopy('lb2', 'check.sh', 0);
  const second = requireStatus(1, await runPlainMigration(cluster));
  if (!second.includes('lb1 is in a cluster')) throw new Error(`The cluster is not noticed:\n${second}`);
  await cluster.run('lb1', 'crm_standby --node lb1 --update on');
  await waitForHolder(cluster, vip, 'lb2');
  await trial.runCopy('lb1', 'check.sh', 1);
  await trial.measure('rollback.sh after the VIP has moved', () => trial.rollBack('lb1'));

  await trial.migrate();
  const changed: Setup = { instances: [{ ...instance, addresses: [`${vip}/24`, '192.0.2.51/24'] }] };
  await deliverBundle(cluster, 'lb2', bundleOf(changed, cluster.nodes, { agents: 'standard' }), '/root/full');
  await trial.measure('the full migrate.sh takes over and adds a VIP', async () => {
    requireStatus(0, await runIn(cluster, 'lb2', '/root/full', 'migrate.sh'));
    await waitForHolder(cluster, '192.0.2.51', 'lb1');
  });
  await trial.runCopy('lb1', 'rollback.sh', 1);
  for (const node of cluster.nodes)
    await cluster.write(node, '/etc/keepalived/keepalived.conf', keepalivedConf(changed, node));
  await trial.measure('the full rollback.sh after that', async () => {
    requireStatus(0, await runIn(cluster, 'lb2', '/root/full', 'rollback.sh'));
    await cluster.runOnAll('systemctl is-active keepalived; systemctl is-enabled keepalived');
  });
}

/** By the name of a place in migrate.sh, the beginning of the command before which the script is killed. */
type KillPoints = Readonly<Record<string, string>>;

const beforeCutover: KillPoints = {
  'after step 1': 'echo "2.',
  'after step 2': 'echo "3.',
  'in step 3': 'pcs cluster setup',
  'after step 3': 'echo "4.',
  'after step 4': 'echo "5.',
  'after step 5': 'echo "6.',
};

const inCutover: KillPoints = {
  'in step 6, before Pacemaker manages the VIP': 'pcs resource manage',
  'in step 6, before the MASTER is killed': 'on "$master"',
  'after step 6': 'echo "7.',
};

/** The one-file script of a single keepalived.conf, with the node names as arguments, is killed at each step. */
const proveKills = (killPoints: KillPoints) => async (cluster: LiveCluster, report: Report) => {
  await startWebServers(cluster);
  await startNodes(cluster, pair);
  const { plan } = translateAlone(keepalivedConf(pair, 'lb1'), plain);
  if (!plan) throw new Error('The configuration is not translated.');
  const trial = new PlainTrial(cluster, 'a pair, from one keepalived.conf', pair, plan, report);
  await deliverPlain(cluster, plan, 'one file');
  for (const [place, killBefore] of Object.entries(killPoints))
    await trial.measure(`migrate.sh is killed ${place}; rollback.sh`, async () => {
      requireStatus(137, await runPlainMigration(cluster, { names: cluster.nodes, killBefore }));
      requireStatus(0, await runPlainScript(cluster, 'lb1', `${bundleFolder}/rollback.sh`));
      await trial.requireKeepalived();
    });
};

/** Active/active with IPv6, and with a VIP that is the nodes' only address in its network. Fencing is on. */
async function proveActiveActive(cluster: LiveCluster, report: Report): Promise<void> {
  const priorities = { lb1: 100, lb2: 150 };
  const setup: Setup = {
    instances: [
      instance,
      { name: 'VI_2', routerId: 52, addresses: ['2001:db8:77::50/64'], priorities },
      { name: 'VI_3', routerId: 53, addresses: ['198.51.100.50/24'], priorities },
    ],
  };
  await startWebServers(cluster);
  await startNodes(cluster, setup);
  const plan = planOf(cluster, setup, await withFencing(cluster));
  await goThereAndBack(new PlainTrial(cluster, 'active/active, IPv4 and IPv6, fencing', setup, plan, report));
}

/** Three nodes with a check script. The web server is a daemon that the notify scripts start and stop. */
async function proveThreeNodes(cluster: LiveCluster, report: Report): Promise<void> {
  const { start, stop } = await installWebServer(cluster, 80);
  const notify = [`notify_master "${start}"`, `notify_backup "${stop}"`, `notify_stop "${stop}"`];
  const setup: Setup = {
    lines: block('vrrp_script chk_ssh', 'script "/usr/bin/test -e /run/sshd"', 'interval 5'),
    instances: [{ ...instance, lines: [...notify, ...block('track_script', 'chk_ssh')] }],
  };
  await startNodes(cluster, setup);
  const name = 'three nodes, a check, a daemon started by notify_master';
  await goThereAndBack(new PlainTrial(cluster, name, setup, planOf(cluster, setup), report));
}

/** A pair whose check of haproxy has become a clone of the service. */
async function proveService(cluster: LiveCluster, report: Report): Promise<void> {
  const setup: Setup = {
    lines: block('vrrp_script chk_haproxy', 'script "/usr/bin/killall -0 haproxy"', 'interval 2'),
    instances: [{ ...instance, lines: block('track_script', 'chk_haproxy') }],
  };
  await cluster.runOnAll(`${haproxy}\nsystemctl enable haproxy 2>/dev/null`);
  await startNodes(cluster, setup);
  const plan = planOf(cluster, setup, { manageServices: true });
  await goThereAndBack(
    new PlainTrial(cluster, 'a pair with haproxy, --manage-services', setup, plan, report),
  );
  await cluster.runOnAll('systemctl is-enabled haproxy');
}

async function goThereAndBack(trial: PlainTrial): Promise<void> {
  await deliverPlain(trial.cluster, trial.plan, 'directory');
  await trial.measure('migrate.sh', () => trial.migrate());
  await trial.runCopy('lb1', 'check.sh', 0);
  await trial.measure('rollback.sh', () => trial.rollBack('lb2'));
}

/** The parts of `cluster:prove` for the plain scripts. Each has one trial, with its number of nodes. */
export const plainParts = {
  'plain-pair': [[2, provePair]],
  'plain-active-active': [[2, proveActiveActive]],
  'plain-three-nodes': [[3, proveThreeNodes]],
  'plain-service': [[2, proveService]],
  'plain-kills-before-cutover': [[2, proveKills(beforeCutover)]],
  'plain-kills-in-cutover': [[2, proveKills(inCutover)]],
} as const;
