import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import type { CheckedUrl, Checker, HttpCheck } from '../../keepalived/lvs/checker.ts';
import type { RealServer, VirtualServer } from '../../keepalived/lvs/virtual-server.ts';
import type { NotifyScript } from '../../keepalived/node-configuration.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  getKeywordArguments,
} from '../../keepalived/words/bound-directive.ts';
import { formatIpAddress, type IpAddress } from '../../keepalived/words/ip-address.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { translateMailForLdirectord } from '../model/ldirectord-mail.ts';

/** A configuration line that ldirectord cannot implement in the same way as Keepalived. */
export interface Loss {
  readonly directive: BoundDirective;
  /** Describes how ldirectord's behaviour differs from Keepalived's. The text is a sentence without a full stop. */
  readonly what: string;
  /**
   * True if the unsupported line starts a block, such as DNS_CHECK, and all lines inside that block are unsupported
   * too.
   */
  readonly whole?: true;
}

/** Collects the keepalived.conf lines that ldirectord does not support, and keeps one explanation for each line. */
class Losses {
  readonly byLine = new Map<BoundDirective, Loss>();

  recordUnsupportedLine(directive: BoundDirective, reason: string): void {
    if (!this.byLine.has(directive)) this.byLine.set(directive, { directive, what: reason });
  }

  /** Records that ldirectord does not support a whole block, including all its lines. */
  recordUnsupportedBlock(directive: BoundDirective, reason: string): void {
    this.byLine.set(directive, { directive, what: reason, whole: true });
  }

  /**
   * Records the lines of a keepalived.conf block that ldirectord does not support.
   * @param reasonsByKeyword Maps a keyword to the reason why it is unsupported. Entries without a reason are skipped.
   */
  recordUnsupportedKeywords(
    block: BoundDirective,
    reasonsByKeyword: Readonly<Record<string, string | false | undefined>>,
  ): void {
    for (const [keyword, reason] of Object.entries(reasonsByKeyword))
      if (reason)
        for (const line of findLinesByKeyword(block, keyword)) this.recordUnsupportedLine(line, reason);
  }
}

/** The largest number of services that one virtual server group may expand to in ldirectord.cf. */
const maxServicesPerGroup = 256;

/** Formats a server as `ADDRESS:PORT`, the form that ldirectord uses in its file and passes to commands. */
function formatAddressAndPort({ family, value }: IpAddress, port: number): string {
  const text = formatIpAddress(family, value);
  return `${family === 'ipv6' ? `[${text}]` : text}:${port}`;
}

/** True if the name of a service is a firewall mark rather than `ADDRESS:PORT`. */
function isFirewallMark(service: string): boolean {
  return !service.includes(':');
}

/**
 * Lists the IPVS services of a virtual server. A virtual server group has several, and any other virtual server has
 * one.
 */
function listIpvsServices({ service }: VirtualServer): string[] {
  if (service.kind === 'fwmark') return [`${service.mark}`];
  if (service.kind === 'address') return [formatAddressAndPort(service.address, service.port)];
  const addresses = service.group.ranges.flatMap(({ first, last, port }) => {
    const count = Math.min(Number(last.value - first.value) + 1, maxServicesPerGroup + 1);
    return Array.from({ length: count }, (_, index) =>
      formatAddressAndPort({ ...first, value: first.value + BigInt(index) }, port),
    );
  });
  return [...addresses, ...service.group.marks.map(({ mark }) => `${mark}`)];
}

/** Returns the value of ldirectord's `protocol` setting for a service. */
function getLdirectordProtocol({ protocol = 'TCP' }: VirtualServer, service: string): string {
  return isFirewallMark(service) ? 'fwm' : protocol.toLowerCase();
}

type ServerWithServices = ReturnType<typeof removeDuplicateServices>[number];

/**
 * Returns each virtual_server block with its IPVS services, such as `192.0.2.1:80`. A service is removed if an earlier
 * block already has it, because ldirectord rejects duplicate services.
 */
