import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import {
  copyOutputToNode,
  generateOutputFiles,
  nodeOutputDirectory,
  runScriptInDirectory,
} from '../harness/bundle.ts';
import {
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
  waitForVipsOnNodes,
} from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { EventLog, type RowReporter } from './event-row.ts';
import { createSeededRandom, toShuffled } from './random-numbers.ts';
import { combineProbeResults, type Observation, printLine, probeEachVipDuring } from './watch.ts';

/** An everyday event on one node, such as a reboot or a power cut. The node works normally again afterwards. */
interface EverydayEvent {
  readonly what: string;
  /** The longest allowed downtime of a VIP during this event. If it is absent, no ping may be lost. */
  readonly awayMs?: number;
  readonly happen: (cluster: LiveCluster, node: string, other: string) => Promise<unknown>;
}

const sleepSeconds = (seconds: number) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));
const maxFailoverMs = 4500;

async function rebootNode(cluster: LiveCluster, node: string): Promise<void> {
  await cluster.tryRun(node, 'systemctl poweroff');
  await sleepSeconds(5);
  await cluster.powerOff(node);
  await cluster.powerOn(node);
}

const events: readonly EverydayEvent[] = [
  {
    what: 'packages are updated, on standby',
    happen: (cluster, node) =>
      cluster.run(
        node,
        `pcs node standby ${node}; crm_resource --wait; systemctl restart corosync pacemaker pcsd
         timeout 60 bash -c 'until crm_node --quorum 2>/dev/null | grep -q 1; do sleep 1; done'
         pcs node unstandby ${node}`,
      ),
  },
  {
    what: 'an automatic update restarts Corosync',
    happen: (cluster, node) => cluster.run(node, 'systemctl restart corosync; systemctl start pacemaker'),
  },
  { what: 'it restarts', happen: rebootNode },
  {
    what: 'its power fails for a moment',
    awayMs: maxFailoverMs,
    happen: async (cluster, node) => {
      await cluster.powerOff(node);
      await sleepSeconds(5);
      await cluster.powerOn(node);
    },
  },
  {
    what: 'cloud-init writes /etc/hosts anew, and it restarts',
    happen: async (cluster, node) => {
      const hosts = await cluster.run(node, 'cat /etc/hosts');
      await cluster.writeFile(node, '/etc/hosts', `127.0.1.1 ${node}\n127.0.0.1 localhost\n`);
      await rebootNode(cluster, node);
      await sleepSeconds(10);
      await cluster.writeFile(node, '/etc/hosts', hosts);
    },
  },
  {
    what: 'its disk is full for a while',
    happen: async (cluster, node, other) => {
      await cluster.run(
        node,
        `for folder in /var/lib/pacemaker /var/log /var/lib/corosync; do
           copy=$(mktemp -d); cp -a $folder/. $copy; mount -t tmpfs -o size=20m tmpfs $folder; cp -a $copy/. $folder
           chown --reference=$copy $folder; chmod --reference=$copy $folder; rm -r $copy
           head -c 30m /dev/zero >$folder/filler 2>/dev/null || true
         done`,
      );
      // Set and remove a cluster property, so that Pacemaker has to write to the full disk.
      await cluster.run(
        other,
        `pcs property set kp2pcm-month=1 --force; sleep 10; pcs property set kp2pcm-month= --force`,
      );
      await cluster.run(node, 'rm -f /var/lib/pacemaker/filler /var/log/filler /var/lib/corosync/filler');
    },
  },
  {
    what: 'its clock is an hour ahead until it restarts',
    happen: async (cluster, node) => {
      await installFakeClock(cluster, node);
      await rebootNode(cluster, node);
      await sleepSeconds(10);
      await cluster.run(node, 'rm -r /etc/systemd/system/{corosync,pacemaker}.service.d');
      await rebootNode(cluster, node);
    },
  },
  {
    what: 'a check fails, and recovers',
    happen: async (cluster, node) => {
      await cluster.run(node, 'touch /root/bad');
      await sleepSeconds(8);
      await cluster.run(node, 'rm /root/bad');
    },
  },
  { what: 'it is replaced by a new machine', awayMs: maxFailoverMs, happen: replaceMachine },
];

/** Replaces a node with a new machine of the same name, as docs/guide/operation.md describes. */
async function replaceMachine(cluster: LiveCluster, node: string, other: string): Promise<void> {
  await cluster.powerOff(node);
  await sleepSeconds(8);
  await cluster.eraseNodeDisk(node);
  await cluster.powerOn(node);
  // Ignore the exit status of pcs. It authenticates the node, but then fails to copy its known-hosts file there.
  await cluster.tryRun(other, `pcs host auth ${node} -u hacluster`, 'password\n');
  await cluster.run(other, `pcs cluster node remove ${node} --skip-offline --force`);
  const backupDirectory = `/var/lib/kp2pcm/cluster/backup/${node}/etc/keepalived`;
  const archive = await cluster.run(other, `tar -C ${backupDirectory} -c . | base64`);
  await cluster.run(node, 'mkdir -p /etc/keepalived; base64 -d | tar -C /etc/keepalived -x', archive);
  await cluster.writeFile(other, '/root/password', 'password\n', '600');
  await cluster.run(
    other,
    'bash /var/lib/kp2pcm/cluster/scripts/migrate.sh --yes --password-file /root/password',
  );
}

/**
 * Makes Corosync and Pacemaker on one node see a clock that is an hour ahead, from their next start. It uses
 * LD_PRELOAD, because all test nodes share the clock of one kernel.
 */
