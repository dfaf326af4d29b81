import { createHash } from 'node:crypto';
import { existsSync, lstatSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { libraryName } from '../../emit/output-files.ts';
import { tryReadOrUndefined } from '../if-readable.ts';
import { describeSystemError } from '../output-directory/write-output-directory.ts';
import type { CliIo } from '../session.ts';
import relaySsh from './relay_ssh.py?raw';
import type { ScriptStart } from './relay-protocol.ts';
import startScript from './start-script.sh?raw';

/** A generated script of any release, with all that it needs from the workstation. */
export interface ScriptToRun {
  /** The absolute path on the workstation, or undefined for a script that comes from a node. */
  readonly path: string | undefined;
  /** The names of the nodes, or undefined if the script learns them only when it runs. */
  readonly nodes: readonly string[] | undefined;
  readonly nodeCount: number | undefined;
  /** The name or address of the quorum device. */
  readonly device: string | undefined;
  /** True if the check.sh and rollback.sh beside the script belong to its plan. */
  readonly hasSiblings: boolean;
  readonly isPlain: boolean;
  readonly isCheck: boolean;
  /** A checksum of the script and its arguments, by which a paused run is recognised. */
  readonly command: string;
  readonly start: ScriptStart;
}

/** The scripts look for these files beside themselves. */
export const siblings = ['rollback.sh', 'check.sh', 'backup.sh', 'kp2pcm.sha256', libraryName];

/** Finds the quorum device in a full script, or in a plain migrate.sh or check.sh. */
const devicePattern =
  /^(?:quorum_device\(\) \{\s+pcs host auth |device=(?=\S+(?:$| # The quorum device)))'?([\w.:-]+)/m;

const readBytes = (path: string): string => readFileSync(path, 'latin1');

/**
 * Reads a script and the files that its options name. Returns the problem as a clause if that fails.
 * @param fromNode The script and its siblings by their names, if they are not to be read from the workstation.
 */
export function readScriptToRun(
  words: readonly string[],
  io: CliIo,
  fromNode?: ReadonlyMap<string, string>,
): ScriptToRun | string {
  const [given = '', ...options] = words;
  const path = resolve(io.cwd, given);
  const files: Record<string, string> = { 'relay_ssh.py': relaySsh, 'start-script.sh': startScript };
  const passwords: Record<number, string> = {};
  const wordsOnNode = [basename(path), ...options];
  let [reading, text] = [given, ''];
  try {
    text = fromNode?.get(basename(path)) ?? readBytes(path);
    for (const [index, option] of words.slice(0, -1).entries()) {
      reading = words[index + 1] ?? '';
      if (/^--(?:device-)?password-file$/.test(option))
        passwords[index + 1] = `${readBytes(resolve(io.cwd, reading)).slice(0, 4000).split('\n')[0]}\n`;
      if (option !== '--rollback') continue;
      files['given-rollback.sh'] = readBytes(resolve(io.cwd, reading));
      wordsOnNode[index + 1] = '../given-rollback.sh';
    }
  } catch (error) {
    return `'${reading}' cannot be read: ${describeSystemError(error)}`;
  }
  const origin = /^# (?:.*\. )?(?:Written|Made) by kp2pcm .*/m.exec(text)?.[0];
  if (
    origin === undefined ||
    !/^#!.*bash\n/.test(text) ||
    !/KP_SSH|^ssh_options=|^LIBRARY_SHA256=/m.test(text)
  )
    return `'${given}' is not a migrate.sh, check.sh, rollback.sh or backup.sh of kp2pcm`;
  for (const name of siblings) {
    const content = fromNode
      ? fromNode.get(name)
      : tryReadOrUndefined(() => readBytes(join(dirname(path), name)));
    if (content !== undefined) files[`script/${name}`] = content;
  }
  files[`script/${basename(path)}`] = text;
  const hasTerminalOutput = io.stdout.isTTY && io.stderr.isTTY;
  const terminalStreams = io.stdin.isTTY ? (hasTerminalOutput ? 3 : 1) : 0;
  return {
    path: fromNode ? undefined : path,
    nodes: readNodeNames(text),
    nodeCount: readNodeWords(text)?.length,
    device: devicePattern.exec(text)?.[1],
    hasSiblings: ['check.sh', 'rollback.sh'].every(
      (name) => readPlanId(files[`script/${name}`]) === readPlanId(text),
    ),
    isPlain: origin.includes(' with --plain,'),
    isCheck: /^.*\n(?:#\n)?# (?:Checks |Is the migration complete|check\.sh: )/.test(text),
    command: createHash('sha256')
      .update(JSON.stringify([text, options]))
      .digest('hex')
      .slice(0, 12),
    start: { files, words: wordsOnNode, passwords, variables: pickVariables(text, io), terminalStreams },
  };
}

const readPlanId = (text = '') => /^PLAN_ID=\w+/m.exec(text)?.[0];

const readNodeWords = (text: string) => /^nodes=\((.*)\)/m.exec(text)?.[1]?.trim().split(/\s+/);

/** Reads `nodes=(lb1 "$NODE2")` on the first page. A name in ASSUMED is only a placeholder. */
function readNodeNames(text: string): string[] | undefined {
  const words = readNodeWords(text);
  if (words === undefined || /^ASSUMED=\([^)]/m.test(text)) return undefined;
  const names = words.map((word) => {
    const variable = /^"\$(NODE\d+)"$/.exec(word)?.[1];
    const value = variable === undefined ? word : new RegExp(`^${variable}=(\\S+)`, 'm').exec(text)?.[1];
    return value?.replace(/^(['"])(.*)\1$/, '$2') ?? '';
  });
  return names.every((name) => /^[A-Za-z0-9][\w.-]*$/.test(name)) ? names : undefined;
}

/** Picks the settings of the scripts, and the variables from which this script takes secrets. */
function pickVariables(text: string, { env }: CliIo): Record<string, string> {
  const secrets = text.matchAll(/^ *needs_secret \S+ environment (\w+)$|^\w+=\$\(printenv (\w+) /gm);
  const names = [
    'KP_WORK_DIR',
    'KP_LOCK_FILE',
    ...[...secrets].map(([, full, plain]) => full ?? plain ?? ''),
  ];
  return Object.fromEntries(names.flatMap((name) => (env[name] === undefined ? [] : [[name, env[name]]])));
}

/**
 * Writes the rollback.sh that has come back beside the script. As on a node, a different file of that name is kept as
 * rollback.sh.1, .2 and so on. Returns a line for the user.
 */
export function storeRollbackScript({ path }: ScriptToRun, bytes: string): string {
  if (path === undefined) return '';
  const target = join(dirname(path), 'rollback.sh');
  if (tryReadOrUndefined(() => readBytes(target)) === bytes) return '';
  const unfinished = `${target}.kp2pcm-new`;
  let number = 1;
  while (lstatSync(`${target}.${number}`, { throwIfNoEntry: false })) number++;
  const kept = existsSync(target) ? `${target}.${number}` : undefined;
  try {
    rmSync(unfinished, { force: true });
    writeFileSync(unfinished, bytes, { encoding: 'latin1', mode: 0o755, flag: 'wx' });
    if (kept) renameSync(target, kept);
    renameSync(unfinished, target);
  } catch (error) {
    tryReadOrUndefined(() => rmSync(unfinished, { force: true }));
    return `Warning: ${target} cannot be written: ${describeSystemError(error)}. The nodes have a copy below /var/lib/kp2pcm.\n`;
  }
  return `Saved ${target} on this machine.${kept ? ` The former file is ${kept}.` : ''}\n`;
}
