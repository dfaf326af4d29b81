import { keepalivedFindings } from '../findings.ts';
import type { BoundDirective } from '../words/bound-directive.ts';
import { addressKey, type Family } from '../words/ip-address.ts';
import type { ReadingLog } from '../words/reading-log.ts';
import { forwardingDefault } from './forwarding.ts';
import type { Forwarding, Protocol } from './lvs-configuration.ts';
import type { RealServer } from './servers-in-order.ts';
import { dropVirtualServer, type GivenVirtualServer, persistenceDefaultS } from './virtual-server.ts';

export type VirtualServer = NonNullable<ReturnType<typeof settleVirtualServer>>;

/** What Keepalived makes of a virtual server's settings together; undefined where it drops it. */
export function settleVirtualServer(given: GivenVirtualServer, log: ReadingLog) {
  const { withoutMethod: _, family, ...same } = given;
  const { directive, service } = given;
  const ofGroup = service.kind === 'group' ? service.group.families : [];
  if (service.kind === 'group' && family && (ofGroup.length > 1 || (ofGroup[0] ?? family) !== family)) {
    const problem = `its group ${service.group.name} has addresses of another family`;
    return dropVirtualServer(directive, problem, log);
  }
  if (given.realServers.length === 0) return dropVirtualServer(directive, 'it has no real server', log);
  /** Both for a group of both families; none where nothing tells. */
  const families: readonly Family[] = family ? [family] : ofGroup;
  const settling = new Settling(given, log);
  const realServers = settling.withoutTwins();
  const forwarding = given.forwarding ?? settling.missingMethod(realServers);
  const protocol = settling.protocol();
  const quorum = settling.quorum(realServers);
  return {
    ...same,
    families,
    /** Undefined for a firewall mark, which holds for every protocol. */
    protocol,
    scheduler: settling.scheduler(),
    onePacket: settling.onePacket(protocol),
    /** What servers without a method of their own have; undefined where all have their own. */
    forwarding,
    persistenceTimeoutS: settling.persistence(),
    haSuspend: settling.haSuspend(),
    quorum,
    hysteresis: settling.hysteresis(quorum),
    sorryServer: settling.sorryServer(forwarding ?? forwardingDefault, realServers),
    realServers: realServers.map((server) => ({ ...server, port: settling.port(server, server.directive) })),
  };
}

/** Says of each change what it is and where. */
class Settling {
  private readonly given: GivenVirtualServer;
  private readonly log: ReadingLog;
  private readonly isAddressed: boolean;

  constructor(given: GivenVirtualServer, log: ReadingLog) {
    const { service } = given;
    this.given = given;
    this.log = log;
    this.isAddressed =
      service.kind === 'group' ? service.group.ranges.length > 0 : service.kind === 'address';
  }

  protocol(): Protocol | undefined {
    const { value, from } = this.given.protocol;
    if (this.isAddressed) return value ?? this.missing('protocol', 'UDP', 'add: protocol TCP', 'UDP');
    const fate = 'A firewall mark matches every protocol.';
    if (from) this.changed(from, 'protocol has no effect with a firewall mark', 'delete the line', fate);
    return undefined;
  }

  scheduler(): string {
    const { value, from } = this.given.scheduler;
    return from
      ? value
      : this.missing('lb_algo', value, 'add: lb_algo wlc, or the scheduler that was meant', value);
  }

  onePacket(protocol: Protocol | undefined): boolean {
    const { onePacket } = this.given;
    if (!onePacket || !this.isAddressed || protocol === 'UDP') return onePacket !== undefined;
    const fate = 'One-packet scheduling is for UDP.';
    this.changed(onePacket, 'ops has no effect without UDP', 'delete the line', fate);
    return false;
  }

  persistence(): number {
    const { service, persistenceTimeoutS } = this.given;
    const ports =
      service.kind === 'group' ? service.group.ranges : service.kind === 'address' ? [service] : [];
    if (persistenceTimeoutS > 0 || ports.every(({ port }) => port > 0)) return persistenceTimeoutS;
    const value = `${persistenceDefaultS}, since it has no port`;
    return this.missing('persistence_timeout', value, 'give it a port', persistenceDefaultS);
  }

  haSuspend(): boolean {
    const { service, haSuspend } = this.given;
    const hasMark =
      (service.kind === 'fwmark' && service.mark > 0) ||
      (service.kind === 'group' && service.group.marks.length > 0);
    if (!haSuspend || !hasMark) return haSuspend !== undefined;
    const fate = 'A firewall mark has no address to look for.';
    this.changed(haSuspend, 'ha_suspend has no effect with a firewall mark', 'delete the line', fate);
    return false;
  }

