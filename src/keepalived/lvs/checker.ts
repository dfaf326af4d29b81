import { keepalivedFindings } from '../findings.ts';
import type { TrackedFile } from '../tracking/tracked-objects.ts';
import {
  detectUnrunnableCheckCommand,
  readCheckCommand,
  readScriptUserAndGroup,
  splitCommandIntoWords,
} from '../tracking/vrrp-script.ts';
import {
  type BlockContent,
  type BoundDirective,
  findLinesByKeyword,
  getKeywordArgument,
  getKeywordArguments,
} from '../words/bound-directive.ts';
import {
  type IpAddress,
  isLinkLocal,
  parseAddressPartOfCidrOrRange,
  type ServerAddress,
} from '../words/ip-address.ts';
import {
  getValueUsedByKeepalived,
  parseSecondsAsMs,
  ReadingLog,
  readIntegerArgument,
  readLeadingInteger,
  type ValueParseResult,
} from '../words/reading-log.ts';
import type { CheckDefaults, ServerContext } from './virtual-service.ts';

/** The longest connect_timeout, which Keepalived stores as a 32-bit number of microseconds. */
const longestConnectMs = 4_294_967.295;
/**
 * The upper limit for the times of a health check, such as delay_loop and warmup. It is practically unlimited, because
 * Keepalived stores these times as 64-bit numbers of microseconds. connect_timeout has its own, lower limit.
 */
const longestMs = 1e16;
const microsecondMs = 0.001;

const readCheckInterval = (keywordLine: BoundDirective) =>
  parseSecondsAsMs(getKeywordArgument(keywordLine), microsecondMs, longestMs);

function readDelayMs<T>(block: BlockContent, keyword: string, inheritedMs: T, log: ReadingLog): number | T {
  return log.readLastSetting<number | T>(block, keyword, inheritedMs, (keywordLine) =>
    parseSecondsAsMs(getKeywordArgument(keywordLine), 0, longestMs),
  ).value;
}

export function readConnectTimeout(block: BlockContent, inheritedMs: number, log: ReadingLog): number {
  return log.readLastSetting(block, 'connect_timeout', inheritedMs, (keywordLine) =>
    parseSecondsAsMs(getKeywordArgument(keywordLine), microsecondMs, longestConnectMs),
  ).value;
}

/** Reads the health check defaults of a virtual or real server. Missing settings are taken from `inherited`. */
export function readHealthCheckDefaults(
  block: BoundDirective,
  inherited: CheckDefaults,
  log: ReadingLog,
): CheckDefaults {
  const isRealServer = block.directive.words[0].value === 'real_server';
  return {
    delayLoopMs: log.readLastSetting(block, 'delay_loop', inherited.delayLoopMs, readCheckInterval).value,
    connectTimeoutMs: readConnectTimeout(block, inherited.connectTimeoutMs, log),
    retry: log.readLastSetting(block, 'retry', inherited.retry, readIntegerArgument).value,
    delayBeforeRetryMs: readDelayMs(block, 'delay_before_retry', inherited.delayBeforeRetryMs, log),
    warmupMs: readDelayMs(block, 'warmup', inherited.warmupMs, log),
    // In a real server, alpha takes a boolean argument. In a virtual server, it is a plain flag.
    alpha: isRealServer
      ? log.readBooleanSetting(block, 'alpha', inherited.alpha).value
      : log.findLineThatEnablesOption(block, 'alpha') !== undefined || inherited.alpha,
  };
}

/**
 * The default number of retries and the default delay between them, by type of health check.
 * A type that is not listed retries once, after 1 second. An entry without `delayMs` uses delay_loop as the delay.
 */
const retryDefaultsByCheckType: Readonly<
  Record<string, { readonly retry: number; readonly delayMs?: number }>
> = {
  HTTP_GET: { retry: 1, delayMs: 3000 },
  SSL_GET: { retry: 1, delayMs: 3000 },
  DNS_CHECK: { retry: 3 },
  MISC_CHECK: { retry: 0, delayMs: 1000 },
};

