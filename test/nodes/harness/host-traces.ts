import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { getHarnessFilePath } from '../../../src/cli/nodes/installed-programs.ts';

export const noTraces = { files: [], mounts: [], processes: [], groups: [] };

function readProcessCommandLine(process: string): string {
  try {
    return readFileSync(`/proc/${process}/cmdline`, 'utf8');
  } catch {
    // Return no command line, because this /proc entry is not a process, or the process has just exited.
    return '';
  }
}

/** Lists the files, mounts, processes and cgroups on the host that contain the name of the test cluster. */
export function listClusterTracesOnHost(clusterName: string) {
  const filterByClusterName = (lines: readonly string[]) =>
    lines.filter((line) => line.includes(clusterName));
  // Mount cgroup v2 on /mnt in a private namespace, because the host's /sys/fs/cgroup may be a different hierarchy.
  const groups = '"$0" /mnt && find /mnt -type d';
  return {
    files: filterByClusterName([...readdirSync('/run'), ...readdirSync('/tmp')]),
    mounts: filterByClusterName(readFileSync('/proc/self/mounts', 'utf8').split('\n')),
    processes: filterByClusterName(readdirSync('/proc').map(readProcessCommandLine)),
    groups: filterByClusterName(
      execFileSync('unshare', ['--mount', 'bash', '-c', groups, getHarnessFilePath('mount-cgroups.sh')], {
        encoding: 'utf8',
      }).split('\n'),
    ),
  };
}
