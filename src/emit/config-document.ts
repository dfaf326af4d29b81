import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { toJsonDiagnostic } from '../diagnostics/render-for-programs.ts';
import {
  formatMacAddress,
  getVirtualInterfaceOfEachInstance,
  type VirtualInterface,
} from '../keepalived/instances/interfaces.ts';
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
import { listTrackEntriesUsedByKeepalived } from '../mapping/model/tracking.ts';
import { formatTerminalSafeJson } from '../shell/quote-text.ts';

/**
 * The JSON type of a value: undefined becomes null, an IP address becomes a string, and everything else is unchanged.
 */
type JsonForm<T> = T extends undefined ? null : T extends IpAddress ? string : T;

/** Copies the named fields of an object in the given order, and converts each value to its JSON form. */
function copyFieldsAsJson<T extends object, Field extends keyof T>(source: T, ...fields: readonly Field[]) {
  const entries = fields.map((field) => [field, toJsonValue(source[field])]);
  return Object.fromEntries(entries) as { -readonly [F in Field]-?: JsonForm<T[F]> };
}

/**
 * Copies the named settings of a parsed keepalived.conf block, such as `priority`, into a JSON object. A parsed setting
 * holds a value and the directive that set it. Only the value is copied.
 */
function convertSettingsToJson<Field extends string, T extends Readonly<Record<Field, Setting<unknown>>>>(
  block: T,
  ...fields: readonly Field[]
) {
  const entries = fields.map((field) => [field, toJsonValue(block[field].value)]);
  return Object.fromEntries(entries) as { -readonly [F in Field]: JsonForm<T[F]['value']> };
}

function toJsonValue(value: unknown): unknown {
  const isAddress = typeof value === 'object' && value !== null && 'family' in value && 'text' in value;
  return isAddress ? formatAddress(value as IpAddress) : (value ?? null);
}

export function formatAddress(address: IpAddress | undefined): string | null {
  return address ? formatIpAddress(address.family, address.value) : null;
}

/** Formats a network as ADDRESS/LENGTH. The default network is written as `0.0.0.0/0` or `::/0`. */
function formatNetwork(network: Network | undefined): string | null {
  if (!network) return null;
  const { family, address, prefixLength } = network;
  return `${formatIpAddress(family, address?.value ?? 0n)}/${prefixLength}`;
}

/** Converts a command to JSON, with its user and group if the configuration sets them. */
function commandToJson({ argv, user }: Pick<NotifyScript, 'argv' | 'user'>) {
  return { argv, ...userToJson(user) };
}

function userToJson(user: ScriptUser | undefined) {
  return { user: user?.user ?? null, group: user?.group ?? null };
}

function routeToJson(route: Route) {
  const { metrics, expiresSeconds } = route;
  return {
    ...copyFieldsAsJson(route, 'family', 'type', 'placement'),
    destination: formatNetwork(route.destination),
    sourceSelector: formatNetwork(route.sourceSelector),
    ...copyFieldsAsJson(route, 'preferredSource', 'gateway', 'device', 'table', 'vrf'),
    ...copyFieldsAsJson(route, 'tos', 'protocol', 'scope', 'metric', 'onLink'),
    realms: route.realms ?? [],
    expiresMs: expiresSeconds === undefined ? null : expiresSeconds * 1000,
    ...copyFieldsAsJson(route, 'preference', 'ttlPropagate'),
    metrics: {
      ...copyFieldsAsJson(metrics, 'mtu', 'advmss', 'reordering', 'cwnd', 'ssthresh', 'congctl'),
      rttMs: metrics.rtt ?? null,
      rttvarMs: metrics.rttvar ?? null,
      rtoMinMs: metrics.rtoMin ?? null,
      ...copyFieldsAsJson(
        metrics,
        'hoplimit',
        'window',
        'initcwnd',
        'initrwnd',
        'quickack',
        'fastopenNoCookie',
        'ecn',
      ),
    },
    encapsulation: routeEncapsulationToJson(route.encapsulation),
    nexthops: route.nexthops.map((nexthop) => ({
      ...copyFieldsAsJson(nexthop, 'gateway', 'device', 'weight', 'onLink'),
      realms: nexthop.realms ?? [],
      encapsulation: routeEncapsulationToJson(nexthop.encapsulation),
    })),
    ...copyFieldsAsJson(route, 'tracked', 'trackGroup'),
  };
}

