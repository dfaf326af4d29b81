import type { Checker } from '../../../keepalived/lvs/checker.ts';
import type { RealServer } from '../../../keepalived/lvs/servers-in-order.ts';
import type { VirtualServer } from '../../../keepalived/lvs/settle-virtual-server.ts';
import { argumentsOf } from '../../../keepalived/words/bound-directive.ts';
import { quorumScriptPath } from './command-scripts.ts';
import type { Losses } from './losses.ts';
import { serverCheck } from './server-check.ts';
import { isMark, mostServices, protocolOf, type Served, serverName, servicesOf } from './services.ts';

/** Lines `NAME=VALUE` of a section: several for a list, and none without a value. */
export type Settings = Readonly<Record<string, string | number | readonly string[] | undefined>>;

const methods = { NAT: 'masq', DR: 'gate', TUN: 'ipip' } as const;

/** A virtual server as ldirectord serves it, with a section for each service. */
export function virtualSections({ server, services }: Served, mail: Settings, losses: Losses): string[] {
  if (services.length === 0) return [];
  const { realServers, sorryServer, quorumUp, quorumDown, snmpName = '' } = server;
  const persistent = server.persistenceTimeoutS || undefined;
  const check = serverCheck(server, losses);
  loseLines(server, check.kept, losses);
  const six = server.families[0] === 'ipv6' ? '6' : '';
  const settings: Settings = {
    [`real${six}`]: realServers.map((real, index) => realLine(real, check.requests?.[index])),
    [`fallback${six}`]:
      sorryServer &&
      `${serverName(sorryServer.address, sorryServer.port)} ${methods[sorryServer.forwarding.method]}`,
    scheduler: server.scheduler,
    schedflags: server.schedulerFlags.join(',') || undefined,
    persistent,
    netmask: persistent && server.persistenceGranularity,
    ops: server.onePacket ? 'yes' : undefined,
    quiescent: realServers.every((real) => real.inhibitOnFailure) ? 'yes' : 'no',
    ...check.settings,
    ...timers(server, check.kept),
    ...([server, ...realServers].some(({ smtpAlert }) => smtpAlert) && mail),
    servicename: /^[^#\t\r\n]+$/.test(snmpName) ? snmpName : undefined,
  };
  return services.map((service) => {
    const isTold = (quorumUp || quorumDown) && !isMark(service);
    const fallbackcommand = isTold ? `"${quorumScriptPath}"` : undefined;
    const all = { ...settings, fallbackcommand, protocol: protocolOf(server, service) };
    const lines = Object.entries(all).flatMap(([name, value = []]) =>
      [value].flat().map((line) => `    ${name}=${line}`),
    );
    return [`virtual${six}=${service}`, ...lines].join('\n');
  });
}

/** Why ldirectord cannot serve it. */
export function problemOf(server: VirtualServer): string | undefined {
  const { protocol, families, realServers, sorryServer } = server;
  const [family = 'ipv4', second] = families;
  if (protocol === 'SCTP') return 'ldirectord balances TCP, UDP and firewall marks, not SCTP';
  if (second) return 'ldirectord has one address family for all servers of a service';
  if ([...realServers, sorryServer].some((real) => real && real.address.family !== family))
    return 'ldirectord requires servers of the same address family as the service';
  if (servicesOf(server).length > mostServices)
    return `the group has more than ${mostServices} services, and ldirectord lists each with all its servers`;
  return undefined;
}

function realLine(real: RealServer, request: string | undefined): string {
  const { address, port, weight, forwarding, upperThreshold, lowerThreshold } = real;
  return [
    serverName(address, port),
    methods[forwarding.method],
    weight,
    ...(request === undefined ? [] : [request]),
    ...(lowerThreshold > 0 ? [`l:${lowerThreshold}`] : []),
    ...(upperThreshold > 0 ? [`u:${upperThreshold}`] : []),
  ].join(' ');
}

/** Whole seconds, and as many consecutive failures as Keepalived has tries. */
function timers(server: VirtualServer, kept: readonly Checker[]): Settings {
  const repeated = kept.filter((checker) => 'delayLoopMs' in checker);
  const shortest = (values: readonly number[], otherwise: number) =>
    Math.max(1, Math.ceil((values.length > 0 ? Math.min(...values) : otherwise) / 1000));
  const timeouts = kept.flatMap((checker) => {
    if ('connection' in checker) return checker.connection.connectTimeoutMs;
    return checker.kind === 'MISC_CHECK' ? checker.timeoutMs || server.delayLoopMs : [];
  });
  const timeoutS = shortest(timeouts, server.connectTimeoutMs);
  return {
    checkinterval: shortest(
      repeated.map(({ delayLoopMs }) => delayLoopMs),
      server.delayLoopMs,
    ),
    checktimeout: timeoutS,
    negotiatetimeout: timeoutS,
    failurecount: Math.max(0, ...repeated.map(({ retry }) => retry)) + 1,
  };
}

/** Keywords of a virtual server, its real servers and its checks that ldirectord does not support, and what it does instead. */
const lostKeywords = {
  alpha: 'in ldirectord a new server is always down until its first check succeeds',
  omega: 'ldirectord runs no commands when it stops',
  ha_suspend: 'ldirectord checks on every node all the time',
  hysteresis: 'ldirectord has no quorum',
  persistence_engine: 'ldirectord has no persistence engine',
  warmup: 'ldirectord checks at once when it starts',
  notify_up: 'ldirectord runs no command when a server comes back',
  notify_down: 'ldirectord runs no command when a server fails',
  delay_before_retry: 'ldirectord tries again after its interval between checks, as often as retry says',
  connect_ip: 'ldirectord checks the address of the real server itself',
  bindto: 'ldirectord checks from the address that the kernel chooses',
  bind_port: 'ldirectord checks from the port that the kernel chooses',
  bind_if: 'ldirectord checks through the interface that the kernel chooses',
  fwmark: 'ldirectord does not mark its checks',
  fast_recovery: 'in ldirectord a server is always up again after one successful check',
  // Read in ldirectord of resource-agents 4.12: it requests a URL with the address of the server.
  enable_sni: 'ldirectord sends no host name in the TLS handshake: it uses the address of the server',
  misc_dynamic: 'ldirectord treats every exit code above 0 as a failure',
  helo_name: 'ldirectord only waits for the greeting of the mail server',
};

function loseLines(server: VirtualServer, kept: readonly Checker[], losses: Losses): void {
  const { directive, realServers, quorum, sorryServer } = server;
  const asksPages = (checker: Checker) => 'urls' in checker;
  const hasPages = realServers.some(({ checkers }) => checkers.some(asksPages));
  const ofMark =
    servicesOf(server).some(isMark) &&
    'ldirectord does not pass the firewall mark to a command, so that it runs for addresses only';
  const lost = {
    ...lostKeywords,
    quorum: quorum > 1 && 'ldirectord uses the fallback server only when no server is left',
    quorum_up: ofMark,
    quorum_down: ofMark,
    sorry_server_inhibit:
      sorryServer?.inhibitOnFailure && 'ldirectord adds and removes the fallback server as needed',
    inhibit_on_failure:
      new Set(realServers.map((real) => real.inhibitOnFailure)).size > 1 &&
      'ldirectord has one such setting for all servers of a service',
    virtualhost: hasPages && !kept.some(asksPages) && 'ldirectord requests no page from these servers',
  };
  const servers = [directive, ...realServers.map((real) => real.directive)];
  for (const block of [...servers, ...kept.map((checker) => checker.directive)]) losses.lines(block, lost);
  for (const line of servers.flatMap(({ children }) => children)) {
    const isMethod = /^(?:lb_kind|lvs_method|sorry_server_lvs_method)$/.test(line.directive.words[0].value);
    const [method, ...tunnel] = argumentsOf(line);
    if (isMethod && method === 'TUN' && tunnel.length > 0)
      losses.add(line, 'ldirectord supports only ipip tunnels');
  }
}
