import type { DataScript } from '../node-configuration.ts';
import type { RunningServer } from '../node-facts.ts';
import {
  getProgramName,
  isMessageCommand,
  isRedirection,
  type ReadCommandLine,
  type ReadScript,
  type ScriptCommand,
  type ScriptRun,
  unknownText,
} from '../scripts/script-run.ts';
import { findWrappedCommand } from '../scripts/wrapper-programs.ts';
import type { CalledScript } from './script-calls.ts';
import { findCheckOfCollectedUnit, findCommandAboutServerUnit } from './server-units.ts';
import { parseServiceStartsAndStops } from './service-idioms.ts';
import { classifyStorageCommand } from './storage-commands.ts';

type Promotion = Pick<DataScript, 'target' | 'isCertain' | 'at' | 'words' | 'mount' | 'unitsOnDisk'>;

/** Finds the scripts that mount a file system, or promote DRBD or a database. */
export function findScriptsThatMoveData(
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
  readScript: ReadScript,
): DataScript[] {
  return scripts.flatMap(({ commandLines, ...script }) => {
    const runs = commandLines.map((argv) => read(argv));
    // The first command line of a generic `notify` script is the one for MASTER.
    const [onMaster] = script.notify?.event === 'master' || script.notify?.event === 'any' ? runs : [];
    const promotions = [
      ...[...new Set(runs)].flatMap((run) => findPromotions(run, readScript)),
      ...(onMaster ? findHiddenPromotions(onMaster, readScript) : []),
    ];
    return promotions.map((promotion) => ({ ...script, ...promotion }));
  });
}

/** Finds the scripts that make DRBD or a database a replica, or that stop or start a database server. */
export function findScriptsThatDemote(
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
  readScript: ReadScript,
): DataScript[] {
  return scripts.flatMap(({ commandLines, ...script }) =>
    [...new Set(commandLines.map((argv) => read(argv)))]
      .flatMap(({ commands }) => commands)
      .flatMap((command) => {
        const text = describeCommand(command, readScript);
        const { isCertain, at } = command;
        const unit = findCommandAboutServerUnit(command.words);
        return [
          ...demotionPatterns.flatMap(([target, pattern]) => (pattern.test(text) ? target : [])),
          ...(unit && !unit.onlyAsks ? [unit.target] : []),
        ].map((target) => ({ ...script, target, isCertain, at }));
      }),
  );
}

export function findChecksOfServerUnits(
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
  servers: readonly RunningServer[],
): DataScript[] {
  return scripts.flatMap(({ commandLines: [argv = []], ...script }) =>
    (script.check === undefined ? [] : read(argv).commands).flatMap(({ words, isRemote, isCertain, at }) => {
      if (isRemote) return [];
      const collected = findCheckOfCollectedUnit(words, servers);
      if (collected) return [{ ...script, ...collected, isCertain, at }];
      const unit = findCommandAboutServerUnit(words);
      return unit?.onlyAsks ? [{ ...script, target: unit.target, isCertain, at }] : [];
    }),
  );
}

