import { keepalivedFindings } from '../findings.ts';
import { readFirstNotify } from '../instances/notify-scripts.ts';
import { argumentOf, argumentsOf, type BoundDirective, childrenNamed } from '../words/bound-directive.ts';
import { type Reading, type ReadingLog, usedValue } from '../words/reading-log.ts';
import { readBoolean, readLenientWhole, readWhole } from '../words/values.ts';
import { readCheckDefaults } from './check-settings.ts';
import { readMethod } from './forwarding.ts';
import { readName } from './http-check.ts';
import type { CheckDefaults, Protocol, ServerContext, Service } from './lvs-configuration.ts';
import { readMark, readServerAddress } from './server-address.ts';
import { type Granularity, readServersInOrder, readSnmpName } from './servers-in-order.ts';

/** What persistence has without a number (libipvs.h). */
export const persistenceDefaultS = 360;

const daemonDefaults: CheckDefaults = { delayLoopMs: 60_000, connectTimeoutMs: 5000, alpha: false };

export type GivenVirtualServer = NonNullable<ReturnType<typeof readVirtualServer>>;

/**
 * Reads a virtual_server block as far as its lines go; what its settings make of each other comes after that. Undefined
 * if there is no valid service.
 */
export function readVirtualServer(block: BoundDirective, context: ServerContext) {
  const { log, scriptUser, smtpAlert } = context;
  const service = readService(block, context);
  if (!service) return undefined;
  const forwarding = readMethod(block, undefined, log);
  const checks = readCheckDefaults(block, daemonDefaults, log);
  const inhibitOnFailure = log.flag(block, 'inhibit_on_failure') !== undefined;
  const weight = log.last(block, 'weight', 1, readLenientWhole).value;
  const { granularities, ...servers } = readServersInOrder(block, service, {
    ...context,
    inherited: { ...checks, weight, inhibitOnFailure },
    forwarding,
    connectTimeoutMs: daemonDefaults.connectTimeoutMs,
  });
  // A granularity turns persistence on.
  const standardS = [...granularities.values()].some((reading) => 'value' in reading)
    ? persistenceDefaultS
    : 0;
  const granularity = log.last<Granularity | undefined>(
    block,
    'persistence_granularity',
    undefined,
    (bound) => granularities.get(bound) ?? { problem: 'not read' },
  ).value;
  return {
    directive: block,
    service,
    protocol: log.last<Protocol | undefined>(block, 'protocol', undefined, readProtocol),
    ...readScheduler(block, log),
    /** ops */
    onePacket: log.flag(block, 'ops'),
    forwarding,
    /** 0: every connection is balanced separately. */
    persistenceTimeoutS: log.last(block, 'persistence_timeout', standardS, readTimeout).value,
    /** A netmask as dotted text (IPv4) or a prefix length (IPv6); undefined: each client by itself. */
    persistenceGranularity: granularity === '255.255.255.255' ? undefined : granularity,
    persistenceEngine: log.last<string | undefined>(block, 'persistence_engine', undefined, readEngine).value,
    ...checks,
    /** Weight 0 instead of removal when a server fails. */
    inhibitOnFailure,
    /** Notifications of loss at Keepalived's stop too. */
    omega: log.flag(block, 'omega') !== undefined,
    /** Checks only while the address is on this host. */
    haSuspend: log.flag(block, 'ha_suspend'),
    quorum: log.last(block, 'quorum', 1, (bound) => readLenientWhole(bound, 1)),
    hysteresis: log.last(block, 'hysteresis', 0, readLenientWhole),
    quorumUp: readFirstNotify(block, 'quorum_up', scriptUser, log),
    quorumDown: readFirstNotify(block, 'quorum_down', scriptUser, log),
    smtpAlert: log.last(block, 'smtp_alert', smtpAlert ?? false, readBoolean).value,
    /** Host header for HTTP checks that have none themselves. */
    virtualHost: readName(block, 'virtualhost', log),
    snmpName: readSnmpName(block, log),
    ...servers,
  };
}

function readProtocol(bound: BoundDirective): Reading<Protocol> {
  const name = argumentOf(bound).toUpperCase();
  if (name === 'TCP' || name === 'UDP' || name === 'SCTP') return { value: name };
  return { problem: 'not TCP, UDP or SCTP' };
}

function readTimeout(bound: BoundDirective): Reading<number> {
  return argumentsOf(bound).length === 0 ? { value: persistenceDefaultS } : readWhole(bound);
}

