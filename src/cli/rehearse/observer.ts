import type { Layout } from '../../rehearsal/layout.ts';
import { describeUnit, type ProbedVip, parseRoutes } from '../../rehearsal/probed-vips.ts';
import {
  type EndState,
  failsRequests,
  isDown,
  type NotifyCall,
  type Observation,
  type ProbePhase,
  sumPhases,
  type VipHistory,
  type VipState,
} from '../../rehearsal/result.ts';
import { nameUnitMarker, notifyLog } from '../../rehearsal/stand-ins.ts';
import { nameClient } from '../../rehearsal/wiring.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { type NodeCluster, pause } from '../nodes/node-cluster.ts';
import type { ProbeResult } from '../nodes/probe.ts';
import { runOutsideNodes } from './fitted-nodes.ts';

/** The state of the cluster at one moment. */
export interface Snapshot {
  /** For each probed VIP, the names of the running nodes that have it. */
  readonly holders: readonly (readonly string[])[];
  /** The routes and the running units of each node, by its name. */
  readonly parts: ReadonlyMap<string, readonly string[]>;
  /** All notify calls so far, with their times in ms since 1970. */
  readonly calls: readonly NotifyCall[];
  /** The machines that are powered off. */
  readonly poweredOff: readonly string[];
}

/** What causes an event. */
export interface Cause {
  /** Runs while the clients already probe, and returns at the moment at which the event should begin. */
  readonly awaitMoment?: () => Promise<unknown>;
  readonly run: () => Promise<unknown>;
  /** The node on which the event breaks the service of some VIPs. */
  readonly breaks?: { readonly node: string; readonly vips: readonly string[] };
}

/** Decides when an event is over. The times count from the moment at which its cause is complete. */
export interface Patience {
  /** True if the cluster has reached the state that the event should lead to. */
  readonly isDone: (now: Snapshot, before: Snapshot) => boolean;
  /** The observation lasts at least this long, unless `isDone` is true and a VIP has moved. */
  readonly leastMs: number;
  /** The observation ends after this time, even if `isDone` is false. */
  readonly mostMs: number;
  /** The event is over only when no VIP, route or unit has changed and no notify script has run for this time. */
  readonly quietMs?: number;
}

export const formatPlacement = ({ holders }: Snapshot): string =>
  holders.map((nodes) => nodes.join('+')).join(' ');

const summarise = (now: Snapshot): string => JSON.stringify([now.holders, now.calls.length, [...now.parts]]);

/** Watches the VIPs from the clients, and the notify calls on the nodes. */
export class Observer {
  readonly #cluster: NodeCluster;
  readonly #layout: Layout;
  readonly #vips: readonly ProbedVip[];
  /** The VIPs that answered pings under Keepalived, and those that answered requests. */
  readonly #pinged = new Set<ProbedVip>();
  readonly #served = new Set<ProbedVip>();

  constructor(cluster: NodeCluster, layout: Layout) {
    this.#cluster = cluster;
    this.#layout = layout;
    this.#vips = layout.vips;
  }

