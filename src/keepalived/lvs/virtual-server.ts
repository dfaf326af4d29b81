import { keepalivedFindings } from '../findings.ts';
import { readNotifyScriptForKeyword } from '../instances/notify-scripts.ts';
import { type BoundDirective, getKeywordArgument, getKeywordArguments } from '../words/bound-directive.ts';
import {
  type Family,
  formatIpv4,
  readFirewallMark,
  readServerAddress,
  type ServerAddress,
  toIpAddressKey,
} from '../words/ip-address.ts';
import {
  getValueUsedByKeepalived,
  ReadingLog,
  readIntegerArgument,
  readIntegerArgumentIgnoringSuffix,
  type ValueParseResult,
} from '../words/reading-log.ts';
import {
  readConnectTimeout,
  readHealthCheckDefaults,
  readHealthChecksOfRealServer,
  readNameAfterKeyword,
} from './checker.ts';
import {
  forwardingDefault,
  parseLvsForwardingMethodFromLine,
  readForwardingMethodOfBlock,
} from './forwarding-method.ts';
import { readScheduler } from './scheduler.ts';
import type { CheckDefaults, Forwarding, Protocol, ServerContext, Service } from './virtual-service.ts';

/** The settings that a real server inherits from its virtual server and from the rest of the file. */
interface RealServerContext extends ServerContext {
  readonly inherited: CheckDefaults & { readonly weight: number; readonly inhibitOnFailure: boolean };
  /**
   * The forwarding method (NAT, DR or TUN) of the surrounding virtual_server. Only the lb_kind and lvs_method lines
   * above the real_server block count.
   */
  readonly methodBefore: Forwarding | undefined;
  readonly forwarding: Forwarding | undefined;
  /** The connect_timeout of the virtual_server. Only lines that come before the real_server block count. */
  readonly connectTimeoutMs: number;
}

export type RealServer = ReturnType<typeof readRealServer>;

function readRealServer(block: BoundDirective, address: ServerAddress, context: RealServerContext) {
  const { inherited, log, scriptUser } = context;
  const defaults = readHealthCheckDefaults(block, inherited, log);
  return {
    directive: block,
    ...address,
    weight: log.readIntegerSetting(block, 'weight', inherited.weight).value,
    forwarding:
      readForwardingMethodOfBlock(block, context.methodBefore, log) ??
      context.forwarding ??
      forwardingDefault,
    /**
     * The connection limit of the real server (uthreshold), or 0 for no limit. A server that exceeds the limit gets no
     * new connections until their number falls below lthreshold.
     */
    upperThreshold: log.readIntegerSetting(block, 'uthreshold', 0).value,
    lowerThreshold: log.readIntegerSetting(block, 'lthreshold', 0).value,
    inhibitOnFailure: log.readBooleanSetting(block, 'inhibit_on_failure', inherited.inhibitOnFailure).value,
    notifyUp: readNotifyScriptForKeyword(block, 'notify_up', scriptUser, log),
    notifyDown: readNotifyScriptForKeyword(block, 'notify_down', scriptUser, log),
    ...defaults,
    smtpAlert: log.readBooleanSetting(block, 'smtp_alert', context.smtpAlert ?? true).value,
    virtualHost: readNameAfterKeyword(block, 'virtualhost', log),
    snmpName: readSnmpName(block, log),
    checkers: readHealthChecksOfRealServer(block, { ...context, defaults, destination: address }),
  };
}

/** Reads snmp_name, which must have exactly one argument. */
function readSnmpName(block: BoundDirective, log: ReadingLog): string | undefined {
  return log.readOptionalValue(block, 'snmp_name', (bound) =>
    bound.directive.words.length === 2 ? { value: getKeywordArgument(bound) } : { problem: 'not one name' },
  );
}

/** A sorry_server as it is configured, before it inherits a missing forwarding method from the virtual server. */
interface ConfiguredSorryServer extends ServerAddress {
  readonly forwarding: Forwarding | undefined;
  readonly inhibitOnFailure: boolean;
  readonly from: BoundDirective;
}

type Granularity = string | number;

