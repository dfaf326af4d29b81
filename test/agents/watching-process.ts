import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns the PID of the watcher.py process that uses this state directory (HA_RSCTMP), or undefined if none is
 * running.
 */
export function findWatcher(stateFolder: string): number | undefined {
  const pid = /^(\d+) /.exec(readOrEmpty(join(stateFolder, 'kp2pcm/heartbeat')))?.[1];
  return pid !== undefined && isWatcher(pid, stateFolder) ? Number(pid) : undefined;
}

export function isWatcher(pid: string, stateFolder: string): boolean {
  return readOrEmpty(`/proc/${pid}/cmdline`).includes(`watcher.py\0run\0${stateFolder}\0`);
}

/** Kills the watcher.py process and its child processes. */
export function endWatcher(stateFolder: string): void {
  const pid = findWatcher(stateFolder);
  if (pid !== undefined) process.kill(-pid, 'SIGKILL');
}

export function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
