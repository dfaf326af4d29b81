import { readFileSync } from 'node:fs';
import { bundleFolder, bundleOf, deliverBundle, workFolder } from '../harness/bundle.ts';
import { makeEmptyCluster } from '../harness/empty-cluster.ts';
import { startKeepalived, waitForHolder } from '../harness/keepalived-nodes.ts';
import { harnessFile } from '../harness/keeper-process.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { describeProbed } from '../harness/probe.ts';
import type { Ended } from '../harness/run-command.ts';
import { EventLog, type Report } from './event-row.ts';
import { oneInstance, threeNodes } from './setups.ts';
import { type Observation, say } from './watch.ts';

type Script = 'migrate.sh' | 'rollback.sh';

/** The record of one trial in which migrate.sh or rollback.sh was killed, and a script was then run to recover. */
interface Fault {
  readonly script: Script;
  /** The number of the command at which the script was killed. Only commands that change something count, from 1. */
  readonly point: number;
  readonly command: string;
  readonly when: 'before' | 'during';
  readonly signal: 'KILL' | 'HUP';
  /** The script that was run after the kill to recover. */
  readonly recovery: Script;
  readonly seen: Observation;
  /** A description of what was wrong after the recovery. Empty if the recovery succeeded. */
  readonly problem: string;
}

const setup = oneInstance('192.0.2.50/24');
const address = '192.0.2.50';
const list = '/tmp/kill-list';
const totem = 'totem token=1000 token_coefficient=0';
/** Shell commands that create a Pacemaker resource unrelated to kp2pcm. Migration and rollback must preserve it. */
const theirs = `pcs resource create theirs ocf:pacemaker:Dummy
  pcs constraint location theirs prefers lb2=100
  crm_resource --wait`;

/**
 * Says where the Pacemaker cluster of a trial comes from. With 'kept', the cluster already exists and remains after the
 * rollback, which is faster. With 'made', migrate.sh creates the cluster and rollback.sh destroys it. 'made' is used
 * only for commands that do not run with 'kept'.
 */
type Phase = 'kept' | 'made';

/** One command of migrate.sh or rollback.sh at which a trial kills the script. */
interface Point {
  readonly phase: Phase;
  readonly script: Script;
  readonly point: number;
  readonly command: string;
}

/**
 * The four trials for each command, as [when the script is killed, which script is run to recover]. The order ensures
 * that `--every 2` still tries both rollback.sh and migrate.sh.
 */
const combinations = [
  ['before', 'rollback.sh'],
  ['before', 'migrate.sh'],
  ['during', 'migrate.sh'],
  ['during', 'rollback.sh'],
] as const;

/**
 * Tests the recovery from an interrupted migrate.sh or rollback.sh. Kills the script before and during each command
 * that changes something. One trial then recovers with rollback.sh, and another with migrate.sh.
 *
 * @param every a sampling step: with 3, only every third trial runs
 */
export async function proveFaults(
  cluster: LiveCluster,
  report: Report,
  { every }: { readonly every: number },
): Promise<void> {
  await startKeepalived(cluster, setup);
  await deliverBundle(cluster, 'lb1', bundleOf(setup, threeNodes));
  for (const name of ['kill-at.sh', 'session.py'])
    await cluster.write('lb1', `/root/${name}`, readFileSync(harnessFile(name), 'utf8'));
  await cluster.runOnAll('find /etc/keepalived -type f -exec sha256sum {} + >/root/before');
  const faults: Fault[] = [];
  let turn = 0;
  const known = new Set<string>();
  for (const phase of ['kept', 'made'] as const) {
    await makeReady(cluster, phase);
    for (const point of await pointsOf(cluster, phase)) {
      // In the second phase, skip the commands that the first phase has already tested.
      const name = `${point.script} ${point.command}`;
      if (known.has(name) && phase === 'made') continue;
      known.add(name);
      for (const [when, recovery] of combinations) {
        turn += 1;
        if ((turn - 1) % every !== 0) continue;
        // In every third trial, simulate a lost SSH session (SIGHUP) instead of sending SIGKILL.
        const signal = turn % 3 === 0 ? 'HUP' : 'KILL';
        const fault = await killOnce(cluster, point, { when, signal, recovery });
        say(describeFault(fault));
        faults.push(fault);
      }
    }
  }
  const recovered = faults.filter(({ problem }) => problem === '').length;
  await new EventLog(cluster, 'three nodes', report).add(
    `migrate.sh or rollback.sh is killed at one of its commands, then one of them runs again; ${recovered} of ${faults.length} recovered`,
    ...faults.map(({ seen }) => seen),
  );
}

function describeFault(fault: Fault): string {
  const fate = fault.problem === '' ? 'survived' : 'NOT SURVIVED';
  return `${fate}: ${fault.script}, ${fault.signal} ${fault.when} ${fault.point} (${fault.command}), then ${fault.recovery}: ${fault.problem}`;
}

/** Runs migrate.sh and rollback.sh once without killing them, and returns their commands that change something. */
async function pointsOf(cluster: LiveCluster, phase: Phase): Promise<Point[]> {
  const points: Point[] = [];
  for (const script of ['migrate.sh', 'rollback.sh'] as const) {
    await cluster.run('lb1', `rm -f ${list}`);
    const { status, stdout } = await runKilled(cluster, script, phase, '0 before KILL');
    if (status !== 0) throw new Error(`${script} ended with ${status}:\n${stdout}`);
    const lines = (await cluster.run('lb1', `cat ${list}`)).trim().split('\n');
    say(`${script} runs ${lines.length} commands that change something, with a cluster that is ${phase}`);
    for (const [index, line] of lines.entries())
      points.push({ phase, script, point: index + 1, command: line.split('\t')[1] ?? '' });
  }
  await makeReady(cluster, phase);
  return points;
}