/** Returns the real servers, the sorry server and the address family (IPv4 or IPv6) of a virtual_server. */
function readRealServersAndAddressFamily(
  block: BoundDirective,
  service: Service,
  context: Omit<RealServerContext, 'methodBefore'>,
) {
  const { log } = context;
  const discardedLog = new ReadingLog();
  let family = service.kind === 'address' ? service.address.family : undefined;
  let methodBefore: Forwarding | undefined;
  let { connectTimeoutMs } = context;
  let sorryServer: ConfiguredSorryServer | undefined;
  const realServers: RealServer[] = [];
  const withoutMethod = new Set<RealServer>();
  const granularities = new Map<BoundDirective, ValueParseResult<Granularity>>();
  for (const line of block.children) {
    if (line.kind !== 'keyword' || line.verdict) continue;
    const keyword = line.directive.words[0].value;
    // Keep track of the latest lb_kind, because a real server inherits the forwarding method from the lines above it.
    // An lb_kind below the real server counts only if no earlier line sets a method.
    methodBefore = readForwardingMethodOfBlock({ children: [line] }, methodBefore, discardedLog);
    connectTimeoutMs = readConnectTimeout({ children: [line] }, connectTimeoutMs, discardedLog);
    if (keyword === 'ip_family') family = readIpFamily(line, family, log);
    else if (keyword === 'persistence_granularity') {
      const { family: impliedFamily, reading } = readPersistenceGranularity(line, family);
      granularities.set(line, reading);
      if ('value' in reading) family ??= impliedFamily;
    } else if (keyword.startsWith('sorry_server'))
      sorryServer = applySorryServerLine(line, sorryServer, methodBefore, log);
    else if (keyword === 'real_server') {
      const address = readServerAddress(getKeywordArgument(line), line.directive.words[2]?.value);
      if (!address) continue;
      const method = readForwardingMethodOfBlock(line, methodBefore, discardedLog);
      // If the address family is still unknown, take it from this real server. A server with TUN forwarding does not
      // count, because a tunnel can connect IPv4 and IPv6.
      if (method?.method !== 'TUN') family ??= address.address.family;
      if (method?.method === 'TUN' || family === address.address.family) {
        const server = readRealServer(line, address, { ...context, methodBefore, connectTimeoutMs });
        realServers.push(server);
        // Remember a real server that has no forwarding method yet, so that a missing lb_kind can be reported later.
        if (!method) withoutMethod.add(server);
      } else reportWrongAddressFamily(line, log);
    }
  }
  const isTunnelled = sorryServer?.forwarding?.method === 'TUN';
  if (sorryServer && family && sorryServer.address.family !== family && !isTunnelled) {
    reportWrongAddressFamily(sorryServer.from, log);
    sorryServer = undefined;
  }
  if (!isTunnelled) family ??= sorryServer?.address.family;
  if (!family && service.kind !== 'group') {
    // The virtual server still has no address family, for example because all its servers use TUN forwarding. Choose
    // IPv6 if all real and sorry servers have IPv6 addresses, and IPv4 otherwise.
    const all = [...(sorryServer ? [sorryServer] : []), ...realServers].map(({ address }) => address.family);
    family = all.every((used) => used === all[0]) ? (all[0] ?? 'ipv4') : 'ipv4';
  }
  return { family, realServers, withoutMethod, sorryServer, granularities };
}

function readIpFamily(
  line: BoundDirective,
  currentFamily: Family | undefined,
  log: ReadingLog,
): Family | undefined {
  const word = getKeywordArgument(line);
  const family = word === 'inet' ? 'ipv4' : word === 'inet6' ? 'ipv6' : undefined;
  if (!family) log.reportInvalidValue(line, 'neither inet nor inet6');
  else if (currentFamily && currentFamily !== family)
    log.reportInvalidValue(line, 'not the family of the servers');
  return currentFamily ?? family;
}

/**
 * Applies a sorry_server, sorry_server_inhibit or sorry_server_lvs_method line. A later valid sorry_server line
 * replaces the earlier sorry server and all its settings.
 */
