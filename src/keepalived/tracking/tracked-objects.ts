import { findEquivalentKeyword, rootTable } from '../../../grammar/directives/index.ts';
import { keepalivedFindings } from '../findings.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  getKeywordArgument,
  getKeywordArguments,
} from '../words/bound-directive.ts';
import { reportIgnoredOption } from '../words/entry-words.ts';
import { type IpAddress, parseAddressPartOfCidrOrRange, toIpAddressKey } from '../words/ip-address.ts';
import {
  getAllowedRange,
  getValueUsedByKeepalived,
  type ReadingLog,
  readIntegerArgumentIgnoringSuffix,
  readLeadingInteger,
  readSecondsAsMs,
  readStrictDecimal,
  readStrictInteger,
  type ValueParseResult,
} from '../words/reading-log.ts';
import { readVrrpScript, type ScriptUser, type VrrpScript } from './vrrp-script.ts';

/** A track_file block, which names a file whose integer content changes the priority. */
export type TrackedFile = NonNullable<ReturnType<typeof readTrackFile>>;
/** A vrrp_track_process block. */
export type TrackedProcess = NonNullable<ReturnType<typeof readTrackProcessBlock>>;

/** Reads a track_file block. Returns undefined if the block has no `file` line, because Keepalived then discards it. */
function readTrackFile(block: BoundDirective, log: ReadingLog) {
  const name = getKeywordArgument(block);
  const fileLine = log.findFirstLineWithValue(block, 'file');
  if (!fileLine) return reportIgnoredTrackFileOrProcess(block, `track_file ${name}`, 'it names no file', log);
  return {
    name,
    directive: block,
    path: getKeywordArgument(fileLine),
    // The weight of a track_file multiplies the number in the tracked file. With weight 0, any number other than 0
    // means FAULT.
    ...readWeightOfTrackableBlock(block, 'track_file', log),
    initial: readInitFileSetting(block, log),
  };
}

/**
 * Reads init_file, the value that Keepalived writes to a tracked file at startup. If there are several lines, or
 * several numbers on a line, the last one is used.
 */
function readInitFileSetting(block: BoundDirective, log: ReadingLog) {
  const lines = findLinesByKeyword(block, 'init_file');
  const line = lines.pop();
  if (!line) return undefined;
  for (const earlier of lines) log.markDirectiveIgnored(earlier, 'A later init_file is used.');
  let value = 0;
  /** True if Keepalived writes the init_file value even when the tracked file already exists. */
  let overwrite = false;
  for (const text of getKeywordArguments(line)) {
    if (/^\s*[-\d]/.test(text)) {
      const negative = /^\s*-/.test(text);
      const number = readStrictInteger(text.replace('-', ''), 0, negative ? 2_147_483_648 : 2_147_483_647);
      if (number === undefined)
        reportIgnoredOption(log, line, `init_file ${text}`, 'not a whole number, and 0 is written');
      value = number === undefined ? 0 : negative ? -number : number;
    } else if (text.trimStart() === 'overwrite') overwrite = true;
    else reportIgnoredOption(log, line, `init_file ${text}`, 'neither a number nor overwrite');
  }
  return { value, overwrite };
}

/**
 * Reads a vrrp_track_process block. Returns undefined if the block has no `process` line, because Keepalived then
 * discards it.
 */