function readEngine(bound: BoundDirective): Reading<string> {
  const name = argumentOf(bound);
  if (name.length <= 15) return { value: name };
  return { problem: 'longer than 15 characters', instead: name.slice(0, 15) };
}

function readService(block: BoundDirective, { groups, log }: ServerContext): Service | undefined {
  const [first = '', second] = argumentsOf(block);
  if (first !== 'group' && first !== 'fwmark') {
    const given = readServerAddress(first, second);
    return given && { kind: 'address', ...given };
  }
  const isGroup = first === 'group';
  if (second === undefined) {
    log.say(block, keepalivedFindings.serverCrash, {
      summary: `virtual_server ${first} without a ${isGroup ? 'name' : 'number'}`,
      detail: 'Keepalived crashes at this line.',
      help: `write: virtual_server ${first} ${isGroup ? 'NAME' : 'NUMBER'} {`,
    });
    return undefined;
  }
  const group = isGroup && groups.get(second);
  if (group) return { kind: 'group', group };
  if (isGroup) return dropVirtualServer(block, `there is no usable virtual_server_group ${second}`, log);
  // To Keepalived 0, and a word that is no number, is no mark; nothing is left that the service could be.
  const mark = readMark(second) ?? 0;
  if (mark === 0) {
    log.warn(keepalivedFindings.serverChanged, {
      summary: `virtual_server fwmark ${second}: not a firewall mark`,
      detail: 'Keepalived continues with a virtual server that has neither a mark nor an address.',
      at: block.directive.words[2]?.span,
      help: 'give it a number from 1 on',
    });
  }
  return { kind: 'fwmark', mark };
}

export function dropVirtualServer(block: BoundDirective, problem: string, log: ReadingLog): undefined {
  const name = block.directive.words.map(({ value }) => value).join(' ');
  log.say(block, keepalivedFindings.serverSkipped, {
    fate: `Keepalived ignores the virtual server: ${problem}.`,
    summary: `${name} is ignored: ${problem}`,
    detail: 'Keepalived logs it and continues without this virtual server.',
    help: 'complete it, or delete it',
  });
}

/** A flag's meaning is the scheduler's: to sh and mh flag-1 is their fallback and flag-2 their port. */
type SchedulerFlag = 'flag-1' | 'flag-2' | 'flag-3';

const schedulers = new Set('rr wrr lc wlc lblc sh mh dh fo ovf lblcr sed nq twos'.split(' '));

const schedulerKeywords = ['lb_algo', 'lvs_sched'];

/** The first two have another name for two schedulers (ip_vs.h), each of its own. */
const flags: Readonly<Record<string, SchedulerFlag>> = {
  'flag-1': 'flag-1',
  'flag-2': 'flag-2',
  'flag-3': 'flag-3',
  'sh-fallback': 'flag-1',
  'sh-port': 'flag-2',
  'mh-fallback': 'flag-1',
  'mh-port': 'flag-2',
};

/** The scheduler, with its line if there is a valid one, and its flags. */
function readScheduler(block: BoundDirective, log: ReadingLog) {
  const scheduler = log.last(block, schedulerKeywords, 'wlc', readSchedulerName);
  const set = new Set<SchedulerFlag>();
  let current = '';
  for (const line of childrenNamed(block, ...schedulerKeywords, ...Object.keys(flags), 'hashed')) {
    const keyword = line.directive.words[0].value;
    const flag = flags[keyword];
    if (schedulerKeywords.includes(keyword)) current = usedValue(readSchedulerName(line)) ?? current;
    else if (flag && (keyword.startsWith('flag') || keyword.startsWith(`${current}-`))) set.add(flag);
    else if (keyword === 'hashed') log.ignore(line, 'Keepalived knows this flag but ignores it.');
    else {
      const named = keyword.slice(0, 2);
      log.say(line, keepalivedFindings.orderDependent, {
        fate: `${keyword} has an effect only after lb_algo ${named}.`,
        summary: `${keyword} is ignored: there is no lb_algo ${named} before it`,
        detail: 'The flag belongs to one scheduler, which must be named first. Keepalived ignores the line.',
        help: `put it after lb_algo ${named}, or delete it`,
      });
    }
  }
  return { scheduler, schedulerFlags: [...set].sort() };
}

function readSchedulerName(bound: BoundDirective): Reading<string> {
  const name = argumentOf(bound);
  return schedulers.has(name) ? { value: name } : { problem: 'not a scheduler that Keepalived knows' };
}