function applySorryServerLine(
  line: BoundDirective,
  server: ConfiguredSorryServer | undefined,
  methodBefore: Forwarding | undefined,
  log: ReadingLog,
): ConfiguredSorryServer | undefined {
  const keyword = line.directive.words[0].value;
  if (keyword === 'sorry_server') {
    const address = readServerAddress(getKeywordArgument(line), line.directive.words[2]?.value);
    if (address && server)
      log.markDirectiveIgnored(
        server.from,
        `The later sorry_server on line ${line.directive.span.line} wins.`,
      );
    if (address) return { ...address, forwarding: methodBefore, inhibitOnFailure: false, from: line };
    log.reportInvalidValue(line, 'not an address with a port');
  } else if (!server) {
    log.reportProblemOnLine(line, keepalivedFindings.orderDependent, {
      ignoredBecause: 'There is no sorry_server before it.',
      summary: `${keyword} is ignored: there is no sorry_server before it`,
      detail: 'Keepalived logs a message and ignores the line.',
      help: 'put it after sorry_server',
    });
  } else if (keyword === 'sorry_server_inhibit') return { ...server, inhibitOnFailure: true };
  else {
    const reading = parseLvsForwardingMethodFromLine(line, server.forwarding);
    if ('problem' in reading) log.reportInvalidValue(line, reading.problem, reading.shown);
    return { ...server, forwarding: getValueUsedByKeepalived(reading) ?? server.forwarding };
  }
  return server;
}

function reportWrongAddressFamily(line: BoundDirective, log: ReadingLog): void {
  const keyword = line.directive.words[0].value;
  log.reportProblemOnLine(line, keepalivedFindings.serverSkipped, {
    ignoredBecause: `Keepalived skips a ${keyword} of another family than the virtual server.`,
    summary: `${keyword} ${getKeywordArgument(line)} is ignored: it is not of the virtual server's family`,
    detail:
      'Keepalived logs a message. Only a server that is reached through a tunnel (TUN) may have another family.',
    help: 'give it an address of the same family',
  });
}

/**
 * Reads persistence_granularity, which is a netmask for IPv4 and a prefix length for IPv6. If the virtual server's
 * address family is not known yet, a value with a dot is treated as IPv4.
 */
function readPersistenceGranularity(bound: BoundDirective, currentFamily: Family | undefined) {
  const text = getKeywordArgument(bound);
  const family = currentFamily ?? (text.includes('.') ? 'ipv4' : 'ipv6');
  if (family === 'ipv6') return { family, reading: readIntegerArgument(bound, undefined, [1, 128]) };
  // Parse an IPv4 value as a netmask even if it looks like a prefix length, as Keepalived does. For example, `24` gives
  // the netmask 0.0.0.24.
  const mask = parseIpv4LikeInetAton(text);
  const reading = mask === undefined ? { problem: 'not a netmask' } : { value: formatIpv4(BigInt(mask)) };
  return { family, reading };
}

/**
 * Parses an IPv4 address like inet_aton. It has one to four decimal, octal or hexadecimal numbers, and the last number
 * fills the remaining bytes.
 */
function parseIpv4LikeInetAton(text: string): number | undefined {
  const parts = text.split('.').map((part) => {
    if (/^0x[\da-f]+$/i.test(part)) return Number.parseInt(part, 16);
    if (/^0[0-7]*$/.test(part)) return Number.parseInt(part, 8);
    return /^[1-9]\d*$/.test(part) ? Number(part) : Number.NaN;
  });
  const last = parts.pop();
  if (last === undefined || parts.length > 3) return undefined;
  const room = 2 ** (8 * (4 - parts.length));
  if (!(last < room) || !parts.every((part) => part < 256)) return undefined;
  return parts.reduce((sum, part, index) => sum + part * 2 ** (8 * (3 - index)), 0) + last;
}

/** The timeout that persistence_timeout sets if it has no argument (see libipvs.h). */
const persistenceDefaultS = 360;

const daemonDefaults: CheckDefaults = { delayLoopMs: 60_000, connectTimeoutMs: 5000, alpha: false };

type ConfiguredVirtualServer = NonNullable<ReturnType<typeof readVirtualServerLines>>;

/**
 * Reads the settings of a virtual_server block as the user wrote them, even if they contradict each other. Returns
 * undefined if the block has no valid address, firewall mark or group.
 */
