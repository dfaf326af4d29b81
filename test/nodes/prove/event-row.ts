import type { LiveCluster } from '../harness/live-cluster.ts';
import { type Observation, watch } from './watch.ts';

/** What the addresses of a cluster lost in one event, in one run or several. */
export interface EventRow {
  /** `Debian 12` */
  readonly system: string;
  readonly cluster: string;
  readonly event: string;
  readonly sent: number;
  readonly lost: number;
  /** The longest time without an answer in each run. */
  readonly gapsMs: readonly number[];
  readonly twoOwnersMs: number;
  /** From the event until the other node answers, in the slowest run. */
  readonly afterMs?: number;
  /** Of connections that were open all the time; `sent` and `lost` are new ones then. */
  readonly broken?: number;
  /** What a node that only waits has used in a minute. */
  readonly processorMs?: number;
  /** A result that is not a count of probes, as the table shows it. */
  readonly finding?: string;
}

export type Report = (row: EventRow) => void;

/** How much of a part is measured. */
export interface Amount {
  readonly rounds: number;
  readonly every: number;
  /** The events of a pair that are wanted. */
  readonly only: RegExp;
}

/** Notes what happens to one kind of cluster. */
export class EventLog {
  readonly rows: EventRow[] = [];
  private readonly cluster: LiveCluster;
  private readonly name: string;
  private readonly report: Report;

  constructor(cluster: LiveCluster, name: string, report: Report = () => {}) {
    this.cluster = cluster;
    this.name = name;
    this.report = report;
  }

  /** @param afterwardsMs how long it goes on after `run` */
  async during(
    event: string,
    addresses: readonly string[],
    run: () => Promise<unknown>,
    afterwardsMs?: number,
  ): Promise<void> {
    await this.add(event, await watch(this.cluster, event, addresses, run, afterwardsMs));
  }

  add(event: string, ...runs: readonly Observation[]): Promise<void> {
    const afterMs = Math.max(0, ...runs.map(({ afterMs = 0 }) => afterMs));
    return this.note(event, runs, afterMs > 0 ? { afterMs } : {});
  }

  addIdle(event: string, processorMs: number): Promise<void> {
    return this.note(event, [], { processorMs });
  }

  addFinding(event: string, finding: string): Promise<void> {
    return this.note(event, [], { finding });
  }

  addConnections(event: string, sent: number, lost: number, broken: number): Promise<void> {
    return this.note(event, [], { sent, lost, broken });
  }

  private async note(
    event: string,
    runs: readonly Observation[],
    more: Partial<EventRow> = {},
  ): Promise<void> {
    const row = {
      system: await this.system(),
      cluster: this.name,
      event,
      sent: runs.reduce((sum, { sent }) => sum + sent, 0),
      lost: runs.reduce((sum, { lost }) => sum + lost, 0),
      gapsMs: runs.map(({ longestGapMs }) => longestGapMs),
      twoOwnersMs: Math.max(0, ...runs.map(({ twoOwnersMs }) => twoOwnersMs)),
      ...more,
    };
    this.rows.push(row);
    this.report(row);
  }

  /** Of the nodes that are up. */
  private async system(): Promise<string> {
    const ask = '. /etc/os-release; echo "$ID $VERSION_ID"';
    const answers = await Promise.all(this.cluster.nodes.map((node) => this.cluster.attempt(node, ask)));
    const systems = new Set(answers.flatMap(({ stdout }) => stdout.trim().replace('debian', 'Debian') || []));
    return [...systems].sort().join(', ');
  }
}
