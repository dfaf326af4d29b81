import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { plainDiagnostic } from '../diagnostics/render-for-programs.ts';
import { type MadeInterface, macText, virtualInterfacesOf } from '../keepalived/instances/interfaces.ts';
import type { Checker } from '../keepalived/lvs/checker.ts';
import type { VirtualServer } from '../keepalived/lvs/virtual-server.ts';
import type { CheckDefaults, Forwarding, VirtualServerGroup } from '../keepalived/lvs/virtual-service.ts';
import type {
  GlobalDefinitions,
  NodeConfiguration,
  NotifyScript,
  ScriptUser,
  SyncGroup,
  TrackLists,
  VirtualAddress,
  VrrpInstance,
} from '../keepalived/node-configuration.ts';
import type {
  Encapsulation,
  NumberRange,
  Route,
  RoutingRule,
} from '../keepalived/routing/routing-configuration.ts';
import type { BfdInstance } from '../keepalived/tracking/tracked-objects.ts';
import { formatIpAddress, type IpAddress, type Network } from '../keepalived/words/ip-address.ts';
import type { Setting } from '../keepalived/words/reading-log.ts';
import { trackedByInstance } from '../mapping/model/tracking.ts';
import { visibleJson } from '../shell/quote-text.ts';

/**
 * The JSON type of a value: undefined becomes null, an IP address becomes a string, and everything else is unchanged.
 */
type Shown<T> = T extends undefined ? null : T extends IpAddress ? string : T;

/** Copies the named fields of an object in the given order, and converts each value to its JSON form. */
function shown<T extends object, Field extends keyof T>(thing: T, ...fields: readonly Field[]) {
  const entries = fields.map((field) => [field, shownValue(thing[field])]);
  return Object.fromEntries(entries) as { -readonly [F in Field]-?: Shown<T[F]> };
}

/** Copies the values of the named `Setting` fields of an object, and converts each value to its JSON form. */
function settings<Field extends string, T extends Readonly<Record<Field, Setting<unknown>>>>(
  thing: T,
  ...fields: readonly Field[]
) {
  const entries = fields.map((field) => [field, shownValue(thing[field].value)]);
  return Object.fromEntries(entries) as { -readonly [F in Field]: Shown<T[F]['value']> };
}

function shownValue(value: unknown): unknown {
  const isAddress = typeof value === 'object' && value !== null && 'family' in value && 'text' in value;
  return isAddress ? addressText(value as IpAddress) : (value ?? null);
}

export function addressText(address: IpAddress | undefined): string | null {
  return address ? formatIpAddress(address.family, address.value) : null;
}

/** Formats a network as ADDRESS/LENGTH. The default network is written as `0.0.0.0/0` or `::/0`. */
function networkText(network: Network | undefined): string | null {
  if (!network) return null;
  const { family, address, prefixLength } = network;
  return `${formatIpAddress(family, address?.value ?? 0n)}/${prefixLength}`;
}

/** Converts a command to JSON, with its user and group if the configuration sets them. */
function commandOf({ argv, user }: Pick<NotifyScript, 'argv' | 'user'>) {
  return { argv, ...userOf(user) };
}

function userOf(user: ScriptUser | undefined) {
  return { user: user?.user ?? null, group: user?.group ?? null };
}

function routeOf(route: Route) {
  const { metrics, expiresSeconds } = route;
  return {
    ...shown(route, 'family', 'type', 'placement'),
    destination: networkText(route.destination),
    sourceSelector: networkText(route.sourceSelector),
    ...shown(route, 'preferredSource', 'gateway', 'device', 'table', 'vrf'),
    ...shown(route, 'tos', 'protocol', 'scope', 'metric', 'onLink'),
    realms: route.realms ?? [],
    expiresMs: expiresSeconds === undefined ? null : expiresSeconds * 1000,
    ...shown(route, 'preference', 'ttlPropagate'),
    metrics: {
      ...shown(metrics, 'mtu', 'advmss', 'reordering', 'cwnd', 'ssthresh', 'congctl'),
      rttMs: metrics.rtt ?? null,
      rttvarMs: metrics.rttvar ?? null,
      rtoMinMs: metrics.rtoMin ?? null,
      ...shown(metrics, 'hoplimit', 'window', 'initcwnd', 'initrwnd', 'quickack', 'fastopenNoCookie', 'ecn'),
    },
    encapsulation: encapsulationOf(route.encapsulation),
    nexthops: route.nexthops.map((nexthop) => ({
      ...shown(nexthop, 'gateway', 'device', 'weight', 'onLink'),
      realms: nexthop.realms ?? [],
      encapsulation: encapsulationOf(nexthop.encapsulation),
    })),
    ...shown(route, 'tracked', 'trackGroup'),
  };
}

