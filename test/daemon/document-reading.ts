import { formatAddress } from '../../src/emit/config-document.ts';
import { parseIpAddress } from '../../src/keepalived/words/ip-address.ts';
import { checkerProcess } from './ask-daemon.ts';
import { folderPath, programPath } from './named-things.ts';
import { type ConfigNode, type Reading, shownCommand, valuesOf } from './reading.ts';
import { shownRoute, shownRule } from './shown-route.ts';

type Instance = ConfigNode['instances'][number];
type Address = Instance['addresses'][number];
type Checker = ConfigNode['virtualServers'][number]['realServers'][number]['checkers'][number];

/**
 * Returns the values that Keepalived's VRRP and BFD processes should dump, given the output of `kp2pcm --emit config`
 * for one node. `user` is the default user for scripts.
 */
export function documentReading(document: ConfigNode, user: string): Reading {
  const node = asRun(document, user);
  const { instances, syncGroups, bfdInstances, staticAddresses, staticRoutes, staticRules } = node;
  const bfdSessions = bfdInstances.flatMap(({ weight, reverse, ...bfd }) => (bfd.session ? bfd : []));
  // Expect only BFD sessions if there are no instances and no static addresses, routes or rules. Keepalived starts no
  // VRRP process in that case.
  if ([instances, staticAddresses, staticRoutes, staticRules].every(({ length }) => length === 0))
    return new Map(valuesOf({ bfdSessions }));
  const holders = [...instances, ...syncGroups];
  const isTracked = (list: 'trackScripts' | 'trackFiles', name: string) =>
    holders.some((holder) => holder[list].some((entry) => entry.name === name));
  return new Map(
    valuesOf({
      ...node,
      instances: instances.map(toldInstance),
      syncGroups: syncGroups.flatMap((group) => toldGroup(group, instances)),
      // Leave out scripts and files that no instance or sync group tracks, because Keepalived discards them.
      scripts: node.scripts.filter(({ name }) => isTracked('trackScripts', name)),
      trackFiles: node.trackFiles
        .filter(({ name }) => isTracked('trackFiles', name))
        .map((file) => ({ ...file, path: folderPath(file.path) })),
      trackProcesses: node.trackProcesses.map((tracked) => ({ ...tracked, argv: tracked.argv.join(' ') })),
      bfdInstances: bfdInstances.filter(({ informsVrrp }) => informsVrrp).map(weightOf),
      bfdSessions,
      trackGroups: node.trackGroups.filter(({ members }) => members.length > 0),
      staticAddresses: staticAddresses.map((held) => shownAddress(held)),
      staticRoutes: staticRoutes.map(shownRoute),
      staticRules: staticRules.map(shownRule),
      // Leave out the virtual servers, because the LVS checker process dumps them and the VRRP process does not.
      virtualServers: null,
    }),
  );
}

/**
 * Returns a copy of the configuration in which commands look as they do in Keepalived's dump. Each program gets its
 * absolute path, and a missing user or group gets its default.
 */
function asRun<T>(part: T, standard: string): T {
  const run = (_key: string, value: unknown) => {
    if (typeof value !== 'object' || value === null || !('user' in value && 'group' in value)) return value;
    const { user, group, ...rest } = value;
    const [command = '', ...words] = 'argv' in value ? (value.argv as string[]) : [];
    return {
      ...rest,
      ...('argv' in value && { argv: shownCommand([programPath(command), ...words]) }),
      user: `${user ?? standard}:${group ?? user ?? standard}`,
    };
  };
  return JSON.parse(JSON.stringify(part, run));
}

function toldInstance(instance: Instance) {
  const held = (excluded: boolean) =>
    instance.addresses
      .filter((address) => address.excluded === excluded)
      .map((address) => shownAddress(address, hasOwnVmac(instance, address)));
  const { virtualInterface: made } = instance;
  return {
    ...instance,
    virtualInterface: made?.kind === 'ipvlan' ? { ...made, mode: made.mode ?? 'bridge' } : made,
    // Ignore the `state` of an instance in a sync group, because Keepalived starts all members in the same state.
    state: instance.syncGroup === null ? instance.state : null,
    addresses: held(false),
    excludedAddresses: held(true),
    virtualRoutes: instance.virtualRoutes.map(shownRoute),
    virtualRules: instance.virtualRules.map(shownRule),
    notifyScripts: byEvent(instance.notifyScripts),
  };
}

/**
 * Converts a sync group to the form in Keepalived's dump. Returns an empty list for a group without members, because
 * Keepalived removes such a group.
 */
function toldGroup(group: ConfigNode['syncGroups'][number], instances: readonly Instance[]) {
  const members = group.members.filter((member) =>
    instances.some(({ name, syncGroup }) => name === member && syncGroup === group.name),
  );
  return members.length === 0 ? [] : [{ ...group, members, notifyScripts: byEvent(group.notifyScripts) }];
}