function readVirtualServerLines(block: BoundDirective, context: ServerContext) {
  const { log, scriptUser, smtpAlert } = context;
  const service = readVirtualServerAddressOrFwmark(block, context);
  if (!service) return undefined;
  const forwarding = readForwardingMethodOfBlock(block, undefined, log);
  const checks = readHealthCheckDefaults(block, daemonDefaults, log);
  const inhibitOnFailure = log.findLineThatEnablesOption(block, 'inhibit_on_failure') !== undefined;
  const weight = log.readIntegerSetting(block, 'weight', 1).value;
  const { granularities, ...servers } = readRealServersAndAddressFamily(block, service, {
    ...context,
    inherited: { ...checks, weight, inhibitOnFailure },
    forwarding,
    connectTimeoutMs: daemonDefaults.connectTimeoutMs,
  });
  // A valid persistence_granularity turns persistence on, with the default timeout.
  const standardS = [...granularities.values()].some((reading) => 'value' in reading)
    ? persistenceDefaultS
    : 0;
  const granularity = log.readOptionalValue<Granularity>(
    block,
    'persistence_granularity',
    (bound) => granularities.get(bound) ?? { problem: 'not read' },
  );
  return {
    directive: block,
    service,
    protocol: log.readLastSetting<Protocol | undefined>(block, 'protocol', undefined, readProtocol),
    ...readScheduler(block, log),
    /** The `ops` line, which turns on one-packet scheduling. */
    onePacket: log.findLineThatEnablesOption(block, 'ops'),
    forwarding,
    /** How long a client stays with one real server. With 0, every connection is balanced separately. */
    persistenceTimeoutS: log.readLastSetting(block, 'persistence_timeout', standardS, readPersistenceTimeout)
      .value,
    /**
     * With persistence, clients in one subnet share a real server. This is the subnet's mask or prefix length. If it is
     * undefined, clients are not grouped.
     */
    persistenceGranularity: granularity === '255.255.255.255' ? undefined : granularity,
    persistenceEngine: log.readOptionalValue(block, 'persistence_engine', readPersistenceEngine),
    ...checks,
    /** True if a failed real server gets weight 0 instead of being removed. */
    inhibitOnFailure,
    /** True if notify_down and quorum_down also run when Keepalived stops. */
    omega: log.findLineThatEnablesOption(block, 'omega') !== undefined,
    /** The ha_suspend line, which makes health checks run only while this host holds the VIP. */
    haSuspend: log.findLineThatEnablesOption(block, 'ha_suspend'),
    quorum: log.readLastSetting(block, 'quorum', 1, (bound) => readIntegerArgumentIgnoringSuffix(bound, 1)),
    hysteresis: log.readIntegerSetting(block, 'hysteresis', 0),
    quorumUp: readNotifyScriptForKeyword(block, 'quorum_up', scriptUser, log),
    quorumDown: readNotifyScriptForKeyword(block, 'quorum_down', scriptUser, log),
    smtpAlert: log.readBooleanSetting(block, 'smtp_alert', smtpAlert ?? false).value,
    /** The Host header for HTTP checks that do not set their own. */
    virtualHost: readNameAfterKeyword(block, 'virtualhost', log),
    snmpName: readSnmpName(block, log),
    ...servers,
  };
}

function readProtocol(bound: BoundDirective): ValueParseResult<Protocol> {
  const name = getKeywordArgument(bound).toUpperCase();
  if (name === 'TCP' || name === 'UDP' || name === 'SCTP') return { value: name };
  return { problem: 'not TCP, UDP or SCTP' };
}

function readPersistenceTimeout(bound: BoundDirective): ValueParseResult<number> {
  return getKeywordArguments(bound).length === 0
    ? { value: persistenceDefaultS }
    : readIntegerArgument(bound);
}

function readPersistenceEngine(bound: BoundDirective): ValueParseResult<string> {
  const name = getKeywordArgument(bound);
  if (name.length <= 15) return { value: name };
  return { problem: 'longer than 15 characters', instead: name.slice(0, 15) };
}

function readVirtualServerAddressOrFwmark(
  block: BoundDirective,
  { groups, log }: ServerContext,
): Service | undefined {
  const [first = '', second] = getKeywordArguments(block);
  if (first !== 'group' && first !== 'fwmark') {
    const address = readServerAddress(first, second);
    return address && { kind: 'address', ...address };
  }
  const isGroup = first === 'group';
  if (second === undefined) {
    log.reportProblemOnLine(block, keepalivedFindings.serverCrash, {
      summary: `virtual_server ${first} without a ${isGroup ? 'name' : 'number'}`,
      detail: 'Keepalived crashes at this line.',
      help: `write: virtual_server ${first} ${isGroup ? 'NAME' : 'NUMBER'} {`,
    });
    return undefined;
  }
  const group = isGroup && groups.get(second);
  if (group) return { kind: 'group', group };
  if (isGroup)
    return reportDroppedVirtualServer(block, `there is no usable virtual_server_group ${second}`, log);
  // Keepalived treats `fwmark 0` and a non-numeric fwmark as no firewall mark, so the virtual server matches no
  // traffic.
  const mark = readFirewallMark(second) ?? 0;
  if (mark === 0) {
    log.reportConfigProblem(keepalivedFindings.serverChanged, {
      summary: `virtual_server fwmark ${second}: not a firewall mark`,
      detail: 'Keepalived continues with a virtual server that has neither a mark nor an address.',
      at: block.directive.words[2]?.span,
      help: 'give it a number of 1 or higher',
    });
  }
  return { kind: 'fwmark', mark };
}

