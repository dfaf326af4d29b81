import { spawn } from 'node:child_process';
import { runWithClientProgram } from './client-program.ts';
import type { LiveCluster } from './live-cluster.ts';
import { getTestProgramPath } from './test-programs.ts';

/** Statistics about the client's TCP connections to one load-balanced address, as reported by connections.py. */
export interface ConnectionStatistics {
  readonly address: string;
  /** The number of short connections that the client tried to open. `failed` counts those that got no answer. */
  readonly sent: number;
  readonly failed: number;
  /** The number of long-lived connections that broke during the test. */
  readonly broken: number;
  /** The number of short connections that each real server answered, by server address. */
  readonly servers: Readonly<Record<string, number>>;
}

/**
 * Starts a test server on port 80 of these addresses, to act as an LVS real server. Returns a function that stops it.
 */
export function startRealServer(
  cluster: LiveCluster,
  machine: string,
  ...addresses: readonly string[]
): () => void {
  const script = 'exec 3<&0; python3 "$@" & read -r _ <&3; kill "$!"';
  const [program = '', ...words] = cluster.buildMachineCommand(machine, 'bash', '-c', script, 'bash');
  const child = spawn(program, [...words, getTestProgramPath('connections.py'), 'serve', ...addresses], {
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  return () => child.stdin.end();
}

/**
 * Runs the callback `run` while the client keeps some connections to these addresses open and keeps opening new ones.
 * Returns the connection statistics for each address.
 */
export function measureConnectionsDuring(
  cluster: LiveCluster,
  addresses: readonly string[],
  run: () => Promise<unknown>,
): Promise<readonly ConnectionStatistics[]> {
  return runWithClientProgram(cluster, ['connections.py', 'ask', ...addresses], run);
}
