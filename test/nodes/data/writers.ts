import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { type LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { vip } from './data-nodes.ts';
import type { Write } from './write-counts.ts';

/** How the clients write. A write fails if it takes longer than the timeout. */
export interface WritePace {
  readonly protocol: 'postgresql' | 'redis' | 'nfs';
  readonly timeoutS: number;
  readonly pauseS: number;
  /** For a database on another port. Only Redis takes a password. */
  readonly login?: readonly [port?: number, password?: string];
}

const machines = ['client', 'monitor'];
const program = fileURLToPath(new URL('write_records.py', import.meta.url));

/** Two clients that write numbered records through the VIP. In a network cut, there is one on each side. */
export class Writers {
  readonly writes: Write[] = [];
  readonly #processes;

  /** Lets each client try whether the server on its side is writable, without the VIP and without changing any data. */
  static probeNodes(network: LiveCluster, pace: WritePace): Writers {
    return new Writers(network, { ...pace, pauseS: 0.5 }, (index) => [`192.0.2.${index + 1}`, 0]);
  }

  constructor(
    network: LiveCluster,
    { protocol, timeoutS, pauseS, login = [] }: WritePace,
    chooseTarget = (index: number): [address: string, firstNumber: number] => [vip, index * 200_000 + 1],
  ) {
    this.#processes = machines.map((machine, index) => {
      const options = [protocol, ...chooseTarget(index), timeoutS, pauseS, ...login].map(String);
      const [command = '', ...words] = network.buildMachineCommand(machine, 'python3', program, ...options);
      const child = spawn(command, words, { stdio: ['pipe', 'pipe', 'inherit'] });
      createInterface({ input: child.stdout }).on('line', (line) => {
        const [number, result, timeS] = line.split(' ');
        this.writes.push({
          machine,
          number: Number(number),
          isAcknowledged: result === 'ok',
          timeMs: Number(timeS) * 1000,
        });
      });
      return child;
    });
  }

  /** Waits until the next five writes in a row of each client have been acknowledged. */
  async waitForSuccess(seconds: number): Promise<void> {
    const from = this.writes.length;
    await waitUntil('both clients can write', seconds, async () =>
      machines.every((name) => {
        const last = this.writes
          .slice(from)
          .filter(({ machine }) => machine === name)
          .slice(-5);
        return last.length === 5 && last.every(({ isAcknowledged }) => isAcknowledged);
      }),
    );
  }

  /** Tells whether the last write of a client has been acknowledged, and was a moment ago. */
  isWriting(index: number): boolean {
    const last = this.writes.filter(({ machine }) => machine === machines[index]).at(-1);
    return last?.isAcknowledged === true && Date.now() - last.timeMs < 2000;
  }

  stop(): void {
    for (const child of this.#processes) child.stdin.end();
  }
}