function routeEncapsulationToJson(encapsulation: Encapsulation | undefined) {
  if (!encapsulation) return null;
  const { type: kind } = encapsulation;
  if (kind === 'mpls') return { kind, labels: encapsulation.labels };
  if (kind === 'ila') return { kind, locator: encapsulation.locator ?? null };
  return { kind, ...copyFieldsAsJson(encapsulation, 'id', 'destination', 'source', 'tos', 'ttl', 'flags') };
}

function ruleToJson(rule: RoutingRule) {
  const { action, fwmark } = rule;
  return {
    ...copyFieldsAsJson(rule, 'family', 'preference', 'inverted'),
    source: formatNetwork(rule.source),
    destination: formatNetwork(rule.destination),
    ...copyFieldsAsJson(rule, 'tos'),
    fwmark: fwmark?.value ?? null,
    fwmarkMask: fwmark?.mask ?? null,
    ...copyFieldsAsJson(rule, 'incomingInterface', 'outgoingInterface'),
    userIds: rangeToJson(rule.userIds),
    ...copyFieldsAsJson(rule, 'transport'),
    sourcePorts: rangeToJson(rule.sourcePorts),
    destinationPorts: rangeToJson(rule.destinationPorts),
    ...copyFieldsAsJson(rule, 'tunnelId'),
    action: action.kind,
    table: action.kind === 'table' ? action.table : null,
    gotoPreference: action.kind === 'goto' ? action.preference : null,
    realms: rule.realms ?? [],
    ...copyFieldsAsJson(rule, 'suppressPrefixLength', 'suppressGroup', 'protocol', 'tracked', 'trackGroup'),
  };
}

function rangeToJson(range: NumberRange | undefined) {
  return range ? { first: range.low, last: range.high } : null;
}

/** Converts a virtual server to JSON, with inherited settings already resolved. */
export function virtualServerToJson(server: VirtualServer) {
  const { service, quorumUp, quorumDown, sorryServer } = server;
  return {
    // Clients reach the service through one of these: an address and port, a firewall mark, or a virtual server group.
    address: service.kind === 'address' ? formatAddress(service.address) : null,
    port: service.kind === 'address' ? service.port : null,
    fwmark: service.kind === 'fwmark' ? service.mark : null,
    group: service.kind === 'group' ? serverGroupToJson(service.group) : null,
    ...copyFieldsAsJson(server, 'families', 'protocol', 'scheduler', 'schedulerFlags', 'onePacket'),
    ...lvsForwardingToJson(server.forwarding),
    persistenceTimeoutMs: server.persistenceTimeoutS * 1000,
    ...copyFieldsAsJson(server, 'persistenceGranularity', 'persistenceEngine'),
    checkDefaults: lvsCheckerDefaultsToJson(server),
    ...copyFieldsAsJson(server, 'inhibitOnFailure', 'omega', 'haSuspend', 'quorum', 'hysteresis'),
    quorumUp: quorumUp ? commandToJson(quorumUp) : null,
    quorumDown: quorumDown ? commandToJson(quorumDown) : null,
    ...copyFieldsAsJson(server, 'smtpAlert', 'virtualHost', 'snmpName'),
    sorryServer: sorryServer
      ? {
          ...copyFieldsAsJson(sorryServer, 'address', 'port'),
          ...lvsForwardingToJson(sorryServer.forwarding),
          ...copyFieldsAsJson(sorryServer, 'inhibitOnFailure'),
        }
      : null,
    realServers: server.realServers.map(realServerToJson),
  };
}

function serverGroupToJson({ name, ranges, marks }: VirtualServerGroup) {
  return {
    name,
    addresses: ranges.map((range) => copyFieldsAsJson(range, 'first', 'last', 'port')),
    fwmarks: marks.map((mark) => ({ fwmark: mark.mark, ...copyFieldsAsJson(mark, 'family') })),
  };
}

