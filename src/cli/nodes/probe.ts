import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import type { ProbePhase } from '../../rehearsal/result.ts';
import { spawn } from './run-command.ts';

/** The result of pinging one IP address every 10 ms with probe.py. Points in time are in ms since the first ping. */
export interface ProbeResult {
  readonly address: string;
  readonly sent: number;
  readonly lost: number;
  /** Each series of consecutive lost pings, as [start time in ms, number of lost pings]. */
  readonly lostRuns: readonly (readonly [number, number])[];
  /** The longest time without a reply to a ping. If pings were lost, this is the downtime of the address. */
  readonly longestGapMs: number;
  readonly gapAtMs: number;
  readonly answers: Readonly<Record<string, number>>;
  /** One [time in ms, node name] pair for the first reply, and one more each time a different node starts to reply. */
  readonly changes: readonly (readonly [number, string])[];
  readonly twoOwnersMs: number;
  readonly phases: readonly ProbePhase[];
  readonly durationMs: number;
}

interface ProbeOutput {
  readonly unread: number;
  readonly addresses: readonly ProbeResult[];
}

/** A running probe.py process, which pings IP addresses of the test cluster to measure their downtime. */
export class Probe {
  readonly #child: ChildProcessWithoutNullStreams;
  #output = '';
  #errors = '';

  private constructor(argv: readonly string[]) {
    const [program = '', ...words] = argv;
    this.#child = spawn(program, words);
    // Ignore write errors, because the probe ends by itself when the cluster is removed.
    this.#child.stdin.on('error', () => undefined);
    this.#child.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#output += text;
    });
    this.#child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#errors += text;
    });
  }

  /** Starts probe.py with the given command line. Resolves when it has begun to send pings. */
  static async start(argv: readonly string[]): Promise<Probe> {
    const probe = new Probe(argv);
    await new Promise<void>((resolve, reject) => {
      probe.#child.stdout.once('data', () => resolve());
      probe.#child.once('exit', () => reject(new Error(`The probe has ended: ${probe.#errors}`)));
    });
    return probe;
  }

  /** The time of the first ping, in ms since 1970. */
  get beganAtMs(): number {
    return (JSON.parse(this.#output.split('\n')[0] ?? '') as { beganAtMs: number }).beganAtMs;
  }

  /** Stops probe.py. Returns one result for each IP address, in the order of its command line. */
  async stop(): Promise<readonly ProbeResult[]> {
    const ended = new Promise((resolve) => this.#child.once('close', resolve));
    this.#child.stdin.end();
    await ended;
    const report = JSON.parse(this.#output.split('\n')[1] ?? '') as ProbeOutput;
    // Reject the measurement if probe.py was too slow to read all replies, because those would count as lost pings.
    if (report.unread > 0) throw new Error(`The probe was too slow: ${report.unread} packets were not read`);
    return report.addresses;
  }
}
