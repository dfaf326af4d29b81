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

/** Tells a watcher from a child that it has just forked, which has the same command line until it runs its program. */
export function isSessionLeader(pid: string): boolean {
  return /\) \S \d+ \d+ (\d+) /.exec(readFileOrEmpty(`/proc/${pid}/stat`))?.[1] === pid;
}

/** Kills the watcher.py process and its child processes. */
export function killWatcherProcessGroup(stateFolder: string): void {
  const pid = findWatcherPid(stateFolder);
  if (pid !== undefined) process.kill(-pid, 'SIGKILL');
}

/** True if the process exists and is not a zombie. An exited process stays in /proc until its parent reaps it. */
export function isAlive(pid: string): boolean {
  return /\) [^ZX] /.test(readFileOrEmpty(`/proc/${pid}/stat`));
}

/** True if the process is waiting for an event or a timer. */
export function isSleeping(pid: string): boolean {
  return readFileOrEmpty(`/proc/${pid}/stat`).includes(') S ');
}

/** Returns how often a process has waited for an event or a timer so far, or 0 if it does not exist. */
export function countSleeps(pid: string): number {
  return Number(/^voluntary_ctxt_switches:\s*(\d+)/m.exec(readFileOrEmpty(`/proc/${pid}/status`))?.[1] ?? 0);
}

export function readFileOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
