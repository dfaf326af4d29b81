// One round of the gate with a shared disk. It has no witness, because Keepalived would mount the disk twice.
import type { CommandResult } from '../../../../src/cli/nodes/run-command.ts';
import { copyOutputToNode, requireExitStatus } from '../../harness/bundle.ts';
import { LiveCluster, pause } from '../../harness/live-cluster.ts';
import { printLine } from '../../prove/watch.ts';
import { allTargets, type Target } from '../event.ts';
import { type Form, getPeer, listNodes, web } from '../forms.ts';
import { patienceMs } from '../judge.ts';
import { shortestCauseMs, waitForCheckScript, waitUntilFaultless } from '../play-event.ts';
import { translateForm, writeReportOfForm } from '../scripts.ts';
import { delayKeepalived, listLeftStateFiles, parseEventStep, playSteps } from '../steps.ts';
import { prepareUpdate, rollBackWithArchivedScript } from '../update-steps.ts';
import { findPauseLimitMs, type Pause } from './announced-pauses.ts';
import { type NfsEvent, nfsEvents } from './events.ts';
import { findLongestPauseMs, judgeMembers, judgeMountHistory, judgePlacement } from './judge.ts';
import { startLinuxClient } from './linux-client.ts';
import { type ClientReport, NfsServers } from './servers.ts';

export const listNfsEvents = (): string[] =>
  Object.entries(nfsEvents).flatMap(([name, { targets = allTargets }]) =>
    targets.map((target) => `${name}:${target}`),
  );

/** A fault of all nodes lasts this much longer, so that they lose quorum and stop their resources. */
const timeToLoseQuorumMs = 10_000;
/** The default Grace_Period of nfs-ganesha. A pause of that length shows that a client has not reclaimed its locks. */
const gracePeriodMs = 90_000;

class NfsRound {
  readonly #servers: NfsServers;
  #release: string | undefined;
  #report: string;
  #readFiles = 0;
  #listFaultsOfLinux?: () => Promise<string[]>;

  constructor(servers: NfsServers, release?: string) {
    this.#servers = servers;
    this.#release = release;
    this.#report = writeReportOfForm(servers.form);
  }

  async addLinuxClient(): Promise<void> {
    this.#listFaultsOfLinux = await startLinuxClient(this.#servers.cluster, `${web.vip}:/share`);
  }

  async playStep(step: string): Promise<string[]> {
    const servers = this.#servers;
    if (step === 'migrate') return this.#migrate(this.#release);
    if (step === 'update') return this.#migrate();
    if (step === 'regenerate') {
      await prepareUpdate(servers, this.#release);
      this.#release = undefined;
      return this.#runScript(() => servers.migrate(), true);
    }
    if (step === 'archived-rollback')
      return rollBackWithArchivedScript(servers, (run) => this.#runScript(run, false));
    if (step === 'rollback-after-failover')
      return [...(await this.playStep('standby:active')), ...(await this.#rollBack())];
    if (step === 'rollback-with-late-keepalived')
      return delayKeepalived(servers).then(() => this.#rollBack());
    if (step === 'read-all') {
      this.#readFiles = 0;
      return this.#judge(Date.now(), this.#getLimitMs('none'));
    }
    return this.#playEvent(...parseEventStep(step, nfsEvents));
  }

  async #migrate(release?: string): Promise<string[]> {
    const servers = this.#servers;
    await copyOutputToNode(servers.cluster, 'lb1', translateForm(servers.form, release));
    const faults = await this.#runScript(() => servers.migrate(), true);
    // The manual of an earlier release asks for one restart.
    return release === undefined ? faults : [...faults, ...(await this.playStep('restart:active'))];
  }

  async #rollBack(): Promise<string[]> {
    const servers = this.#servers;
    const faults = await this.#runScript(() => servers.rollBack(), false);
    for (const node of servers.nodes) {
      const guards = await servers.cluster.run(node, 'find /etc/systemd/system -name kp2pcm-disk.conf');
      if (guards) faults.push(`the rollback has left on ${node}: ${guards}`);
    }
    return [...faults, ...(await listLeftStateFiles(servers))];
  }

  async #runScript(run: () => Promise<CommandResult>, isMigration: boolean): Promise<string[]> {
    const sinceMs = Date.now();
    const output = requireExitStatus(0, await run());
    this.#servers.isMigrated = isMigration;
    // Keepalived and Pacemaker may still react after the script has ended.
    await pause(4000);
    const faults = await this.#judge(sinceMs, this.#getLimitMs('none'));
    if (faults.length > 0) printLine(output);
    return faults;
  }

  #getLimitMs(pause: Pause, target?: Target): number {
    // After a move, the server lets all clients wait for the slowest one. The timers of Linux decide when that returns.
    return this.#listFaultsOfLinux && pause !== 'none'
      ? gracePeriodMs
      : findPauseLimitMs(this.#report, pause, target);
  }

  async #playEvent(event: NfsEvent, target: Target): Promise<string[]> {
    const servers = this.#servers;
    const active = await servers.findActiveNode();
    const hit = { active: [active], other: [getPeer(active)], both: servers.nodes }[target];
    const waitsForRepair = event.waitsForRepair ?? (target === 'both' && event.disablesNode === true);
    const beganMs = Date.now();
    await Promise.all(hit.map((node) => event.cause(servers, node)));
    await pause(shortestCauseMs);
    const during = await this.#judgeDuringCause(event, hit, waitsForRepair);
    await Promise.all(hit.map((node) => event.repair?.(servers, node)));

    const limitMs = this.#getLimitMs(event.pause, target);
    const after = await this.#judge(waitsForRepair ? Date.now() : beganMs, limitMs, hit[0], event.inspection);
    return [...during.map((fault) => `before the repair, ${fault}`), ...after];
  }

  async #judgeDuringCause(
    event: NfsEvent,
    hit: readonly string[],
    waitsForRepair: boolean,
  ): Promise<string[]> {
    const servers = this.#servers;
    if (event.waitsForRepair)
      return (await servers.readNodeStates()).flatMap(({ node, hasDisk }) =>
        hasDisk ? `${node} has mounted the disk without fencing` : [],
      );
    if (waitsForRepair) return pause(timeToLoseQuorumMs).then(() => []);
    await servers.askClient('write');
    // The repair must not prevent the fencing of a lost node.
    await servers.cluster.tryRun(await servers.findActiveNode(), 'crm_resource --wait --timeout=60');
    return waitUntilFaultless(patienceMs, async () => {
      const states = await servers.readNodeStates();
      const stuck = states.filter(({ node, hasVip }) => event.disablesNode && hasVip && hit.includes(node));
      return [...judgePlacement(states), ...stuck.map(({ node }) => `${node} still has the VIP`)];
    });
  }