function readTrackProcessBlock(block: BoundDirective, log: ReadingLog) {
  const name = getKeywordArgument(block);
  const argv = log.readFirstValidValueOfKeyword(block, 'process', (line) => ({
    value: getKeywordArguments(line),
  }));
  if (!argv)
    return reportIgnoredTrackFileOrProcess(block, `vrrp_track_process ${name}`, 'it names no process', log);
  const defaultMatch = argv.length > 1 ? 'exact' : undefined;
  /**
   * How Keepalived compares the arguments of the tracked process (param_match). Undefined means that it ignores them.
   */
  const argumentMatch = log.readLastSetting<ParamMatchMode | undefined>(
    block,
    'param_match',
    defaultMatch,
    readParamMatchOptionOfTrackProcess,
  ).value;
  // The keyword `delay` sets both terminate_delay and fork_delay.
  const readDelayMs = (keyword: string) =>
    log.readLastSetting(block, ['delay', keyword], 0, readSecondsAsMs).value;
  return {
    name,
    directive: block,
    /** The path or name of the process, followed by the arguments that it must have. */
    argv,
    argumentMatch,
    /** True if the full command line is compared, instead of the first 15 characters of the process name. */
    fullCommand:
      argv.length > 1 ||
      argumentMatch !== undefined ||
      log.findLineThatEnablesOption(block, 'full_command') !== undefined,
    ...readTrackProcessQuorum(block, log),
    ...readWeightOfTrackableBlock(block, 'vrrp_track_process', log),
    terminateDelayMs: readDelayMs('terminate_delay'),
    forkDelayMs: readDelayMs('fork_delay'),
  };
}

type ParamMatchMode = 'exact' | 'initial' | 'partial';

function readParamMatchOptionOfTrackProcess(line: BoundDirective): ValueParseResult<ParamMatchMode> {
  const [word] = getKeywordArguments(line);
  if (word === undefined) return { value: 'exact' };
  return word === 'initial' || word === 'partial'
    ? { value: word }
    : { problem: 'neither initial nor partial' };
}

/**
 * Reads quorum and quorum_max of a vrrp_track_process, which are the minimum and maximum number of processes.
 * Keepalived ignores a line that would put the minimum above the maximum.
 */
function readTrackProcessQuorum(block: BoundDirective, log: ReadingLog) {
  let quorum = 1;
  let quorumMax: number | undefined;
  for (const line of findLinesByKeyword(block, 'quorum', 'quorum_max')) {
    const isMinimum = line.directive.words[0].value === 'quorum';
    const parseResult = readIntegerArgumentIgnoringSuffix(line);
    const value = getValueUsedByKeepalived(parseResult);
    let problem = value === undefined && 'problem' in parseResult ? parseResult.problem : undefined;
    if (value !== undefined && isMinimum && value > (quorumMax ?? Infinity)) problem = 'above quorum_max';
    if (value !== undefined && !isMinimum && (value > 0 || quorum > 1) && value < quorum)
      problem = 'below quorum';
    if (problem !== undefined || value === undefined) {
      log.reportInvalidValue(line, problem ?? '', undefined, {
        summary: `${line.directive.words[0].value} ${getKeywordArgument(line)}: ${problem}`,
        at: line.directive.span,
        help: 'give a quorum that is not above quorum_max',
      });
    } else if (isMinimum) quorum = value;
    else {
      quorumMax = value;
      quorum = value === 0 ? 0 : Math.max(1, quorum);
    }
  }
  return { quorum, quorumMax };
}

function reportIgnoredTrackFileOrProcess(
  block: BoundDirective,
  blockLabel: string,
  reason: string,
  log: ReadingLog,
): undefined {
  log.reportProblemOnLine(block, keepalivedFindings.definitionRemoved, {
    ignoredBecause: `Keepalived removes it: ${reason}.`,
    summary: `${blockLabel} is removed: ${reason}`,
    detail: 'Keepalived ignores entries that name it: the instance runs without this check.',
    help: 'complete it, or delete it together with the entries that name it',
  });
}

/**
 * Describes how Keepalived reads `weight` lines in track_file, vrrp_track_process and bfd_instance blocks. Each of
 * these block types has a list of four values:
 * 1. The largest allowed weight.
 * 2. The default weight.
 * 3. True if Keepalived ignores a second `weight` line after the first has set a non-default weight.
 * 4. True if Keepalived applies the word `reverse` even after an invalid number, as in `weight 999 reverse`.
 */
const weightRules = {
  track_file: [254, 1, true, true],
  vrrp_track_process: [254, 0, true, false],
  bfd_instance: [253, 0, false, true],
} as const;

