// `kp2pcm run` needs the logins that `kp2pcm collect` was given. They are personal, and a collected directory is the
// same for everybody. So they are recorded in the user's state directory, in one file for each collected directory.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { factsFileName } from '../../keepalived/node-facts.ts';
import { tryReadOrUndefined } from '../if-readable.ts';
import { type CliIo, type CommandResult, failWithUsageError } from '../session.ts';

/** How to reach a collected node. */
export interface CollectedLogin {
  /** `[USER@]HOST` */
  readonly destination: string;
  /** The node's `uname -n`. */
  readonly name: string;
  /** The absolute path of the collected directory. */
  readonly directory: string;
}

/** Matches `[USER@]HOST`. Neither part can be an option of ssh, and the host is safe as the name of a directory. */
const destinationPattern = /^(?:\w[\w.@-]*@)?[A-Za-z0-9][\w.:-]*$/;

const isDestination = (word: string): boolean => destinationPattern.test(word) && !/^[^:]*:[^:]*$/.test(word);

export const getHostOfDestination = (destination: string): string => destination.replace(/.*@/, '');

export const getShortHostName = (name: string): string => name.replace(/\..*/, '');

/** Returns an error if a word is not `[USER@]HOST`, or if a host is given twice. */
export function checkDestinations(words: readonly string[]): CommandResult | undefined {
  const invalid = words.find((word) => !isDestination(word));
  if (invalid !== undefined)
    return failWithUsageError(commandLineFindings.wrongUse, {
      summary: `'${invalid}' is not a host`,
      help: 'write HOST or USER@HOST; set a port or a key in ~/.ssh/config, or with KP_SSH="ssh -p 2222"',
    });
  const hosts = words.map(getHostOfDestination);
  const repeated = words.find((word, index) => hosts.indexOf(getHostOfDestination(word)) < index);
  if (repeated === undefined) return undefined;
  return failWithUsageError(commandLineFindings.wrongUse, {
    summary: `the host '${repeated}' is given twice`,
  });
}

function getRecordDirectory({ env }: CliIo): string | undefined {
  const state = env['XDG_STATE_HOME'] || (env['HOME'] && join(env['HOME'], '.local/state'));
  return state ? join(state, 'kp2pcm/logins') : undefined;
}

/** A failure is ignored, because the collected files are complete without the record, and `run` accepts --login. */
export function recordLogin(login: CollectedLogin, io: CliIo): void {
  const records = getRecordDirectory(io);
  if (records === undefined) return;
  const path = join(records, createHash('sha256').update(login.directory).digest('hex').slice(0, 16));
  tryReadOrUndefined(() => {
    mkdirSync(records, { recursive: true, mode: 0o700 });
    writeFileSync(`${path}.new`, `${JSON.stringify({ ...login, workingDirectory: io.cwd })}\n`);
    renameSync(`${path}.new`, `${path}.json`);
  });
}

const listPaths = (directory: string): string[] =>
  (tryReadOrUndefined(() => readdirSync(directory)) ?? []).sort().map((name) => join(directory, name));

const readJsonObject = (path: string): Record<string, unknown> =>
  tryReadOrUndefined(() => JSON.parse(readFileSync(path, 'utf8'))) ?? {};

function toLogin({ destination, name, directory }: Record<string, unknown>): CollectedLogin | [] {
  if (typeof destination !== 'string' || typeof name !== 'string' || typeof directory !== 'string') return [];
  return isDestination(destination) && existsSync(directory) ? { destination, name, directory } : [];
}

/**
 * Lists the logins that can belong to a script. Another site may have nodes with the same names, so a record counts only
 * if collect ran in the working directory or above the script. A collected directory near the script that has no record
 * still tells the host, because it is named after it.
 */
export function listCollectedLogins(script: string, io: CliIo): CollectedLogin[] {
  const places = [io.cwd, dirname(script), dirname(dirname(script))];
  const nearby = [...new Set(places)].flatMap(listPaths);
  const records = getRecordDirectory(io);
  const recorded = (records === undefined ? [] : listPaths(records))
    .map(readJsonObject)
    .filter(
      ({ workingDirectory, directory }) =>
        workingDirectory === io.cwd ||
        script.startsWith(`${workingDirectory}${sep}`) ||
        nearby.includes(String(directory)),
    )
    .flatMap(toLogin);
  const unrecorded = nearby
    .filter((directory) => !recorded.some((login) => login.directory === directory))
    .flatMap((directory) => {
      const { name } = readJsonObject(join(directory, factsFileName));
      return toLogin({ destination: basename(directory), name, directory });
    });
  return [...recorded, ...unrecorded];
}

/** Returns the different logins of a node whose directories are nearest to the script. Usually that is one. */
export function findNearestLogins(
  node: string,
  script: string,
  logins: readonly CollectedLogin[],
): CollectedLogin[] {
  const countSharedDirectories = ({ directory }: CollectedLogin): number =>
    [...directory.split(sep), undefined].findIndex((part, index) => part !== script.split(sep)[index]);
  const matching = logins.filter(({ name, directory }) =>
    [name, getShortHostName(name), basename(directory)].includes(node),
  );
  const most = Math.max(...matching.map(countSharedDirectories));
  const nearest = matching.filter((login) => countSharedDirectories(login) === most);
  return [...new Map(nearest.map((login) => [login.destination, login])).values()];
}
