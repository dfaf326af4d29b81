// A script is replaced only if lists cover everything that it may run. `scripts/listed-syntax.ts` has the list for the
// syntax. This file has the commands that any script may contain, and the list for checks. `storage-commands.ts` and
// `storage-conditions.ts` have the lists for notify scripts.
import { isListedWrapper } from '../scripts/listed-syntax.ts';
import {
  type AssumeFailure,
  getProgramName,
  isMessageCommand,
  type Obstacle,
  type ReadCommandLine,
  type ScriptCommand,
  type ScriptRun,
} from '../scripts/script-run.ts';
import { findObstacleWithFailures } from './decisive-failures.ts';
import { isLogging, type ScriptReads } from './script-logs.ts';

/** True for a command that may be dropped with any script, because it has no effect or only logs a message. */
export function isDispensableCommand({ words, isRemote }: ScriptCommand, reads: ScriptReads): boolean {
  // `<<` is a here-document. The command that a wrapper runs is judged on its own.
  const program = getProgramName(words);
  const hasNoEffect =
    program === 'sync' ? words.length === 1 : /^(?:true|false|dirname|basename|seq|expr|<<)$/.test(program);
  return !isRemote && (hasNoEffect || isListedWrapper(words) || isLogging(words, reads));
}

/**
 * A short pause lets one step finish before the next, which Pacemaker ensures too. A longer one delays the failover on
 * purpose, for example until the other node has released the disk.
 */
const maxPauseSeconds = 5;

const isPause = ({ words, isRemote }: ScriptCommand): boolean =>
  !isRemote && getProgramName(words) === 'sleep';

/** Returns the `sleep` commands of a run if they are short together, and none otherwise. */
export function findShortPauses(commands: readonly ScriptCommand[]): ScriptCommand[] {
  return sumPauseSeconds(commands) <= maxPauseSeconds ? commands.filter(isPause) : [];
}

/** Returns NaN if the length of a pause is not known. */
export function sumPauseSeconds(commands: readonly ScriptCommand[]): number {
  return commands
    .filter(isPause)
    .reduce(
      (sum, { words, passes }) => sum + passes * Number(/^([\d.]+)s?$/.exec(words.slice(1).join(' '))?.[1]),
      0,
    );
}

/** Describes a command that is on no list. */
export function describeUnlistedCommand({ words, at }: ScriptCommand): Obstacle {
  const isCondition = /^(?:test|\[|[ef]?grep)$/.test(getProgramName(words));
  return { reason: `it has a ${isCondition ? 'condition' : 'command'} that no resource covers`, at };
}

/** Returns what keeps a script whatever its commands are: a part that is not understood, or unlisted syntax. */
export function listObstaclesInSyntax({ doubts, unlistedSyntax }: ScriptRun): Obstacle[] {
  return [...doubts.map(({ reason, at }) => ({ reason, at })), ...unlistedSyntax];
}

/** Selects the obstacle to report, which is the first one in the script. */
export function selectFirstObstacle(obstacles: readonly Obstacle[]): Obstacle | undefined {
  const getLine = ({ at }: Obstacle) => at?.line ?? 0;
  return obstacles.toSorted((one, other) => getLine(one) - getLine(other))[0];
}

/** True for `pgrep nginx` in check_nginx.sh. Without -x, it finds the script itself, and so it always succeeds. */
export function findsOwnScript({ words, at }: ScriptCommand): boolean {
  if (
    !/^p(?:grep|kill)$/.test(getProgramName(words)) ||
    words.some((word) => /^-[a-z]*x|^--exact$/.test(word))
  )
    return false;
  // The kernel shortens the name of a process to 15 characters.
  const processName = at?.file.split('/').at(-1)?.slice(0, 15) ?? '';
  return (
    !processName.endsWith('.conf') &&
    words.slice(1).some((word) => /^[A-Za-z]/.test(word) && processName.includes(word))
  );
}

/**
 * Returns what keeps a check script, or undefined if the monitor of a service can replace it. The script is followed
 * twice, once with a running service and once with a stopped one. Both times it may only test that service and log, and
 * it must exit with the result of the test. A condition that the state of the service does not decide keeps the script.
 */
export function findObstacleInCheck(
  argv: readonly string[],
  testsService: (words: readonly string[]) => boolean,
  read: ReadCommandLine,
  reads: ScriptReads,
): Obstacle | undefined {
  const unassumed = read(argv);
  if (unassumed.doubts.length > 0) return selectFirstObstacle(listObstaclesInSyntax(unassumed));
  const follow = (isRunning: boolean, assumeFailure?: AssumeFailure): ScriptRun =>
    read(argv, {
      assumeStatus: (words) => (testsService(words) ? isRunning : isMessageCommand(words) || undefined),
      assumeFailure,
    });
  const runs = [follow(true), follow(false)];
  const isListed = (command: ScriptCommand) =>
    (!command.isRemote && testsService(command.words) && !findsOwnScript(command)) ||
    isDispensableCommand(command, reads);
  const unlisted = selectFirstObstacle(
    runs.flatMap((run) => [
      ...listObstaclesInSyntax(run),
      ...run.commands.filter((command) => !isListed(command)).map(describeUnlistedCommand),
    ]),
  );
  const hasResultOfTest = ([whileRunning, whileStopped]: readonly ScriptRun[]): boolean =>
    whileRunning?.succeeds === true && whileStopped?.succeeds === false;
  if (unlisted || hasResultOfTest(runs)) return unlisted;
  const otherResult = {
    reason: 'its exit status may differ from the result of its test',
    at: unassumed.commands.find(({ words }) => testsService(words))?.at,
  };
  return findObstacleWithFailures((assumeFailure) =>
    hasResultOfTest([follow(true, assumeFailure), follow(false, assumeFailure)]) ? undefined : otherResult,
  );
}
