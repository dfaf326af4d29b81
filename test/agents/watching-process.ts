import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns the PID of the watcher.py process that uses this state directory (HA_RSCTMP), or undefined if none is
 * running.
 */
export function findWatcherPid(stateFolder: string): number | undefined {
  const pid = /^(\d+) /.exec(readFileOrEmpty(join(stateFolder, 'kp2pcm/heartbeat')))?.[1];
  return pid !== undefined && isWatcherProcess(pid, stateFolder) ? Number(pid) : undefined;
}

export function isWatcherProcess(pid: string, stateFolder: string): boolean {
  return readFileOrEmpty(`/proc/${pid}/cmdline`).includes(`watcher.py\0run\0${stateFolder}\0`);
}

/** Kills the watcher.py process and its child processes. */
export function killWatcherProcessGroup(stateFolder: string): void {
  const pid = findWatcherPid(stateFolder);
  if (pid !== undefined) process.kill(-pid, 'SIGKILL');
}

export function readFileOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
