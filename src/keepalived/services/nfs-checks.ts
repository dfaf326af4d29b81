import { getProgramName, isMessageCommand, type ScriptRun } from '../scripts/script-run.ts';
import { listServiceNamesOfResourceAgent } from './service-idioms.ts';

const serverName = new RegExp(
  String.raw`^(?:rpc\.)?(?:${listServiceNamesOfResourceAgent('nfsserver').join('|')})(?:\.service)?$`,
);
const localHost = /(?:^|[ /])(?:localhost|127\.0\.0\.1|::1)\b/;

/** True if a script tests or controls the NFS server of its own node. A test of a client's mount does not count. */
export function usesLocalNfsServer({ commands }: ScriptRun): boolean {
  return commands.some(({ words, inputs, isRemote }) => {
    if (isRemote || isMessageCommand(words)) return false;
    const [program, line] = [getProgramName(words), words.join(' ')];
    if (
      program === 'exportfs' ||
      /\/proc\/(?:fs|net\/rpc)\/nfsd|\/init\.d\/nfs(?:-kernel-server|server)? /.test(line)
    )
      return true;
    if (program === 'showmount')
      return localHost.test(line) || words.slice(1).every((word) => word.startsWith('-'));
    const sources = [words, ...inputs].map(getProgramName).join(' ');
    const asksThisNode =
      localHost.test(line) ||
      /\b(?:ps|pgrep|pidof|killall|systemctl|service|ss|netstat|lsof|rpcinfo)\b/.test(sources);
    return (
      asksThisNode &&
      words.some((word) => serverName.test(word.replace(/[[\]\\]/g, '')) || /\b2049\b/.test(word))
    );
  });
}

/** True if a script has a command that matches the pattern, apart from messages and commands for other hosts. */
function hasLocalCommand({ commands }: ScriptRun, pattern: RegExp): boolean {
  return commands.some(
    ({ words, isRemote }) => !isRemote && !isMessageCommand(words) && pattern.test(words.join(' ')),
  );
}

export const namesGanesha = (run: ScriptRun): boolean => hasLocalCommand(run, /ganesha/);

export const namesKernelServer = (run: ScriptRun): boolean =>
  hasLocalCommand(run, /nfs-?(?:kernel-)?server|exportfs|(?<!ganesha\.)\bnfsd\b/);

/** Ceph alone is no sign, because its block devices are disks that only one node may mount. */
export const namesClusterFilesystem = (run: ScriptRun): boolean =>
  hasLocalCommand(run, /gluster|ceph-?(?:fs|fuse|mds)/);