function lvsForwardingToJson(forwarding: Forwarding | undefined) {
  const { method = null, tunnel } = forwarding ?? {};
  return { method, tunnel: method === 'TUN' && tunnel ? tunnel : null };
}

function lvsCheckerDefaultsToJson(server: CheckDefaults) {
  return copyFieldsAsJson(
    server,
    'delayLoopMs',
    'connectTimeoutMs',
    'retry',
    'delayBeforeRetryMs',
    'warmupMs',
    'alpha',
  );
}

function realServerToJson(server: VirtualServer['realServers'][number]) {
  const { notifyUp, notifyDown } = server;
  return {
    ...copyFieldsAsJson(server, 'address', 'port', 'weight'),
    ...lvsForwardingToJson(server.forwarding),
    ...copyFieldsAsJson(server, 'upperThreshold', 'lowerThreshold', 'inhibitOnFailure'),
    notifyUp: notifyUp ? commandToJson(notifyUp) : null,
    notifyDown: notifyDown ? commandToJson(notifyDown) : null,
    ...copyFieldsAsJson(server, 'smtpAlert', 'virtualHost', 'snmpName'),
    checkDefaults: lvsCheckerDefaultsToJson(server),
    checkers: server.checkers.map(checkerToJson),
  };
}

/** Converts an LVS checker, such as TCP_CHECK, to JSON. */
function checkerToJson(checker: Checker) {
  // The copies such as `{ ...value }` look unnecessary, but they change the return type. Without them, TypeScript would
  // not let callers read a field like `urls`, which only some checkers have.
  switch (checker.kind) {
    case 'TCP_CHECK':
    case 'PING_CHECK':
      return { ...networkCheckerToJson(checker) };
    case 'UDP_CHECK': {
      const { reply } = checker;
      const pattern = reply ? copyFieldsAsJson(reply, 'pattern', 'minLength', 'maxLength') : null;
      return { ...networkCheckerToJson(checker), ...copyFieldsAsJson(checker, 'payload'), reply: pattern };
    }
    case 'HTTP_GET':
    case 'SSL_GET': {
      const settings = copyFieldsAsJson(checker, 'httpProtocol', 'virtualHost', 'enableSni', 'fastRecovery');
      return { ...networkCheckerToJson(checker), ...settings, urls: checker.urls.map(urlToJson) };
    }
    case 'SMTP_CHECK':
      return { ...networkCheckerToJson(checker), ...copyFieldsAsJson(checker, 'heloName') };
    case 'DNS_CHECK':
      return { ...networkCheckerToJson(checker), ...copyFieldsAsJson(checker, 'recordType', 'name') };
    case 'MISC_CHECK': {
      const { argv, user, group } = commandToJson(checker);
      const settings = { argv, ...copyFieldsAsJson(checker, 'timeoutMs', 'dynamic'), user, group };
      return {
        ...copyFieldsAsJson(checker, 'kind', 'alpha'),
        repetition: lvsCheckerTimingToJson(checker),
        ...settings,
      };
    }
    case 'FILE_CHECK':
      return { ...copyFieldsAsJson(checker, 'kind', 'alpha', 'trackFile', 'weight', 'reverse') };
    case 'BFD_CHECK':
      return { ...copyFieldsAsJson(checker, 'kind', 'alpha', 'bfdInstance') };
  }
}

type NetworkChecker = Extract<Checker, { readonly connection: object }>;

function networkCheckerToJson<Kind extends NetworkChecker['kind']>(
  checker: NetworkChecker & { readonly kind: Kind },
) {
  const { connection: to } = checker;
  return {
    kind: checker.kind as Kind,
    alpha: checker.alpha,
    connection: {
      ...copyFieldsAsJson(to, 'address', 'port', 'bindAddress', 'bindPort', 'bindInterface'),
      ...copyFieldsAsJson(to, 'connectTimeoutMs', 'firewallMark'),
    },
    repetition: lvsCheckerTimingToJson(checker),
  };
}

function lvsCheckerTimingToJson(checker: Extract<Checker, { readonly retry: number }>) {
  return copyFieldsAsJson(
    checker,
    'delayLoopMs',
    'warmupMs',
    'retry',
    'delayBeforeRetryMs',
    'logAllFailures',
  );
}