function reportDroppedVirtualServer(block: BoundDirective, problem: string, log: ReadingLog): undefined {
  const name = block.directive.words.map(({ value }) => value).join(' ');
  log.reportProblemOnLine(block, keepalivedFindings.serverSkipped, {
    ignoredBecause: `Keepalived ignores the virtual server: ${problem}.`,
    summary: `${name} is ignored: ${problem}`,
    detail: 'Keepalived logs a message and continues without this virtual server.',
    help: 'complete it, or delete it',
  });
}

export type VirtualServer = NonNullable<ReturnType<typeof readVirtualServer>>;

/** Reads a virtual server and resolves conflicts between its settings. Returns undefined if Keepalived drops it. */
export function readVirtualServer(block: BoundDirective, context: ServerContext) {
  const { log } = context;
  const configuredServer = readVirtualServerLines(block, context);
  if (!configuredServer) return undefined;
  const { withoutMethod: _, family, ...unchangedSettings } = configuredServer;
  const { service } = configuredServer;
  const groupFamilies = service.kind === 'group' ? service.group.families : [];
  if (
    service.kind === 'group' &&
    family &&
    (groupFamilies.length > 1 || (groupFamilies[0] ?? family) !== family)
  )
    return reportDroppedVirtualServer(
      block,
      `its group ${service.group.name} has addresses of another family`,
      log,
    );
  if (configuredServer.realServers.length === 0)
    return reportDroppedVirtualServer(block, 'it has no real server', log);
  /**
   * The address families of the virtual server. A virtual_server_group can give it both IPv4 and IPv6. The list is
   * empty if the family is unknown.
   */
  const families: readonly Family[] = family ? [family] : groupFamilies;
  const resolver = new VirtualServerResolver(configuredServer, log);
  const realServers = resolver.removeDuplicateRealServers();
  const forwarding = configuredServer.forwarding ?? resolver.useNatIfForwardingMethodIsMissing(realServers);
  const protocol = resolver.getEffectiveProtocol();
  const quorum = resolver.capLvsQuorumAtTotalServerWeight(realServers);
  return {
    ...unchangedSettings,
    families,
    /** The protocol of the service. It is undefined for a firewall mark, which matches every protocol. */
    protocol,
    scheduler: resolver.getSchedulerOrDefault(),
    onePacket: resolver.isOnePacketSchedulingInEffect(protocol),
    /**
     * The default forwarding method (NAT, DR or TUN) for the real servers and the sorry server. It may be undefined if
     * each of them sets its own method.
     */
    forwarding,
    persistenceTimeoutS: resolver.getEffectivePersistenceTimeout(),
    haSuspend: resolver.isHaSuspendInEffect(),
    quorum,
    hysteresis: resolver.keepHysteresisBelowQuorum(quorum),
    sorryServer: resolver.getEffectiveSorryServerSettings(forwarding ?? forwardingDefault, realServers),
    realServers: realServers.map((server) => ({
      ...server,
      port: resolver.getEffectiveServerPort(server, server.directive),
    })),
  };
}

/** Returns the port of each address or address range of a virtual server. A firewall mark has no port. */
function listVirtualServerPorts(service: Service): number[] {
  if (service.kind === 'group') return service.group.ranges.map(({ port }) => port);
  return service.kind === 'address' ? [service.port] : [];
}

const buildAddressAndPortKey = ({ address, port }: ServerAddress) => `${toIpAddressKey(address)} ${port}`;

/** Applies Keepalived's defaults and corrections to the settings of a virtual server, and reports each change. */
class VirtualServerResolver {
  private readonly configured: ConfiguredVirtualServer;
  private readonly log: ReadingLog;

  constructor(configured: ConfiguredVirtualServer, log: ReadingLog) {
    this.configured = configured;
    this.log = log;
  }

