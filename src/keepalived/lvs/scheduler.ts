import { keepalivedFindings } from '../findings.ts';
import { type BoundDirective, findLinesByKeyword, getKeywordArgument } from '../words/bound-directive.ts';
import { getValueUsedByKeepalived, type ReadingLog, type ValueParseResult } from '../words/reading-log.ts';

/**
 * One of the three generic flags of an IPVS scheduler. Their meaning depends on the scheduler. For example, with the
 * scheduler sh, flag-1 means sh-fallback and flag-2 means sh-port.
 */
type SchedulerFlag = 'flag-1' | 'flag-2' | 'flag-3';

const schedulers = new Set('rr wrr lc wlc lblc sh mh dh fo ovf lblcr sed nq twos'.split(' '));

const schedulerKeywords = ['lb_algo', 'lvs_sched'];

/**
 * Maps each scheduler flag keyword of a virtual_server to the generic IPVS flag that it sets. For example, sh-port is
 * another name for flag-2 (see ip_vs.h).
 */
const flags: Readonly<Record<string, SchedulerFlag>> = {
  'flag-1': 'flag-1',
  'flag-2': 'flag-2',
  'flag-3': 'flag-3',
  'sh-fallback': 'flag-1',
  'sh-port': 'flag-2',
  'mh-fallback': 'flag-1',
  'mh-port': 'flag-2',
};

/** Reads the scheduler of a virtual server and its flags. */
export function readScheduler(block: BoundDirective, log: ReadingLog) {
  const scheduler = log.readLastSetting(block, schedulerKeywords, 'wlc', readSchedulerName);
  const enabledFlags = new Set<SchedulerFlag>();
  let current = '';
  for (const line of findLinesByKeyword(block, ...schedulerKeywords, ...Object.keys(flags), 'hashed')) {
    const keyword = line.directive.words[0].value;
    const flag = flags[keyword];
    if (schedulerKeywords.includes(keyword))
      current = getValueUsedByKeepalived(readSchedulerName(line)) ?? current;
    else if (flag && (keyword.startsWith('flag') || keyword.startsWith(`${current}-`)))
      enabledFlags.add(flag);
    else if (keyword === 'hashed')
      log.markDirectiveIgnored(line, 'Keepalived knows this flag but ignores it.');
    else {
      const requiredScheduler = keyword.slice(0, 2);
      log.reportProblemOnLine(line, keepalivedFindings.orderDependent, {
        ignoredBecause: `${keyword} has an effect only after lb_algo ${requiredScheduler}.`,
        summary: `${keyword} is ignored: there is no lb_algo ${requiredScheduler} before it`,
        detail: 'The flag belongs to one scheduler, which must be named first. Keepalived ignores the line.',
        help: `put it after lb_algo ${requiredScheduler}, or delete it`,
      });
    }
  }
  return { scheduler, schedulerFlags: [...enabledFlags].sort() };
}

function readSchedulerName(bound: BoundDirective): ValueParseResult<string> {
  const name = getKeywordArgument(bound);
  return schedulers.has(name) ? { value: name } : { problem: 'not a scheduler that Keepalived knows' };
}