function removeDuplicateServices(servers: readonly VirtualServer[], losses: Losses) {
  const seenKeys = new Set<string>();
  return servers.map((server) => {
    const keyOf = (service: string) =>
      `${getLdirectordProtocol(server, service)} ${server.families[0]} ${service}`;
    const all = listIpvsServices(server);
    const services = [...new Set(all)].filter((service) => !seenKeys.has(keyOf(service)));
    for (const service of services) seenKeys.add(keyOf(service));
    const [duplicate, ...more] = all.filter((service) => !services.includes(service));
    if (duplicate !== undefined) {
      const duplicatesText = more.length === 0 ? duplicate : `${duplicate} and ${more.length} more`;
      const reason = `ldirectord accepts a service only once, and uses an earlier virtual_server for ${duplicatesText}`;
      if (services.length === 0) losses.recordUnsupportedBlock(server.directive, reason);
      else losses.recordUnsupportedLine(server.directive, reason);
    }
    return { server, services };
  });
}

export const checkScriptPath = '/usr/local/lib/kp2pcm/ldirectord-check';
export const quorumScriptPath = '/usr/local/lib/kp2pcm/ldirectord-quorum';

/**
 * One branch of the `case` statement in a shell script that kp2pcm generates for ldirectord. If ldirectord calls the
 * script with the arguments in `words`, the script runs `command`.
 */
type ShellCaseBranch = readonly [words: string, command: Pick<NotifyScript, 'argv' | 'user'> | undefined];

/**
 * Generates the script that ldirectord calls for MISC_CHECK, or returns undefined if there is no such check. ldirectord
 * has only one check command per service, so the script selects the command of each real server by its arguments.
 */
function buildMiscCheckWrapperScript(servers: readonly VirtualServer[]): string | undefined {
  const cases = servers.flatMap((server) =>
    server.realServers.flatMap(({ address, port, checkers }) => {
      const check = checkers.find((checker) => checker.kind === 'MISC_CHECK');
      return listIpvsServices(server).map((service): ShellCaseBranch => {
        // Build the virtual service's name as ldirectord passes it to the check script. A firewall mark has no port, so
        // ldirectord passes port 0: mark 7 becomes `7:0`.
        const name = isFirewallMark(service) ? `${service}:0` : service;
        return [`${name} ${formatAddressAndPort(address, port)}`, check];
      });
    }),
  );
  const head = '# Calls for each server the command of its MISC_CHECK: SERVICE PORT SERVER PORT.';
  return buildScriptThatPicksCommandByArguments(head, '"$1:$2 $3:$4"', cases, 'exit 1');
}

/**
 * Generates the script through which ldirectord runs Keepalived's quorum_down and quorum_up commands. Returns undefined
 * if there are no such commands.
 */
function buildScriptThatRunsLvsQuorumCommands(served: readonly ServerWithServices[]): string | undefined {
  const cases = served.flatMap(({ server, services }) =>
    services
      // Skip IPVS services with a firewall mark, because ldirectord does not pass the mark to the script.
      .filter((service) => !isFirewallMark(service))
      .map((service) => `${service} ${getLdirectordProtocol(server, service)}`)
      // `start` means quorum_down and `stop` means quorum_up, because ldirectord's words refer to the sorry server.
      // ldirectord starts using the sorry server when the last real server fails.
      .flatMap((words): ShellCaseBranch[] => [
        [`start ${words}`, server.quorumDown],
        [`stop ${words}`, server.quorumUp],
      ]),
  );
  const head =
    '# Calls quorum_down (start) or quorum_up (stop) of a service: start|stop SERVICE:PORT PROTOCOL.';
  return buildScriptThatPicksCommandByArguments(head, '"$1 $2 $3"', cases, 'exit 0');
}

function buildScriptThatPicksCommandByArguments(
  head: string,
  subject: string,
  cases: readonly ShellCaseBranch[],
  defaultCommand: string,
): string | undefined {
  const commands = new Map<string, string>();
  for (const [words, command] of cases)
    if (command && !commands.has(words)) commands.set(words, formatCommandToRunAsUser(command));
  if (commands.size === 0) return undefined;
  const lines = [...commands].flatMap(([words, command]) => [
    `  ${quoteText(words)})`,
    `    exec ${command}`,
    '    ;;',
  ]);
  return ['#!/bin/bash', head, `case ${subject} in`, ...lines, 'esac', defaultCommand, ''].join('\n');
}

/**
 * Formats a shell command, and wraps it in `runuser` if keepalived.conf names a user other than root for it. ldirectord
 * itself runs as root.
 */
