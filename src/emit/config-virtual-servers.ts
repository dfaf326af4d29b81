import type { Checker } from '../keepalived/lvs/checker.ts';
import type { CheckDefaults, Forwarding } from '../keepalived/lvs/lvs-configuration.ts';
import type { VirtualServer } from '../keepalived/lvs/settle-virtual-server.ts';
import type { VirtualServerGroup } from '../keepalived/lvs/virtual-server-group.ts';
import { addressText, commandOf, shown } from './config-values.ts';

/** A virtual server as Keepalived uses it, inheritance done. */
export function virtualServerOf(server: VirtualServer) {
  const { service, quorumUp, quorumDown, sorryServer } = server;
  return {
    // What clients address: an address with its port, a firewall mark, or a group of these.
    address: service.kind === 'address' ? addressText(service.address) : null,
    port: service.kind === 'address' ? service.port : null,
    fwmark: service.kind === 'fwmark' ? service.mark : null,
    group: service.kind === 'group' ? groupOf(service.group) : null,
    ...shown(server, 'families', 'protocol', 'scheduler', 'schedulerFlags', 'onePacket'),
    ...forwardingOf(server.forwarding),
    persistenceTimeoutMs: server.persistenceTimeoutS * 1000,
    ...shown(server, 'persistenceGranularity', 'persistenceEngine'),
    checkDefaults: checkDefaultsOf(server),
    ...shown(server, 'inhibitOnFailure', 'omega', 'haSuspend', 'quorum', 'hysteresis'),
    quorumUp: quorumUp ? commandOf(quorumUp) : null,
    quorumDown: quorumDown ? commandOf(quorumDown) : null,
    ...shown(server, 'smtpAlert', 'virtualHost', 'snmpName'),
    sorryServer: sorryServer
      ? {
          ...shown(sorryServer, 'address', 'port'),
          ...forwardingOf(sorryServer.forwarding),
          ...shown(sorryServer, 'inhibitOnFailure'),
        }
      : null,
    realServers: server.realServers.map(realServerOf),
  };
}

function groupOf({ name, ranges, marks }: VirtualServerGroup) {
  return {
    name,
    addresses: ranges.map((range) => shown(range, 'first', 'last', 'port')),
    fwmarks: marks.map((mark) => ({ fwmark: mark.mark, ...shown(mark, 'family') })),
  };
}

function forwardingOf(forwarding: Forwarding | undefined) {
  const { method = null, tunnel } = forwarding ?? {};
  return { method, tunnel: method === 'TUN' && tunnel ? tunnel : null };
}

function checkDefaultsOf(server: CheckDefaults) {
  return shown(server, 'delayLoopMs', 'connectTimeoutMs', 'retry', 'delayBeforeRetryMs', 'warmupMs', 'alpha');
}

function realServerOf(server: VirtualServer['realServers'][number]) {
  const { notifyUp, notifyDown } = server;
  return {
    ...shown(server, 'address', 'port', 'weight'),
    ...forwardingOf(server.forwarding),
    ...shown(server, 'upperThreshold', 'lowerThreshold', 'inhibitOnFailure'),
    notifyUp: notifyUp ? commandOf(notifyUp) : null,
    notifyDown: notifyDown ? commandOf(notifyDown) : null,
    ...shown(server, 'smtpAlert', 'virtualHost', 'snmpName'),
    checkDefaults: checkDefaultsOf(server),
    checkers: server.checkers.map(checkerOf),
  };
}

/**
 * A checker: what all have, and the fields of its kind. All are literals: TypeScript then lets a reader ask for a field
 * before it knows the kind.
 */
function checkerOf(checker: Checker) {
  switch (checker.kind) {
    case 'TCP_CHECK':
    case 'PING_CHECK':
      return { ...connecting(checker) };
    case 'UDP_CHECK': {
      const { reply } = checker;
      const pattern = reply ? shown(reply, 'pattern', 'minLength', 'maxLength') : null;
      return { ...connecting(checker), ...shown(checker, 'payload'), reply: pattern };
    }
    case 'HTTP_GET':
    case 'SSL_GET': {
      const settings = shown(checker, 'httpProtocol', 'virtualHost', 'enableSni', 'fastRecovery');
      return { ...connecting(checker), ...settings, urls: checker.urls.map(urlOf) };
    }
    case 'SMTP_CHECK':
      return { ...connecting(checker), ...shown(checker, 'heloName') };
    case 'DNS_CHECK':
      return { ...connecting(checker), ...shown(checker, 'recordType', 'name') };
    case 'MISC_CHECK': {
      const { argv, user, group } = commandOf(checker);
      const settings = { argv, ...shown(checker, 'timeoutMs', 'dynamic'), user, group };
      return { ...shown(checker, 'kind', 'alpha'), repetition: repetitionOf(checker), ...settings };
    }
    case 'FILE_CHECK':
      return { ...shown(checker, 'kind', 'alpha', 'trackFile', 'weight', 'reverse') };
    case 'BFD_CHECK':
      return { ...shown(checker, 'kind', 'alpha', 'bfdInstance') };
  }
}

type Connecting = Extract<Checker, { readonly connection: object }>;

function connecting<Kind extends Connecting['kind']>(checker: Connecting & { readonly kind: Kind }) {
  const { connection: to } = checker;
  return {
    kind: checker.kind as Kind,
    alpha: checker.alpha,
    connection: {
      ...shown(to, 'address', 'port', 'bindAddress', 'bindPort', 'bindInterface'),
      ...shown(to, 'connectTimeoutMs', 'firewallMark'),
    },
    repetition: repetitionOf(checker),
  };
}

function repetitionOf(checker: Extract<Checker, { readonly retry: number }>) {
  return shown(checker, 'delayLoopMs', 'warmupMs', 'retry', 'delayBeforeRetryMs', 'logAllFailures');
}

function urlOf(url: Extract<Checker, { readonly kind: 'HTTP_GET' | 'SSL_GET' }>['urls'][number]) {
  const { regex } = url;
  return {
    ...shown(url, 'path', 'digest', 'statusCodes', 'virtualHost'),
    regex: regex ? shown(regex, 'pattern', 'options', 'noMatch', 'minOffset', 'maxOffset') : null,
  };
}
