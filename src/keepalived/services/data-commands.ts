import type { DataScript } from '../node-configuration.ts';
import {
  getProgramName,
  isMessageCommand,
  isRedirection,
  type ReadCommandLine,
  type ScriptCommand,
  type ScriptRun,
} from '../scripts/script-run.ts';
import type { CalledScript } from './script-calls.ts';
import { classifyStorageCommand } from './storage-commands.ts';

type Promotion = Pick<DataScript, 'target' | 'isCertain' | 'at' | 'mount'>;

/** Finds the scripts that mount a file system, or promote DRBD or a database. */
export function findScriptsThatMoveData(
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
): DataScript[] {
  return scripts.flatMap(({ commandLines, ...script }) =>
    commandLines
      .flatMap((argv) => findPromotions(read(argv)))
      .map((promotion) => ({ ...script, ...promotion })),
  );
}

/** The commands and statements that make a standby copy writable. Each pattern is applied to one command. */
const promotionPatterns: readonly (readonly [DataScript['target'], RegExp])[] = [
  ['DRBD', /\bdrbd(?:adm|setup)\b.{0,80}\sprimary\b/],
  [
    'PostgreSQL',
    /\bpg_ctl(?:cluster)?\b.{0,200}\spromote\b|\bpg_promote ?\(|\brepmgr\b.{0,200}\sstandby (?:promote|switchover)\b|\bpatronictl\b.{0,200}\s(?:failover|switchover)\b|\bpcp_promote_node\b/i,
  ],
  [
    'MySQL or MariaDB',
    /\bread_only ?= ?['"]?(?:0|off|false)\b|\breset (?:slave|replica) all\b|\bmasterha_master_switch\b|\bgroup_replication_set_as_primary\b/i,
  ],
  ['Redis', /\b(?:slaveof|replicaof) no one\b|\b(?:cluster|sentinel) failover\b/i],
];

/** `STOP SLAVE` promotes a replica, unless the script goes on to replicate from another server. */
const [replicationStop, replicationStart] = [
  /\bstop[ -](?:slave|replica)\b/i,
  /\bstart[ -](?:slave|replica)\b/i,
];

/** PostgreSQL up to version 15 promotes itself when its trigger file appears. The name of that file is free. */
const triggerFile = /^(?:touch|>) (?=.*(?:trigger|promote))(?=.*(?:pg|postgres))/i;

function findPromotions({ commands, doubts, files }: ScriptRun): Promotion[] {
  const described = commands.map((command) => ({ command, text: describeCommand(command) }));
  const resumesReplication = described.some(({ text }) => replicationStart.test(text));
  const found = described.flatMap(({ command, text }): Promotion[] => {
    const { at, isCertain } = command;
    const mounts = classifyStorageCommand(command).filter((storage) => storage.kind === 'mount');
    const targets = promotionPatterns.flatMap(([target, pattern]) => (pattern.test(text) ? [target] : []));
    if (replicationStop.test(text) && !resumesReplication) targets.push('MySQL or MariaDB');
    return [
      ...mounts.map((mount) => ({ target: 'disk' as const, isCertain, at, mount })),
      ...targets.map((target) => ({ target, isCertain, at })),
      ...(triggerFile.test(command.words.join(' ').slice(0, 256)) && !/\.log$/.test(command.words[1] ?? '')
        ? [{ target: 'PostgreSQL' as const, isCertain: false, at }]
        : []),
    ];
  });
  // In a script that is not understood, the text of such a command is enough for a possibility.
  const lines = doubts.length === 0 ? [] : files.flatMap(({ text }) => text.split('\n'));
  const code = lines.filter((line) => !line.trimStart().startsWith('#')).map((line) => line.slice(0, 1024));
  const possible = promotionPatterns.filter(([, pattern]) => code.some((line) => pattern.test(line)));
  return [...found, ...possible.map(([target]) => ({ target, isCertain: false }))];
}

/** Returns a command as one line. A database client also gets the statements that it reads from its input. */
function describeCommand({ words, inputs }: ScriptCommand): string {
  if (
    isMessageCommand(words) ||
    isRedirection(words) ||
    /^(?:[ef]?grep|mailx?|test)$/.test(getProgramName(words))
  )
    return '';
  const isClient = words.some((word) => /(?:^|\/)(?:mysql|mariadb|psql|(?:redis|valkey)-cli|nc)$/.test(word));
  return [words, ...(isClient ? inputs : [])].flat().join(' ').replace(/\s+/g, ' ');
}
