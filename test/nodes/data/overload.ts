import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { addressOf, type NodeName } from './data-nodes.ts';
import type { DataPair } from './data-pair.ts';

const program = fileURLToPath(new URL('hold_connections.py', import.meta.url));
const pools = new WeakMap<DataPair, ChildProcess>();

/**
 * Lets a pool take each free connection of a server for some seconds, and keep them until `endOverload`. The writers keep
 * theirs, and can open them again afterwards.
 */
export async function beginOverload(pair: DataPair, node: NodeName, seconds: number): Promise<void> {
  const { nodes, product } = pair;
  endOverload(pair);
  await nodes.tryRun(node, product.faults?.limitConnections ?? 'true');
  const options = [product.pace.protocol, addressOf(node), `${seconds}`];
  const [command = '', ...words] = nodes.network.buildMachineCommand(
    'client',
    'python3',
    program,
    ...options,
  );
  const pool = spawn(command, words, { stdio: ['pipe', 'pipe', 'inherit'] });
  pools.set(pair, pool);
  const refusals = await new Promise((resolve) => pool.stdout.once('data', resolve).once('end', resolve));
  assert.ok(Number(refusals) > 0, 'the server has not refused any connection');
}

export function endOverload(pair: DataPair): void {
  pools.get(pair)?.stdin?.end();
  pools.delete(pair);
}
