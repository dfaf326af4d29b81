import { readFileSync } from 'node:fs';
import { formatProbeResult } from '../../../src/cli/nodes/probe.ts';
import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import { copyOutputToNode, generateOutputFiles, nodeOutputDirectory, workFolder } from '../harness/bundle.ts';
import { makeEmptyCluster } from '../harness/empty-cluster.ts';
import { startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { getTestProgramPath } from '../harness/test-programs.ts';
import { EventLog, type RowReporter } from './event-row.ts';
import { buildOneInstanceSetup, threeNodes } from './setups.ts';
import { type Observation, printLine } from './watch.ts';

type Script = 'migrate.sh' | 'rollback.sh';

/** The record of one trial in which migrate.sh or rollback.sh was killed, and a script was then run to recover. */
interface KillTrial {
  readonly script: Script;
  /** The number of the command at which the script was killed. Only commands that change something count, from 1. */
  readonly point: number;
  readonly command: string;
  readonly when: 'before' | 'during';
  readonly signal: 'KILL' | 'HUP';
  /** The script that was run after the kill to recover. */
  readonly recovery: Script;
  readonly pingResult: Observation;
  /** A description of what was wrong after the recovery. Empty if the recovery succeeded. */
  readonly problem: string;
}

const setup = buildOneInstanceSetup('192.0.2.50/24');
const address = '192.0.2.50';
const commandListFile = '/tmp/kill-list';
const totem = 'totem token=1000 token_coefficient=0';
/** Shell commands that create a Pacemaker resource unrelated to kp2pcm. Migration and rollback must preserve it. */
const userResourceCommands = `pcs resource create theirs ocf:pacemaker:Dummy
  pcs constraint location theirs prefers lb2=100
  crm_resource --wait`;

/**
 * Says where the Pacemaker cluster of a trial comes from. With 'kept', the cluster already exists and remains after the
 * rollback, which is faster. With 'made', migrate.sh creates the cluster and rollback.sh destroys it. 'made' is used
 * only for commands that do not run with 'kept'.
 */
type Phase = 'kept' | 'made';

/** One command of migrate.sh or rollback.sh at which a trial kills the script. */
interface KillPoint {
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
export async function measureRecoveryFromKills(
  cluster: LiveCluster,
  report: RowReporter,
  { every }: { readonly every: number },
): Promise<void> {
  await startKeepalived(cluster, setup);
  await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, threeNodes));
  for (const name of ['kill-at.sh', 'session.py'])
    await cluster.writeFile('lb1', `/root/${name}`, readFileSync(getTestProgramPath(name), 'utf8'));
  await cluster.runOnAll('find /etc/keepalived -type f -exec sha256sum {} + >/root/before');
  const faults: KillTrial[] = [];
  let trialNumber = 0;
  const testedCommands = new Set<string>();
  for (const phase of ['kept', 'made'] as const) {
    await prepareNodesForPhase(cluster, phase);
    for (const point of await listKillPoints(cluster, phase)) {
      // In the second phase, skip the commands that the first phase has already tested.
      const name = `${point.script} ${point.command}`;
      if (testedCommands.has(name) && phase === 'made') continue;
      testedCommands.add(name);
      for (const [when, recovery] of combinations) {
        trialNumber += 1;
        if ((trialNumber - 1) % every !== 0) continue;
        // In every third trial, simulate a lost SSH session (SIGHUP) instead of sending SIGKILL.
        const signal = trialNumber % 3 === 0 ? 'HUP' : 'KILL';
        const fault = await killScriptAndRecover(cluster, point, { when, signal, recovery });
        printLine(formatTrialResult(fault));
        faults.push(fault);
      }
    }
  }
  const recovered = faults.filter(({ problem }) => problem === '').length;
  await new EventLog(cluster, 'three nodes', report).addPingResults(
    `migrate.sh or rollback.sh is killed at one of its commands, then one of them runs again; ${recovered} of ${faults.length} recovered`,
    ...faults.map(({ pingResult: seen }) => seen),
  );
}

function formatTrialResult(fault: KillTrial): string {
  const outcome = fault.problem === '' ? 'survived' : 'NOT SURVIVED';
  return `${outcome}: ${fault.script}, ${fault.signal} ${fault.when} ${fault.point} (${fault.command}), then ${fault.recovery}: ${fault.problem}`;
}

/** Runs migrate.sh and rollback.sh once without killing them, and returns their commands that change something. */
async function listKillPoints(cluster: LiveCluster, phase: Phase): Promise<KillPoint[]> {
  const points: KillPoint[] = [];
  for (const script of ['migrate.sh', 'rollback.sh'] as const) {
    await cluster.run('lb1', `rm -f ${commandListFile}`);
    const { status, stdout } = await runScriptUntilKilled(cluster, script, phase, '0 before KILL');
    if (status !== 0) throw new Error(`${script} ended with ${status}:\n${stdout}`);
    const lines = (await cluster.run('lb1', `cat ${commandListFile}`)).trim().split('\n');
    printLine(
      `${script} runs ${lines.length} commands that change something, with a cluster that is ${phase}`,
    );
    for (const [index, line] of lines.entries())
      points.push({ phase, script, point: index + 1, command: line.split('\t')[1] ?? '' });
  }
  await prepareNodesForPhase(cluster, phase);
  return points;
}