function encapsulationOf(encapsulation: Encapsulation | undefined) {
  if (!encapsulation) return null;
  const { type: kind } = encapsulation;
  if (kind === 'mpls') return { kind, labels: encapsulation.labels };
  if (kind === 'ila') return { kind, locator: encapsulation.locator ?? null };
  return { kind, ...shown(encapsulation, 'id', 'destination', 'source', 'tos', 'ttl', 'flags') };
}

function ruleOf(rule: RoutingRule) {
  const { action, fwmark } = rule;
  return {
    ...shown(rule, 'family', 'preference', 'inverted'),
    source: networkText(rule.source),
    destination: networkText(rule.destination),
    ...shown(rule, 'tos'),
    fwmark: fwmark?.value ?? null,
    fwmarkMask: fwmark?.mask ?? null,
    ...shown(rule, 'incomingInterface', 'outgoingInterface'),
    userIds: rangeOf(rule.userIds),
    ...shown(rule, 'transport'),
    sourcePorts: rangeOf(rule.sourcePorts),
    destinationPorts: rangeOf(rule.destinationPorts),
    ...shown(rule, 'tunnelId'),
    action: action.kind,
    table: action.kind === 'table' ? action.table : null,
    gotoPreference: action.kind === 'goto' ? action.preference : null,
    realms: rule.realms ?? [],
    ...shown(rule, 'suppressPrefixLength', 'suppressGroup', 'protocol', 'tracked', 'trackGroup'),
  };
}

function rangeOf(range: NumberRange | undefined) {
  return range ? { first: range.low, last: range.high } : null;
}

