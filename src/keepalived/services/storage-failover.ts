// A notify script may ask whether a path exists or is mounted. What matters is the direction of the question:
// `[ -b DISK ] && mount` does what a resource does, and `[ ! -b DISK ] && mount` never mounts. So the script is followed
// once more through a normal failover, in which the disks exist and each step succeeds. It must then be certain to take
// every step, whatever becomes of its other commands.
import type { StorageCommand } from '../node-configuration.ts';
import {
  type AssumeFailure,
  getProgramName,
  type Obstacle,
  type ReadCommandLine,
  type ScriptCommand,
} from '../scripts/script-run.ts';
import { findObstacleWithFailures } from './decisive-failures.ts';
import { listWrittenFiles } from './local-commands.ts';
import { parseRoleCommand } from './role-commands.ts';
import { evaluateTestOfOutput, parseTestOfPath, type TestOfPath } from './storage-conditions.ts';
import { describeChange } from './storage-roles.ts';

type Words = readonly string[];
type Classify = (command: Pick<ScriptCommand, 'words' | 'inputs'>) => readonly StorageCommand[];

/**
 * Returns what keeps a notify script from taking each of its steps in a normal failover, or undefined if it takes all.
 * @param isMaster True if the command line is for the node that takes over, and false for the node that gives up.
 */
export function findObstacleInNormalFailover(
  argv: Words,
  isMaster: boolean,
  read: ReadCommandLine,
  classify: Classify,
): Obstacle | undefined {
  const isStep = (words: Words): boolean =>
    classify({ words, inputs: [] }).some((command) => describeChange(command).activates !== undefined);
  // If the wrapper or the log of a step fails, that step has failed. The start of a resource can fail too.
  return findObstacleWithFailures((assumeFailure) =>
    followFailover(
      argv,
      isMaster,
      read,
      classify,
      (at, commands) => !commands.some(isStep) && assumeFailure(at, commands),
    ),
  );
}

function followFailover(
  argv: Words,
  isMaster: boolean,
  read: ReadCommandLine,
  classify: Classify,
  assumeFailure: AssumeFailure,
): Obstacle | undefined {
  const { commands } = read(argv);
  const node = new NodeInFailover(isMaster, commands.flatMap(classify));
  const normal = read(argv, {
    assumeStatus: (words, inputs) => node.run(words, inputs, classify({ words, inputs })),
    assumeTest: (words, inputs) => node.answer(words, inputs),
    assumeFailure,
  });
  const isCondition = (command: ScriptCommand) => classify(command).some(isQuestion);
  const at = commands.find(isCondition)?.at;
  if (node.hasOpenQuestion || normal.doubts.length > 0)
    return { reason: 'it has a condition whose result in a failover is not known', at };
  const listChanges = (command: ScriptCommand): string[] =>
    classify(command)
      .map(describeChange)
      .flatMap(({ activates, names }) => (activates === isMaster ? names : []));
  const taken = new Set(normal.commands.filter(({ isCertain }) => isCertain).flatMap(listChanges));
  const skipped = commands.find((command) => listChanges(command).some((name) => !taken.has(name)));
  return skipped && { reason: 'it skips a step in a normal failover', at: at ?? skipped.at };
}

const isQuestion = (command: StorageCommand): boolean =>
  command.kind === 'test' || (command.kind === 'role' && command.activates === undefined);
const isDevice = (path: string): boolean => path.startsWith('/dev/');
const trimSlash = (path: string): string => path.replace(/\/+$/, '');

/** The mounts and the role of one node while its notify script runs. Undefined stands for a result that is not known. */
class NodeInFailover {
  hasOpenQuestion = false;
  private readonly mounts = new Map<string, boolean>();
  /** After `mount /data`, any device may be mounted, because the command does not name it. */
  private readonly uncertainKinds = new Set<'device' | 'directory'>();
  private readonly answers = new Map<string, boolean | undefined>();
  private readonly mountPoints: ReadonlySet<string>;
  private readonly wasMounted: boolean;
  private isPrimary: boolean;

  constructor(isMaster: boolean, commands: readonly StorageCommand[]) {
    this.wasMounted = !isMaster;
    this.isPrimary = !isMaster;
    this.mountPoints = new Set(commands.flatMap(listMountedPaths).filter((path) => !isDevice(path)));
  }

  /** Applies a program to the mounts, and returns whether it succeeds. */
  run(words: Words, inputs: readonly Words[], commands: readonly StorageCommand[]): boolean | undefined {
    const program = getProgramName(words);
    if (commands.some(isQuestion) || /^(?:test|\[)$/.test(program)) return this.answer(words, inputs);
    if (program === 'false') return false;
    if (listWrittenFiles(words).length > 0) return undefined;
    const results = commands.map((command) => {
      const { activates } = describeChange(command);
      if (command.kind === 'role') this.isPrimary = activates === true;
      if (command.kind !== 'mount' && command.kind !== 'unmount') return true;
      const paths = listMountedPaths(command);
      const before = this.isMounted(paths.at(-1) ?? '');
      for (const path of paths) this.mounts.set(path, activates === true);
      if (!paths.some(isDevice)) this.uncertainKinds.add('device');
      if (paths.every(isDevice)) this.uncertainKinds.add('directory');
      return before === undefined ? undefined : before !== activates;
    });
    return results.includes(undefined) ? undefined : !results.includes(false);
  }

  /** Returns the result of a condition. */
  answer(words: Words, inputs: readonly Words[]): boolean | undefined {
    // The only question about a role asks for standby.signal, which PostgreSQL has while it is a standby.
    if (parseRoleCommand(words)) return this.isPrimary === words.includes('!');
    const question = parseTestOfPath(words, inputs);
    const answer = question
      ? this.answerQuestion(question)
      : evaluateTestOfOutput(words, inputs, (input) => this.answers.get(input.join(' ')));
    this.answers.set(words.join(' '), answer);
    this.hasOpenQuestion ||= answer === undefined;
    return answer;
  }

  private answerQuestion({ target, asks, isNegated }: TestOfPath): boolean | undefined {
    const path = trimSlash(target);
    const isOfOtherKind = asks === (isDevice(path) ? 'directory' : 'block device');
    if (isOfOtherKind || (asks === 'mount point' && isDevice(path))) return isNegated;
    const holds = asks === 'mount' || asks === 'mount point' ? this.isMounted(path) : this.exists(path);
    return holds === undefined ? undefined : holds !== isNegated;
  }

  private isMounted(path: string): boolean | undefined {
    const isUncertain = this.uncertainKinds.has(isDevice(path) ? 'device' : 'directory');
    return this.mounts.get(path) ?? (isUncertain ? undefined : this.wasMounted);
  }

  /** A directory on a disk, such as an export, is certain to exist only while that disk is mounted. */
  private exists(path: string): boolean | undefined {
    const disks = [...this.mountPoints].filter((mountPoint) => path.startsWith(`${mountPoint}/`));
    return disks.every((mountPoint) => this.isMounted(mountPoint)) || undefined;
  }
}

function listMountedPaths(command: StorageCommand): string[] {
  if (command.kind === 'unmount') return [trimSlash(command.target)];
  const paths = command.kind === 'mount' ? [command.device, command.directory] : [];
  return paths.flatMap((path) => (path === undefined ? [] : trimSlash(path)));
}
