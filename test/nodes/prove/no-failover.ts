import { bundleFolder, bundleOf, deliverBundle, mustRun, workFolder } from '../harness/bundle.ts';
import { addressesOf, type Instance, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { EventLog, type Report } from './event-row.ts';
import { type Observation, say, watch } from './watch.ts';

/** The output lines of migrate.sh, each with the time at which it was printed, in ms since 1970. */
type Said = readonly (readonly [atMs: number, line: string])[];

const seconds = (ms: number) => (ms / 1000).toFixed(2);

const instance = (number: number, address: string, lb1: number, lb2: number): Instance => ({
  name: `VI_${number}`,
  routerId: 50 + number,
  addresses: [address],
  priorities: { lb1, lb2 },
});
const pairs: Readonly<Record<string, Setup>> = {
  'active/passive': { instances: [instance(1, '192.0.2.50/24', 150, 100)] },
  'active/active': {
    instances: [instance(1, '192.0.2.50/24', 150, 100), instance(2, '192.0.2.60/24', 100, 150)],
  },
};

/**
 * Measures how long failover is not possible during a migration. That period starts when Keepalived stops on the first
 * node, and ends when Pacemaker leaves maintenance mode. Also prints the output of migrate.sh from that period.
 */
export async function proveNoFailover(
  cluster: LiveCluster,
  report: Report,
  { rounds }: { readonly rounds: number },
): Promise<void> {
  for (const [name, setup] of Object.entries(pairs)) {
    await startKeepalived(cluster, setup);
    await deliverBundle(cluster, 'lb1', bundleOf(setup, cluster.nodes));
    const runs: Observation[] = [];
    const withoutMs: number[] = [];
    for (let round = 1; round <= rounds; round += 1) {
      runs.push(
        await watch(cluster, 'migrate.sh', addressesOf(setup), async () => {
          withoutMs.push(await tellWithoutFailover(cluster, await migrateWithTimes(cluster)));
        }),
      );
      const fate = round < rounds ? '--keep-cluster' : '--destroy-cluster';
      await mustRun(cluster, 'lb1', 'rollback.sh', fate);
    }
    await cluster.runOnAll('systemctl disable --now keepalived.service 2>/dev/null; rm -rf /var/lib/kp2pcm');
    const range = [...new Set([Math.min(...withoutMs), Math.max(...withoutMs)].map(seconds))].join(' to ');
    const log = new EventLog(cluster, `a pair, ${name}`, report);
    await log.add(`migrate.sh; no failover for ${range} s`, ...runs);
  }
}

async function migrateWithTimes(cluster: LiveCluster): Promise<Said> {
  const command = `KP_WORK_DIR=${workFolder} bash migrate.sh --yes --password-file password 2>&1`;
  const stamp = `while IFS= read -r line; do printf '%s %s\\n' "$EPOCHREALTIME" "$line"; done`;
  const lines = (await cluster.run('lb1', `cd ${bundleFolder}; ${command} | ${stamp}`)).trimEnd().split('\n');
  return lines.map((line) => [Number(line.split(' ', 1)[0]) * 1000, line.replace(/^\S+ /, '')]);
}

async function tellWithoutFailover(cluster: LiveCluster, said: Said): Promise<number> {
  const since = said[0]?.[0] ?? 0;
  const journal = await Promise.all(
    cluster.nodes.map((node) =>
      cluster.run(node, 'journalctl --unit keepalived.service --output short-unix --lines 200'),
    ),
  );
  const ends = [...journal.join('\n').matchAll(/^([\d.]+) .*(?:Stopping|Main process exited)/gm)]
    .map(([, at]) => Number(at) * 1000)
    .filter((at) => at > since);
  const managed = await cluster.run(
    'lb1',
    `line=$(grep 'maintenance-mode.*value=false' /var/log/pacemaker/pacemaker.log | tail -1); date -d "\${line:0:19}" +%s%3N`,
  );
  const [from, to] = [Math.min(...ends), Number(managed)];
  say(`No failover for ${seconds(to - from)} s:`);
  for (const [index, [at, line]] of said.entries()) {
    const next = said[index + 1]?.[0] ?? at;
    if (next > from && at < to) say(`  ${seconds(at - from)} to ${seconds(next - from)} s: ${line}`);
  }
  return to - from;
}