/** Reads the `weight N [reverse]` lines of a track_file, vrrp_track_process or bfd_instance block. */
function readWeightOfTrackableBlock(block: BoundDirective, kind: keyof typeof weightRules, log: ReadingLog) {
  const [maxWeight, defaultWeight, firstWins, keepsReverse] = weightRules[kind];
  let weight: number = defaultWeight;
  let reverse = false;
  let usedLine: BoundDirective | undefined;
  for (const line of findLinesByKeyword(block, 'weight')) {
    if (line.directive.words.length === 1) {
      log.markDirectiveIgnored(line, 'No number follows: Keepalived logs the line and ignores it.');
      continue;
    }
    // A track_file or vrrp_track_process block may have several `weight` lines, such as `weight 10` followed by a line
    // `weight 20`. Keepalived uses the first line that sets a non-default weight, here 10. So report each later line as
    // a repetition and skip it.
    if (firstWins && weight !== defaultWeight) {
      if (usedLine) log.reportRepeatedLine(line, usedLine, 'weight');
      continue;
    }
    const parseResult = readLeadingInteger(getKeywordArgument(line), -maxWeight, maxWeight);
    const value = getValueUsedByKeepalived(parseResult);
    if ('problem' in parseResult) {
      log.reportProblemOnLine(line, keepalivedFindings.valueNotUsed, {
        ...(value === undefined && {
          ignoredBecause: `The weight is invalid (${parseResult.problem}). Keepalived ignores it.`,
        }),
        summary: `weight ${getKeywordArgument(line)}: ${parseResult.problem}`,
        detail: `Keepalived logs a message and uses ${value ?? defaultWeight}.`,
        help: `give a weight from -${maxWeight} to ${maxWeight}`,
      });
    }
    // In a track_file or bfd_instance block, `weight 999 reverse` still turns on `reverse`, although 999 is invalid.
    if (value === undefined && !keepsReverse) continue;
    weight = value ?? weight;
    reverse ||= getKeywordArgument(line, 1) === 'reverse';
    usedLine = line;
  }
  return { weight, reverse };
}

/** A bfd_instance block. */
export type BfdInstance = NonNullable<ReturnType<typeof readBfdInstance>>;
export type BfdSession = NonNullable<ReturnType<typeof readBfdSession>>;

const maxNameLength = 31;

/**
 * Reads a bfd_instance block. Returns undefined if Keepalived skips the block.
 * A block with invalid settings, such as a wrong neighbor_ip, is still returned. Its BFD session never opens, but a
 * vrrp_instance can still track it, because Keepalived's VRRP process reads only the name and the weight.
 */
function readBfdInstance(
  block: BoundDirective,
  earlier: readonly { readonly name: string; readonly session: BfdEndpoints | undefined }[],
  log: ReadingLog,
) {
  const name = getKeywordArgument(block);
  let problem: string | undefined;
  if (name.length > maxNameLength) problem = `its name is longer than ${maxNameLength} characters`;
  else if (earlier.some((other) => other.name === name)) problem = 'there is one of this name already';
  if (problem !== undefined)
    return reportDisabledBfdInstance(block, problem, log, `Keepalived skips the block: ${problem}.`);
  const vrrp = log.readFlagSetting(block, 'vrrp').value;
  const checker = log.readFlagSetting(block, 'checker').value;
  return {
    name,
    directive: block,
    // The weight of a bfd_instance is the default for the track_bfd lines that have no weight.
    ...readWeightOfTrackableBlock(block, 'bfd_instance', log),
    /**
     * `vrrp` is true if VRRP instances can track this BFD session. `checker` is true if LVS health checks can track it.
     */
    informs: { vrrp: vrrp || !checker, checker: checker || !vrrp },
    /**
     * The settings of the BFD session. They are undefined if Keepalived rejects them, in which case the session is
     * never up.
     */
    session: readBfdSession(
      block,
      earlier.flatMap(({ session }) => session ?? []),
      log,
    ),
  };
}