  getEffectiveProtocol(): Protocol | undefined {
    const { value, from } = this.configured.protocol;
    if (listVirtualServerPorts(this.configured.service).length > 0)
      return value ?? this.warnAboutMissingSettingAndUseDefault('protocol', 'UDP', 'add: protocol TCP');
    const ignoredBecause = 'A firewall mark matches every protocol.';
    if (from)
      this.reportLineWithoutEffect(from, 'protocol has no effect with a firewall mark', ignoredBecause);
    return undefined;
  }

  getSchedulerOrDefault(): string {
    const { value, from } = this.configured.scheduler;
    return from
      ? value
      : this.warnAboutMissingSettingAndUseDefault(
          'lb_algo',
          value,
          'add: lb_algo wlc, or the scheduler that was meant',
        );
  }

  isOnePacketSchedulingInEffect(protocol: Protocol | undefined): boolean {
    const { onePacket } = this.configured;
    if (!onePacket || protocol === undefined || protocol === 'UDP') return onePacket !== undefined;
    const ignoredBecause = 'One-packet scheduling is for UDP.';
    this.reportLineWithoutEffect(onePacket, 'ops has no effect without UDP', ignoredBecause);
    return false;
  }

  getEffectivePersistenceTimeout(): number {
    const { service, persistenceTimeoutS } = this.configured;
    if (persistenceTimeoutS > 0 || !listVirtualServerPorts(service).includes(0)) return persistenceTimeoutS;
    const why = ', since it has no port';
    return this.warnAboutMissingSettingAndUseDefault(
      'persistence_timeout',
      persistenceDefaultS,
      'give it a port',
      why,
    );
  }

  isHaSuspendInEffect(): boolean {
    const { service, haSuspend } = this.configured;
    const hasMark =
      (service.kind === 'fwmark' && service.mark > 0) ||
      (service.kind === 'group' && service.group.marks.length > 0);
    if (!haSuspend || !hasMark) return haSuspend !== undefined;
    const ignoredBecause =
      'A service with a firewall mark has no address whose presence Keepalived could check.';
    this.reportLineWithoutEffect(haSuspend, 'ha_suspend has no effect with a firewall mark', ignoredBecause);
    return false;
  }

  /** Returns the real servers without duplicates. Keepalived keeps the first server with a given address and port. */
  removeDuplicateRealServers(): RealServer[] {
    const seen = new Map<string, RealServer>();
    for (const server of this.configured.realServers) {
      const key = buildAddressAndPortKey(server);
      const twin = seen.get(key);
      if (!twin) seen.set(key, server);
      else
        this.log.reportProblemOnLine(server.directive, keepalivedFindings.serverSkipped, {
          ignoredBecause: 'The same real server is already listed.',
          summary: `this real_server is ignored: ${server.address.text} ${server.port} is already listed`,
          detail: 'Keepalived logs a message and removes the second one, with its checkers.',
          notes: [{ text: 'the first one is here', at: twin.directive.directive.span }],
          help: 'correct its address or port, or delete it',
        });
    }
    return [...seen.values()];
  }

  /**
   * For a virtual server without lb_kind, warns that Keepalived uses NAT, and returns NAT. Returns undefined without a
   * warning if every real and sorry server has its own forwarding method.
   */
  useNatIfForwardingMethodIsMissing(realServers: readonly RealServer[]): Forwarding | undefined {
    const { withoutMethod, sorryServer } = this.configured;
    const isNeeded = realServers.some((server) => withoutMethod.has(server));
    if (!isNeeded && (!sorryServer || sorryServer.forwarding)) return undefined;
    this.warnAboutMissingSettingAndUseDefault(
      'lb_kind',
      'NAT',
      'add: lb_kind NAT, or the method that was meant',
    );
    return forwardingDefault;
  }

  /**
   * Returns the settings that Keepalived really uses for the sorry server. They can differ from the configured ones in
   * the forwarding method, the port and inhibit_on_failure.
   */
  getEffectiveSorryServerSettings(forwarding: Forwarding, realServers: readonly RealServer[]) {
    const { sorryServer: configured } = this.configured;
    if (!configured) return undefined;
    const { from } = configured;
    const sorry = { ...configured, forwarding: configured.forwarding ?? forwarding };
    // If a real server has the same address and port, the sorry server gets that server's inhibit_on_failure setting.
    const { inhibitOnFailure } =
      realServers.find((real) => buildAddressAndPortKey(real) === buildAddressAndPortKey(sorry)) ?? sorry;
    if (inhibitOnFailure !== sorry.inhibitOnFailure)
      this.warnThatKeepalivedOverridesSetting(
        from,
        `the sorry server is also a real server, and gets its setting: inhibit_on_failure is ${inhibitOnFailure ? 'on' : 'off'}`,
        'give both the same setting',
      );
    return { ...sorry, inhibitOnFailure, port: this.getEffectiveServerPort(sorry, from) };
  }