function formatCommandToRunAsUser({ argv, user }: NonNullable<ShellCaseBranch[1]>): string {
  const words = argv.map(quoteText).join(' ');
  if (!user || user.user === 'root') return words;
  const group = user.group === undefined ? '' : ` -g ${quoteText(user.group)}`;
  return `runuser -u ${quoteText(user.user)}${group} -- ${words}`;
}

/**
 * Maps each Keepalived health check that ldirectord supports to its settings in ldirectord.cf. The most specific checks
 * come first, because kp2pcm chooses the first kind that all real servers have.
 */
const settingsByCheckKind = {
  MISC_CHECK: { checktype: 'external', checkcommand: checkScriptPath },
  HTTP_GET: { checktype: 'negotiate', service: 'http' },
  SSL_GET: { checktype: 'negotiate', service: 'https' },
  SMTP_CHECK: { checktype: 'negotiate', service: 'smtp' },
  DNS_CHECK: { checktype: 'negotiate', service: 'dns' },
  TCP_CHECK: { checktype: 'connect' },
  PING_CHECK: { checktype: 'ping', checkcount: 1 },
} satisfies Partial<Record<Checker['kind'], Settings>>;

type SupportedCheckKind = keyof typeof settingsByCheckKind;

/** A real server, together with the one health check that ldirectord will run for that server. */
interface ServerWithCheck<Check = Checker> {
  readonly real: RealServer;
  readonly check: Check;
}

/**
 * Chooses the health check that ldirectord runs for a virtual server. ldirectord allows only one kind of check for all
 * real servers, so this function picks a kind that they all have. It records the other checks as unsupported.
 * @returns The `settings` for ldirectord.cf and the Keepalived checks that are `kept`. If the real servers have
 * different HTTP checks, `requests` lists the request and the expected answer for each server.
 */
function chooseHealthCheck(server: VirtualServer, unsupportedLines: Losses) {
  const { realServers, protocol } = server;
  for (const kind of Object.keys(settingsByCheckKind) as SupportedCheckKind[]) {
    const pairs = realServers.flatMap((real): ServerWithCheck[] => {
      const check = real.checkers.find(
        (checker) => checker.kind === kind && isSupportedCheck(checker, protocol),
      );
      return check ? [{ real, check }] : [];
    });
    if (pairs.length < realServers.length) continue;
    const kept = pairs.map(({ check }) => check);
    recordDiscardedHealthChecks(
      server,
      kept,
      `it runs only one check per server, here ${kind}`,
      unsupportedLines,
    );
    const pages = pairs.flatMap(({ real, check }) => ('urls' in check ? [{ real, check }] : []));
    const { requests, settings } = translateHttpChecks(pages, server, unsupportedLines);
    const name = takeSettingFromFirstRealServer(
      kept.filter((check) => check.kind === 'DNS_CHECK'),
      (check) => check.name,
      ({ directive }) =>
        unsupportedLines.recordUnsupportedKeywords(directive, {
          name: 'ldirectord queries all servers for the DNS name of the first check',
        }),
    );
    return {
      settings: {
        ...settingsByCheckKind[kind],
        // The pattern "." accepts any address in the DNS answer, as Keepalived does.
        ...(name !== undefined && { request: `"${name}"`, receive: '"."' }),
        ...settings,
        ...choosePortForHealthCheck(pairs, unsupportedLines),
      },
      requests,
      kept,
    };
  }
  return chooseFallbackHealthCheck(server, unsupportedLines);
}

/**
 * Chooses one value for a setting that Keepalived has per real server but ldirectord has only once. The first real
 * server's value wins. `reportDifference` is called for each real server that has a different value.
 */
function takeSettingFromFirstRealServer<Item, Value>(
  realServers: readonly Item[],
  getSetting: (item: Item) => Value,
  reportDifference: (item: Item, value: Value) => void,
): Value | undefined {
  const [first] = realServers;
  if (!first) return undefined;
  const value = getSetting(first);
  for (const item of realServers) if (getSetting(item) !== value) reportDifference(item, value);
  return value;
}

/**
 * True if ldirectord can run this Keepalived health check. It cannot run a TCP_CHECK for a UDP service (it would ping
 * instead), or a DNS_CHECK for a record type other than A.
 */
function isSupportedCheck(checker: Checker, protocol: VirtualServer['protocol']): boolean {
  if (checker.kind === 'TCP_CHECK') return protocol !== 'UDP';
  return checker.kind !== 'DNS_CHECK' || checker.recordType === 'A';
}