  /** Waits for the recovery, and then judges the nodes, the new files and the pauses since a moment. */
  async #judge(sinceMs: number, limitMs: number, node = 'lb2', inspection = ':'): Promise<string[]> {
    const servers = this.#servers;
    await servers.askClient('write', Math.min(limitMs, 600_000) + 3 * patienceMs);
    const faults = await waitUntilFaultless(3 * patienceMs, async () => {
      const states = await servers.readNodeStates();
      return [...judgePlacement(states), ...judgeMembers(states)];
    });
    if (faults.length === 0 && servers.isMigrated) faults.push(...(await waitForCheckScript(servers, node)));
    faults.push(...((await servers.cluster.tryRun(node, inspection)).stdout.match(/.+/g) ?? []));

    const client: ClientReport = JSON.parse(await servers.askClient(`read ${this.#readFiles}`));
    const history = await servers.readMountHistory();
    const pauseMs = findLongestPauseMs(client.pauses, sinceMs);
    const times = `pause ${(pauseMs / 1000).toFixed(1)} s (limit ${(limitMs / 1000).toFixed(1)} s)`;
    printLine(
      `        ${times}, ${client.files - this.#readFiles} files read, disk on ${history.join(', ')}`,
    );
    this.#readFiles = client.files;
    return [
      ...faults,
      ...judgeMountHistory(history),
      ...(client.damaged.length > 0 ? [`these files are missing or wrong: ${client.damaged.join(' ')}`] : []),
      ...(client.lostLocks > 0 ? ['the client has lost its lock'] : []),
      ...((await this.#listFaultsOfLinux?.()) ?? []),
      ...(pauseMs <= limitMs ? [] : [times]),
    ];
  }
}

/**
 * Migrates the form, plays the steps, reads all files again, and returns all faults. Nothing is cleaned between the steps.
 * @param release The checkout of another release, whose scripts are used until the step `update` or `regenerate`.
 * @param hasLinuxClient True if a real Linux holds a second lock during all steps.
 */
export async function playNfsRound(
  form: Form,
  steps: readonly string[],
  release?: string,
  hasLinuxClient = false,
): Promise<string[]> {
  const name = process.env['KP2PCM_CLUSTER'] ?? `gate-${process.pid}`;
  const servers = new NfsServers(await LiveCluster.boot(name, listNodes(form)), form);
  try {
    const round = new NfsRound(servers, release);
    await servers.startKeepalived();
    if (hasLinuxClient) await round.addLinuxClient();
    return await playSteps(['migrate', ...steps, 'read-all'], [servers], (step) => round.playStep(step));
  } finally {
    await servers.cluster.destroy();
  }
}