async function killOnce(
  cluster: LiveCluster,
  { phase, ...at }: Point,
  fault: Pick<Fault, 'when' | 'signal' | 'recovery'>,
): Promise<Fault> {
  if (at.script === 'rollback.sh') await cluster.run('lb1', inFolder(commandOf('migrate.sh', phase)));
  const probe = await cluster.probe(address);
  await runKilled(cluster, at.script, phase, `${at.point} ${fault.when} ${fault.signal}`);
  const { status, stdout } = await cluster.attempt('lb1', inFolder(commandOf(fault.recovery, phase)));
  const problem =
    status === 0
      ? (await stateProblem(cluster, fault.recovery)) || (await lostOfTheirs(cluster, phase))
      : lastLines(stdout);
  const [seen] = await probe.stop();
  if (!seen) throw new Error('The probe has said nothing.');
  say(describeProbed(seen));
  await goBack(cluster, phase);
  return { ...at, ...fault, seen, problem };
}

const lastLines = (text: string) => text.trim().split('\n').slice(-4).join(' / ');

function commandOf(script: Script, phase: Phase): string {
  const fate = phase === 'made' ? '--destroy-cluster' : '--keep-cluster';
  const options = script === 'migrate.sh' ? '--password-file password' : fate;
  return `bash ${script} --yes ${options}`;
}

const inFolder = (command: string) => `cd ${bundleFolder} && KP_WORK_DIR=${workFolder} ${command} 2>&1`;

/**
 * Runs a script on lb1 and kills it at the command that `killAt` describes, such as "3 before KILL". The script gets
 * its own terminal, so that a trial can also simulate a hangup.
 */
function runKilled(cluster: LiveCluster, script: Script, phase: Phase, killAt: string): Promise<Ended> {
  const killing = `KILL_AT='${killAt}' KILL_LIST=${list} BASH_ENV=/root/kill-at.sh`;
  return cluster.attempt('lb1', inFolder(`${killing} python3 /root/session.py ${commandOf(script, phase)}`));
}

/**
 * Checks that exactly one node holds the VIP, and that Pacemaker (after migrate.sh) or Keepalived (after rollback.sh)
 * is properly in control. Returns a description of the first problem, or an empty string.
 */
async function stateProblem(cluster: LiveCluster, recovery: Script): Promise<string> {
  const holders = await cluster.holders(address);
  if (holders.length !== 1) return `the address is on ${holders.join(', ') || 'no node'}`;
  if (recovery === 'migrate.sh') {
    const { status, stdout } = await cluster.attempt('lb1', inFolder('bash check.sh'));
    return status === 0 ? '' : lastLines(stdout);
  }
  for (const node of cluster.nodes) {
    const state = await cluster.attempt(
      node,
      'systemctl is-active keepalived; systemctl is-enabled keepalived; ip -o addr show dev lo | grep -c 192.0.2. ; ls /run/systemd/system/keepalived.service.d 2>/dev/null',
    );
    const { stdout } = await cluster.attempt(node, 'crm_attribute -t crm_config -n maintenance-mode -Gq');
    if (stdout.trim() === 'true') return 'the cluster is left in maintenance mode';
    if (state.stdout !== 'active\nenabled\n0\n') return `Keepalived on ${node}: ${state.stdout.trim()}`;
  }
  return '';
}

/**
 * Checks that the files in /etc/keepalived and the user's own Pacemaker resource are unchanged. Returns a description
 * of the first damage found, or an empty string.
 */
async function lostOfTheirs(cluster: LiveCluster, phase: Phase): Promise<string> {
  for (const node of cluster.nodes) {
    const { status, stdout } = await cluster.attempt(node, 'sha256sum --check --quiet /root/before 2>&1');
    if (status !== 0) return `/etc/keepalived of ${node}: ${stdout}`;
  }
  if (phase === 'made') return '';
  const { stdout } = await cluster.attempt(
    'lb1',
    `crm_resource --wait; crm_resource --resource theirs --locate; cibadmin --query --xpath "//rsc_location[@rsc='theirs']"`,
  );
  return /is running on: lb2/.test(stdout) && /score="100"/.test(stdout) ? '' : `their resource: ${stdout}`;
}

/**
 * Returns the nodes to Keepalived for the next trial. If rollback.sh fails, it resets the nodes by force, so that one
 * failed trial does not affect the next.
 */
async function goBack(cluster: LiveCluster, phase: Phase): Promise<void> {
  const { status } = await cluster.attempt('lb1', inFolder(commandOf('rollback.sh', phase)));
  if (status !== 0) {
    for (const node of cluster.nodes) {
      await cluster.attempt(node, 'pcs cluster destroy; systemctl kill -s CONT keepalived');
      await cluster.attempt(node, `ip addr del ${address}/32 dev lo`);
      await cluster.attempt(node, 'systemctl enable --now keepalived; systemctl restart keepalived');
    }
    await makeReady(cluster, phase);
  }
  await waitForHolder(cluster, address, 'lb1');
  await cluster.runOnAll(`rm -rf ${workFolder}`);
}

/**
 * Prepares the nodes for a trial. For 'kept', it creates a Pacemaker cluster with one resource that is unrelated to
 * kp2pcm. For 'made', it destroys any cluster.
 */
async function makeReady(cluster: LiveCluster, phase: Phase): Promise<void> {
  await cluster.runOnAll(`rm -rf ${workFolder}`);
  if (phase === 'kept') {
    await makeEmptyCluster(cluster, totem);
    await cluster.run('lb1', theirs);
  } else await cluster.runOnAll('pcs cluster destroy');
}