/**
 * Reads the timing and retry settings of a health check. A missing setting is inherited from the real server, or else
 * gets the default for this type of health check.
 */
function readHealthCheckTiming(block: BoundDirective, server: CheckDefaults, log: ReadingLog) {
  const kind = retryDefaultsByCheckType[block.directive.words[0].value] ?? { retry: 1, delayMs: 1000 };
  const delayLoopMs = log.readLastSetting(block, 'delay_loop', server.delayLoopMs, readCheckInterval).value;
  const delayBeforeRetryMs = server.delayBeforeRetryMs ?? kind.delayMs ?? delayLoopMs;
  return {
    delayLoopMs,
    /** The maximum random delay before the first check. */
    warmupMs: readDelayMs(block, 'warmup', server.warmupMs ?? delayLoopMs, log),
    retry: log.readIntegerSetting(block, ['retry', 'nb_get_retry'], server.retry ?? kind.retry).value,
    delayBeforeRetryMs: readDelayMs(block, 'delay_before_retry', delayBeforeRetryMs, log),
    /** True if the server counts as down until this check has succeeded once. */
    alpha: log.readBooleanSetting(block, 'alpha', server.alpha).value,
    logAllFailures: log.readBooleanSetting(block, 'log_all_failures', false).value,
  };
}

type Connection = ReturnType<typeof readCheckerConnectionSettings>;

/** Reads the connection settings of a health check. `server` is the default address and port to connect to. */
function readCheckerConnectionSettings(
  block: BoundDirective,
  server: { readonly address: IpAddress | undefined; readonly port: number },
  connectTimeoutMs: number,
  log: ReadingLog,
) {
  const readings = readConnectAndBindAddresses(block, server.address);
  const readAddress = (keywordLine: BoundDirective) =>
    readings.get(keywordLine) ?? { problem: 'not an address' };
  return {
    /**
     * The IP address that the health check connects to. It is undefined if the last connect_ip line is invalid. The
     * check can then never connect.
     */
    address: log.readLastSetting(block, 'connect_ip', server.address, readAddress).value,
    port: log.readIntegerSetting(block, 'connect_port', server.port).value,
    bindAddress: log.readOptionalValue(block, 'bindto', readAddress),
    /** The source port of the check. 0 means any port. */
    bindPort: log.readIntegerSetting(block, 'bind_port', 0).value,
    bindInterface: log.readOptionalValue(block, 'bind_if', readAndValidateInterfaceName),
    connectTimeoutMs: readConnectTimeout(block, connectTimeoutMs, log),
    /** The firewall mark of the check's packets. 0 means no mark. */
    firewallMark: log.readIntegerSetting(block, 'fwmark', 0).value,
  };
}

/**
 * Reads the connect_ip and bindto lines of a health check. Both addresses must be IPv4, or both must be IPv6.
 * Keepalived discards an address that breaks this rule or is invalid.
 */
function readConnectAndBindAddresses(
  block: BoundDirective,
  server: IpAddress | undefined,
): Map<BoundDirective, ValueParseResult<IpAddress | undefined>> {
  const readings = new Map<BoundDirective, ValueParseResult<IpAddress | undefined>>();
  const ends: Record<string, IpAddress | undefined> = { connect_ip: server };
  for (const line of findLinesByKeyword(block, 'connect_ip', 'bindto')) {
    const keyword = line.directive.words[0].value;
    const [end, otherEndName] =
      keyword === 'bindto' ? ['connect_ip', 'the address to connect to'] : ['bindto', 'bindto'];
    const [address, other] = [parseAddressPartOfCidrOrRange(getKeywordArgument(line)), ends[end]];
    const fits = address && (!other || other.family === address.family);
    const problem = address ? `not of the family of ${otherEndName}` : 'not an address';
    readings.set(line, fits ? { value: address } : { problem, instead: undefined, shown: 'none' });
    ends[keyword] = fits ? address : undefined;
  }
  return readings;
}