  /** Returns the names of the running nodes that have this VIP. */
  findHolders({ holders }: Snapshot, vip: string): readonly string[] {
    return holders[this.#vips.findIndex(({ address }) => address === vip)] ?? [];
  }

  /** Reads the addresses from outside the nodes, which costs them no time and also works if a node hangs. */
  async takeSnapshot(): Promise<Snapshot> {
    const { nodes, networks, units } = this.#layout;
    const routeQueries = this.#vips.some(({ routes }) => routes.length > 0)
      ? ['-4', '-6'].map(
          (family) => `echo "route${family} $(ip -n "$node" ${family} -json -Numeric route show table all)"`,
        )
      : [];
    const unitQueries = units.map(
      ({ name }, at) =>
        `if [[ -e /proc/$(cat "/run/cluster/nodes/$node/pid")/root${quoteText(nameUnitMarker(name))} ]]; then echo unit-${at}; fi`,
    );
    const script = `for node in ${nodes.map(({ machine }) => machine).join(' ')}; do
        if [[ $(</run/cluster/power/$node) == on ]]; then
          ${['ip -n "$node" -o address', ...routeQueries, ...unitQueries].join('\n')}
        else echo off; fi; echo @
      done; cat /run/cluster${notifyLog}`;
    const parts = (await runOutsideNodes(this.#cluster, script)).split(/^@\n/m);
    const listRoutesAndUnits = (text = ''): string[] => [
      ...parseRoutes(/^route-4 (.*)/m.exec(text)?.[1] ?? '', 'ipv4'),
      ...parseRoutes(/^route-6 (.*)/m.exec(text)?.[1] ?? '', 'ipv6'),
      ...units.filter((_, at) => text.includes(`\nunit-${at}\n`)).map(({ name }) => describeUnit(name)),
    ];
    const hasVip = (at: number, address: string, segment: number): boolean =>
      (parts[at] ?? '').split('\n').some((line) => {
        const [, device, , found] = line.split(/[\s/]+/);
        // Any interface counts that is not on another segment, because use_vmac puts the VIP on one of its own.
        const elsewhere = networks.some(
          ({ interfaces }, other) => other !== segment && interfaces[at] === device,
        );
        return found === address && device !== 'lo' && !elsewhere;
      });
    const calls = (parts.at(-1) ?? '').split('\n').flatMap((line): NotifyCall[] => {
      const [microseconds, node = '', owner = '', state, fate] = line.split('\t');
      if (state === undefined) return [];
      return [
        {
          atMs: Number(microseconds) / 1000,
          node,
          owner,
          state,
          ...(fate === 'replaced' && { isReplaced: true }),
        },
      ];
    });
    return {
      holders: this.#vips.map(({ address, segment }) =>
        nodes.filter((_, at) => hasVip(at, address, segment)).map(({ name }) => name),
      ),
      parts: new Map(nodes.map(({ name }, at) => [name, listRoutesAndUnits(parts[at])])),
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
      if (summarise(now) !== summarise(last)) changedMs = Date.now();
      last = now;
      const waitedMs = Date.now() - startMs;
      const mayEnd =
        isDone(now, before) && (waitedMs > leastMs || formatPlacement(now) !== formatPlacement(before));
      if ((mayEnd && Date.now() - changedMs > quietMs) || waitedMs > mostMs) return now;
    }
  }

  /** Finds out which VIPs answer pings and requests. With vrrp_strict or no_accept, a VIP only answers ARP. */
  async learnWhichVipsAnswer(): Promise<void> {
    const probes = await this.#startProbes();
    await pause(100);
    const results = (await Promise.all(probes.map((probe) => probe.stop()))).flat();
    for (const [at, vip] of this.#vips.entries()) {
      const phases = results[at]?.phases ?? [];
      if (phases.some(({ answersPing }) => answersPing)) this.#pinged.add(vip);
      if (phases.some(({ answersRequest }) => answersRequest)) this.#served.add(vip);
    }
  }

  /** The VIPs whose service did not answer even under Keepalived. */
  get unservedVips(): string[] {
    return this.#vips.filter((vip) => !this.#served.has(vip)).map(({ address }) => address);
  }

  async #startProbes() {
    const segments = [...new Set(this.#vips.map(({ segment }) => segment))];
    // After a split brain, a client may still send to the node that has given up a VIP. That belongs to the last event.
    await runOutsideNodes(
      this.#cluster,
      segments.map((segment) => `ip -n ${nameClient(segment)} neighbour flush all`).join('\n'),
    );
    return Promise.all(
      segments.map((segment) => {
        const targets = this.#vips
          .filter((vip) => vip.segment === segment)
          .map((vip) => `${vip.address}@${vip.port}`);
        return this.#cluster.startProbeFrom(nameClient(segment), ...targets);
      }),
    );
  }

  /** Describes what has changed between two moments. The times of the notify calls count from `startMs`. */
  describeEndState(before: Snapshot, after: Snapshot, startMs = 0): EndState {
    const listMissing = ({ routes, units }: ProbedVip, at: number, { holders, parts }: Snapshot): string[] =>
      [...routes, ...units.map(describeUnit)].filter((item) =>
        holders[at]?.some((node) => !parts.get(node)?.includes(item)),
      );
    return {
      vips: this.#vips.map((vip, at) => ({
        address: vip.address,
        before: before.holders[at] ?? [],
        after: after.holders[at] ?? [],
        missingBefore: listMissing(vip, at, before),
        missing: listMissing(vip, at, after),
        leftOver: vip.routes.filter((route) =>
          [...after.parts].some(
            ([node, parts]) => !after.holders[at]?.includes(node) && parts.includes(route),
          ),
        ),
      })),
      notifyCalls: after.calls
        .slice(before.calls.length)
        .map((call) => ({ ...call, atMs: Math.round(call.atMs - startMs) }))
        .sort((one, other) => one.atMs - other.atMs),
      poweredOff: this.#layout.nodes
        .filter(({ machine }) => [before, after].some(({ poweredOff }) => poweredOff.includes(machine)))
        .map(({ name }) => name),
    };
  }

