import { keepalivedFindings } from '../findings.ts';
import { readFirstNotify } from '../instances/notify-scripts.ts';
import { argumentOf, type BoundDirective } from '../words/bound-directive.ts';
import { type Family, formatIpv4, type IpAddress } from '../words/ip-address.ts';
import { type Reading, ReadingLog, usedValue } from '../words/reading-log.ts';
import { readBoolean, readLenientWhole, readWhole } from '../words/values.ts';
import { readCheckDefaults, readConnectTimeout } from './check-settings.ts';
import { readCheckers } from './checker.ts';
import { forwardingDefault, readForwarding, readMethod } from './forwarding.ts';
import { readName } from './http-check.ts';
import type { CheckDefaults, Forwarding, ServerContext, Service } from './lvs-configuration.ts';
import { readServerAddress, type ServerAddress } from './server-address.ts';

/** What a real server takes from its virtual server and from the rest of the file. */
interface RealServerContext extends ServerContext {
  readonly inherited: CheckDefaults & { readonly weight: number; readonly inhibitOnFailure: boolean };
  /** What the virtual server's lines before the real server say, and what they all say. */
  readonly methodBefore: Forwarding | undefined;
  readonly forwarding: Forwarding | undefined;
  /** Of the lines before it. */
  readonly connectTimeoutMs: number;
}

export type RealServer = ReturnType<typeof readRealServer>;

export function readRealServer(block: BoundDirective, address: ServerAddress, context: RealServerContext) {
  const { inherited, log, scriptUser } = context;
  const defaults = readCheckDefaults(block, inherited, log);
  return {
    directive: block,
    ...address,
    weight: log.last(block, 'weight', inherited.weight, readLenientWhole).value,
    forwarding: readMethod(block, context.methodBefore, log) ?? context.forwarding ?? forwardingDefault,
    /** Connections from which on there are no new ones, and below which there are again; 0: no limit. */
    upperThreshold: log.last(block, 'uthreshold', 0, readLenientWhole).value,
    lowerThreshold: log.last(block, 'lthreshold', 0, readLenientWhole).value,
    inhibitOnFailure: log.last(block, 'inhibit_on_failure', inherited.inhibitOnFailure, readBoolean).value,
    notifyUp: readFirstNotify(block, 'notify_up', scriptUser, log),
    notifyDown: readFirstNotify(block, 'notify_down', scriptUser, log),
    ...defaults,
    smtpAlert: log.last(block, 'smtp_alert', context.smtpAlert ?? true, readBoolean).value,
    virtualHost: readName(block, 'virtualhost', log),
    snmpName: readSnmpName(block, log),
    checkers: readCheckers(block, { ...context, defaults, destination: address }),
  };
}

/** Exactly one word. */
export function readSnmpName(block: BoundDirective, log: ReadingLog): string | undefined {
  return log.last<string | undefined>(block, 'snmp_name', undefined, (bound) =>
    bound.directive.words.length === 2 ? { value: argumentOf(bound) } : { problem: 'not one name' },
  ).value;
}

/** As its lines say it: without a method it has what the virtual server has in the end. */
export interface GivenSorryServer {
  readonly address: IpAddress;
  readonly port: number;
  readonly forwarding: Forwarding | undefined;
  readonly inhibitOnFailure: boolean;
  readonly from: BoundDirective;
}

export type Granularity = string | number;

/**
 * Goes through the lines of a virtual server whose order matters. A server inherits the method and the connect_timeout
 * before it. The first line with an address family settles it, later ones must agree; a server behind a tunnel may be
 * of either family.
 */
