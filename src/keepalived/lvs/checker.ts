import { keepalivedFindings } from '../findings.ts';
import type { TrackedFile } from '../tracking/tracked-objects.ts';
import { readCheckCommand, readUser } from '../tracking/vrrp-script.ts';
import { argumentOf, argumentsOf, type BoundDirective, childrenNamed } from '../words/bound-directive.ts';
import { type Reading, ReadingLog, usedValue } from '../words/reading-log.ts';
import { readBoolean, readLeadingWhole, readLenientWhole, readWhole } from '../words/values.ts';
import {
  type Connection,
  dropChecker,
  isReachable,
  readConnection,
  readConnectTimeout,
  readRepetition,
} from './check-settings.ts';
import { readHttpRequests, readName } from './http-check.ts';
import type { CheckDefaults, ServerContext } from './lvs-configuration.ts';
import type { ServerAddress } from './server-address.ts';

/** What checkers take from their server and from the text before it. */
interface CheckerContext extends ServerContext {
  readonly defaults: CheckDefaults;
  readonly destination: ServerAddress;
  /** As the lines before the checker have it. */
  readonly connectTimeoutMs: number;
}

/** What tells whether a real server is up. All checkers of a server must succeed. */
export type Checker = NonNullable<ReturnType<typeof readChecker>> | ReturnType<typeof readSmtpChecks>[number];

export type HttpCheck = Extract<Checker, { readonly kind: 'HTTP_GET' | 'SSL_GET' }>;
export type CheckedUrl = HttpCheck['urls'][number];

/** The checkers of a real server, in the order of the text, without those that Keepalived drops. */
export function readCheckers(block: BoundDirective, context: CheckerContext): Checker[] {
  const silent = new ReadingLog();
  const followed = new Set<string>();
  let { connectTimeoutMs } = context;
  return block.children.flatMap((child): Checker[] => {
    if (child.kind !== 'keyword' || child.verdict) return [];
    connectTimeoutMs = readConnectTimeout({ children: [child] }, connectTimeoutMs, silent);
    if (child.directive.words[0].value === 'SMTP_CHECK')
      return readSmtpChecks(child, { ...context, connectTimeoutMs });
    const checker = readChecker(child, followed, context);
    const isKept =
      checker && (!('connection' in checker) || isReachable(checker.connection, child, context.log));
    return isKept ? [checker] : [];
  });
}

/** `followed` are the BFD sessions that earlier checkers of the server follow. */
function readChecker(directive: BoundDirective, followed: Set<string>, context: CheckerContext) {
  const { defaults, destination, log } = context;
  const connecting = <Kind extends string>(kind: Kind) => ({
    kind,
    directive,
    connection: readConnection(directive, destination, defaults.connectTimeoutMs, log),
    ...readRepetition(directive, defaults, log),
  });
  const keyword = directive.directive.words[0].value;
  switch (keyword) {
    case 'TCP_CHECK':
    case 'PING_CHECK':
      return connecting(keyword);
    case 'UDP_CHECK':
      return { ...connecting(keyword), ...readDatagrams(directive, log) };
    case 'DNS_CHECK':
      return { ...connecting(keyword), ...readQuestion(directive, log) };
    case 'HTTP_GET':
    case 'SSL_GET': {
      const requests = readHttpRequests(directive, log);
      return requests && { ...connecting(keyword), ...requests };
    }
    case 'MISC_CHECK':
      return readMiscCheck(directive, context);
    case 'FILE_CHECK':
      return readFileCheck(directive, context);
    case 'BFD_CHECK':
      return readBfdCheck(directive, followed, context);
    default:
      return undefined;
  }
}