function reportDisabledBfdInstance(
  block: BoundDirective,
  reason: string,
  log: ReadingLog,
  ignoredBecause?: string,
): undefined {
  log.reportProblemOnLine(block, keepalivedFindings.definitionRemoved, {
    ...(ignoredBecause !== undefined && { ignoredBecause }),
    summary: `bfd_instance ${getKeywordArgument(block)} is disabled: ${reason}`,
    detail: 'Keepalived opens no session. Entries that track it always see it as down.',
    help: 'correct the block, or delete it together with the entries that name it',
  });
}

interface BfdEndpoints {
  readonly neighbor: IpAddress;
  readonly source: IpAddress | undefined;
}

function readBfdSession(block: BoundDirective, earlier: readonly BfdEndpoints[], log: ReadingLog) {
  const lines = findLinesByKeyword(block, 'neighbor_ip', 'neighbour_ip');
  const malformed = lines.find((line) => !parseAddressPartOfCidrOrRange(getKeywordArgument(line)));
  if (malformed)
    return reportDisabledBfdInstance(block, `${getKeywordArgument(malformed)} is not an address`, log);
  const neighbor = parseAddressPartOfCidrOrRange(getKeywordArgument(lines.at(-1) ?? block));
  if (lines.length === 0 || !neighbor) return reportDisabledBfdInstance(block, 'it has no neighbor_ip', log);
  const source = log.readOptionalValue<IpAddress>(block, 'source_ip', (line) => {
    const value = parseAddressPartOfCidrOrRange(getKeywordArgument(line));
    return value ? { value } : { problem: 'not an address' };
  });
  if (source && source.family !== neighbor.family)
    return reportDisabledBfdInstance(block, 'source_ip and neighbor_ip are of different families', log);
  const endpointsKeyOf = (ends: BfdEndpoints) =>
    `${toIpAddressKey(ends.neighbor)} ${ends.source ? toIpAddressKey(ends.source) : ''}`;
  if (earlier.some((ends) => endpointsKeyOf(ends) === endpointsKeyOf({ neighbor, source })))
    return reportDisabledBfdInstance(block, 'another session has its addresses', log);
  const ttl = log.readLastSetting(
    block,
    ['ttl', 'hoplimit'],
    neighbor.family === 'ipv4' ? 255 : 64,
    readBfdInteger,
  ).value;
  // If max_hops is -1 or larger than the TTL, Keepalived uses the TTL instead (measured with 2.2.7).
  const maxHops = log.readLastSetting(block, 'max_hops', 0, readBfdInteger).value;
  return {
    neighbor,
    source,
    minRxMs: log.readLastSetting(block, 'min_rx', 10, readMilliseconds).value,
    minTxMs: log.readLastSetting(block, 'min_tx', 10, readMilliseconds).value,
    idleTxMs: log.readLastSetting(block, 'idle_tx', 1000, readMilliseconds).value,
    multiplier: log.readLastSetting(block, 'multiplier', 5, readBfdInteger).value,
    ttl,
    maxHops: maxHops < 0 || maxHops > ttl ? ttl : maxHops,
    passive: log.findLineThatEnablesOption(block, 'passive') !== undefined,
  };
}

function readBfdInteger(line: BoundDirective): ValueParseResult<number> {
  const [low, high] = getAllowedRange(line);
  const text = getKeywordArgument(line);
  const value = /^\s*-1$/.test(text) && low < 0 ? -1 : readStrictInteger(text, Math.max(0, low), high);
  return value === undefined ? { problem: `not a number from ${low} to ${high}` } : { value };
}

/** Reads a number of milliseconds with up to three decimal places. */
function readMilliseconds(line: BoundDirective): ValueParseResult<number> {
  const [low, high] = getAllowedRange(line);
  const value = readStrictDecimal(getKeywordArgument(line), 3, low, high);
  return value === undefined ? { problem: `not a number from ${low} to ${high}` } : { value };
}