  capLvsQuorumAtTotalServerWeight(realServers: readonly RealServer[]): number {
    const { value, from = this.configured.directive } = this.configured.quorum;
    const sum = realServers.reduce((total, { weight }) => total + weight, 0) % 2 ** 32;
    if (value <= sum) return value;
    const summary = `quorum ${value} is higher than the sum of the weights: Keepalived uses ${sum}`;
    this.warnThatKeepalivedOverridesSetting(from, summary, 'give a quorum that the real servers can reach');
    return sum;
  }

  /** Returns the configured hysteresis, or quorum - 1 if the configured value is not below the quorum. */
  keepHysteresisBelowQuorum(quorum: number): number {
    const { value: configured, from } = this.configured.hysteresis;
    if (configured < quorum) return configured;
    // Keepalived computes quorum - 1 as an unsigned 32-bit integer, so quorum 0 gives a hysteresis of 4294967295. Use
    // unsigned arithmetic here too, to get the same value.
    const value = (quorum - 1) >>> 0;
    const summary = `hysteresis ${configured} is not below the quorum of ${quorum}: Keepalived uses ${value}`;
    if (from) this.warnThatKeepalivedOverridesSetting(from, summary, 'give a hysteresis below the quorum');
    return value;
  }

  /**
   * Returns the port that Keepalived really uses for a real or sorry server. With DR or TUN forwarding, this is
   * normally the port of the virtual server, because these methods cannot change the port of a packet.
   */
  getEffectiveServerPort(
    { address, port, forwarding }: Pick<RealServer, 'address' | 'port' | 'forwarding'>,
    line: BoundDirective,
  ): number {
    const { service } = this.configured;
    // With a virtual_server_group, Keepalived never replaces the port of the real or sorry server with the port of the
    // virtual server.
    if (service.kind === 'group') return port;
    // Use port 0 for a virtual server that matches a firewall mark, because it has no port.
    const virtualServerPort = service.kind === 'address' ? service.port : 0;
    const isReal = line.directive.words[0].value === 'real_server';
    if (forwarding.method === 'NAT') return isReal && port === 0 ? virtualServerPort : port;
    if (port !== virtualServerPort && port !== 0) {
      this.log.reportProblemOnLine(line, keepalivedFindings.serverChanged, {
        summary: `port ${port} of ${address.text} is ${virtualServerPort === 0 ? 'cleared' : `reset to ${virtualServerPort}`}`,
        detail: `With ${forwarding.method} forwarding, packets keep their port. Keepalived logs a message and uses the port of the virtual server.`,
        help: `${virtualServerPort === 0 ? 'write port 0 here, and give its checks a connect_port' : 'give it the port of the virtual server'}, or use NAT`,
      });
    }
    return virtualServerPort;
  }

  private reportLineWithoutEffect(line: BoundDirective, summary: string, ignoredBecause: string): void {
    this.log.markDirectiveIgnored(line, ignoredBecause);
    this.warnThatKeepalivedOverridesSetting(line, summary, 'delete the line');
  }

  private warnThatKeepalivedOverridesSetting(from: BoundDirective, summary: string, help: string): void {
    const detail = 'Keepalived logs a message and continues.';
    this.log.reportProblemOnLine(from, keepalivedFindings.serverChanged, { summary, detail, help });
  }

  /** Warns that a setting is missing, and returns the default that Keepalived uses. */
  private warnAboutMissingSettingAndUseDefault<const T>(
    keyword: string,
    value: T,
    help: string,
    why = '',
  ): T {
    const { service, directive } = this.configured;
    const name =
      service.kind === 'group'
        ? `group ${service.group.name}`
        : service.kind === 'fwmark'
          ? `fwmark ${service.mark}`
          : `${service.address.text} ${service.port}`;
    this.log.reportProblemOnLine(directive, keepalivedFindings.serverDefault, {
      summary: `virtual_server ${name} has no ${keyword}: Keepalived uses ${value}${why}`,
      detail: 'Keepalived logs the missing setting.',
      help,
    });
    return value;
  }
}