/** One check for the server, or for what the connection lines say, and one for each host block. */
function readSmtpChecks(block: BoundDirective, context: CheckerContext) {
  const { defaults, destination, connectTimeoutMs, log } = context;
  const hosts = childrenNamed(block, 'host');
  // What a host says of repetition is the whole checker's.
  const repetition = ['retry', 'delay_before_retry', 'warmup', 'delay_loop', 'alpha', 'log_all_failures'];
  const children = block.children.flatMap((line) =>
    hosts.includes(line) ? childrenNamed(line, ...repetition) : [line],
  );
  const check = {
    kind: 'SMTP_CHECK' as const,
    directive: block,
    ...readRepetition({ ...block, children }, defaults, log),
    heloName: readName(block, 'helo_name', log) ?? 'smtpchecker.keepalived.org',
  };
  const notSaid = -1;
  const given = readConnection(block, { address: undefined, port: 0 }, notSaid, log);
  const saysWhere = Object.values(given).some(
    (value) => value !== undefined && value !== 0 && value !== notSaid,
  );
  const connections: Connection[] = [];
  if (hosts.length === 0 || saysWhere) {
    // The server's address is filled in at the end: until then a bindto of any family will do.
    const own = {
      ...given,
      address: given.address ?? destination.address,
      port: given.port || destination.port,
      connectTimeoutMs: given.connectTimeoutMs === notSaid ? connectTimeoutMs : given.connectTimeoutMs,
    };
    // If it is broken, it takes the checker away whole.
    if (!isReachable(own, block, log)) return [];
    connections.push(own);
  }
  for (const host of hosts) {
    // Without a connect_timeout of its own a host has none at all in 2.2.7.
    const connection = readConnection(host, destination, 0, log);
    if (isReachable(connection, host, log)) connections.push(connection);
  }
  return connections.map((connection) => ({ ...check, connection }));
}

const recordTypes = ['A', 'NS', 'CNAME', 'SOA', 'MX', 'TXT', 'AAAA', 'RRSIG', 'DNSKEY'];

function readQuestion(block: BoundDirective, log: ReadingLog) {
  const recordType = log.last(block, 'type', 'SOA', (bound): Reading<string> => {
    const type = argumentOf(bound).toUpperCase();
    return recordTypes.includes(type) ? { value: type } : { problem: 'an unknown record type' };
  }).value;
  const name = log.first(block, 'name', (line) => {
    const text = argumentOf(line);
    return text.includes('..') || /^\../.test(text) ? { problem: 'it has an empty label' } : { value: text };
  });
  /** An empty name is the root. */
  return { recordType, name: name ?? '' };
}

function readMiscCheck(block: BoundDirective, { defaults, scriptUser, log }: CheckerContext) {
  const argv = log.last<readonly string[]>(block, 'misc_path', [], (bound) => {
    const command = readCheckCommand(bound, 'MISC_CHECK', log);
    return command.length > 0 ? { value: command } : { problem: 'not a valid command' };
  }).value;
  if (argv.length === 0) return dropChecker(block, 'it has no misc_path with a command', log);
  return {
    kind: 'MISC_CHECK' as const,
    directive: block,
    argv,
    ...readRepetition(block, defaults, log),
    /** 0: the delay_loop of the virtual server. */
    timeoutMs: log.last(block, 'misc_timeout', 0, readLenientWhole).value * 1000,
    /** The exit code sets the weight. */
    dynamic: log.flag(block, 'misc_dynamic') !== undefined,
    user: log.last(block, 'user', scriptUser, readUser).value,
  };
}

function readFileCheck(block: BoundDirective, { files, log }: CheckerContext) {
  const file = log.last(block, 'track_file', undefined, (bound): Reading<FileWeight | undefined> => {
    const found = files.get(argumentOf(bound));
    return found ? { value: found } : { problem: 'no track_file of this name is defined before' };
  }).value;
  if (!file) return dropChecker(block, 'it has no track_file that is defined before', log);
  const { weight, reverse } = log.last(block, 'weight', file, (bound) =>
    readFileWeight(bound, file.name),
  ).value;
  return {
    kind: 'FILE_CHECK' as const,
    directive: block,
    trackFile: file.name,
    weight,
    reverse,
    alpha: false,
  };
}

/** What the file's number is multiplied by; 0: any other number than 0 is a failure. */
type FileWeight = Pick<TrackedFile, 'name' | 'weight' | 'reverse'>;

const largestWeight = 2_147_483_647;

