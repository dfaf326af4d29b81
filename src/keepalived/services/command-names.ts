import type { NamedCommand } from '../node-configuration.ts';
import { isRedirection, type ScriptCommand } from '../scripts/script-run.ts';

/** The number of words after these programs that say what they do. They are no secrets, as other arguments may be. */
const subcommandCounts: readonly (readonly [RegExp, number])[] = [
  [/^(?:systemctl|service|supervisorctl|ip)$/, 2],
  [/^(?:docker|podman|kubectl|drbdadm)$/, 1],
];

/** Names a command for a message, such as `docker compose`. */
export function nameCommand({ words, at, isRemote }: ScriptCommand): NamedCommand {
  const [first = '', ...args] = words;
  const program = first.slice(first.lastIndexOf('/') + 1);
  // Any other file may configure something, or tell another program the state of the node.
  const logFile = first === '>>' || args.includes('-a') ? /^-a$|\blogs?\b/ : /\.log$/;
  const isLog = /^(?:>>?|tee)$/.test(program) && !isRemote && args.every((word) => logFile.test(word));
  if (isRedirection(words)) {
    const file = /^\/[\w./-]{1,100}$/.test(args[0] ?? '') ? args[0] : 'a file';
    return { name: `${first.startsWith('>') ? 'a write to' : 'a read of'} ${file}`, at, isLog };
  }
  if (isLog) return { name: program, at, isLog };
  if (!/^\w[\w.+-]{0,40}$/.test(program)) return { name: 'a command', at };
  if (program === 'test') return { name: 'a condition', at };
  const [, count = 0] = subcommandCounts.find(([pattern]) => pattern.test(program)) ?? [];
  const end = [...args.slice(0, count), ''].findIndex((word) => !/^[a-z][\w.@-]{0,40}$/.test(word));
  return { name: [program, ...args.slice(0, end), ...(isRemote ? ['on another host'] : [])].join(' '), at };
}