  /** Of servers with the same address and port the first stays. */
  withoutTwins(): RealServer[] {
    const seen = new Map<string, RealServer>();
    for (const server of this.given.realServers) {
      const key = `${addressKey(server.address)} ${server.port}`;
      const twin = seen.get(key);
      if (!twin) seen.set(key, server);
      else
        this.log.say(server.directive, keepalivedFindings.serverSkipped, {
          fate: 'The same real server is already listed.',
          summary: `this real_server is ignored: ${server.address.text} ${server.port} is already listed`,
          detail: 'Keepalived reports it and removes the second one, with its checkers.',
          notes: [{ text: 'the first one is here', at: twin.directive.directive.span }],
          help: 'correct its address or port, or delete it',
        });
    }
    return [...seen.values()];
  }

  /** Undefined where each server that stays has a method that could be its own. */
  missingMethod(realServers: readonly RealServer[]): Forwarding | undefined {
    const { withoutMethod, sorryServer } = this.given;
    const isNeeded = realServers.some((server) => withoutMethod.has(server));
    if (!isNeeded && (!sorryServer || sorryServer.forwarding)) return undefined;
    return this.missing(
      'lb_kind',
      'NAT',
      'add: lb_kind NAT, or the method that was meant',
      forwardingDefault,
    );
  }

  /** One that is also a real server is inhibited as that one is. */
  sorryServer(forwarding: Forwarding, realServers: readonly RealServer[]) {
    const { sorryServer: given } = this.given;
    if (!given) return undefined;
    const { port, from } = given;
    const sorry = { ...given, forwarding: given.forwarding ?? forwarding };
    const { inhibitOnFailure = sorry.inhibitOnFailure } =
      realServers.find(
        (real) => port === real.port && addressKey(real.address) === addressKey(sorry.address),
      ) ?? {};
    if (inhibitOnFailure !== sorry.inhibitOnFailure)
      this.changed(
        from,
        `the sorry server is also a real server: ${inhibitOnFailure ? 'it is inhibited' : 'it is not inhibited'}, like that one`,
        'give both the same setting',
      );
    return { ...sorry, inhibitOnFailure, port: this.port(sorry, from) };
  }

  quorum(realServers: readonly RealServer[]): number {
    const { value, from = this.given.directive } = this.given.quorum;
    const sum = realServers.reduce((total, { weight }) => total + weight, 0) % 2 ** 32;
    if (value <= sum) return value;
    const summary = `quorum ${value} is higher than the sum of the weights: Keepalived uses ${sum}`;
    this.changed(from, summary, 'give a quorum that the real servers can reach');
    return sum;
  }

  /** Below the quorum. A quorum of 0 leaves nothing below it: Keepalived's unsigned number wraps. */
  hysteresis(quorum: number): number {
    const { value: given, from } = this.given.hysteresis;
    if (given < quorum) return given;
    const value = (quorum - 1) >>> 0;
    const summary = `hysteresis ${given} is not below the quorum of ${quorum}: Keepalived uses ${value}`;
    if (from) this.changed(from, summary, 'give a hysteresis below the quorum');
    return value;
  }

  /**
   * Without NAT a packet keeps its port: Keepalived gives such a server the port of the service, or none where a firewall
   * mark is the service. A group's many ports it leaves alone.
   */
  port(
    { address, port, forwarding }: Pick<RealServer, 'address' | 'port' | 'forwarding'>,
    line: BoundDirective,
  ): number {
    const { service } = this.given;
    if (service.kind === 'group') return port;
    const common = service.kind === 'address' ? service.port : 0;
    const isReal = line.directive.words[0].value === 'real_server';
    if (forwarding.method === 'NAT') return isReal && port === 0 ? common : port;
    if (port !== common && port !== 0) {
      this.log.say(line, keepalivedFindings.serverChanged, {
        summary: `port ${port} of ${address.text} is ${common === 0 ? 'cleared' : `reset to ${common}`}`,
        detail: `With ${forwarding.method} packets keep their port. Keepalived reports it and uses that of the virtual server.`,
        help: 'give it the port of the virtual server, or use NAT',
      });
    }
    return common;
  }

  private changed(from: BoundDirective, summary: string, help: string, fate?: string): void {
    const detail = 'Keepalived reports it and continues.';
    this.log.say(from, keepalivedFindings.serverChanged, { summary, detail, help, ...(fate && { fate }) });
  }

  /** Gives back the value that Keepalived takes. */
  private missing<T>(keyword: string, shown: string, help: string, value: T): T {
    const { service, directive } = this.given;
    const name =
      service.kind === 'group'
        ? `group ${service.group.name}`
        : service.kind === 'fwmark'
          ? `fwmark ${service.mark}`
          : `${service.address.text} ${service.port}`;
    this.log.say(directive, keepalivedFindings.serverDefault, {
      summary: `virtual_server ${name} has no ${keyword}: Keepalived uses ${shown}`,
      detail: 'It logs this.',
      help,
    });
    return value;
  }
}