async function installFakeClock(cluster: LiveCluster, node: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-clock-'));
  try {
    const source = new URL('clock-ahead.c', import.meta.url).pathname;
    await runCommandOrThrow(['cc', '-shared', '-fPIC', '-o', `${folder}/clock.so`, source]);
    const library = readFileSync(`${folder}/clock.so`).toString('base64');
    await cluster.run(node, 'base64 -d >/usr/local/lib/clock.so', library);
  } finally {
    rmSync(folder, { recursive: true });
  }
  for (const unit of ['corosync', 'pacemaker'])
    await cluster.writeFile(
      node,
      `/etc/systemd/system/${unit}.service.d/clock.conf`,
      '[Service]\nEnvironment=LD_PRELOAD=/usr/local/lib/clock.so\n',
    );
}

/**
 * Returns the Keepalived configuration after the given number of changes. The changes alternately add and remove a VIP.
 */
function buildSetupAfterChanges(changes: number): Setup {
  const addresses = ['192.0.2.50/24', ...(changes % 2 === 1 ? ['192.0.2.51/24'] : [])];
  const tracking = ['track_script {', '    chk_web', '}'];
  return {
    lines: [
      'vrrp_script chk_web {',
      '    script "/usr/bin/test ! -e /root/bad"',
      '    interval 1',
      '    user root',
      '}',
    ],
    instances: [
      { name: 'VI_WEB', routerId: 51, addresses, priorities: { lb1: 150, lb2: 100 }, lines: tracking },
      {
        name: 'VI_API',
        routerId: 52,
        addresses: ['192.0.2.60/24'],
        priorities: { lb1: 100, lb2: 150 },
        lines: tracking,
      },
    ],
  };
}

const preferredNodeByVip = new Map([
  ['192.0.2.50', 'lb1'],
  ['192.0.2.60', 'lb2'],
]);

/**
 * Simulates a month of operation of a two-node cluster. After the migration, each everyday event, such as a reboot,
 * happens once on each node. Configuration changes come in between, and a rollback comes last. KP2PCM_SEED sets the
 * random order of the events.
 *
 * @returns a description of each unexpected result
 */
export async function simulateMonthOfOperation(
  cluster: LiveCluster,
  report?: RowReporter,
): Promise<readonly string[]> {
  const seed = Number(process.env['KP2PCM_SEED'] ?? 1);
  const problems: string[] = [];
  const observations: Observation[] = [];
  await startKeepalived(cluster, buildSetupAfterChanges(0));
  const measureEvent = async (what: string, awayMs: number, run: () => Promise<unknown>) => {
    const eventProblems: string[] = [];
    const pingResults = await probeEachVipDuring(cluster, what, [...preferredNodeByVip.keys()], async () => {
      try {
        await run();
        await waitForVipsOnNodes(cluster, preferredNodeByVip);
      } catch (error) {
        eventProblems.push(String(error));
      }
    });
    for (const { address, lost, longestGapMs, twoOwnersMs } of pingResults) {
      if (lost > 0 && longestGapMs > awayMs) eventProblems.push(`${address} was away for ${longestGapMs} ms`);
      if (twoOwnersMs > 1500) eventProblems.push(`${address} was on two nodes for ${twoOwnersMs} ms`);
    }
    printLine(`${what}: ${eventProblems.join('; ') || 'as expected'}`);
    problems.push(...eventProblems.map((text) => `${what}: ${text}`));
    observations.push(combineProbeResults(pingResults));
  };
  // Runs a generated script on lb1 with its default work directory, and throws if the script fails.
  const runGeneratedScript = async (script: 'migrate.sh' | 'rollback.sh') => {
    const { status, stdout } = await runScriptInDirectory(cluster, 'lb1', nodeOutputDirectory, script);
    if (status !== 0) throw new Error(`${script} ended with ${status}:\n${stdout}`);
  };
  let changes = 0;
  const applyCurrentConfiguration = () =>
    measureEvent(`migrate.sh, configuration ${changes}`, 0, async () => {
      const setup = buildSetupAfterChanges(changes);
      for (const node of cluster.nodes)
        await cluster.writeFile(node, '/etc/keepalived/keepalived.conf', renderKeepalivedConf(setup, node));
      await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes));
      await runGeneratedScript('migrate.sh');
    });
  await applyCurrentConfiguration();
  const random = createSeededRandom(seed);
  const nodeEvents = cluster.nodes.flatMap((node) => events.map((event) => ({ ...event, node })));
  for (const [index, { what, awayMs = 0, happen, node }] of toShuffled(nodeEvents, random).entries()) {
    const other = cluster.nodes.find((name) => name !== node) ?? '';
    await measureEvent(`${node}: ${what}`, awayMs, () => happen(cluster, node, other));
    const { status, stdout } = await cluster.tryRun(
      other,
      'bash /var/lib/kp2pcm/cluster/scripts/check.sh 2>&1',
    );
    if (status !== 0) {
      printLine(stdout);
      problems.push(`${node}: ${what}: check.sh ended with ${status}`);
    }
    if (index % 6 === 5) {
      changes += 1;
      await applyCurrentConfiguration();
    }
  }
  await measureEvent('rollback.sh', 0, () => runGeneratedScript('rollback.sh'));
  const log = new EventLog(cluster, 'a pair', report);
  await log.addPingResults(
    `the worst of ${observations.length} everyday events in less than an hour (seed ${seed})`,
    combineProbeResults(observations),
  );
  return problems;
}