const demotionPatterns: readonly (readonly [DataScript['target'], RegExp])[] = [
  ['DRBD', /\bdrbd(?:adm|setup)\b.{0,80}\s(?:secondary|down|disconnect|invalidate)\b/],
  ['PostgreSQL', /\bpg_ctl(?:cluster)?\b.{0,200}\s(?:stop|start|restart)\b|\bpg_(?:rewind|basebackup)\b/],
  ['MySQL or MariaDB', /\bread_only ?= ?['"]?(?:1|on|true)\b|\bchange (?:master|replication source) to\b/i],
  ['Redis', /\b(?:slaveof|replicaof) (?!no one\b)\S/i],
];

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

/** `STOP SLAVE` may promote a replica, unless the script goes on to replicate from another server. */
const [replicationStop, replicationStart] = [
  /\bstop[ -](?:all )?(?:slave|replica)s?\b/i,
  /\bstart[ -](?:all )?(?:slave|replica)s?\b/i,
];

/** These statements end the replication. They begin a promotion, but also a change to another primary. */
const replicationEnd = new RegExp(`${replicationStop.source}|\\breset (?:slave|replica) all\\b`, 'gi');

/** Matches a statement that makes MySQL read-only, or names its primary. An empty host name does the opposite. */
const replicaSetting = /\bread_only ?= ?['"]?(?:1|on|true)\b|\b(?:master|source)_host ?= ?['"][^'" ]/i;

interface DescribedCommand {
  readonly command: ScriptCommand;
  readonly text: string;
}

/**
 * Removes the statements that end the replication of a server, if the script goes on to make that server a replica. If
 * the script only may go on to do so, they only may promote.
 */
function omitPreparationsOfReplica(described: readonly DescribedCommand[]): DescribedCommand[] {
  // Two commands reach the same server if they differ only in their statements.
  const identifyServer = ({ words }: ScriptCommand): string =>
    words.filter((word) => !/\s/.test(word)).join(' ');
  const lastSettings = new Map(
    described.flatMap(({ command, text }, index) =>
      !command.isRemote && replicaSetting.test(text)
        ? [[identifyServer(command), { index, isCertain: command.isCertain }] as const]
        : [],
    ),
  );
  return described.flatMap(({ command, text }, index) => {
    const setting = command.isRemote ? undefined : lastSettings.get(identifyServer(command));
    if (!setting || setting.index < index) return { command, text };
    const rest = { command, text: text.replace(replicationEnd, '') };
    const isPreparation = setting.isCertain || setting.index === index || rest.text === text;
    return isPreparation ? rest : [rest, { command: { ...command, isCertain: false }, text }];
  });
}

/** The limit keeps the work linear in the length of a script. */
const maxUnitsOnDisk = 20;

function findPromotions({ commands, doubts, files }: ScriptRun, readScript: ReadScript): Promotion[] {
  const described = omitPreparationsOfReplica(
    commands.map((command) => ({ command, text: describeCommand(command, readScript) })),
  );
  const resumesReplication = described.some(({ text }) => replicationStart.test(text));
  const starts = described
    .flatMap(({ command: { words, isRemote } }, index) =>
      parseServiceStartsAndStops(isRemote ? [] : words).flatMap(({ verb, unit }) =>
        verb === 'start' ? [{ index, unit }] : [],
      ),
    )
    .slice(0, maxUnitsOnDisk);
  const found = described.flatMap(({ command, text }, index): Promotion[] => {
    const { at, isCertain } = command;
    const mounts = classifyStorageCommand(command).filter((storage) => storage.kind === 'mount');
    const targets = promotionPatterns.flatMap(([target, pattern]) => (pattern.test(text) ? [target] : []));
    return [
      ...mounts.map((mount) => {
        const unitsOnDisk = starts.flatMap((start) => (start.index > index ? start.unit : []));
        return { target: 'disk' as const, isCertain, at, mount, unitsOnDisk };
      }),
      ...targets.map((target) => ({ target, isCertain, at, words: command.words })),
      ...(replicationStop.test(text) && !resumesReplication
        ? [{ target: 'MySQL or MariaDB' as const, isCertain: false, at }]
        : []),
    ];
  });
  // In `su postgres -c 'pg_ctl promote'`, both su and pg_ctl are commands, but there is only one promotion.
  const isWrapper = ({ words }: Promotion): boolean => findWrappedCommand(words ?? []) !== undefined;
  const identify = ({ target, at }: Promotion): string => `${target} ${at?.file} ${at?.line}`;
  const direct = new Set(found.filter((one) => one.words && !isWrapper(one)).map(identify));
  const distinct = found.filter((one) => !(isWrapper(one) && direct.has(identify(one))));
  return doubts.length === 0 ? distinct : [...distinct, ...findPromotionsInText(files, commands)];
}

/**
 * Matches a call of mount in any language: mount with something like an argument, or a search for its path as in
 * `$(which mount)`.
 */
const mountInText =
  /(?<![\w.$-])mount(?:\.\w+)?(?: {1,8}["']?(?:[-/$%{]|(?:UUID|LABEL)=)| ?["'] ?[,+])|\b(?:which|command -v|type -[pP])\W{1,3}mount\b|\b(?:zpool import|zfs mount) /;

const messageLine = /^\s*(?:echo|printf?|log\w*|raise|die)\b[^;&|]*$/;

/** In a script that is not understood, the text of a command that mounts or promotes is enough for a possibility. */
function findPromotionsInText(files: ScriptRun['files'], commands: ScriptRun['commands']): Promotion[] {
  // A mount that the reader has followed is reported with its details. It may be a network file system, for example.
  const followedMounts = new Set(
    commands.flatMap(({ words, at }) =>
      /^mount\b/.test(getProgramName(words)) ? `${at?.file}:${at?.line}` : [],
    ),
  );
  const lines = files.flatMap(({ name, text }) =>
    text.split('\n').flatMap((line, index) =>
      line.trimStart().startsWith('#')
        ? []
        : {
            place: `${name}:${index + 1}`,
            // A list of arguments, such as ["drbdadm", "primary"], becomes one command line.
            code: line.slice(0, 1024).replace(/["'], ?["']/g, ' '),
          },
    ),
  );
  const targets = promotionPatterns.flatMap(([target, pattern]) =>
    lines.some(({ code }) => pattern.test(code)) ? [target] : [],
  );
  if (
    lines.some(
      ({ place, code }) => mountInText.test(code) && !messageLine.test(code) && !followedMounts.has(place),
    )
  )
    targets.push('disk');
  return targets.map((target) => ({ target, isCertain: false }));
}

/**
 * Finds the commands of a script for MASTER that may promote a database, although their text does not say so. These are
 * statements that kp2pcm cannot see, and files that may be signals for PostgreSQL.
 */
function findHiddenPromotions({ commands, files }: ScriptRun, readScript: ReadScript): Promotion[] {
  const namesPostgres = files.some(({ text }) => postgres.test(text));
  return commands.flatMap((command): Promotion[] => {
    const { words, at } = command;
    const hasUnknownStatements =
      words.some(
        (word, index) =>
          word === unknownText && /^(?:-[ec]|--execute|--command)$/.test(words[index - 1] ?? ''),
      ) ||
      listStatementFiles(command).some((path) => readStatements(path, command, readScript) === undefined);
    const database = hasUnknownStatements ? findDatabaseOfClient(words) : undefined;
    const target = isSignalForPostgres(words, namesPostgres) ? 'PostgreSQL' : database;
    return target ? [{ target, isCertain: false, at }] : [];
  });
}

const postgres = /postgres|pgsql|pgdata|\bpsql\b|(?<![a-z])pg(?![a-z])/i;

/**
 * PostgreSQL up to version 15 promotes itself when its trigger file appears, and the name of that file is free. Without
 * standby.signal or recovery.conf, every version starts as a primary.
 */
function isSignalForPostgres(words: readonly string[], namesPostgres: boolean): boolean {
  const program = getProgramName(words);
  const paths = words.slice(1).filter((word) => !word.startsWith('-') && !/\.(?:log|lock|pid)$/.test(word));
  if (/^(?:rm|mv)$/.test(program))
    return paths.some((path) => /(?:standby\.signal|recovery\.conf)$/.test(path));
  if (program !== 'touch' && program !== '>') return false;
  return paths.some(
    (path) =>
      /trigger/i.test(path) ||
      ((namesPostgres || postgres.test(path)) && (program === 'touch' || /promote|failover/i.test(path))),
  );
}

const clients: readonly (readonly [DataScript['target'], RegExp])[] = [
  ['PostgreSQL', /(?:^|\/)psql$/],
  ['MySQL or MariaDB', /(?:^|\/)(?:mysql|mariadb)$/],
  ['Redis', /(?:^|\/)(?:redis|valkey)-cli$/],
];

/** Returns the database whose client a command runs, itself or in a container. */
function findDatabaseOfClient(words: readonly string[]): DataScript['target'] | undefined {
  const programs = /^(?:docker|podman|kubectl)$/.test(getProgramName(words)) ? words : words.slice(0, 1);
  return clients.find(([, client]) => programs.some((word) => client.test(word)))?.[0];
}

/** Returns the files from which a database client takes statements: its input, `psql -f`, `source` or `\i`. */
function listStatementFiles({ words, inputs }: ScriptCommand): string[] {
  const database = findDatabaseOfClient(words);
  if (!database) return [];
  const piped = inputs.flatMap((input) =>
    /^(?:<|cat)$/.test(getProgramName(input)) ? input.slice(1).filter((word) => !word.startsWith('-')) : [],
  );
  const option =
    database === 'PostgreSQL'
      ? /(?:^|\s)(?:-[A-Za-z]*f ?|--file[= ]|\\i )([^\s;]+)/g
      : /(?:^|[\s;])(?:source|\\\.) ([^\s;]+)/gi;
  const named = [...[words, ...inputs].flat().join(' ').matchAll(option)].map(([, path = '']) => path);
  return [...piped, ...named];
}

/** Returns the text of a file with statements, without comment lines, or undefined if kp2pcm cannot see all of it. */
function readStatements(
  path: string,
  { isRemote }: ScriptCommand,
  readScript: ReadScript,
): string | undefined {
  if (!path.startsWith('/') || isRemote) return undefined;
  const file = readScript(path);
  if (!file || !('text' in file) || file.text.length > maxStatementsLength) return undefined;
  return file.text.replace(/^[ \t]*(?:--|#).*/gm, '');
}

/** A promotion takes a few statements. The limit keeps the work small if a script passes a file many times. */
const maxStatementsLength = 4096;

/** Returns a command as one line. A database client also gets the statements that it reads from its input or a file. */
function describeCommand(command: ScriptCommand, readScript: ReadScript): string {
  const { words, inputs } = command;
  if (
    isMessageCommand(words) ||
    isRedirection(words) ||
    /^(?:[ef]?grep|mailx?|test)$/.test(getProgramName(words))
  )
    return '';
  const readsStatements = findDatabaseOfClient(words) !== undefined || getProgramName(words) === 'nc';
  const fromFiles = listStatementFiles(command).flatMap(
    (path) => readStatements(path, command, readScript) ?? [],
  );
  return [words, ...(readsStatements ? inputs : []), fromFiles].flat().join(' ').replace(/\s+/g, ' ');
}