  /** Causes an event while the clients probe each VIP every 10 ms, and returns what they and the stubs saw. */
  async observe(cause: Cause, createPatience: () => Patience): Promise<Observation> {
    const [before, probes] = await Promise.all([this.takeSnapshot(), this.#startProbes()]);
    await cause.awaitMoment?.();
    const [startMs, patience] = [Date.now(), createPatience()];
    await cause.run();
    const end = this.describeEndState(before, await this.waitForEnd(before, patience), startMs);
    const results = await Promise.all(
      probes.map(async (probe) =>
        (await probe.stop()).map((result) => ({ result, shiftMs: Math.round(probe.beganAtMs - startMs) })),
      ),
    );
    const vips = results.flat().flatMap((probed, at) => {
      const [vip, state] = [this.#vips[at], end.vips[at]];
      return vip && state ? [this.#describeVip(vip, state, probed, cause)] : [];
    });
    return {
      durationMs: Math.max(...results.flat().map(({ result, shiftMs }) => result.durationMs + shiftMs)),
      downtimeMs: Math.max(...vips.map(({ downtimeMs }) => downtimeMs)),
      failedRequestsMs: Math.max(...vips.map(({ failedRequestsMs = 0 }) => failedRequestsMs)),
      twoOwnersMs: Math.max(...vips.map(({ twoOwnersMs }) => twoOwnersMs)),
      ...end,
      vips,
    };
  }

  #describeVip(
    vip: ProbedVip,
    state: VipState,
    { result, shiftMs }: { readonly result: ProbeResult; readonly shiftMs: number },
    { breaks }: Cause,
  ): VipHistory {
    const toName = (holder: string) =>
      this.#layout.nodes.find(({ machine }) => machine === holder)?.name ?? holder;
    const [isPinged, endMs] = [this.#pinged.has(vip), result.durationMs + shiftMs];
    const brokenNode = breaks?.vips.includes(vip.address) ? breaks.node : undefined;
    const phases = result.phases.map((probed): ProbePhase => {
      const phase = { ...probed, atMs: probed.atMs + shiftMs, holders: probed.holders.map(toName) };
      if (this.#served.has(vip)) return phase;
      // No request reaches this VIP. One would succeed if a node with a healthy service held it.
      return { ...phase, answersRequest: !isDown(phase, isPinged) && phase.holders.join() !== brokenNode };
    });
    const sinceCause = phases.map((phase) => ({ ...phase, atMs: Math.max(0, phase.atMs) }));
    return {
      ...state,
      isPinged,
      phases,
      downtimeMs: sumPhases(phases, endMs, (phase) => isDown(phase, isPinged)),
      failedRequestsMs: sumPhases(sinceCause, endMs, (phase) => failsRequests(phase, isPinged)),
      twoOwnersMs: sumPhases(phases, endMs, ({ holders }) => holders.length > 1),
    };
  }
}
