import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';

const namespaceProcesses = new Set<ChildProcess>();
process.on('exit', () => {
  for (const holder of namespaceProcesses) holder.kill('SIGKILL');
});

/**
 * Creates a network namespace and returns a sleeping process inside it. The namespace exists until that process exits.
 */
export async function createNetworkNamespace(): Promise<ChildProcess> {
  const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo made; exec sleep 3600'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  namespaceProcesses.add(holder);
  await new Promise((resolve, reject) => {
    holder.stdout.once('data', resolve);
    holder.once('exit', () => reject(new Error('no network namespace: is this root, and may it make some?')));
  });
  return holder;
}

/**
 * Runs `ip` commands in the network namespace of a process. It is asynchronous, so that parallel tests are not blocked.
 */
export async function runIpInNamespace({ pid }: ChildProcess, commands: readonly string[]): Promise<void> {
  const ip = spawn('nsenter', ['-t', `${pid}`, '-n', 'ip', '-batch', '-'], {
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  ip.stdin.end(`${commands.join('\n')}\n`);
  const [errorOutput, [code]] = await Promise.all([text(ip.stderr), once(ip, 'close')]);
  if (code !== 0) throw new Error(`ip ${commands.join('; ')}: ${errorOutput}`);
}

/** Runs `ip` commands in the network namespace of a process, and blocks until they have finished. */
export function runIpInNamespaceSync({ pid }: ChildProcess, commands: readonly string[]): void {
  execFileSync('nsenter', ['-t', `${pid}`, '-n', 'ip', '-batch', '-'], { input: `${commands.join('\n')}\n` });
}

export function closeNamespace(holder: ChildProcess): void {
  holder.kill('SIGKILL');
  namespaceProcesses.delete(holder);
}