function urlToJson(url: Extract<Checker, { readonly kind: 'HTTP_GET' | 'SSL_GET' }>['urls'][number]) {
  const { regex } = url;
  return {
    ...copyFieldsAsJson(url, 'path', 'digest', 'statusCodes', 'virtualHost'),
    regex: regex ? copyFieldsAsJson(regex, 'pattern', 'options', 'noMatch', 'minOffset', 'maxOffset') : null,
  };
}

function instanceToJson(
  instance: VrrpInstance,
  syncGroups: readonly SyncGroup[],
  createdInterface: VirtualInterface | undefined,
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
          ...copyFieldsAsJson(virtualInterface, 'kind', 'name'),
          device: createdInterface?.name ?? null,
          mac: virtualInterface.mac ? formatMacAddress(virtualInterface.mac, virtualRouterId.value) : null,
          ...copyFieldsAsJson(virtualInterface, 'address', 'prefixLength', 'mode', 'sendsFromBase'),
        }
      : null,
    ...convertSettingsToJson(instance, 'usesVmacForAddresses', 'virtualRouterId', 'version'),
    family: instance.family,
    ...convertSettingsToJson(instance, 'state', 'priority', 'advertIntervalMs', 'downTimerAdverts', 'strict'),
    preempt: instance.preempts.value,
    ...convertSettingsToJson(instance, 'preemptDelayMs', 'accepts', 'promotesSecondaries'),
    ...convertSettingsToJson(instance, 'sourceAddress', 'multicastGroup'),
    unicastPeers: instance.unicastPeers.map(({ address }) => formatAddress(address)),
    addresses: instance.addresses.map((vip) => ({
      ...addressToJson(vip, device),
      ...copyFieldsAsJson(vip, 'usesVmac', 'excluded'),
    })),
    virtualRoutes: instance.virtualRoutes.map(routeToJson),
    virtualRules: instance.virtualRules.map(ruleToJson),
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
    ...convertTrackListsToJson({ ...instance, ...listTrackEntriesUsedByKeepalived(instance, group) }),
    syncGroup: group?.name ?? null,
    notifyScripts: instance.notifyScripts.map(notifyScriptToJson),
    ...convertSettingsToJson(instance, 'notifiesDeleted', 'notifiesPriorityChanges', 'smtpAlert'),
  };
}

function syncGroupToJson(group: SyncGroup) {
  return {
    ...copyFieldsAsJson(group, 'name', 'members'),
    ...convertSettingsToJson(group, 'countsMemberWeights'),
    ...convertTrackListsToJson(group),
    notifyScripts: group.notifyScripts.map(notifyScriptToJson),
    ...convertSettingsToJson(group, 'smtpAlert'),
  };
}

/** Converts the fields that virtual and static addresses have in common to JSON. */
function addressToJson(address: VirtualAddress, defaultInterface: string | null) {
  return {
    ...copyFieldsAsJson(address, 'address', 'prefixLength'),
    device: address.device ?? defaultInterface,
    ...copyFieldsAsJson(address, 'label', 'broadcast'),
    scope: address.scope ?? 'global',
    ...copyFieldsAsJson(address, 'preferredLft', 'noPrefixRoute', 'noTrack'),
    otherOptions: address.unusual,
  };
}

function convertTrackListsToJson(lists: TrackLists) {
  const trackEntriesToJson = (list: keyof TrackLists) =>
    lists[list].map((entry) => copyFieldsAsJson(entry, 'name', 'weight', 'reverse'));
  return {
    trackScripts: trackEntriesToJson('trackScripts'),
    trackInterfaces: trackEntriesToJson('trackInterfaces'),
    trackFiles: trackEntriesToJson('trackFiles'),
    trackProcesses: trackEntriesToJson('trackProcesses'),
    trackBfds: trackEntriesToJson('trackBfds'),
  };
}

function notifyScriptToJson(script: NotifyScript) {
  return { event: script.event, ...commandToJson(script) };
}