function byEvent(scripts: Instance['notifyScripts']) {
  return Object.fromEntries(scripts.map(({ event, ...command }) => [event, command]));
}

function weightOf({ name, weight, reverse }: Instance['trackFiles'][number]) {
  return { name, weight, reverse };
}

/**
 * True if Keepalived keeps the `use_vmac` option of a single VIP. Keepalived drops the option if a setting of the whole
 * instance already puts that VIP on a virtual interface.
 */
function hasOwnVmac(instance: Instance, { device, address, usesVmac }: Address): boolean {
  const isOwn = device === instance.interface && address.includes(':') === (instance.family === 'ipv6');
  return usesVmac && !(isOwn ? instance.virtualInterface : instance.usesVmacForAddresses);
}

/** Formats an address and its options as they appear in Keepalived's configuration dump. */
function shownAddress(
  held: Omit<Address, 'usesVmac' | 'excluded'> & { readonly trackGroup?: string | null },
  withVmac = false,
): string {
  const { address, prefixLength, otherOptions } = held;
  const lifetime = held.preferredLft ?? (prefixLength === 128 ? '0' : 'forever');
  const peer = otherOptions.find((option) => option.startsWith('peer '))?.slice('peer '.length);
  const flags = (...names: readonly string[]) => names.filter((name) => otherOptions.includes(name));
  return [
    `${address}/${prefixLength}`,
    ...(held.broadcast === null ? [] : ['brd', held.broadcast]),
    ...['dev', held.device ?? 'none'],
    ...(withVmac ? ['use_vmac'] : []),
    ...['scope', held.scope],
    ...(held.label === null ? [] : ['label', held.label]),
    ...(peer === undefined ? [] : ['peer', `${formatAddress(parseIpAddress(peer))}/${prefixLength}`]),
    ...flags('home', '-nodad', 'mngtmpaddr'),
    ...(held.noPrefixRoute ? ['noprefixroute'] : []),
    ...flags('autojoin'),
    ...(held.noTrack ? ['no_track'] : []),
    ...(held.trackGroup ? ['track_group', held.trackGroup] : []),
    ...(!address.includes(':') ? [] : lifetime === '0' ? ['deprecated'] : ['preferred_lft', lifetime]),
  ].join(' ');
}

/**
 * Returns the values that Keepalived's LVS checker process should dump, given the output of `kp2pcm --emit config` for
 * one node.
 */
export function documentServers(document: ConfigNode, user: string): Reading {
  const { virtualServers } = asRun(document, user);
  const checkers = virtualServers.flatMap(({ realServers }) =>
    realServers.flatMap((server) => server.checkers),
  );
  const isFile = ({ kind }: Checker) => kind === 'FILE_CHECK';
  return new Map(
    valuesOf({
      [checkerProcess]: 'runs',
      virtualServers: virtualServers.map(({ schedulerFlags, realServers, ...server }) => ({
        ...server,
        schedulerFlags: Object.fromEntries(schedulerFlags.map((flag) => [flag, true])),
        realServers: realServers.map(({ checkers: own, ...real }) => ({
          ...real,
          trackFiles: own.flatMap((checker) =>
            checker.kind === 'FILE_CHECK' ? weightOf({ ...checker, name: checker.trackFile }) : [],
          ),
          trackBfds: own.flatMap((checker) => (checker.kind === 'BFD_CHECK' ? checker.bfdInstance : [])),
        })),
      })),
      // Put the FILE_CHECK checkers last, because Keepalived dumps them after all other checkers.
      checkers: [...checkers.filter((checker) => !isFile(checker)), ...checkers.filter(isFile)].map(
        toldChecker,
      ),
    }),
  );
}

function toldChecker(checker: Checker) {
  if (checker.kind === 'FILE_CHECK') return { kind: checker.kind, trackFile: checker.trackFile };
  if (checker.kind === 'BFD_CHECK') return { ...checker, bfdInstance: null, name: checker.bfdInstance };
  const { retry, delayBeforeRetryMs } = checker.repetition;
  const repetition = { ...checker.repetition, delayBeforeRetryMs: retry === 0 ? null : delayBeforeRetryMs };
  if ('urls' in checker) return { ...checker, repetition, urls: checker.urls.map(toldUrl) };
  if (checker.kind !== 'UDP_CHECK') return { ...checker, repetition };
  // Compare only the lengths of the UDP payload and reply, because the dump parser does not read their content.
  const bytes = (digits: string | null) => (digits ?? '').length / 2;
  const { payload, reply } = checker;
  const told = reply && { ...reply, pattern: bytes(reply.pattern), mask: reply.pattern?.includes('x') };
  return { ...checker, repetition, payload: bytes(payload), reply: told };
}

function toldUrl({ statusCodes, ...url }: Extract<Checker, { urls: unknown }>['urls'][number]) {
  const codes = statusCodes.map(({ first, last }) => (first === last ? first : `${first}-${last}`));
  return { ...url, statusCodes: codes.join(' ') };
}
