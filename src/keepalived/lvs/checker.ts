import { keepalivedFindings } from '../findings.ts';
import type { TrackedFile } from '../tracking/tracked-objects.ts';
import {
  readCheckCommand,
  readUser,
  reportDisabledCheck,
  splitScriptWords,
} from '../tracking/vrrp-script.ts';
import {
  argumentOf,
  argumentsOf,
  type BlockContent,
  type BoundDirective,
  childrenNamed,
} from '../words/bound-directive.ts';
import { type IpAddress, isLinkLocal, parseBareAddress, type ServerAddress } from '../words/ip-address.ts';
import {
  type Reading,
  ReadingLog,
  readBoolean,
  readLeadingWhole,
  readLenientWhole,
  readSecondsWordMs,
  readWhole,
  usedValue,
} from '../words/reading-log.ts';
import type { CheckDefaults, ServerContext } from './virtual-service.ts';

/** Microseconds in an unsigned number of 32 bits. */
const longestConnectMs = 4_294_967.295;
/** Microseconds in an unsigned number of 64 bits: no limit that a file would reach. */
const longestMs = 1e16;
const microsecondMs = 0.001;

const readPeriod = (bound: BoundDirective) => readSecondsWordMs(argumentOf(bound), microsecondMs, longestMs);
const readDelay = (bound: BoundDirective) => readSecondsWordMs(argumentOf(bound), 0, longestMs);

export function readConnectTimeout(block: BlockContent, inheritedMs: number, log: ReadingLog): number {
  return log.last(block, 'connect_timeout', inheritedMs, (bound) =>
    readSecondsWordMs(argumentOf(bound), microsecondMs, longestConnectMs),
  ).value;
}

/** What a virtual server or a real server hands down; what the block does not say is `inherited`. */
export function readCheckDefaults(
  block: BoundDirective,
  inherited: CheckDefaults,
  log: ReadingLog,
): CheckDefaults {
  const { delayBeforeRetryMs, warmupMs } = inherited;
  const isRealServer = block.directive.words[0].value === 'real_server';
  return {
    delayLoopMs: log.last(block, 'delay_loop', inherited.delayLoopMs, readPeriod).value,
    connectTimeoutMs: readConnectTimeout(block, inherited.connectTimeoutMs, log),
    retry: log.last(block, 'retry', inherited.retry, readWhole).value,
    delayBeforeRetryMs: log.last(block, 'delay_before_retry', delayBeforeRetryMs, readDelay).value,
    warmupMs: log.last(block, 'warmup', warmupMs, readDelay).value,
    // In a virtual server it is a flag.
    alpha: isRealServer
      ? log.last(block, 'alpha', inherited.alpha, readBoolean).value
      : log.flag(block, 'alpha') !== undefined || inherited.alpha,
  };
}

/** Keepalived's defaults of a kind of checker, where they are not the usual ones; without a delay it is the delay loop. */
const retryOfKind: Readonly<Record<string, { readonly retry: number; readonly delayMs?: number }>> = {
  HTTP_GET: { retry: 1, delayMs: 3000 },
  SSL_GET: { retry: 1, delayMs: 3000 },
  DNS_CHECK: { retry: 3 },
  MISC_CHECK: { retry: 0, delayMs: 1000 },
};

/** How often a checker checks: its own lines, else its server's, else the defaults of its kind. */
function readRepetition(block: BoundDirective, server: CheckDefaults, log: ReadingLog) {
  const kind = retryOfKind[block.directive.words[0].value] ?? { retry: 1, delayMs: 1000 };
  const delayLoopMs = log.last(block, 'delay_loop', server.delayLoopMs, readPeriod).value;
  const delayBeforeRetryMs = server.delayBeforeRetryMs ?? kind.delayMs ?? delayLoopMs;
  return {
    delayLoopMs,
    /** The first check comes after a random part of this. */
    warmupMs: log.last(block, 'warmup', server.warmupMs ?? delayLoopMs, readDelay).value,
    retry: log.last(block, ['retry', 'nb_get_retry'], server.retry ?? kind.retry, readLenientWhole).value,
    delayBeforeRetryMs: log.last(block, 'delay_before_retry', delayBeforeRetryMs, readDelay).value,
    /** The server is down until this check has succeeded once. */
    alpha: log.last(block, 'alpha', server.alpha, readBoolean).value,
    logAllFailures: log.last(block, 'log_all_failures', false, readBoolean).value,
  };
}

type Connection = ReturnType<typeof readConnection>;

