import type { Layout } from '../../rehearsal/layout.ts';
import {
  isDown,
  type NotifyCall,
  type Observation,
  sumPhases,
  type VipHistory,
} from '../../rehearsal/result.ts';
import { notifyLog } from '../../rehearsal/stand-ins.ts';
import { nameClient } from '../../rehearsal/wiring.ts';
import { type LiveCluster, pause } from '../nodes/live-cluster.ts';
import type { ProbeResult } from '../nodes/probe.ts';
import { runOutsideNodes } from './fitted-nodes.ts';

/** The state of the cluster at one moment. */
export interface Snapshot {
  /** For each probed VIP, the names of the running nodes that have it. */
  readonly holders: readonly (readonly string[])[];
  /** All notify calls so far, with their times in ms since 1970. */
  readonly calls: readonly NotifyCall[];
  /** The machines that are powered off. */
  readonly poweredOff: readonly string[];
}

/** Decides when an event is over. The times count from the moment at which its cause is complete. */
export interface Patience {
  /** True if the cluster has reached the state that the event should lead to. */
  readonly isDone: (now: Snapshot, before: Snapshot) => boolean;
  /** The observation lasts at least this long, unless `isDone` is true and a VIP has moved. */
  readonly leastMs: number;
  /** The observation ends after this time, even if `isDone` is false. */
  readonly mostMs: number;
  /** The event is over only when neither a VIP has moved nor a notify script has run for this time. */
  readonly quietMs?: number;
}

export const formatPlacement = ({ holders }: Snapshot): string =>
  holders.map((nodes) => nodes.join('+')).join(' ');

/** Watches the VIPs from the clients, and the notify calls on the nodes. */
export class Observer {
  readonly #cluster: LiveCluster;
  readonly #layout: Layout;
  readonly #vips: readonly { readonly address: string; readonly segment: number }[];
  /** The positions in `#vips` of those that answered pings under Keepalived. */
  readonly #pinged = new Set<number>();

