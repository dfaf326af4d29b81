import { formatAddress } from '../../src/emit/config-document.ts';
import { parseIpAddress } from '../../src/keepalived/words/ip-address.ts';
import { checkerProcessKey } from './ask-daemon.ts';
import { resolveProgramPath, toAbsoluteSandboxPath } from './named-things.ts';
import {
  type ConfigNode,
  flattenToKeyValuePairs,
  formatCommandLikeKeepalived,
  type ParsedSettings,
} from './reading.ts';
import { formatRouteLikeKeepalived, formatRuleLikeKeepalived } from './shown-route.ts';

type Instance = ConfigNode['instances'][number];
type Address = Instance['addresses'][number];
type Checker = ConfigNode['virtualServers'][number]['realServers'][number]['checkers'][number];

/**
 * Returns the values that Keepalived's VRRP and BFD processes should dump, given the output of `kp2pcm --emit config`
 * for one node. `user` is the default user for scripts.
 */
export function buildExpectedVrrpValues(document: ConfigNode, user: string): ParsedSettings {
  const node = resolveProgramsAndUsers(document, user);
  const { instances, syncGroups, bfdInstances, staticAddresses, staticRoutes, staticRules } = node;
  const bfdSessions = bfdInstances.flatMap(({ weight, reverse, ...bfd }) => (bfd.session ? bfd : []));
  // Expect only BFD sessions if there are no instances and no static addresses, routes or rules. Keepalived starts no
  // VRRP process in that case.
  if ([instances, staticAddresses, staticRoutes, staticRules].every(({ length }) => length === 0))
    return new Map(flattenToKeyValuePairs({ bfdSessions }));
  const instancesAndGroups = [...instances, ...syncGroups];
  const isTracked = (list: 'trackScripts' | 'trackFiles', name: string) =>
    instancesAndGroups.some((instanceOrGroup) => instanceOrGroup[list].some((entry) => entry.name === name));
  return new Map(
    flattenToKeyValuePairs({
      ...node,
      instances: instances.map(convertInstanceToDumpFormat),
      syncGroups: syncGroups.flatMap((group) => convertSyncGroupToDumpFormat(group, instances)),
      // Leave out scripts and files that no instance or sync group tracks, because Keepalived discards them.
      scripts: node.scripts.filter(({ name }) => isTracked('trackScripts', name)),
      trackFiles: node.trackFiles
        .filter(({ name }) => isTracked('trackFiles', name))
        .map((file) => ({ ...file, path: toAbsoluteSandboxPath(file.path) })),
      trackProcesses: node.trackProcesses.map((tracked) => ({ ...tracked, argv: tracked.argv.join(' ') })),
      bfdInstances: bfdInstances.filter(({ informsVrrp }) => informsVrrp).map(pickNameAndWeight),
      bfdSessions,
      trackGroups: node.trackGroups.filter(({ members }) => members.length > 0),
      staticAddresses: staticAddresses.map((held) => formatAddressAsInDump(held)),
      staticRoutes: staticRoutes.map(formatRouteLikeKeepalived),
      staticRules: staticRules.map(formatRuleLikeKeepalived),
      // Leave out the virtual servers, because the LVS checker process dumps them and the VRRP process does not.
      virtualServers: null,
    }),
  );
}

/**
 * Returns a copy of the configuration in which commands look as they do in Keepalived's dump. Each program gets its
 * absolute path, and a missing user or group gets its default.
 */
function resolveProgramsAndUsers<T>(part: T, defaultUser: string): T {
  const resolveProgramAndUser = (_key: string, value: unknown) => {
    if (typeof value !== 'object' || value === null || !('user' in value && 'group' in value)) return value;
    const { user, group, ...rest } = value;
    const [command = '', ...words] = 'argv' in value ? (value.argv as string[]) : [];
    return {
      ...rest,
      ...('argv' in value && { argv: formatCommandLikeKeepalived([resolveProgramPath(command), ...words]) }),
      user: `${user ?? defaultUser}:${group ?? user ?? defaultUser}`,
    };
  };
  return JSON.parse(JSON.stringify(part, resolveProgramAndUser));
}

function convertInstanceToDumpFormat(instance: Instance) {
  const formatAddresses = (excluded: boolean) =>
    instance.addresses
      .filter((address) => address.excluded === excluded)
      .map((address) => formatAddressAsInDump(address, keepsUseVmacOption(instance, address)));
  const { virtualInterface: made } = instance;
  return {
    ...instance,
    virtualInterface: made?.kind === 'ipvlan' ? { ...made, mode: made.mode ?? 'bridge' } : made,
    // Ignore the `state` of an instance in a sync group, because Keepalived starts all members in the same state.
    state: instance.syncGroup === null ? instance.state : null,
    addresses: formatAddresses(false),
    excludedAddresses: formatAddresses(true),
    virtualRoutes: instance.virtualRoutes.map(formatRouteLikeKeepalived),
    virtualRules: instance.virtualRules.map(formatRuleLikeKeepalived),
    notifyScripts: indexNotifyScriptsByEvent(instance.notifyScripts),
  };
}

/**
 * Converts a sync group to the form in Keepalived's dump. Returns an empty list for a group without members, because
 * Keepalived removes such a group.
 */
function convertSyncGroupToDumpFormat(
  group: ConfigNode['syncGroups'][number],
  instances: readonly Instance[],
) {
  const members = group.members.filter((member) =>
    instances.some(({ name, syncGroup }) => name === member && syncGroup === group.name),
  );
  return members.length === 0
    ? []
    : [{ ...group, members, notifyScripts: indexNotifyScriptsByEvent(group.notifyScripts) }];
}