function recordDiscardedHealthChecks(
  { realServers }: VirtualServer,
  kept: readonly Checker[],
  why: string,
  losses: Losses,
): void {
  for (const checker of realServers.flatMap(({ checkers }) => checkers))
    if (!kept.includes(checker))
      losses.recordUnsupportedBlock(checker.directive, `ldirectord does not run this check: ${why}`);
}

/**
 * Chooses a basic check (ping, connect or none) when the real servers share no kind of check that ldirectord supports.
 */
function chooseFallbackHealthCheck(server: VirtualServer, losses: Losses) {
  const { realServers, protocol } = server;
  if (realServers.every(({ checkers }) => checkers.length === 0))
    return { settings: { checktype: 'on' }, requests: undefined, kept: [] };
  const [checktype, checkDescription] = protocol === 'UDP' ? ['ping', 'a ping'] : ['connect', 'a connection'];
  // Find the Keepalived health checks that need no warning, because ldirectord will run the same test. For example,
  // ldirectord's `checktype=ping` does the same as a PING_CHECK.
  const kept = realServers.flatMap(({ checkers, port }) =>
    checkers.filter((checker) =>
      checktype === 'ping'
        ? checker.kind === 'PING_CHECK'
        : checker.kind === 'TCP_CHECK' && checker.connection.port === port,
    ),
  );
  const why = `the servers share no check that it supports, so it tries ${checkDescription} instead`;
  recordDiscardedHealthChecks(server, kept, why, losses);
  const noCheckReason = `ldirectord tries ${checkDescription}; in Keepalived this server had no check and was always up`;
  for (const { checkers, directive } of realServers)
    if (checkers.length === 0) losses.recordUnsupportedLine(directive, noCheckReason);
  return { settings: { checktype }, requests: undefined, kept };
}

function choosePortForHealthCheck(pairs: readonly ServerWithCheck[], losses: Losses): Settings {
  const portOf = ({ real, check }: ServerWithCheck) =>
    'connection' in check ? check.connection.port : real.port;
  if (pairs.every((pair) => portOf(pair) === pair.real.port)) return {};
  const checkport = takeSettingFromFirstRealServer(pairs, portOf, ({ check }, port) =>
    losses.recordUnsupportedKeywords(check.directive, {
      connect_port: `ldirectord checks all servers on port ${port}`,
    }),
  );
  return { checkport: checkport || undefined };
}