function readFileWeight(bound: BoundDirective, name: string): Reading<FileWeight> {
  const [text, option] = argumentsOf(bound);
  if (text === undefined) return { problem: 'it has no value' };
  const weight = usedValue(readLeadingWhole(text, -largestWeight, largestWeight));
  if (weight === undefined) return { problem: `outside ${-largestWeight} to ${largestWeight}` };
  if (option !== undefined && option !== 'reverse' && option !== 'noreverse')
    return { problem: `'${option}' is neither reverse nor noreverse` };
  return { value: { name, weight, reverse: option === 'reverse' } };
}

function readBfdCheck(block: BoundDirective, followed: Set<string>, context: CheckerContext) {
  const { defaults, bfdInstances, log } = context;
  const [line, ...others] = childrenNamed(block, 'name');
  const [name = '', surplus] = line ? argumentsOf(line) : [];
  let problem: string | undefined;
  if (!line) problem = 'it has no name';
  else if (others.length > 0) problem = 'it has several names';
  else if (name === '' || surplus !== undefined) problem = 'name needs exactly one name';
  else if (!bfdInstances.has(name)) problem = `no bfd_instance ${name} is defined before`;
  else if (name.length > 31) problem = `the name ${name} is longer than 31 characters`;
  else if (followed.has(name)) problem = `the server already tracks ${name}`;
  if (problem !== undefined) return dropChecker(block, problem, log);
  followed.add(name);
  const alpha = log.last(block, 'alpha', defaults.alpha, readBoolean).value;
  return { kind: 'BFD_CHECK' as const, directive: block, bfdInstance: name, alpha };
}

/** The payload and the reply of a UDP_CHECK. */
function readDatagrams(block: BoundDirective, log: ReadingLog) {
  const minLength = log.last(block, 'min_reply_length', 0, readWhole).value;
  const maxLength = log.last(block, 'max_reply_length', 255, readWhole).value;
  const pattern = log.last<string | undefined>(block, 'require_reply', undefined, (bound) =>
    argumentsOf(bound).length === 0 ? { value: undefined } : readBytes(bound, true),
  ).value;
  const isRequired = childrenNamed(block, 'require_reply').length > 0;
  if (isRequired && minLength > maxLength) {
    log.say(block, keepalivedFindings.serverChanged, {
      summary: `no reply is between ${minLength} and ${maxLength} bytes long`,
      detail: 'Keepalived reports it; the check always fails.',
      help: 'make max_reply_length the larger one (default: 255)',
    });
  }
  return {
    /** What is sent, in hexadecimal digits; undefined: an empty packet. */
    payload: log.last<string | undefined>(block, 'payload', undefined, (bound) =>
      argumentsOf(bound).length === 0 ? { problem: 'it has no bytes' } : readBytes(bound, false),
    ).value,
    /** The pattern is how the answer must begin: hexadecimal digits, x for any. Undefined: no answer is needed. */
    reply: isRequired ? { pattern, minLength, maxLength } : undefined,
  };
}

/**
 * Bytes in hexadecimal, with spaces anywhere between them; a digit before a space is a byte of its own. In a pattern x
 * means any digit.
 */
function readBytes(bound: BoundDirective, isPattern: boolean): Reading<string | undefined> {
  const digit = isPattern ? /^[0-9a-fx]$/i : /^[0-9a-f]$/i;
  const text = argumentsOf(bound).join(' ').toLowerCase();
  let bytes = '';
  for (let index = 0; index < text.length; ) {
    const [first = '', second = ' '] = text.slice(index, index + 2);
    if (first === ' ' || first === '\t') {
      index++;
      continue;
    }
    const isAlone = second === ' ';
    if (!digit.test(first) || (!isAlone && !digit.test(second))) {
      return { problem: `'${text}' is not hexadecimal`, instead: undefined, shown: 'nothing' };
    }
    bytes += isAlone ? `0${first}` : `${first}${second}`;
    index += isAlone ? 1 : 2;
  }
  // To Keepalived the value of a last byte ff is its own sign for a bad digit.
  const problem = bytes === '' ? 'it has no bytes' : bytes.endsWith('ff') ? 'its last byte is ff' : undefined;
  return problem === undefined ? { value: bytes } : { problem, instead: undefined, shown: 'nothing' };
}