export function readServersInOrder(
  block: BoundDirective,
  service: Service,
  context: Omit<RealServerContext, 'methodBefore'>,
) {
  const { log } = context;
  const silent = new ReadingLog();
  let family = service.kind === 'address' ? service.address.family : undefined;
  let methodBefore: Forwarding | undefined;
  let { connectTimeoutMs } = context;
  let sorryServer: GivenSorryServer | undefined;
  const realServers: RealServer[] = [];
  const withoutMethod = new Set<RealServer>();
  const granularities = new Map<BoundDirective, Reading<Granularity>>();
  for (const line of block.children) {
    if (line.kind !== 'keyword' || line.verdict) continue;
    const keyword = line.directive.words[0].value;
    methodBefore = readMethod({ children: [line] }, methodBefore, silent);
    connectTimeoutMs = readConnectTimeout({ children: [line] }, connectTimeoutMs, silent);
    if (keyword === 'ip_family') family = readIpFamily(line, family, log);
    else if (keyword === 'persistence_granularity') {
      const { family: its, reading } = readGranularity(line, family);
      granularities.set(line, reading);
      if ('value' in reading) family ??= its;
    } else if (keyword.startsWith('sorry_server'))
      sorryServer = readSorryLine(line, sorryServer, methodBefore, log);
    else if (keyword === 'real_server') {
      const address = readServerAddress(argumentOf(line), line.directive.words[2]?.value);
      if (!address) continue;
      const method = readMethod(line, methodBefore, silent);
      if (method?.method !== 'TUN') family ??= address.address.family;
      if (method?.method === 'TUN' || family === address.address.family) {
        const server = readRealServer(line, address, { ...context, methodBefore, connectTimeoutMs });
        realServers.push(server);
        // Neither of its own nor from the lines before it.
        if (!method) withoutMethod.add(server);
      } else wrongFamily(line, log);
    }
  }
  const isTunnelled = sorryServer?.forwarding?.method === 'TUN';
  if (sorryServer && family && sorryServer.address.family !== family && !isTunnelled) {
    wrongFamily(sorryServer.from, log);
    sorryServer = undefined;
  }
  if (!isTunnelled) family ??= sorryServer?.address.family;
  if (!family && service.kind !== 'group') {
    // With nothing but tunnels it is theirs if they agree, and IPv4 if not.
    const all = [...(sorryServer ? [sorryServer] : []), ...realServers].map(({ address }) => address.family);
    family = all.every((used) => used === all[0]) ? (all[0] ?? 'ipv4') : 'ipv4';
  }
  return { family, realServers, withoutMethod, sorryServer, granularities };
}

function readIpFamily(line: BoundDirective, known: Family | undefined, log: ReadingLog): Family | undefined {
  const word = argumentOf(line);
  const family = word === 'inet' ? 'ipv4' : word === 'inet6' ? 'ipv6' : undefined;
  if (!family) log.refuse(line, 'neither inet nor inet6');
  else if (known && known !== family) log.refuse(line, 'not the family of the servers');
  return known ?? family;
}

/** The last valid sorry_server is used, with the settings of the lines after it. */
function readSorryLine(
  line: BoundDirective,
  server: GivenSorryServer | undefined,
  methodBefore: Forwarding | undefined,
  log: ReadingLog,
): GivenSorryServer | undefined {
  const keyword = line.directive.words[0].value;
  if (keyword === 'sorry_server') {
    const given = readServerAddress(argumentOf(line), line.directive.words[2]?.value);
    if (given && server)
      log.ignore(server.from, `The later sorry_server on line ${line.directive.span.line} wins.`);
    if (given) return { ...given, forwarding: methodBefore, inhibitOnFailure: false, from: line };
    log.refuse(line, 'not an address with a port');
  } else if (!server) {
    log.say(line, keepalivedFindings.orderDependent, {
      fate: 'There is no sorry_server before it.',
      summary: `${keyword} is ignored: there is no sorry_server before it`,
      detail: 'Keepalived reports it and ignores the line.',
      help: 'put it after sorry_server',
    });
  } else if (keyword === 'sorry_server_inhibit') return { ...server, inhibitOnFailure: true };
  else {
    const reading = readForwarding(line, server.forwarding);
    if ('problem' in reading) log.refuse(line, reading.problem, reading.shown);
    return { ...server, forwarding: usedValue(reading) ?? server.forwarding };
  }
  return server;
}

function wrongFamily(line: BoundDirective, log: ReadingLog): void {
  const keyword = line.directive.words[0].value;
  log.say(line, keepalivedFindings.serverSkipped, {
    fate: `Keepalived skips a ${keyword} of another family than the virtual server.`,
    summary: `${keyword} ${argumentOf(line)} is ignored: it is not of the virtual server's family`,
    detail:
      'Keepalived reports it. Only a server that is reached through a tunnel (TUN) may have another family.',
    help: 'give it an address of the same family',
  });
}

/** Without a family a dot tells it. An IPv4 mask goes through getaddrinfo, which takes `24` for 0.0.0.24. */
function readGranularity(bound: BoundDirective, known: Family | undefined) {
  const text = argumentOf(bound);
  const family = known ?? (text.includes('.') ? 'ipv4' : 'ipv6');
  if (family === 'ipv6') return { family, reading: readWhole(bound, undefined, [1, 128]) };
  const mask = parseInternetAddress(text);
  const reading = mask === undefined ? { problem: 'not a netmask' } : { value: formatIpv4(BigInt(mask)) };
  return { family, reading };
}

/** One to four numbers, decimal, octal or hexadecimal, the last of which fills the rest (inet_aton). */
function parseInternetAddress(text: string): number | undefined {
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