/**
 * Collects the vrrp_script, track_file, vrrp_track_process and bfd_instance blocks. The blocks must be passed in file
 * order, because an instance or sync group can track only those that are defined above it.
 */
export class Definitions {
  readonly scripts = new Map<string, VrrpScript>();
  readonly trackFiles = new Map<string, TrackedFile>();
  readonly trackProcesses = new Map<string, TrackedProcess>();
  readonly bfdInstances: BfdInstance[] = [];
  /**
   * The bfd_instance blocks that a vrrp_instance can track, by name. Blocks that are only for LVS checks are left out.
   */
  readonly vrrpBfds = new Map<string, BfdInstance>();
  /**
   * The names of blocks that Keepalived skips because their keyword belongs to another Keepalived release. For example,
   * Keepalived 2.0 expects `vrrp_track_file maint` and skips `track_file maint`, so this set contains "maint". kp2pcm
   * already warns about the wrong keyword. When an instance tracks "maint", kp2pcm uses this set to avoid also warning
   * that "maint" is not defined.
   */
  readonly misnamed: ReadonlySet<string>;
  private readonly scriptUser: ScriptUser | undefined;
  private readonly log: ReadingLog;

  constructor(blocks: readonly BoundDirective[], scriptUser: ScriptUser | undefined, log: ReadingLog) {
    const misnamed = blocks.filter(
      ({ verdict, directive }) =>
        verdict?.kind === 'unknown' &&
        findEquivalentKeyword(directive.words, rootTable, log.release) !== undefined,
    );
    this.misnamed = new Set(misnamed.map((block) => getKeywordArgument(block)));
    this.scriptUser = scriptUser;
    this.log = log;
  }

  /** Reads a vrrp_script, track_file, vrrp_track_process or bfd_instance block, and skips any other block. */
  readCheckDefinition(block: BoundDirective): void {
    const { log } = this;
    const keyword = block.directive.words[0].value;
    if (keyword === 'vrrp_script') {
      addDefinitionUnlessDuplicate(this.scripts, readVrrpScript(block, this.scriptUser, log), keyword, log);
    } else if (keyword === 'track_file' || keyword === 'vrrp_track_file') {
      addDefinitionUnlessDuplicate(this.trackFiles, readTrackFile(block, log), keyword, log);
    } else if (keyword === 'vrrp_track_process') {
      addDefinitionUnlessDuplicate(this.trackProcesses, readTrackProcessBlock(block, log), keyword, log);
    } else if (keyword === 'bfd_instance') {
      const bfd = readBfdInstance(block, this.bfdInstances, log);
      if (bfd) this.bfdInstances.push(bfd);
      if (bfd?.informs.vrrp) this.vrrpBfds.set(bfd.name, bfd);
    }
  }
}

/**
 * Stores a vrrp_script, track_file or vrrp_track_process under its name. A second block with the same name is reported
 * and not stored, because Keepalived uses the first.
 */
function addDefinitionUnlessDuplicate<
  T extends { readonly name: string; readonly directive: BoundDirective },
>(definitionsByName: Map<string, T>, definition: T | undefined, keyword: string, log: ReadingLog): void {
  if (!definition) return;
  const earlier = definitionsByName.get(definition.name);
  if (!earlier) {
    definitionsByName.set(definition.name, definition);
    return;
  }
  const { name, directive } = definition;
  log.reportProblemOnLine(directive, keepalivedFindings.skippedBlock, {
    ignoredBecause: `A ${keyword} ${name} was defined before; Keepalived uses the first.`,
    summary: `a second ${keyword} ${name} is not used`,
    detail: `Every ${keyword.replace('vrrp_', '').replace(/^(?=script)/, 'track_')} uses the first one with this name.`,
    notes: [{ text: 'the first one is here', at: earlier.directive.directive.span }],
    help: 'give it a name of its own, or delete it',
  });
}