  constructor(cluster: LiveCluster, layout: Layout) {
    this.#cluster = cluster;
    this.#layout = layout;
    this.#vips = layout.networks.flatMap(({ vips }, segment) =>
      vips.map((address) => ({ address, segment })),
    );
  }

  /** Returns the names of the running nodes that have this VIP. */
  findHolders({ holders }: Snapshot, vip: string): readonly string[] {
    return holders[this.#vips.findIndex(({ address }) => address === vip)] ?? [];
  }

  /** Reads the addresses from outside the nodes, which costs them no time and also works if a node hangs. */
  async takeSnapshot(): Promise<Snapshot> {
    const { nodes, networks } = this.#layout;
    const script = `for node in ${nodes.map(({ machine }) => machine).join(' ')}; do
        if [[ $(</run/cluster/power/$node) == on ]]; then ip -n "$node" -o address; else echo off; fi; echo @
      done; cat /run/cluster${notifyLog}`;
    const parts = (await runOutsideNodes(this.#cluster, script)).split(/^@\n/m);
    const hasVip = (at: number, address: string, segment: number): boolean =>
      (parts[at] ?? '').split('\n').some((line) => {
        const [, device, , found] = line.split(/[\s/]+/);
        // Any interface counts that is not on another segment, because use_vmac puts the VIP on one of its own.
        const elsewhere = networks.some(
          ({ interfaces }, other) => other !== segment && interfaces[at] === device,
        );
        return found === address && device !== 'lo' && !elsewhere;
      });
    const calls = (parts.at(-1) ?? '').split('\n').flatMap((line) => {
      const [microseconds, node = '', owner = '', state] = line.split('\t');
      return state === undefined ? [] : [{ atMs: Number(microseconds) / 1000, node, owner, state }];
    });
    return {
      holders: this.#vips.map(({ address, segment }) =>
        nodes.filter((_, at) => hasVip(at, address, segment)).map(({ name }) => name),
      ),
      calls,
      poweredOff: nodes.filter((_, at) => parts[at] === 'off\n').map(({ machine }) => machine),
    };
  }

  /** Waits until the state is as `patience` asks and has stopped changing, or until the time is up. */
  async waitForEnd(
    before: Snapshot,
    { isDone, leastMs, mostMs, quietMs = 700 }: Patience,
  ): Promise<Snapshot> {
    const startMs = Date.now();
    let [last, changedMs] = [before, startMs];
    for (;;) {
      await pause(400);
      const now = await this.takeSnapshot();
      if (formatPlacement(now) !== formatPlacement(last) || now.calls.length !== last.calls.length)
        changedMs = Date.now();
      last = now;
      const waitedMs = Date.now() - startMs;
      const mayEnd =
        isDone(now, before) && (waitedMs > leastMs || formatPlacement(now) !== formatPlacement(before));
      if ((mayEnd && Date.now() - changedMs > quietMs) || waitedMs > mostMs) return now;
    }
  }

  /** Finds out which VIPs answer pings. With vrrp_strict or no_accept, a VIP only answers ARP. */
  async learnWhichVipsAnswerPings(): Promise<void> {
    const { vips } = await this.observe(async () => {}, { isDone: () => true, leastMs: 0, mostMs: 0 });
    for (const [at, { phases }] of vips.entries())
      if (phases.some(({ answersPing }) => answersPing)) this.#pinged.add(at);
  }

  /** Causes an event while the clients probe each VIP every 10 ms, and returns what they and the stubs saw. */
  async observe(cause: () => Promise<unknown>, patience: Patience): Promise<Observation> {
    const before = await this.takeSnapshot();
    const segments = this.#layout.networks.flatMap(({ vips }, segment) =>
      vips.length > 0 ? [{ vips, segment }] : [],
    );
    // After a split brain, a client may still send to the node that has given up a VIP. That belongs to the last event.
    await runOutsideNodes(
      this.#cluster,
      segments.map(({ segment }) => `ip -n ${nameClient(segment)} neighbour flush all`).join('\n'),
    );
    const probes = await Promise.all(
      segments.map(({ vips, segment }) => this.#cluster.startProbeFrom(nameClient(segment), ...vips)),
    );
    const startMs = Date.now();
    await cause();
    const after = await this.waitForEnd(before, patience);
    const results = await Promise.all(
      probes.map(async (probe) =>
        (await probe.stop()).map((result) => ({ result, shiftMs: Math.round(probe.beganAtMs - startMs) })),
      ),
    );
    const vips = results
      .flat()
      .map(({ result, shiftMs }, at) => this.#describeVip(result, shiftMs, at, before, after));
    return {
      durationMs: Math.max(...results.flat().map(({ result, shiftMs }) => result.durationMs + shiftMs)),
      downtimeMs: Math.max(...vips.map(({ downtimeMs }) => downtimeMs)),
      twoOwnersMs: Math.max(...vips.map(({ twoOwnersMs }) => twoOwnersMs)),
      vips,
      notifyCalls: after.calls
        .slice(before.calls.length)
        .map((call) => ({ ...call, atMs: Math.round(call.atMs - startMs) }))
        .sort((one, other) => one.atMs - other.atMs),
    };
  }

  #describeVip(
    result: ProbeResult,
    shiftMs: number,
    at: number,
    before: Snapshot,
    after: Snapshot,
  ): VipHistory {
    const toName = (holder: string) =>
      this.#layout.nodes.find(({ machine }) => machine === holder)?.name ?? holder;
    const phases = result.phases.map((phase) => ({
      ...phase,
      atMs: phase.atMs + shiftMs,
      holders: phase.holders.map(toName),
    }));
    const [isPinged, endMs] = [this.#pinged.has(at), result.durationMs + shiftMs];
    return {
      address: result.address,
      before: before.holders[at] ?? [],
      after: after.holders[at] ?? [],
      isPinged,
      phases,
      downtimeMs: sumPhases(phases, endMs, (phase) => isDown(phase, isPinged)),
      twoOwnersMs: sumPhases(phases, endMs, ({ holders }) => holders.length > 1),
    };
  }
}