/** Converts a virtual server to JSON, with inherited settings already resolved. */
export function virtualServerOf(server: VirtualServer) {
  const { service, quorumUp, quorumDown, sorryServer } = server;
  return {
    // Clients reach the service through one of these: an address and port, a firewall mark, or a virtual server group.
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
 * Converts an LVS checker to JSON. Every branch returns an object literal, because TypeScript then lets callers access
 * a field without first narrowing by kind.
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

function instanceOf(
  instance: VrrpInstance,
  syncGroups: readonly SyncGroup[],
  made: MadeInterface | undefined,
) {
  // If several sync groups list an instance, it belongs to the first one.
  const group = syncGroups.find(({ members }) => members.includes(instance.name));
  const { virtualInterface, virtualRouterId, announcement } = instance;
  const device = instance.interface.value ?? null;
  const { seconds, all } = announcement.extraInterfaces.value;
  return {
    name: instance.name,
    interface: device,
    virtualInterface: virtualInterface
      ? {
          ...shown(virtualInterface, 'kind', 'name'),
          device: made?.name ?? null,
          mac: virtualInterface.mac ? macText(virtualInterface.mac, virtualRouterId.value) : null,
          ...shown(virtualInterface, 'address', 'prefixLength', 'mode', 'sendsFromBase'),
        }
      : null,
    ...settings(instance, 'usesVmacForAddresses', 'virtualRouterId', 'version'),
    family: instance.family,
    ...settings(instance, 'state', 'priority', 'advertIntervalMs', 'downTimerAdverts', 'strict'),
    preempt: instance.preempts.value,
    ...settings(instance, 'preemptDelayMs', 'accepts', 'promotesSecondaries'),
    ...settings(instance, 'sourceAddress', 'multicastGroup'),
    unicastPeers: instance.unicastPeers.map(({ address }) => addressText(address)),
    addresses: instance.addresses.map((held) => ({
      ...addressOf(held, device),
      ...shown(held, 'usesVmac', 'excluded'),
    })),
    virtualRoutes: instance.virtualRoutes.map(routeOf),
    virtualRules: instance.virtualRules.map(ruleOf),
    announcement: {
      delayMs: announcement.delaySeconds.value * 1000,
      repeat: announcement.repeat.value,
      refreshMs: announcement.refreshSeconds.value * 1000,
      refreshRepeat: announcement.refreshRepeat.value,
      lowerPriorityDelayMs: announcement.lowerPriorityDelaySeconds.value * 1000,
      lowerPriorityRepeat: announcement.lowerPriorityRepeat.value,
      extraInterfacesMs: seconds * 1000,
      extraInterfacesAll: all,
    },
    tracksOwnInterface: instance.tracksOwnInterface.value,
    ...trackListsOf({ ...instance, ...trackedByInstance(instance, group) }),
    syncGroup: group?.name ?? null,
    notifyScripts: instance.notifyScripts.map(notifyScriptOf),
    ...settings(instance, 'notifiesDeleted', 'notifiesPriorityChanges', 'smtpAlert'),
  };
}

function syncGroupOf(group: SyncGroup) {
  return {
    ...shown(group, 'name', 'members'),
    ...settings(group, 'countsMemberWeights'),
    ...trackListsOf(group),
    notifyScripts: group.notifyScripts.map(notifyScriptOf),
    ...settings(group, 'smtpAlert'),
  };
}

/** Converts the fields that virtual and static addresses have in common to JSON. */
function addressOf(held: VirtualAddress, defaultInterface: string | null) {
  return {
    ...shown(held, 'address', 'prefixLength'),
    device: held.device ?? defaultInterface,
    ...shown(held, 'label', 'broadcast'),
    scope: held.scope ?? 'global',
    ...shown(held, 'preferredLft', 'noPrefixRoute', 'noTrack'),
    otherOptions: held.unusual,
  };
}

function trackListsOf(lists: TrackLists) {
  const entriesOf = (list: keyof TrackLists) =>
    lists[list].map((entry) => shown(entry, 'name', 'weight', 'reverse'));
  return {
    trackScripts: entriesOf('trackScripts'),
    trackInterfaces: entriesOf('trackInterfaces'),
    trackFiles: entriesOf('trackFiles'),
    trackProcesses: entriesOf('trackProcesses'),
    trackBfds: entriesOf('trackBfds'),
  };
}

function notifyScriptOf(script: NotifyScript) {
  return { event: script.event, ...commandOf(script) };
}

/**
 * The version of the `--emit config` format. Adding a field keeps the version, but changing the meaning of a field
 * needs a new one.
 */
export const configFormat = 'kp2pcm.config/1';

/**
 * The parsed configuration of every node, as docs/config-format.md describes it. Every field is always present, and
 * null means that it is not set.
 */
export interface ConfigDocument {
  readonly format: typeof configFormat;
  readonly nodes: readonly ReturnType<typeof nodeOf>[];
}

/** A node's configuration, together with the messages that were reported while reading it. */
interface DescribedNode {
  readonly configuration: NodeConfiguration;
  readonly diagnostics: readonly Diagnostic[];
}

/** Puts the configurations of all nodes into one document of plain data, without secrets. */
export function configDocument(nodes: readonly DescribedNode[]): ConfigDocument {
  return { format: configFormat, nodes: nodes.map(nodeOf) };
}

/** Formats the configuration document as JSON with a final newline. */
export function emitConfig(document: ConfigDocument): string {
  return visibleJson(document);
}

function nodeOf({ configuration, diagnostics }: DescribedNode) {
  const { instances, syncGroups, globals } = configuration;
  const made = virtualInterfacesOf(configuration);
  return {
    name: configuration.node,
    file: configuration.file,
    instances: instances.map((instance) => instanceOf(instance, syncGroups, made.get(instance))),
    scripts: configuration.scripts.map((script) => {
      const { argv, ...user } = commandOf(script);
      const timing = shown(script, 'intervalMs', 'timeoutMs', 'rise', 'fall', 'weight', 'reverse');
      return { name: script.name, argv, ...timing, ...user };
    }),
    trackFiles: configuration.trackFiles.map((file) =>
      shown(file, 'name', 'path', 'weight', 'reverse', 'initial'),
    ),
    trackProcesses: configuration.trackProcesses.map((tracked) => ({
      ...shown(tracked, 'name', 'argv', 'argumentMatch', 'fullCommand', 'quorum', 'quorumMax'),
      ...shown(tracked, 'weight', 'reverse', 'terminateDelayMs', 'forkDelayMs'),
    })),
    bfdInstances: configuration.bfdInstances.map(bfdInstanceOf),
    syncGroups: syncGroups.map(syncGroupOf),
    trackGroups: configuration.trackGroups.map((group) => shown(group, 'name', 'members')),
    staticAddresses: configuration.staticAddresses.map((held) => ({
      ...addressOf(held, globals.defaultInterface.value),
      ...shown(held, 'trackGroup'),
    })),
    staticRoutes: configuration.staticRoutes.map(routeOf),
    staticRules: configuration.staticRules.map(ruleOf),
    virtualServers: configuration.virtualServers.map(virtualServerOf),
    startupDelayMs: globals.startupDelayMs.value,
    notifyFifo: fifoOf(globals.notifyFifo),
    vrrpNotifyFifo: fifoOf(globals.vrrpNotifyFifo),
    diagnostics: diagnostics.map(plainDiagnostic),
  };
}

function fifoOf({ path, user, script }: GlobalDefinitions['notifyFifo']) {
  if (path === undefined) return null;
  return { path, ...userOf(user), script: script ? commandOf(script) : null };
}

function bfdInstanceOf(bfd: BfdInstance) {
  const { informs, session } = bfd;
  return {
    ...shown(bfd, 'name', 'weight', 'reverse'),
    informsVrrp: informs.vrrp,
    informsChecker: informs.checker,
    session: session
      ? {
          ...shown(session, 'neighbor', 'source', 'minRxMs', 'minTxMs', 'idleTxMs', 'multiplier', 'ttl'),
          ...shown(session, 'maxHops', 'passive'),
        }
      : null,
  };
}