/** Reads the connection keywords of a checker. `server` is what it connects to unless it says otherwise. */
function readConnection(
  block: BoundDirective,
  server: { readonly address: IpAddress | undefined; readonly port: number },
  connectTimeoutMs: number,
  log: ReadingLog,
) {
  const readings = readAddresses(block, server.address);
  const readAddress = (bound: BoundDirective) => readings.get(bound) ?? { problem: 'not an address' };
  return {
    /** Undefined if the last connect_ip is invalid: the check can never connect. */
    address: log.last(block, 'connect_ip', server.address, readAddress).value,
    port: log.last(block, 'connect_port', server.port, readLenientWhole).value,
    bindAddress: log.last(block, 'bindto', undefined, readAddress).value,
    /** 0: any. */
    bindPort: log.last(block, 'bind_port', 0, readLenientWhole).value,
    bindInterface: log.last(block, 'bind_if', undefined, readInterfaceName).value,
    connectTimeoutMs: readConnectTimeout(block, connectTimeoutMs, log),
    /** 0: none. */
    firewallMark: log.last(block, 'fwmark', 0, readLenientWhole).value,
  };
}

/** Both ends must be of one family: Keepalived clears the end that comes second. A bad word clears it too. */
function readAddresses(
  block: BoundDirective,
  server: IpAddress | undefined,
): Map<BoundDirective, Reading<IpAddress | undefined>> {
  const readings = new Map<BoundDirective, Reading<IpAddress | undefined>>();
  const ends: Record<string, IpAddress | undefined> = { connect_ip: server };
  for (const line of childrenNamed(block, 'connect_ip', 'bindto')) {
    const keyword = line.directive.words[0].value;
    const [end, itsName] =
      keyword === 'bindto' ? ['connect_ip', 'the address to connect to'] : ['bindto', 'bindto'];
    const [given, other] = [parseBareAddress(argumentOf(line)), ends[end]];
    const fits = given && (!other || other.family === given.family);
    const problem = given ? `not of the family of ${itsName}` : 'not an address';
    readings.set(line, fits ? { value: given } : { problem, instead: undefined, shown: 'none' });
    ends[keyword] = fits ? given : undefined;
  }
  return readings;
}

function readInterfaceName(bound: BoundDirective): Reading<string | undefined> {
  const name = argumentOf(bound);
  return name.length > 15 ? { problem: 'longer than 15 characters' } : { value: name };
}

/** Whether Keepalived keeps a checker with this connection; a link-local address alone tells no way to it. */
function isReachable(connection: Connection, checker: BoundDirective, log: ReadingLog): boolean {
  const { address, bindInterface } = connection;
  if (!address || !isLinkLocal(address) || bindInterface !== undefined) return true;
  dropChecker(checker, `${address.text} is link-local, and there is no bind_if`, log);
  return false;
}

function dropChecker(checker: BoundDirective, problem: string, log: ReadingLog): undefined {
  const [{ value: keyword }] = checker.directive.words;
  log.say(checker, keepalivedFindings.checkerDropped, {
    fate: `Keepalived ignores the ${keyword}: ${problem}.`,
    summary: `this ${keyword} is ignored: ${problem}`,
    detail: 'Keepalived logs it. The real server counts as up without this check.',
    help: 'complete it, or delete it',
  });
}

/** What HTTP_GET and SSL_GET have of their own. Undefined where Keepalived drops the checker: it has no url. */
function readHttpRequests(block: BoundDirective, log: ReadingLog) {
  const requests = {
    httpProtocol: log.last(block, 'http_protocol', '1.0', readHttpProtocol).value,
    /** Host header; undefined: that of the real server, then of the virtual server, then the address. */
    virtualHost: readName(block, 'virtualhost', log),
    enableSni: log.last(block, 'enable_sni', false, readBoolean).value,
    fastRecovery: log.last(block, 'fast_recovery', false, readBoolean).value,
    urls: childrenNamed(block, 'url').flatMap((url) => readUrl(url, log) ?? []),
  };
  return requests.urls.length > 0 ? requests : dropChecker(block, 'it has no url with a path', log);
}

/** A keyword with one name; without it Keepalived reports the line and ignores it. */
export function readName(block: BoundDirective, keyword: string, log: ReadingLog): string | undefined {
  return log.last<string | undefined>(block, keyword, undefined, (bound) => {
    const [name] = argumentsOf(bound);
    return name === undefined ? { problem: 'it has no name' } : { value: name };
  }).value;
}