function readAndValidateInterfaceName(keywordLine: BoundDirective): ValueParseResult<string | undefined> {
  const name = getKeywordArgument(keywordLine);
  return name.length > 15 ? { problem: 'longer than 15 characters' } : { value: name };
}

/**
 * True if Keepalived accepts the address that a health check connects to. Keepalived drops a check that has a
 * link-local address but no bind_if. In that case, the function warns the user and returns false.
 */
function validateLinkLocalAddressHasInterface(
  connection: Connection,
  checker: BoundDirective,
  log: ReadingLog,
): boolean {
  const { address, bindInterface } = connection;
  if (!address || !isLinkLocal(address) || bindInterface !== undefined) return true;
  reportDroppedHealthCheck(checker, `${address.text} is link-local, and there is no bind_if`, log);
  return false;
}

function reportDroppedHealthCheck(checker: BoundDirective, problem: string, log: ReadingLog): undefined {
  const [{ value: keyword }] = checker.directive.words;
  log.reportProblemOnLine(checker, keepalivedFindings.checkerDropped, {
    ignoredBecause: `Keepalived ignores the ${keyword}: ${problem}.`,
    summary: `this ${keyword} is ignored: ${problem}`,
    detail: 'Keepalived logs a message. The real server counts as up without this check.',
    help: 'complete it, or delete it',
  });
}

/**
 * Reads the settings of an HTTP_GET or SSL_GET check. Returns undefined if the check has no url block with a path,
 * because Keepalived drops such a check.
 */
function readHttpCheckSettings(block: BoundDirective, log: ReadingLog) {
  const requests = {
    httpProtocol: log.readLastSetting(block, 'http_protocol', '1.0', readHttpProtocol).value,
    /**
     * The Host header of the HTTP check. If it is undefined, Keepalived uses the virtualhost of the real or virtual
     * server, or else the IP address.
     */
    virtualHost: readNameAfterKeyword(block, 'virtualhost', log),
    enableSni: log.readBooleanSetting(block, 'enable_sni', false).value,
    fastRecovery: log.readBooleanSetting(block, 'fast_recovery', false).value,
    urls: findLinesByKeyword(block, 'url').flatMap((url) => readHttpCheckUrlBlock(url, log) ?? []),
  };
  return requests.urls.length > 0
    ? requests
    : reportDroppedHealthCheck(block, 'it has no url with a path', log);
}

/**
 * Returns the name that follows a keyword such as virtualhost or helo_name. If the name is missing, Keepalived logs the
 * line and ignores it.
 */
export function readNameAfterKeyword(
  block: BoundDirective,
  keyword: string,
  log: ReadingLog,
): string | undefined {
  return log.readOptionalValue(block, keyword, (keywordLine) => {
    const [name] = getKeywordArguments(keywordLine);
    return name === undefined ? { problem: 'it has no name' } : { value: name };
  });
}

function readHttpProtocol(keywordLine: BoundDirective): ValueParseResult<'1.0' | '1.1' | '1.0C'> {
  const version = getKeywordArgument(keywordLine);
  if (version === '1.0' || version === '1.1') return { value: version };
  if (version === '1.0C' || version === '1.0c') return { value: '1.0C' };
  return { problem: 'neither 1.0 nor 1.1 nor 1.0C' };
}