async function killScriptAndRecover(
  cluster: LiveCluster,
  { phase, ...at }: KillPoint,
  fault: Pick<KillTrial, 'when' | 'signal' | 'recovery'>,
): Promise<KillTrial> {
  if (at.script === 'rollback.sh')
    await cluster.run('lb1', wrapInOutputDirectory(buildScriptCommand('migrate.sh', phase)));
  const probe = await cluster.startProbe(address);
  await runScriptUntilKilled(cluster, at.script, phase, `${at.point} ${fault.when} ${fault.signal}`);
  const { status, stdout } = await cluster.tryRun(
    'lb1',
    wrapInOutputDirectory(buildScriptCommand(fault.recovery, phase)),
  );
  const problem =
    status === 0
      ? (await findProblemAfterRecovery(cluster, fault.recovery)) ||
        (await findDamageToUserConfig(cluster, phase))
      : joinLastLines(stdout);
  const [seen] = await probe.stop();
  if (!seen) throw new Error('The probe has said nothing.');
  printLine(formatProbeResult(seen));
  await resetToKeepalived(cluster, phase);
  return { ...at, ...fault, pingResult: seen, problem };
}

const joinLastLines = (text: string) => text.trim().split('\n').slice(-4).join(' / ');

function buildScriptCommand(script: Script, phase: Phase): string {
  const rollbackOption = phase === 'made' ? '--destroy-cluster' : '--keep-cluster';
  const options = script === 'migrate.sh' ? '--password-file password' : rollbackOption;
  return `bash ${script} --yes ${options}`;
}

const wrapInOutputDirectory = (command: string) =>
  `cd ${nodeOutputDirectory} && KP_WORK_DIR=${workFolder} ${command} 2>&1`;

/**
 * Runs a script on lb1 and kills it at the command that `killAt` describes, such as "3 before KILL". The script gets
 * its own terminal, so that a trial can also simulate a hangup.
 */
function runScriptUntilKilled(
  cluster: LiveCluster,
  script: Script,
  phase: Phase,
  killAt: string,
): Promise<CommandResult> {
  const killEnvironment = `KILL_AT='${killAt}' KILL_LIST=${commandListFile} BASH_ENV=/root/kill-at.sh`;
  return cluster.tryRun(
    'lb1',
    wrapInOutputDirectory(`${killEnvironment} python3 /root/session.py ${buildScriptCommand(script, phase)}`),
  );
}

/**
 * Checks that exactly one node holds the VIP, and that Pacemaker (after migrate.sh) or Keepalived (after rollback.sh)
 * is properly in control. Returns a description of the first problem, or an empty string.
 */
async function findProblemAfterRecovery(cluster: LiveCluster, recovery: Script): Promise<string> {
  const holders = await cluster.findNodesWithAddress(address);
  if (holders.length !== 1) return `the address is on ${holders.join(', ') || 'no node'}`;
  if (recovery === 'migrate.sh') {
    const { status, stdout } = await cluster.tryRun('lb1', wrapInOutputDirectory('bash check.sh'));
    return status === 0 ? '' : joinLastLines(stdout);
  }
  for (const node of cluster.nodes) {
    const state = await cluster.tryRun(
      node,
      'systemctl is-active keepalived; systemctl is-enabled keepalived; ip -o addr show dev lo | grep -c 192.0.2. ; ls /run/systemd/system/keepalived.service.d 2>/dev/null',
    );
    const { stdout } = await cluster.tryRun(node, 'crm_attribute -t crm_config -n maintenance-mode -Gq');
    if (stdout.trim() === 'true') return 'the cluster is left in maintenance mode';
    if (state.stdout !== 'active\nenabled\n0\n') return `Keepalived on ${node}: ${state.stdout.trim()}`;
  }
  return '';
}

/**
 * Checks that the files in /etc/keepalived and the user's own Pacemaker resource are unchanged. Returns a description
 * of the first damage found, or an empty string.
 */
async function findDamageToUserConfig(cluster: LiveCluster, phase: Phase): Promise<string> {
  for (const node of cluster.nodes) {
    const { status, stdout } = await cluster.tryRun(node, 'sha256sum --check --quiet /root/before 2>&1');
    if (status !== 0) return `/etc/keepalived of ${node}: ${stdout}`;
  }
  if (phase === 'made') return '';
  const { stdout } = await cluster.tryRun(
    'lb1',
    `crm_resource --wait; crm_resource --resource theirs --locate; cibadmin --query --xpath "//rsc_location[@rsc='theirs']"`,
  );
  return /is running on: lb2/.test(stdout) && /score="100"/.test(stdout) ? '' : `their resource: ${stdout}`;
}

/**
 * Returns the nodes to Keepalived for the next trial. If rollback.sh fails, it resets the nodes by force, so that one
 * failed trial does not affect the next.
 */
async function resetToKeepalived(cluster: LiveCluster, phase: Phase): Promise<void> {
  const { status } = await cluster.tryRun(
    'lb1',
    wrapInOutputDirectory(buildScriptCommand('rollback.sh', phase)),
  );
  if (status !== 0) {
    for (const node of cluster.nodes) {
      await cluster.tryRun(node, 'pcs cluster destroy; systemctl kill -s CONT keepalived');
      await cluster.tryRun(node, `ip addr del ${address}/32 dev lo`);
      await cluster.tryRun(node, 'systemctl enable --now keepalived; systemctl restart keepalived');
    }
    await prepareNodesForPhase(cluster, phase);
  }
  await waitForVipOnNode(cluster, address, 'lb1');
  await cluster.runOnAll(`rm -rf ${workFolder}`);
}

/**
 * Prepares the nodes for a trial. For 'kept', it creates a Pacemaker cluster with one resource that is unrelated to
 * kp2pcm. For 'made', it destroys any cluster.
 */
async function prepareNodesForPhase(cluster: LiveCluster, phase: Phase): Promise<void> {
  await cluster.runOnAll(`rm -rf ${workFolder}`);
  if (phase === 'kept') {
    await makeEmptyCluster(cluster, totem);
    await cluster.run('lb1', userResourceCommands);
  } else await cluster.runOnAll('pcs cluster destroy');
}