function readHttpProtocol(bound: BoundDirective): Reading<'1.0' | '1.1' | '1.0C'> {
  const version = argumentOf(bound);
  if (version === '1.0' || version === '1.1') return { value: version };
  if (version === '1.0C' || version === '1.0c') return { value: '1.0C' };
  return { problem: 'neither 1.0 nor 1.1 nor 1.0C' };
}

function readUrl(block: BoundDirective, log: ReadingLog) {
  const path = log.last<string | undefined>(block, 'path', undefined, (bound) => ({
    value: argumentOf(bound),
  })).value;
  if (path === undefined) {
    log.say(block, keepalivedFindings.checkerDropped, {
      fate: 'Keepalived ignores a url without a path.',
      summary: 'this url is ignored: it has no path',
      detail: 'Keepalived logs it and continues with the other urls.',
      help: 'give it a path line: path /',
    });
    return undefined;
  }
  return {
    directive: block,
    path,
    /** MD5 of the body. */
    digest: log.first(block, 'digest', (line) => {
      const digest = argumentOf(line).toLowerCase();
      return /^[0-9a-f]{32}$/.test(digest) ? { value: digest } : { problem: 'not 32 hexadecimal digits' };
    }),
    statusCodes: readStatusCodes(block, log),
    /** Undefined: that of the checker. */
    virtualHost: readName(block, 'virtualhost', log),
    regex: readBodyRegex(block, log),
  };
}

/** All lines add up; Keepalived leaves out what is no code. Without any, 200 to 299. */
function readStatusCodes(block: BoundDirective, log: ReadingLog): { first: number; last: number }[] {
  const accepted = new Set<number>();
  for (const line of childrenNamed(block, 'status_code')) {
    for (const word of argumentsOf(line)) {
      const [, low = '', high = low] = /^\s*\+?(\d+)(?:-\s*\+?(\d+))?$/.exec(word) ?? [];
      const [first, last] = [Number(low), Number(high)];
      const isValid = low !== '' && first >= 100 && last <= 599 && first <= last;
      if (!isValid)
        log.say(line, keepalivedFindings.valueNotUsed, {
          summary: `status_code ${word}: not a code or range from 100 to 599`,
          detail: 'Keepalived logs it and ignores it.',
          help: 'write codes and ranges: status_code 200-204 301',
        });
      for (let code = first; isValid && code <= last; code++) accepted.add(code);
    }
  }
  if (accepted.size === 0) return [{ first: 200, last: 299 }];
  const ranges: { first: number; last: number }[] = [];
  for (const code of [...accepted].sort((one, other) => one - other)) {
    const range = ranges.at(-1);
    if (range?.last === code - 1) range.last = code;
    else ranges.push({ first: code, last: code });
  }
  return ranges;
}

/** Names of PCRE2's options that Keepalived knows. */
const knownOptions = new Set([
  ...['allow_empty_class', 'alt_bsux', 'auto_callout', 'caseless', 'dollar_endonly', 'dotall', 'dupnames'],
  ...['extended', 'firstline', 'match_unset_backref', 'multiline', 'never_ucp', 'never_utf'],
  ...['no_auto_capture', 'no_auto_possess', 'no_dotstar_anchor', 'no_start_optimize', 'ucp', 'ungreedy'],
  ...['utf', 'never_backslash_c', 'alt_circumflex', 'alt_verbnames', 'use_offset_limit'],
]);

const parameters = ['regex_no_match', 'regex_options', 'regex_min_offset', 'regex_max_offset', 'regex_stack'];

/** The regex of a url with its parameters, which are nothing without it. */
function readBodyRegex(block: BoundDirective, log: ReadingLog) {
  const pattern = log.last<string | undefined>(block, 'regex', undefined, readPattern).value;
  if (pattern === undefined) {
    for (const line of childrenNamed(block, ...parameters)) {
      log.say(line, keepalivedFindings.valueNotUsed, {
        fate: 'The url has no regex.',
        summary: `${line.directive.words[0].value} has no effect without a regex`,
        detail: 'Keepalived logs it and ignores the line.',
        help: 'add a regex line to the url, or delete this line',
      });
    }
    return undefined;
  }
  const minOffset = log.last(block, 'regex_min_offset', 0, readOffset).value;
  const maxOffset = log.last<number | undefined>(block, 'regex_max_offset', undefined, readOffset).value;
  const inOrder = maxOffset === undefined || minOffset <= maxOffset;
  if (!inOrder) {
    log.say(block, keepalivedFindings.serverChanged, {
      summary: `regex_min_offset ${minOffset} is above regex_max_offset ${maxOffset}`,
      detail: 'Keepalived logs it and uses neither.',
      help: 'make regex_max_offset the larger one',
    });
  }
  return {
    pattern,
    options: readOptions(block, log),
    /** The body must not match. */
    noMatch: log.flag(block, 'regex_no_match') !== undefined,
    minOffset: inOrder ? minOffset : 0,
    maxOffset: inOrder ? maxOffset : undefined,
  };
}