function indexNotifyScriptsByEvent(scripts: Instance['notifyScripts']) {
  return Object.fromEntries(scripts.map(({ event, ...command }) => [event, command]));
}

function pickNameAndWeight({ name, weight, reverse }: Instance['trackFiles'][number]) {
  return { name, weight, reverse };
}

/**
 * True if Keepalived keeps the `use_vmac` option of a single VIP. Keepalived drops the option if a setting of the whole
 * instance already puts that VIP on a virtual interface.
 */
function keepsUseVmacOption(instance: Instance, { device, address, usesVmac }: Address): boolean {
  const isOwn = device === instance.interface && address.includes(':') === (instance.family === 'ipv6');
  return usesVmac && !(isOwn ? instance.virtualInterface : instance.usesVmacForAddresses);
}

/** Formats an address and its options as they appear in Keepalived's configuration dump. */
function formatAddressAsInDump(
  entry: Omit<Address, 'usesVmac' | 'excluded'> & { readonly trackGroup?: string | null },
  withVmac = false,
): string {
  const { address, prefixLength, otherOptions } = entry;
  const lifetime = entry.preferredLft ?? (prefixLength === 128 ? '0' : 'forever');
  const peer = otherOptions.find((option) => option.startsWith('peer '))?.slice('peer '.length);
  const keepEnabledFlags = (...names: readonly string[]) =>
    names.filter((name) => otherOptions.includes(name));
  return [
    `${address}/${prefixLength}`,
    ...(entry.broadcast === null ? [] : ['brd', entry.broadcast]),
    ...['dev', entry.device ?? 'none'],
    ...(withVmac ? ['use_vmac'] : []),
    ...['scope', entry.scope],
    ...(entry.label === null ? [] : ['label', entry.label]),
    ...(peer === undefined ? [] : ['peer', `${formatAddress(parseIpAddress(peer))}/${prefixLength}`]),
    ...keepEnabledFlags('home', '-nodad', 'mngtmpaddr'),
    ...(entry.noPrefixRoute ? ['noprefixroute'] : []),
    ...keepEnabledFlags('autojoin'),
    ...(entry.noTrack ? ['no_track'] : []),
    ...(entry.trackGroup ? ['track_group', entry.trackGroup] : []),
    ...(!address.includes(':') ? [] : lifetime === '0' ? ['deprecated'] : ['preferred_lft', lifetime]),
  ].join(' ');
}

/**
 * Returns the values that Keepalived's LVS checker process should dump, given the output of `kp2pcm --emit config` for
 * one node.
 */
export function buildExpectedLvsValues(document: ConfigNode, user: string): ParsedSettings {
  const { virtualServers } = resolveProgramsAndUsers(document, user);
  const checkers = virtualServers.flatMap(({ realServers }) =>
    realServers.flatMap((server) => server.checkers),
  );
  const isFileCheck = ({ kind }: Checker) => kind === 'FILE_CHECK';
  return new Map(
    flattenToKeyValuePairs({
      [checkerProcessKey]: 'runs',
      virtualServers: virtualServers.map(({ schedulerFlags, realServers, ...server }) => ({
        ...server,
        schedulerFlags: Object.fromEntries(schedulerFlags.map((flag) => [flag, true])),
        realServers: realServers.map(({ checkers: own, ...real }) => ({
          ...real,
          trackFiles: own.flatMap((checker) =>
            checker.kind === 'FILE_CHECK' ? pickNameAndWeight({ ...checker, name: checker.trackFile }) : [],
          ),
          trackBfds: own.flatMap((checker) => (checker.kind === 'BFD_CHECK' ? checker.bfdInstance : [])),
        })),
      })),
      // Put the FILE_CHECK checkers last, because Keepalived dumps them after all other checkers.
      checkers: [...checkers.filter((checker) => !isFileCheck(checker)), ...checkers.filter(isFileCheck)].map(
        convertCheckerToDumpFormat,
      ),
    }),
  );
}

function convertCheckerToDumpFormat(checker: Checker) {
  if (checker.kind === 'FILE_CHECK') return { kind: checker.kind, trackFile: checker.trackFile };
  if (checker.kind === 'BFD_CHECK') return { ...checker, bfdInstance: null, name: checker.bfdInstance };
  const { retry, delayBeforeRetryMs } = checker.repetition;
  const repetition = { ...checker.repetition, delayBeforeRetryMs: retry === 0 ? null : delayBeforeRetryMs };
  if ('urls' in checker) return { ...checker, repetition, urls: checker.urls.map(convertUrlToDumpFormat) };
  if (checker.kind !== 'UDP_CHECK') return { ...checker, repetition };
  // Compare only the lengths of the UDP payload and reply, because the dump parser does not read their content.
  const countHexBytes = (digits: string | null) => (digits ?? '').length / 2;
  const { payload, reply } = checker;
  const dumpedReply = reply && {
    ...reply,
    pattern: countHexBytes(reply.pattern),
    mask: reply.pattern?.includes('x'),
  };
  return { ...checker, repetition, payload: countHexBytes(payload), reply: dumpedReply };
}

function convertUrlToDumpFormat({
  statusCodes,
  ...url
}: Extract<Checker, { urls: unknown }>['urls'][number]) {
  const codes = statusCodes.map(({ first, last }) => (first === last ? first : `${first}-${last}`));
  return { ...url, statusCodes: codes.join(' ') };
}