function translateHttpChecks(
  pairs: readonly ServerWithCheck<HttpCheck>[],
  { virtualHost: defaultHost }: VirtualServer,
  losses: Losses,
) {
  const [first, ...others] = pairs.map(({ check }) => translateHttpRequest(check, losses));
  if (!first) return { settings: {}, requests: undefined };
  const isSame = others.every(
    ({ request, receive }) => request === first.request && receive === first.receive,
  );
  // Keepalived uses the innermost `virtualhost` line: that of the url, the check, the real_server or the
  // virtual_server.
  const host = takeSettingFromFirstRealServer(
    pairs,
    ({ real, check }) => check.urls[0]?.virtualHost ?? check.virtualHost ?? real.virtualHost ?? defaultHost,
    ({ real, check }, value) => {
      const reason = `ldirectord sends the same Host header to all servers: ${value ?? 'none'}`;
      losses.recordUnsupportedLine(check.directive, reason);
      losses.recordUnsupportedKeywords(real.directive, { virtualhost: reason });
    },
  );
  const isPlain = /^[^"#\s]+$/.test(host ?? 'none');
  for (const { check } of isPlain ? [] : pairs.slice(0, 1))
    losses.recordUnsupportedLine(check.directive, 'ldirectord.cf cannot contain this virtual host name');
  return {
    settings: {
      request: isSame ? first.request : undefined,
      receive: isSame && first.receive !== '""' ? first.receive : undefined,
      virtualhost: host !== undefined && isPlain ? `"${host}"` : undefined,
    },
    requests: isSame ? undefined : [first, ...others].map(({ request, receive }) => `${request}, ${receive}`),
  };
}

/**
 * Returns the path that ldirectord requests and the pattern that the answer must match, both in quotes. An empty
 * pattern matches any answer.
 */
function translateHttpRequest({ urls: [url, ...others] }: HttpCheck, losses: Losses) {
  for (const { directive } of others)
    losses.recordUnsupportedBlock(directive, 'ldirectord requests only the first page from each server');
  if (!url) return { request: '"/"', receive: '""' };
  const { directive, digest, statusCodes, path } = url;
  const isPlain = canQuoteInLdirectordConfig(path);
  const reasonsByKeyword = {
    digest: digest !== undefined && 'ldirectord does not compute the digest of a page',
    status_code:
      statusCodes.some(({ first, last }) => first !== 200 || last !== 299) &&
      'ldirectord accepts the codes 200 to 299, and follows redirections',
    path: !isPlain && 'ldirectord.cf cannot contain this path: ldirectord requests / instead',
  };
  losses.recordUnsupportedKeywords(directive, reasonsByKeyword);
  return { request: `"${isPlain ? path : '/'}"`, receive: `"${translateRegexOfHttpCheck(url, losses)}"` };
}

const canQuoteInLdirectordConfig = (text: string) => /^[^"#\t\r\n]*$/.test(text);

/** Maps the PCRE2 options in Keepalived's regex_options to Perl's inline modifiers. */
const perlRegexModifiers: Readonly<Record<string, string>> = {
  caseless: 'i',
  multiline: 'm',
  dotall: 's',
  extended: 'x',
};

/** Returns the Perl regular expression that the response body must match. An empty string matches any body. */
function translateRegexOfHttpCheck({ regex, directive }: CheckedUrl, losses: Losses): string {
  if (!regex) return '';
  const { pattern, options, minOffset, maxOffset, noMatch } = regex;
  if (!canQuoteInLdirectordConfig(pattern)) {
    losses.recordUnsupportedKeywords(directive, { regex: 'ldirectord.cf cannot contain this expression' });
    return '';
  }
  const flags = options.flatMap((option) => getOwnProperty(perlRegexModifiers, option) ?? []).join('');
  const wholePage = 'ldirectord searches the whole page';
  losses.recordUnsupportedKeywords(directive, {
    regex_options: flags.length < options.length && 'Perl, which ldirectord uses, has no such option',
    regex_min_offset: minOffset > 0 && wholePage,
    regex_max_offset: maxOffset !== undefined && wholePage,
  });
  const expression = flags === '' ? pattern : `(?${flags})${pattern}`;
  return noMatch ? `\\A(?![\\s\\S]*(?:${expression}))` : expression;
}

/**
 * The settings of one section in ldirectord.cf, which are written as `NAME=VALUE` lines. An array value is written as
 * several lines with the same name. An undefined value is left out.
 */
type Settings = Readonly<Record<string, string | number | readonly string[] | undefined>>;

const forwardingMethods = { NAT: 'masq', DR: 'gate', TUN: 'ipip' } as const;

/**
 * Formats a virtual_server as sections of ldirectord.cf. A virtual server group needs one section for each of its
 * addresses and firewall marks.
 */
function formatVirtualServerSections(
  { server, services }: ServerWithServices,
  mail: Settings,
  losses: Losses,
): string[] {
  if (services.length === 0) return [];
  const { realServers, sorryServer, quorumUp, quorumDown, snmpName = '' } = server;
  const persistent = server.persistenceTimeoutS || undefined;
  const check = chooseHealthCheck(server, losses);
  recordLinesUnsupportedByLdirectord(server, check.kept, losses);
  const ipv6Suffix = server.families[0] === 'ipv6' ? '6' : '';
  const settings: Settings = {
    [`real${ipv6Suffix}`]: realServers.map((real, index) =>
      formatRealServerLine(real, check.requests?.[index]),
    ),
    [`fallback${ipv6Suffix}`]:
      sorryServer &&
      `${formatAddressAndPort(sorryServer.address, sorryServer.port)} ${forwardingMethods[sorryServer.forwarding.method]}`,
    scheduler: server.scheduler,
    schedflags: server.schedulerFlags.join(',') || undefined,
    persistent,
    netmask: persistent && server.persistenceGranularity,
    ops: server.onePacket ? 'yes' : undefined,
    quiescent: realServers.every((real) => real.inhibitOnFailure) ? 'yes' : 'no',
    ...check.settings,
    ...computeCheckIntervalAndTimeouts(server, check.kept),
    ...([server, ...realServers].some(({ smtpAlert }) => smtpAlert) && mail),
    servicename: /^[^#\t\r\n]+$/.test(snmpName) ? snmpName : undefined,
  };
  return services.map((service) => {
    const runsQuorumScript = (quorumUp || quorumDown) && !isFirewallMark(service);
    const fallbackcommand = runsQuorumScript ? `"${quorumScriptPath}"` : undefined;
    const all = { ...settings, fallbackcommand, protocol: getLdirectordProtocol(server, service) };
    const lines = Object.entries(all).flatMap(([name, value = []]) =>
      [value].flat().map((line) => `    ${name}=${line}`),
    );
    return [`virtual${ipv6Suffix}=${service}`, ...lines].join('\n');
  });
}

/** Returns why ldirectord cannot serve a virtual server, or undefined if it can. */
function findWhyVirtualServerIsUnsupported(server: VirtualServer): string | undefined {
  const { protocol, families, realServers, sorryServer } = server;
  const [family = 'ipv4', second] = families;
  if (protocol === 'SCTP') return 'ldirectord balances TCP, UDP and firewall marks, not SCTP';
  if (second) return 'ldirectord has one address family for all servers of a service';
  if ([...realServers, sorryServer].some((real) => real && real.address.family !== family))
    return 'ldirectord requires servers of the same address family as the service';
  if (listIpvsServices(server).length > maxServicesPerGroup)
    return `the group has more than ${maxServicesPerGroup} services, and ldirectord.cf would have to list each service with all its servers`;
  return undefined;
}

function formatRealServerLine(real: RealServer, request: string | undefined): string {
  const { address, port, weight, forwarding, upperThreshold, lowerThreshold } = real;
  return [
    formatAddressAndPort(address, port),
    forwardingMethods[forwarding.method],
    weight,
    ...(request === undefined ? [] : [request]),
    ...(lowerThreshold > 0 ? [`l:${lowerThreshold}`] : []),
    ...(upperThreshold > 0 ? [`u:${upperThreshold}`] : []),
  ].join(' ');
}

/**
 * Returns ldirectord's check interval and timeouts, rounded up to whole seconds. Also sets failurecount to the number
 * of attempts that Keepalived makes.
 */
function computeCheckIntervalAndTimeouts(server: VirtualServer, kept: readonly Checker[]): Settings {
  const repeated = kept.filter((checker) => 'delayLoopMs' in checker);
  const shortestInSeconds = (values: readonly number[], defaultMs: number) =>
    Math.max(1, Math.ceil((values.length > 0 ? Math.min(...values) : defaultMs) / 1000));
  const timeouts = kept.flatMap((checker) => {
    if ('connection' in checker) return checker.connection.connectTimeoutMs;
    return checker.kind === 'MISC_CHECK' ? checker.timeoutMs || server.delayLoopMs : [];
  });
  const timeoutS = shortestInSeconds(timeouts, server.connectTimeoutMs);
  return {
    checkinterval: shortestInSeconds(
      repeated.map(({ delayLoopMs }) => delayLoopMs),
      server.delayLoopMs,
    ),
    checktimeout: timeoutS,
    negotiatetimeout: timeoutS,
    failurecount: Math.max(0, ...repeated.map(({ retry }) => retry)) + 1,
  };
}

/**
 * The keywords of virtual servers, real servers and checks that ldirectord does not support. Each value describes what
 * ldirectord does instead.
 */
const unsupportedKeywords = {
  alpha: 'in ldirectord a new server is always down until its first check succeeds',
  omega: 'ldirectord runs no commands when it stops',
  ha_suspend: 'ldirectord checks on every node all the time',
  hysteresis: 'ldirectord has no quorum',
  persistence_engine: 'ldirectord has no persistence engine',
  warmup: 'ldirectord checks at once when it starts',
  notify_up: 'ldirectord runs no command when a server comes back',
  notify_down: 'ldirectord runs no command when a server fails',
  delay_before_retry: 'ldirectord retries at its normal check interval, as many times as retry specifies',
  connect_ip: 'ldirectord checks the address of the real server itself',
  bindto: 'ldirectord checks from the address that the kernel chooses',
  bind_port: 'ldirectord checks from the port that the kernel chooses',
  bind_if: 'ldirectord checks through the interface that the kernel chooses',
  fwmark: 'ldirectord does not mark its checks',
  fast_recovery: 'in ldirectord a server is always up again after one successful check',
  // ldirectord cannot send a host name with SNI, because it builds the URL of an HTTPS check from the real server's IP
  // address (see its source code in resource-agents 4.12).
  enable_sni: 'ldirectord sends no host name in the TLS handshake: it uses the address of the server',
  misc_dynamic: 'ldirectord treats every exit code above 0 as a failure',
  helo_name: 'ldirectord only waits for the greeting of the mail server',
};

function recordLinesUnsupportedByLdirectord(
  server: VirtualServer,
  kept: readonly Checker[],
  losses: Losses,
): void {
  const { directive, realServers, quorum, sorryServer } = server;
  const isHttpCheck = (checker: Checker) => 'urls' in checker;
  const hasPages = realServers.some(({ checkers }) => checkers.some(isHttpCheck));
  const fwmarkReason =
    listIpvsServices(server).some(isFirewallMark) &&
    'ldirectord does not pass the firewall mark to a command, so the command runs only for services with an address';
  const reasonsByKeyword = {
    ...unsupportedKeywords,
    quorum: quorum > 1 && 'ldirectord uses the fallback server only when no server is left',
    quorum_up: fwmarkReason,
    quorum_down: fwmarkReason,
    sorry_server_inhibit:
      sorryServer?.inhibitOnFailure && 'ldirectord adds and removes the fallback server as needed',
    inhibit_on_failure:
      new Set(realServers.map((real) => real.inhibitOnFailure)).size > 1 &&
      'ldirectord has a single inhibit_on_failure setting for all servers of a service',
    virtualhost: hasPages && !kept.some(isHttpCheck) && 'ldirectord requests no page from these servers',
  };
  const servers = [directive, ...realServers.map((real) => real.directive)];
  for (const block of [...servers, ...kept.map((checker) => checker.directive)])
    losses.recordUnsupportedKeywords(block, reasonsByKeyword);
  for (const line of servers.flatMap(({ children }) => children)) {
    const isMethod = /^(?:lb_kind|lvs_method|sorry_server_lvs_method)$/.test(line.directive.words[0].value);
    const [method, ...tunnel] = getKeywordArguments(line);
    if (isMethod && method === 'TUN' && tunnel.length > 0)
      losses.recordUnsupportedLine(line, 'ldirectord supports only ipip tunnels');
  }
}

/**
 * Generates ldirectord.cf and its helper scripts for the virtual servers of one node.
 * @param directives The node's whole keepalived.conf, from which the mail settings are read.
 * @returns The texts of the files. In addition, `losses` lists the lines for which ldirectord behaves differently from
 * Keepalived, and `refused` lists the virtual servers that ldirectord cannot serve.
 */
export function buildLdirectordFiles(
  servers: readonly VirtualServer[],
  directives: readonly BoundDirective[],
) {
  const losses = new Losses();
  const refused = servers.flatMap((server) => {
    const what = findWhyVirtualServerIsUnsupported(server);
    return what === undefined ? [] : [{ directive: server.directive, what }];
  });
  const mail = translateMailForLdirectord({ virtualServers: servers, directives });
  const served = refused.length > 0 ? [] : removeDuplicateServices(servers, losses);
  const sections = served.flatMap((virtual) => formatVirtualServerSections(virtual, mail.section, losses));
  const serversWithMiscCheck = servers.filter(({ realServers }) =>
    realServers.every(({ checkers }) => checkers.some(({ kind }) => kind === 'MISC_CHECK')),
  );
  return {
    text: `${[[head, ...mail.global].join('\n'), ...sections].join('\n\n')}\n`,
    checkScript: buildMiscCheckWrapperScript(serversWithMiscCheck),
    quorumScript: buildScriptThatRunsLvsQuorumCommands(served),
    losses: [...losses.byLine.values()],
    refused,
    mail,
  };
}

/**
 * The global settings of ldirectord.cf.
 * - `fork=yes` gives each service its own process, so that no service waits for the checks of another.
 * - `cleanstop=no` keeps the IPVS table when ldirectord stops. Otherwise open connections would break when the node
 *   returns from standby.
 * - `readdquiescent=yes` prevents ldirectord from briefly using a failed real server at startup.
 */
const head = `# The services that Keepalived balanced, written by kp2pcm.
fork=yes
autoreload=no
cleanstop=no
readdquiescent=yes`;