/**
 * The version of the `--emit config` format. Adding a field keeps the version, but changing the meaning of a field
 * needs a new one.
 */
export const configFormat = 'kp2pcm.config/1';

/**
 * The parsed configuration of every node, as docs/reference/config-format.md describes it. Every field is always present, and
 * null means that it is not set.
 */
export interface ConfigDocument {
  readonly format: typeof configFormat;
  readonly nodes: readonly ReturnType<typeof nodeToJson>[];
}

/** A node's configuration, together with the messages that were reported while reading it. */
interface DescribedNode {
  readonly configuration: NodeConfiguration;
  readonly diagnostics: readonly Diagnostic[];
}

/** Puts the configurations of all nodes into one document of plain data, without secrets. */
export function buildConfigDocument(nodes: readonly DescribedNode[]): ConfigDocument {
  return { format: configFormat, nodes: nodes.map(nodeToJson) };
}

/** Formats the output of `--emit config` as JSON with a final newline. */
export function emitConfig(document: ConfigDocument): string {
  return formatTerminalSafeJson(document);
}

function nodeToJson({ configuration, diagnostics }: DescribedNode) {
  const { instances, syncGroups, globals } = configuration;
  const virtualInterfaces = getVirtualInterfaceOfEachInstance(configuration);
  return {
    name: configuration.node,
    file: configuration.file,
    instances: instances.map((instance) =>
      instanceToJson(instance, syncGroups, virtualInterfaces.get(instance)),
    ),
    scripts: configuration.scripts.map((script) => {
      const { argv, ...user } = commandToJson(script);
      const timing = copyFieldsAsJson(script, 'intervalMs', 'timeoutMs', 'rise', 'fall', 'weight', 'reverse');
      return { name: script.name, argv, ...timing, ...user };
    }),
    trackFiles: configuration.trackFiles.map((file) =>
      copyFieldsAsJson(file, 'name', 'path', 'weight', 'reverse', 'initial'),
    ),
    trackProcesses: configuration.trackProcesses.map((tracked) => ({
      ...copyFieldsAsJson(tracked, 'name', 'argv', 'argumentMatch', 'fullCommand', 'quorum', 'quorumMax'),
      ...copyFieldsAsJson(tracked, 'weight', 'reverse', 'terminateDelayMs', 'forkDelayMs'),
    })),
    bfdInstances: configuration.bfdInstances.map(bfdInstanceToJson),
    syncGroups: syncGroups.map(syncGroupToJson),
    trackGroups: configuration.trackGroups.map((group) => copyFieldsAsJson(group, 'name', 'members')),
    staticAddresses: configuration.staticAddresses.map((staticAddress) => ({
      ...addressToJson(staticAddress, globals.defaultInterface.value),
      ...copyFieldsAsJson(staticAddress, 'trackGroup'),
    })),
    staticRoutes: configuration.staticRoutes.map(routeToJson),
    staticRules: configuration.staticRules.map(ruleToJson),
    virtualServers: configuration.virtualServers.map(virtualServerToJson),
    startupDelayMs: globals.startupDelayMs.value,
    notifyFifo: notifyFifoToJson(globals.notifyFifo),
    vrrpNotifyFifo: notifyFifoToJson(globals.vrrpNotifyFifo),
    diagnostics: diagnostics.map(toJsonDiagnostic),
  };
}

function notifyFifoToJson({ path, user, script }: GlobalDefinitions['notifyFifo']) {
  if (path === undefined) return null;
  return { path, ...userToJson(user), script: script ? commandToJson(script) : null };
}

function bfdInstanceToJson(bfd: BfdInstance) {
  const { informs, session } = bfd;
  return {
    ...copyFieldsAsJson(bfd, 'name', 'weight', 'reverse'),
    informsVrrp: informs.vrrp,
    informsChecker: informs.checker,
    session: session
      ? {
          ...copyFieldsAsJson(
            session,
            'neighbor',
            'source',
            'minRxMs',
            'minTxMs',
            'idleTxMs',
            'multiplier',
            'ttl',
          ),
          ...copyFieldsAsJson(session, 'maxHops', 'passive'),
        }
      : null,
  };
}