function readHttpCheckUrlBlock(block: BoundDirective, log: ReadingLog) {
  const path = log.readOptionalValue(block, 'path', (line) => ({ value: getKeywordArgument(line) }));
  if (path === undefined) {
    log.reportProblemOnLine(block, keepalivedFindings.checkerDropped, {
      ignoredBecause: 'Keepalived ignores a url without a path.',
      summary: 'this url is ignored: it has no path',
      detail: 'Keepalived logs a message and continues with the other urls.',
      help: 'give it a path line: path /',
    });
    return undefined;
  }
  return {
    directive: block,
    path,
    /** The expected MD5 digest of the response body. */
    digest: log.readFirstValidValueOfKeyword(block, 'digest', (line) => {
      const digest = getKeywordArgument(line).toLowerCase();
      return /^[0-9a-f]{32}$/.test(digest) ? { value: digest } : { problem: 'not 32 hexadecimal digits' };
    }),
    statusCodes: readStatusCodes(block, log),
    /**
     * The Host header to send for this url. If it is undefined, the virtualhost of the surrounding HTTP_GET or SSL_GET
     * block applies.
     */
    virtualHost: readNameAfterKeyword(block, 'virtualhost', log),
    regex: readResponseBodyRegex(block, log),
  };
}

/** Reads the accepted HTTP status codes from all status_code lines. The default is 200 to 299. */
function readStatusCodes(block: BoundDirective, log: ReadingLog): { first: number; last: number }[] {
  const accepted = new Set<number>();
  for (const line of findLinesByKeyword(block, 'status_code')) {
    for (const word of getKeywordArguments(line)) {
      const [, low = '', high = low] = /^\s*\+?(\d+)(?:-\s*\+?(\d+))?$/.exec(word) ?? [];
      const [first, last] = [Number(low), Number(high)];
      const isValid = low !== '' && first >= 100 && last <= 599 && first <= last;
      if (!isValid)
        log.reportProblemOnLine(line, keepalivedFindings.valueNotUsed, {
          summary: `status_code ${word}: not a code or range from 100 to 599`,
          detail: 'Keepalived logs a message and ignores it.',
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

/** The PCRE2 options that Keepalived accepts in regex_options. */
const validRegexOptions = new Set([
  ...['allow_empty_class', 'alt_bsux', 'auto_callout', 'caseless', 'dollar_endonly', 'dotall', 'dupnames'],
  ...['extended', 'firstline', 'match_unset_backref', 'multiline', 'never_ucp', 'never_utf'],
  ...['no_auto_capture', 'no_auto_possess', 'no_dotstar_anchor', 'no_start_optimize', 'ucp', 'ungreedy'],
  ...['utf', 'never_backslash_c', 'alt_circumflex', 'alt_verbnames', 'use_offset_limit'],
]);

const regexKeywords = [
  'regex_no_match',
  'regex_options',
  'regex_min_offset',
  'regex_max_offset',
  'regex_stack',
];

/**
 * Reads the regex that an HTTP check matches against the response body, and the regex_* options. If the url block has
 * options but no regex, warns that the options have no effect.
 */
function readResponseBodyRegex(block: BoundDirective, log: ReadingLog) {
  const pattern = log.readOptionalValue(block, 'regex', readRegexPattern);
  if (pattern === undefined) {
    for (const line of findLinesByKeyword(block, ...regexKeywords)) {
      log.reportProblemOnLine(line, keepalivedFindings.valueNotUsed, {
        ignoredBecause: 'The url has no regex.',
        summary: `${line.directive.words[0].value} has no effect without a regex`,
        detail: 'Keepalived logs a message and ignores the line.',
        help: 'add a regex line to the url, or delete this line',
      });
    }
    return undefined;
  }
  const minOffset = log.readLastSetting(block, 'regex_min_offset', 0, readRegexOffset).value;
  const maxOffset = log.readOptionalValue(block, 'regex_max_offset', readRegexOffset);
  const inOrder = maxOffset === undefined || minOffset <= maxOffset;
  if (!inOrder) {
    log.reportProblemOnLine(block, keepalivedFindings.serverChanged, {
      summary: `regex_min_offset ${minOffset} is above regex_max_offset ${maxOffset}`,
      detail: 'Keepalived logs a message and uses neither.',
      help: 'make regex_max_offset the larger one',
    });
  }
  return {
    pattern,
    options: readRegexOptions(block, log),
    /** True if the check succeeds only when the body does not match the regex. */
    noMatch: log.findLineThatEnablesOption(block, 'regex_no_match') !== undefined,
    minOffset: inOrder ? minOffset : 0,
    maxOffset: inOrder ? maxOffset : undefined,
  };
}

/** Reads the pattern of a regex line. Keepalived splits this line like a script command, with quotes and escapes. */
function readRegexPattern(keywordLine: BoundDirective): ValueParseResult<string | undefined> {
  const words = splitCommandIntoWords(keywordLine.directive.text);
  if (words?.length === 2) return { value: words[1] };
  return { problem: 'not one word: quote it, and escape backslashes and quotes in it' };
}

/** Reads regex_min_offset or regex_max_offset. Keepalived logs an invalid number and uses 0. */
function readRegexOffset(keywordLine: BoundDirective): ValueParseResult<number> {
  const words = getKeywordArguments(keywordLine);
  const [text = ''] = words;
  if (words.length === 1 && /^\s*\+?\d+$/.test(text)) return { value: Number(text) };
  return { problem: 'not one whole number', instead: 0 };
}

function readRegexOptions(block: BoundDirective, log: ReadingLog): readonly string[] {
  const options = new Set<string>();
  for (const line of findLinesByKeyword(block, 'regex_options')) {
    for (const word of getKeywordArguments(line)) {
      if (validRegexOptions.has(word)) options.add(word);
      else
        log.reportProblemOnLine(line, keepalivedFindings.valueNotUsed, {
          summary: `regex_options ${word}: not an option that Keepalived knows`,
          detail: 'Keepalived ignores it without logging it.',
          help: `the options are ${[...validRegexOptions].join(', ')}`,
        });
    }
  }
  return [...options];
}

/** The settings that a health check inherits from its server and from earlier parts of the file. */
interface CheckerContext extends ServerContext {
  readonly defaults: CheckDefaults;
  readonly destination: ServerAddress;
  /**
   * The timeout for an SMTP_CHECK that has no connect_timeout of its own. The value comes from the connect_timeout
   * lines above the SMTP_CHECK, in its real_server or virtual_server block.
   */
  readonly connectTimeoutMs: number;
}

/** A health check of a real server. The server is up only if all of its checks succeed. */
export type Checker =
  NonNullable<ReturnType<typeof readHealthCheckBlock>> | ReturnType<typeof readSmtpChecks>[number];

export type HttpCheck = Extract<Checker, { readonly kind: 'HTTP_GET' | 'SSL_GET' }>;
export type CheckedUrl = HttpCheck['urls'][number];

/** Reads the health checks of a real server in file order, and leaves out those that Keepalived drops. */
export function readHealthChecksOfRealServer(block: BoundDirective, context: CheckerContext): Checker[] {
  const discardedLog = new ReadingLog();
  const usedBfdNames = new Set<string>();
  let { connectTimeoutMs } = context;
  return block.children.flatMap((child): Checker[] => {
    if (child.kind !== 'keyword' || child.verdict) return [];
    connectTimeoutMs = readConnectTimeout({ children: [child] }, connectTimeoutMs, discardedLog);
    if (child.directive.words[0].value === 'SMTP_CHECK')
      return readSmtpChecks(child, { ...context, connectTimeoutMs });
    const checker = readHealthCheckBlock(child, usedBfdNames, context);
    const isKept =
      checker &&
      (!('connection' in checker) ||
        validateLinkLocalAddressHasInterface(checker.connection, child, context.log));
    return isKept ? [checker] : [];
  });
}

/**
 * Reads one health check block of a real server, such as TCP_CHECK.
 * @param usedBfdNames The BFD sessions that earlier BFD_CHECK blocks of this real server already track.
 */
function readHealthCheckBlock(directive: BoundDirective, usedBfdNames: Set<string>, context: CheckerContext) {
  const { defaults, destination, log } = context;
  const readNetworkCheck = <Kind extends string>(kind: Kind) => ({
    kind,
    directive,
    connection: readCheckerConnectionSettings(directive, destination, defaults.connectTimeoutMs, log),
    ...readHealthCheckTiming(directive, defaults, log),
  });
  const keyword = directive.directive.words[0].value;
  switch (keyword) {
    case 'TCP_CHECK':
    case 'PING_CHECK':
      return readNetworkCheck(keyword);
    case 'UDP_CHECK':
      return { ...readNetworkCheck(keyword), ...readUdpPayloadAndReply(directive, log) };
    case 'DNS_CHECK':
      return { ...readNetworkCheck(keyword), ...readDnsQuery(directive, log) };
    case 'HTTP_GET':
    case 'SSL_GET': {
      const requests = readHttpCheckSettings(directive, log);
      return requests && { ...readNetworkCheck(keyword), ...requests };
    }
    case 'MISC_CHECK':
      return readMiscCheckBlock(directive, context);
    case 'FILE_CHECK':
      return readFileCheckBlock(directive, context);
    case 'BFD_CHECK':
      return readBfdCheck(directive, usedBfdNames, context);
    default:
      return undefined;
  }
}

/**
 * Reads an SMTP_CHECK block, and returns one health check for each `host` block inside it.
 * One more health check is returned for the SMTP_CHECK block itself in two cases: it has no `host` block, or it has
 * connection settings such as connect_ip outside the `host` blocks.
 */
function readSmtpChecks(block: BoundDirective, context: CheckerContext) {
  const { defaults, destination, connectTimeoutMs, log } = context;
  const hosts = findLinesByKeyword(block, 'host');
  // Timing and retry keywords inside a host block apply to the whole SMTP_CHECK.
  const timingKeywords = ['retry', 'delay_before_retry', 'warmup', 'delay_loop', 'alpha', 'log_all_failures'];
  const children = block.children.flatMap((line) =>
    hosts.includes(line) ? findLinesByKeyword(line, ...timingKeywords) : [line],
  );
  const check = {
    kind: 'SMTP_CHECK' as const,
    directive: block,
    ...readHealthCheckTiming({ ...block, children }, defaults, log),
    heloName: readNameAfterKeyword(block, 'helo_name', log) ?? 'smtpchecker.keepalived.org',
  };
  const unsetTimeout = -1;
  const configuredConnection = readCheckerConnectionSettings(
    block,
    { address: undefined, port: 0 },
    unsetTimeout,
    log,
  );
  const hasConnectionSettings = Object.values(configuredConnection).some(
    (value) => value !== undefined && value !== 0 && value !== unsetTimeout,
  );
  const connections: Connection[] = [];
  if (hosts.length === 0 || hasConnectionSettings) {
    // An SMTP_CHECK without its own address or port uses the address or port of its real server. Keepalived accepts an
    // IPv6 bindto in this case, even if the real server is IPv4. So apply these defaults only after bindto has been
    // validated, or kp2pcm would reject that bindto for mixing IPv4 and IPv6.
    const mainConnection = {
      ...configuredConnection,
      address: configuredConnection.address ?? destination.address,
      port: configuredConnection.port || destination.port,
      connectTimeoutMs:
        configuredConnection.connectTimeoutMs === unsetTimeout
          ? connectTimeoutMs
          : configuredConnection.connectTimeoutMs,
    };
    // If the SMTP_CHECK itself has a link-local address but no bind_if, Keepalived drops it with all its `host` blocks.
    if (!validateLinkLocalAddressHasInterface(mainConnection, block, log)) return [];
    connections.push(mainConnection);
  }
  for (const host of hosts) {
    // Read the connection settings of the `host` block. If it has no connect_timeout, use 0 rather than the timeout of
    // the surrounding SMTP_CHECK, because Keepalived 2.2.7 does the same.
    const connection = readCheckerConnectionSettings(host, destination, 0, log);
    if (validateLinkLocalAddressHasInterface(connection, host, log)) connections.push(connection);
  }
  return connections.map((connection) => ({ ...check, connection }));
}

const recordTypes = ['A', 'NS', 'CNAME', 'SOA', 'MX', 'TXT', 'AAAA', 'RRSIG', 'DNSKEY'];

function readDnsQuery(block: BoundDirective, log: ReadingLog) {
  const recordType = log.readLastSetting(block, 'type', 'SOA', (keywordLine): ValueParseResult<string> => {
    const type = getKeywordArgument(keywordLine).toUpperCase();
    return recordTypes.includes(type) ? { value: type } : { problem: 'an unknown record type' };
  }).value;
  const name = log.readFirstValidValueOfKeyword(block, 'name', (line) => {
    const text = getKeywordArgument(line);
    return text.includes('..') || /^\../.test(text) ? { problem: 'it has an empty label' } : { value: text };
  });
  /** The name that the DNS_CHECK queries. An empty name stands for the DNS root. */
  return { recordType, name: name ?? '' };
}

function readMiscCheckBlock(
  block: BoundDirective,
  { defaults, destination, scriptUser, log }: CheckerContext,
) {
  const { value: argv, from: line = block } = log.readLastSetting<readonly string[]>(
    block,
    'misc_path',
    [],
    (keywordLine) => {
      const command = readCheckCommand(keywordLine, 'MISC_CHECK', log);
      return command.length > 0 ? { value: command } : { problem: 'not a valid command' };
    },
  );
  if (argv.length === 0) return reportDroppedHealthCheck(block, 'it has no misc_path with a command', log);
  const consequence = `the real server ${destination.address?.text} is not checked by this MISC_CHECK`;
  if (detectUnrunnableCheckCommand(line, argv[0] ?? '', consequence, log)) {
    log.markDirectiveIgnored(block, 'Keepalived finds no program of this name, and removes the checker.');
    return undefined;
  }
  return {
    kind: 'MISC_CHECK' as const,
    directive: block,
    argv,
    ...readHealthCheckTiming(block, defaults, log),
    /** The timeout of the MISC_CHECK command. With 0, the delay_loop of the virtual server is the timeout. */
    timeoutMs: log.readIntegerSetting(block, 'misc_timeout', 0).value * 1000,
    /** True if the exit code of the command sets the weight of the real server. */
    dynamic: log.findLineThatEnablesOption(block, 'misc_dynamic') !== undefined,
    user: log.readLastSetting(block, 'user', scriptUser, readScriptUserAndGroup).value,
  };
}

function readFileCheckBlock(block: BoundDirective, { files, log }: CheckerContext) {
  const file = log.readOptionalValue(block, 'track_file', (keywordLine): ValueParseResult<TrackedFile> => {
    const found = files.get(getKeywordArgument(keywordLine));
    return found ? { value: found } : { problem: 'no track_file of this name is defined before' };
  });
  if (!file) return reportDroppedHealthCheck(block, 'it has no track_file that is defined before', log);
  const { weight, reverse } = log.readLastSetting(block, 'weight', file, readFileCheckWeight).value;
  return {
    kind: 'FILE_CHECK' as const,
    directive: block,
    trackFile: file.name,
    weight,
    reverse,
    alpha: false,
  };
}

/**
 * The weight of a FILE_CHECK, by which the number in the tracked file is multiplied. With weight 0, any number other
 * than 0 is a failure.
 */
type FileWeight = Pick<TrackedFile, 'weight' | 'reverse'>;

const largestWeight = 2_147_483_647;

function readFileCheckWeight(keywordLine: BoundDirective): ValueParseResult<FileWeight> {
  const [text, option] = getKeywordArguments(keywordLine);
  if (text === undefined) return { problem: 'it has no value' };
  const weight = getValueUsedByKeepalived(readLeadingInteger(text, -largestWeight, largestWeight));
  if (weight === undefined) return { problem: `outside ${-largestWeight} to ${largestWeight}` };
  if (option !== undefined && option !== 'reverse' && option !== 'noreverse')
    return { problem: `'${option}' is neither reverse nor noreverse` };
  return { value: { weight, reverse: option === 'reverse' } };
}

function readBfdCheck(block: BoundDirective, usedBfdNames: Set<string>, context: CheckerContext) {
  const { defaults, bfdInstances, log } = context;
  const [line, ...others] = findLinesByKeyword(block, 'name');
  const [name = '', surplus] = line ? getKeywordArguments(line) : [];
  let problem: string | undefined;
  if (!line) problem = 'it has no name';
  else if (others.length > 0) problem = 'it has several names';
  else if (name === '' || surplus !== undefined) problem = 'name needs exactly one name';
  else if (!bfdInstances.has(name)) problem = `no bfd_instance ${name} is defined before`;
  else if (name.length > 31) problem = `the name ${name} is longer than 31 characters`;
  else if (usedBfdNames.has(name)) problem = `the server already tracks ${name}`;
  if (problem !== undefined) return reportDroppedHealthCheck(block, problem, log);
  usedBfdNames.add(name);
  const alpha = log.readBooleanSetting(block, 'alpha', defaults.alpha).value;
  return { kind: 'BFD_CHECK' as const, directive: block, bfdInstance: name, alpha };
}

/** Reads the payload and the expected reply of a UDP_CHECK. */
function readUdpPayloadAndReply(block: BoundDirective, log: ReadingLog) {
  const minLength = log.readLastSetting(block, 'min_reply_length', 0, readIntegerArgument).value;
  const maxLength = log.readLastSetting(block, 'max_reply_length', 255, readIntegerArgument).value;
  const pattern = log.readOptionalValue(block, 'require_reply', (keywordLine) =>
    getKeywordArguments(keywordLine).length === 0 ? { value: undefined } : readHexBytes(keywordLine, true),
  );
  const isRequired = findLinesByKeyword(block, 'require_reply').length > 0;
  if (isRequired && minLength > maxLength) {
    log.reportProblemOnLine(block, keepalivedFindings.serverChanged, {
      summary: `no reply is between ${minLength} and ${maxLength} bytes long`,
      detail: 'Keepalived logs a message. The check always fails.',
      help: 'make max_reply_length the larger one (default: 255)',
    });
  }
  return {
    /** The bytes that the UDP_CHECK sends, in hexadecimal. Without a payload, the check sends an empty packet. */
    payload: log.readOptionalValue(block, 'payload', (keywordLine) =>
      getKeywordArguments(keywordLine).length === 0
        ? { problem: 'it has no bytes' }
        : readHexBytes(keywordLine, false),
    ),
    /**
     * The reply that the UDP_CHECK requires, if any. The reply must begin with the hexadecimal `pattern`, in which x
     * matches any digit.
     */
    reply: isRequired ? { pattern, minLength, maxLength } : undefined,
  };
}

/**
 * Parses the hexadecimal bytes after `payload` or `require_reply` in a UDP_CHECK. For example, `1 a2b3` means the bytes
 * 01, a2 and b3. In require_reply, the letter x is a wildcard for one digit.
 */
function readHexBytes(keywordLine: BoundDirective, isPattern: boolean): ValueParseResult<string | undefined> {
  const text = getKeywordArguments(keywordLine).join(' ').toLowerCase();
  const bytes = (text.match(/[^ \t][^ ]?/g) ?? []).map((digits) => digits.padStart(2, '0')).join('');
  if ((isPattern ? /[^0-9a-fx]/ : /[^0-9a-f]/).test(bytes))
    return { problem: `'${text}' is not hexadecimal`, instead: undefined, shown: 'nothing' };
  // Reject a UDP_CHECK payload or require_reply that ends with the byte ff. Keepalived rejects it too, because its
  // hexadecimal parser uses 0xff as an error code.
  const problem = bytes === '' ? 'it has no bytes' : bytes.endsWith('ff') ? 'its last byte is ff' : undefined;
  return problem === undefined ? { value: bytes } : { problem, instead: undefined, shown: 'nothing' };
}