/** The line is split again, with both kinds of quotes and with escapes. */
function readPattern(bound: BoundDirective): Reading<string | undefined> {
  const words = splitScriptWords(bound.directive.text);
  if (words?.length === 2) return { value: words[1] };
  return { problem: 'not one word: quote it, and escape backslashes and quotes in it' };
}

/** What is no number is 0, with a message. */
function readOffset(bound: BoundDirective): Reading<number> {
  const words = argumentsOf(bound);
  const [text = ''] = words;
  if (words.length === 1 && /^\s*\+?\d+$/.test(text)) return { value: Number(text) };
  return { problem: 'not one whole number', instead: 0 };
}

function readOptions(block: BoundDirective, log: ReadingLog): readonly string[] {
  const options = new Set<string>();
  for (const line of childrenNamed(block, 'regex_options')) {
    for (const word of argumentsOf(line)) {
      if (knownOptions.has(word)) options.add(word);
      else
        log.say(line, keepalivedFindings.valueNotUsed, {
          summary: `regex_options ${word}: not an option that Keepalived knows`,
          detail: 'Keepalived ignores it without logging it.',
          help: `the options are ${[...knownOptions].join(', ')}`,
        });
    }
  }
  return [...options];
}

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

function readMiscCheck(block: BoundDirective, { defaults, destination, scriptUser, log }: CheckerContext) {
  const { value: argv, from: line = block } = log.last<readonly string[]>(block, 'misc_path', [], (bound) => {
    const command = readCheckCommand(bound, 'MISC_CHECK', log);
    return command.length > 0 ? { value: command } : { problem: 'not a valid command' };
  });
  if (argv.length === 0) return dropChecker(block, 'it has no misc_path with a command', log);
  const lost = `the real server ${destination.address?.text} is not checked by this MISC_CHECK`;
  if (reportDisabledCheck(line, argv[0] ?? '', lost, log)) {
    log.ignore(block, 'Keepalived finds no program of this name, and removes the checker.');
    return undefined;
  }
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
  const file = log.last(block, 'track_file', undefined, (bound): Reading<TrackedFile | undefined> => {
    const found = files.get(argumentOf(bound));
    return found ? { value: found } : { problem: 'no track_file of this name is defined before' };
  }).value;
  if (!file) return dropChecker(block, 'it has no track_file that is defined before', log);
  const { weight, reverse } = log.last(block, 'weight', file, readFileWeight).value;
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
type FileWeight = Pick<TrackedFile, 'weight' | 'reverse'>;

const largestWeight = 2_147_483_647;

function readFileWeight(bound: BoundDirective): Reading<FileWeight> {
  const [text, option] = argumentsOf(bound);
  if (text === undefined) return { problem: 'it has no value' };
  const weight = usedValue(readLeadingWhole(text, -largestWeight, largestWeight));
  if (weight === undefined) return { problem: `outside ${-largestWeight} to ${largestWeight}` };
  if (option !== undefined && option !== 'reverse' && option !== 'noreverse')
    return { problem: `'${option}' is neither reverse nor noreverse` };
  return { value: { weight, reverse: option === 'reverse' } };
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
      detail: 'Keepalived logs it. The check always fails.',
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
  const text = argumentsOf(bound).join(' ').toLowerCase();
  const bytes = (text.match(/[^ \t][^ ]?/g) ?? []).map((digits) => digits.padStart(2, '0')).join('');
  if ((isPattern ? /[^0-9a-fx]/ : /[^0-9a-f]/).test(bytes))
    return { problem: `'${text}' is not hexadecimal`, instead: undefined, shown: 'nothing' };
  // To Keepalived the value of a last byte ff is its own sign for a bad digit.
  const problem = bytes === '' ? 'it has no bytes' : bytes.endsWith('ff') ? 'its last byte is ff' : undefined;
  return problem === undefined ? { value: bytes } : { problem, instead: undefined, shown: 'nothing' };
}
