import { spawn } from 'node:child_process';
import { runWithClient } from './client-program.ts';
import { harnessFile } from './keeper-process.ts';
import type { LiveCluster } from './live-cluster.ts';

/** What became of the connections to one balanced address; see connections.py. */
export interface Connections {
  readonly address: string;
  /** New connections, and those of them without an answer. */
  readonly sent: number;
  readonly failed: number;
  /** Of those that were open all the time. */
  readonly broken: number;
  /** How many new ones each real server has answered. */
  readonly servers: Readonly<Record<string, number>>;
}

/** Starts a real server in one of the cluster's networks. Returns what ends it. */
export function serve(cluster: LiveCluster, machine: string, ...addresses: readonly string[]): () => void {
  const script = 'exec 3<&0; python3 "$@" & read -r _ <&3; kill "$!"';
  const [program = '', ...words] = cluster.enter(machine, 'bash', '-c', script, 'bash');
  const child = spawn(program, [...words, harnessFile('connections.py'), 'serve', ...addresses], {
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  return () => child.stdin.end();
}

/** Runs something while the client has connections to these addresses, and opens new ones. */
export function withConnections(
  cluster: LiveCluster,
  addresses: readonly string[],
  run: () => Promise<unknown>,
): Promise<readonly Connections[]> {
  return runWithClient(cluster, ['connections.py', 'ask', ...addresses], run);
}
