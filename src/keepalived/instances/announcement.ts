import {
  type BlockContent,
  type BoundDirective,
  findLinesByKeyword,
  getKeywordArgument,
  getKeywordArguments,
} from '../words/bound-directive.ts';
import {
  getValueUsedByKeepalived,
  type ReadingLog,
  readBoolean,
  readIntegerArgumentIgnoringSuffix,
  readLeadingInteger,
  type Setting,
  type ValueParseResult,
} from '../words/reading-log.ts';
import { forceValueRequiredByStrictMode } from './strict-mode.ts';

/**
 * The settings for the gratuitous ARPs and unsolicited neighbour advertisements with which a master announces its VIPs.
 */
export interface Announcement {
  /** The delay between the first and the second burst of gratuitous ARPs (garp_master_delay). */
  readonly delaySeconds: Setting<number>;
  /** The number of gratuitous ARPs in each burst (garp_master_repeat). */
  readonly repeat: Setting<number>;
  /** The interval at which the master repeats its gratuitous ARPs (garp_master_refresh). 0 means never. */
  readonly refreshSeconds: Setting<number>;
  readonly refreshRepeat: Setting<number>;
  /**
   * The delay between the two bursts of gratuitous ARPs that the master sends after it receives an advert with a lower
   * priority.
   */
  readonly lowerPriorityDelaySeconds: Setting<number>;
  readonly lowerPriorityRepeat: Setting<number>;
  /** The interval of gratuitous ARPs on interfaces other than the instance's own (garp_extra_if). 0 means never. */
  readonly extraInterfaces: Setting<{ readonly seconds: number; readonly all: boolean }>;
}

/**
 * A table of the garp_master_* settings. Each row has four columns: the keyword without its prefix, the normal default,
 * the default when vrrp_min_garp is on, and the function that parses the value.
 */
const basicGarpSettings = {
  delaySeconds: ['master_delay', 5, 0, readIntegerArgumentIgnoringSuffix],
  repeat: ['master_repeat', 5, 1, readGarpRepeatCount],
  // An invalid garp_master_refresh turns the periodic gratuitous ARPs off.
  refreshSeconds: [
    'master_refresh',
    0,
    0,
    (line: BoundDirective) => readIntegerArgumentIgnoringSuffix(line, 0),
  ],
  refreshRepeat: ['master_refresh_repeat', 1, 0, readGarpRepeatCount],
} as const;

/**
 * Reads the gratuitous ARP settings of a vrrp_instance (garp_*) or of global_defs (vrrp_garp_*).
 * @param inherited The settings of global_defs. Pass them only when reading a vrrp_instance.
 * @param strict True for strict mode, in which an advert with a lower priority triggers no gratuitous ARPs.
 */
export function readGarpSettings(
  block: BlockContent,
  log: ReadingLog,
  inherited?: Announcement,
  strict = false,
): Announcement {
  const prefix = inherited ? 'garp' : 'vrrp_garp';
  const minGarpLine = inherited ? undefined : findVrrpMinGarpLine(block, log);
  const readGarpSetting = (field: keyof typeof basicGarpSettings): Setting<number> => {
    const [keyword, standard, least, reader] = basicGarpSettings[field];
    const fallback = inherited?.[field].value ?? standard;
    const setting = log.readLastSetting<number>(block, `${prefix}_${keyword}`, fallback, reader);
    // vrrp_min_garp replaces a default value with the minimum, for example 5 gratuitous ARPs with 1. As in Keepalived,
    // a setting that comes later in the file than vrrp_min_garp is left unchanged.
    const isLater =
      setting.from &&
      minGarpLine &&
      block.children.indexOf(setting.from) > block.children.indexOf(minGarpLine);
    return minGarpLine && !isLater && setting.value === standard
      ? { value: least, from: minGarpLine }
      : setting;
  };
  const readLowerPrioritySetting = (keyword: string, fallback: Setting<number>) => {
    const standard = strict ? 0 : fallback.value;
    const setting = log.readIntegerSetting(block, `${prefix}_${keyword}`, standard);
    return forceValueRequiredByStrictMode(setting, 0, { strict, log });
  };
  const [delaySeconds, repeat] = [readGarpSetting('delaySeconds'), readGarpSetting('repeat')];
  const { lowerPriorityDelaySeconds = delaySeconds, lowerPriorityRepeat = repeat } = inherited ?? {};
  return {
    delaySeconds,
    repeat,
    refreshSeconds: readGarpSetting('refreshSeconds'),
    refreshRepeat: readGarpSetting('refreshRepeat'),
    lowerPriorityDelaySeconds: readLowerPrioritySetting('lower_prio_delay', lowerPriorityDelaySeconds),
    lowerPriorityRepeat: readLowerPrioritySetting('lower_prio_repeat', lowerPriorityRepeat),
    extraInterfaces: readGarpIntervalForOtherInterfaces(block, log, inherited?.extraInterfaces),
  };
}

/**
 * Reads how many gratuitous ARPs a burst has. Keepalived replaces 0 with 1, although releases before 2.0.7 accepted 0.
 */
function readGarpRepeatCount(line: BoundDirective): ValueParseResult<number> {
  const reading = readLeadingInteger(getKeywordArgument(line), 0, 4_294_967_295);
  return getValueUsedByKeepalived(reading) === 0 ? { problem: 'not at least 1', instead: 1 } : reading;
}

/** Returns the first vrrp_min_garp line that turns the option on. */
function findVrrpMinGarpLine(globals: BlockContent, log: ReadingLog): BoundDirective | undefined {
  const lines = findLinesByKeyword(globals, 'vrrp_min_garp');
  const first = lines.find((line) => getValueUsedByKeepalived(readBoolean(line)));
  if (!first) log.readBooleanSetting(globals, 'vrrp_min_garp', false);
  return first;
}

/**
 * Reads garp_extra_if, whose arguments are the word `all` and an interval, in any order. Once a garp_extra_if line has
 * `all`, that option stays on even if later lines omit it.
 */
function readGarpIntervalForOtherInterfaces(
  block: BlockContent,
  log: ReadingLog,
  inherited?: Announcement['extraInterfaces'],
): Announcement['extraInterfaces'] {
  const keywords = inherited
    ? ['garp_extra_if', 'vmac_garp_intvl']
    : ['vrrp_garp_extra_if', 'vrrp_vmac_garp_intvl'];
  let setting: Setting<number> | undefined;
  let all = false;
  for (const line of findLinesByKeyword(block, ...keywords)) {
    let reading: ValueParseResult<number> = { problem: 'no time is given' };
    for (const word of getKeywordArguments(line)) {
      if (word === 'all') all = true;
      else {
        reading = readLeadingInteger(word, inherited ? 0 : 1, 86_400);
        if (getValueUsedByKeepalived(reading) === undefined) break;
      }
    }
    const seconds = getValueUsedByKeepalived(reading);
    if (seconds !== undefined) setting = { value: seconds, from: line };
    else if ('problem' in reading)
      log.reportInvalidValue(line, reading.problem, undefined, {
        summary: `${line.directive.words[0].value} ${getKeywordArgument(line)}: ${reading.problem}`,
        at: line.directive.span,
        help: 'give a number of seconds up to 86400',
      });
  }
  if (setting) return { ...setting, value: { seconds: setting.value, all } };
  const { seconds, all: wasAll } = inherited?.value ?? { seconds: 0, all: false };
  return { ...inherited, value: { seconds, all: wasAll || all } };
}
