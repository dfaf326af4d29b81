import type { Release } from '../../grammar/source/release.ts';
import { type DumpedObject, parseDump } from './dump.ts';
import { firstUserId } from './named-things.ts';
import { removeIncomparableSettings } from './old-dumps.ts';
import { flattenToKeyValuePairs, formatCommandLikeKeepalived, type ParsedSettings } from './reading.ts';

type Fields = DumpedObject['fields'];
type Lists = DumpedObject['lists'];

/**
 * Converts the VRRP and BFD dumps of `keepalived -d` to the field names of `kp2pcm --emit config`, so that the two can
 * be compared. `users` lists the accounts in the test sandbox and is used to turn user IDs into names.
 */
export function parseVrrpAndBfdDumps(
  output: string,
  sessions: string,
  users: readonly string[],
  release: Release,
): ParsedSettings {
  const { objects, sections } = parseDump(output);
  const parseObjectsOfKind = (
    kind: string,
    read: (object: DumpedObject, users: readonly string[]) => object,
  ) => objects.filter((object) => object.kind === kind).map((object) => read(object, users));
  const getSectionLines = (name: string) => sections.get(name) ?? [];
  const globals = new Map(getSectionLines('Global definitions').map((line) => splitNameAndValue(line)));
  const document = {
    instances: parseObjectsOfKind('VRRP Instance', parseDumpedInstance),
    syncGroups: parseObjectsOfKind('VRRP Sync Group', parseDumpedSyncGroup),
    scripts: parseObjectsOfKind('VRRP Script', parseDumpedVrrpScript),
    trackFiles: parseObjectsOfKind('Track file', ({ name, fields }) => {
      return { name, path: fields.get('File'), ...parseWeight(fields.get('Weight')) };
    }),
    trackProcesses: parseObjectsOfKind('VRRP Track process', parseTrackedProcess),
    bfdInstances: parseObjectsOfKind('VRRP Track BFD', ({ name, fields }) => ({
      name,
      ...parseWeight(fields.get('Weight')),
    })),
    bfdSessions: parseDump(sessions)
      .objects.filter(({ kind }) => kind === 'BFD Instance')
      .map(parseBfdSession),
    trackGroups: parseObjectsOfKind('Static Track Group', ({ name, lists }) => {
      return { name, members: lists.get('VRRP member instances') };
    }),
    staticAddresses: getSectionLines('Static Addresses').map((line) =>
      normalizeAddressLine(line.replace(/ set$/, '')),
    ),
    staticRoutes: normalizeRoutesOrRules(getSectionLines('Static Routes')),
    staticRules: normalizeRoutesOrRules(getSectionLines('Static Rules')),
    startupDelayMs: toMilliseconds(globals.get('vrrp_startup_delay')),
    notifyFifo: parseNotifyFifo('Global notify fifo', globals, users),
    vrrpNotifyFifo: parseNotifyFifo('VRRP notify fifo', globals, users),
  };
  return removeIncomparableSettings(new Map(flattenToKeyValuePairs(document)), release);
}

function parseDumpedInstance({ name, fields, lists }: DumpedObject, users: readonly string[]) {
  const [, device = '', base] =
    /^([^\s,]+)(?:, (?:vmac|ipvlan) on ([^\s,]+))?/.exec(fields.get('Interface') ?? '') ?? [];
  const configuredInterface = fields.get('Configured interface') ?? base ?? device;
  const listNormalizedAddresses = (listName: string) =>
    (lists.get(listName) ?? []).map((line) => normalizeAddressLine(line, device, configuredInterface));
  const [, amount, unit] = /^(\d+) (\S+)/.exec(fields.get('Advert interval') ?? '') ?? [];
  const [, source] = /^(\S+) \(from configuration\)$/.exec(fields.get('Using src_ip') ?? '') ?? [];
  return {
    name,
    interface: fields.get('Interface') === 'not configured' ? null : configuredInterface,
    virtualInterface: parseVmacOrIpvlan(fields),
    usesVmacForAddresses: fields.has('Use VMAC for VIPs on other interfaces'),
    virtualRouterId: fields.get('Virtual Router ID'),
    version: fields.get('VRRP Version'),
    // Ignore the `state` of an instance in a sync group, because Keepalived starts all members in the same state.
    state: fields.has('Sync group') ? null : fields.get('Wantstate'),
    // Replace priority 0 with the default of 100, because Keepalived 1.2.19 applies the default only after the dump.
    priority: fields.get('Priority') === '0' ? 100 : fields.get('Priority'),
    advertIntervalMs: Number(amount) * (unit === 'sec' ? 1000 : 1),
    downTimerAdverts: fields.get('Down timer adverts'),
    strict: fields.has('Enforcing strict VRRP compliance'),
    preempt: fields.get('Preempt'),
    preemptDelayMs: toMilliseconds(fields.get('Preempt delay')),
    accepts: fields.get('Accept'),
    promotesSecondaries: fields.get('Promote_secondaries'),
    sourceAddress: source,
    multicastGroup: [...fields.keys()].join('\n').match(/^Multicast address ([^\s,]+)/m)?.[1],
    unicastPeers: lists.get('Unicast Peer')?.map((peer) => peer.replace(/ .*/, '')),
    addresses: listNormalizedAddresses('Virtual IP'),
    excludedAddresses: listNormalizedAddresses('Virtual IP Excluded'),
    virtualRoutes: normalizeRoutesOrRules(lists.get('Virtual Routes')),
    virtualRules: normalizeRoutesOrRules(lists.get('Virtual Rules')),
    announcement: parseGratuitousArpSettings(fields),
    tracksOwnInterface: !fields.has('VRRP interface tracking disabled'),
    ...parseTrackLists(lists),
    syncGroup: fields.get('Sync group'),
    notifyScripts: parseNotifyScripts(fields, users),
    notifiesDeleted: fields.get('Notify deleted') === 'Deleted',
    notifiesPriorityChanges: fields.get('Notify priority changes'),
    smtpAlert: fields.get('Using smtp notification'),
  };
}

function parseGratuitousArpSettings(fields: Fields) {
  const all = fields.get('Gratuitous ARP for each secondary i/f');
  return {
    delayMs: toMilliseconds(fields.get('Gratuitous ARP delay')),
    repeat: fields.get('Gratuitous ARP repeat'),
    refreshMs: toMilliseconds(fields.get('Gratuitous ARP refresh')),
    refreshRepeat: fields.get('Gratuitous ARP refresh repeat'),
    lowerPriorityDelayMs: toMilliseconds(fields.get('Gratuitous ARP lower priority delay')),
    lowerPriorityRepeat: fields.get('Gratuitous ARP lower priority repeat'),
    extraInterfacesMs: toMilliseconds(all ?? fields.get('Gratuitous ARP for each secondary VMAC')),
    extraInterfacesAll: all !== undefined,
  };
}

function parseVmacOrIpvlan(fields: Fields) {
  const lines = [...fields].map(([key, value]) => (value === '' ? key : `${key} = ${value}`)).join('\n');
  const [, vmac, sendsFromBase] = /^Use VMAC, i\/f name (\S+), .*, xmit_base = (\w+)$/m.exec(lines) ?? [];
  if (vmac !== undefined) return { kind: 'vmac', device: vmac, sendsFromBase };
  const ipvlan =
    /^Use IPVLAN, i\/f (\S+), is_up = \w+(?:, i\/f address = ([^\s/]+)(?:\/(\d+))?)?, type (\w+)$/m;
  const [, device, address, prefixLength, mode] = ipvlan.exec(lines) ?? [];
  return device === undefined ? null : { kind: 'ipvlan', device, address, prefixLength, mode };
}

function parseDumpedSyncGroup({ name, fields, lists }: DumpedObject, users: readonly string[]) {
  return {
    name: name.replace(/, [A-Z]+$/, ''),
    members: lists.get('VRRP member instances'),
    countsMemberWeights: fields.has('sync group tracking weight set'),
    ...parseTrackLists(lists),
    notifyScripts: parseNotifyScripts(fields, users),
    smtpAlert: fields.get('Using smtp notification'),
  };
}

function parseTrackLists(lists: Lists) {
  const parseTrackEntries = (...names: readonly string[]) =>
    names.flatMap((name) => lists.get(name) ?? []).map((line) => parseTrackEntry(line));
  return {
    trackScripts: parseTrackEntries('Tracked scripts'),
    trackInterfaces: parseTrackEntries('Tracked interfaces'),
    trackFiles: parseTrackEntries('Tracked files'),
    trackProcesses: parseTrackEntries('Tracked processes', 'Tracked process'),
    trackBfds: parseTrackEntries('Tracked BFDs'),
  };
}

/** Parses a dump line for a tracked object, such as `NAME weight 5 reverse`. A comma or colon may follow the name. */
export function parseTrackEntry(line: string) {
  const [, name, weight] = /^(.*?)[,:]? weight (.*)$/.exec(line) ?? [];
  return { name, ...parseWeight(weight) };
}

function parseWeight(text = '') {
  const [weight, reverse] = text.split(' ');
  return { weight, reverse: reverse !== undefined };
}

const events: Readonly<Record<string, string>> = {
  Master: 'master',
  Backup: 'backup',
  Fault: 'fault',
  Stop: 'stop',
  Deleted: 'deleted',
  Generic: 'any',
  'Master rx lower pri': 'master_rx_lower_pri',
};

function parseNotifyScripts(fields: Fields, users: readonly string[]) {
  const scripts = [...fields].flatMap(([field, value]) => {
    const event = /^(.*) state transition script$/.exec(field)?.[1];
    return event === undefined ? [] : [[events[event] ?? event, parseCommandAndUser(value, users)]];
  });
  return Object.fromEntries(scripts);
}

/**
 * Parses a dump value such as `'COMMAND' 'ARG', uid:gid 0:0` into the command and its user. The path of a FIFO is
 * dumped in the same format.
 */
export function parseCommandAndUser(text: string, users: readonly string[]) {
  const [, argv = text, ids = ''] = /^(.*), uid:gid (\d+:\d+)$/s.exec(text) ?? [];
  return { argv, user: resolveUserAndGroupNames(ids, users) };
}

/** Converts a numeric `UID:GID` to `USER:GROUP`. `users` lists the accounts that were created in the test sandbox. */
export function resolveUserAndGroupNames(ids: string, users: readonly string[]): string {
  return ids
    .split(':')
    .map((id) => (id === '0' ? 'root' : (users[Number(id) - firstUserId] ?? id)))
    .join(':');
}

function parseNotifyFifo(name: string, globals: Fields, users: readonly string[]) {
  const [fifo, script] = [globals.get(name), globals.get(`${name} script`)];
  if (fifo === undefined) return null;
  const { argv: path, user } = parseCommandAndUser(fifo, users);
  // Remove the FIFO's path from the script's command, because Keepalived appends it as the last argument.
  return {
    path,
    user,
    script: script && parseCommandAndUser(script.replace(` '${path}', uid:gid `, ', uid:gid '), users),
  };
}

function parseDumpedVrrpScript({ name, fields }: DumpedObject, users: readonly string[]) {
  const interval = toMilliseconds(fields.get('Interval'));
  return {
    name,
    argv: normalizeScriptCommand(fields.get('Command')),
    intervalMs: interval,
    // Use the interval if the timeout is 0, as Keepalived does.
    timeoutMs: toMilliseconds(fields.get('Timeout')) || interval,
    rise: fields.get('Rise'),
    fall: fields.get('Fall'),
    ...parseWeight(fields.get('Weight')),
    user: resolveUserAndGroupNames(fields.get('Script uid:gid') ?? '', users),
  };
}

/**
 * Converts a dumped vrrp_script command to the form that kp2pcm uses. Only a command like `</path` changes: it tests
 * whether a file can be opened, so it becomes `test -r /path`. A path in /dev/tcp or /dev/udp needs a shell instead.
 */
function normalizeScriptCommand(command = ''): string {
  const [, opened] = /^<\s*(.*)$/.exec(command) ?? [];
  if (opened === undefined) return command;
  const isPort = /^\/dev\/(?:tcp|udp)\//.test(opened);
  return formatCommandLikeKeepalived(
    isPort ? ['/bin/sh', '-c', `<${opened}`] : ['/usr/bin/test', '-r', opened],
  );
}

function parseTrackedProcess({ name, fields }: DumpedObject) {
  return {
    name,
    argv: [fields.get('Process'), fields.get('Parameters')].filter(Boolean).join(' '),
    argumentMatch: fields.has('Param match') ? fields.get('Param match') || 'exact' : null,
    quorum: fields.get('Min processes'),
    quorumMax: fields.get('Max processes'),
    ...parseWeight(fields.get('Weight')),
    terminateDelayMs: toMilliseconds(fields.get('Terminate delay')),
    forkDelayMs: toMilliseconds(fields.get('Fork delay')),
    fullCommand: fields.get('Full command'),
  };
}

function parseBfdSession({ name, fields }: DumpedObject) {
  return {
    name,
    informsVrrp: fields.get('send event to VRRP process'),
    informsChecker: fields.get('send event to checker process'),
    session: {
      neighbor: fields.get('Neighbor IP'),
      source: fields.get('Source IP'),
      minRxMs: toMilliseconds(fields.get('Required min RX interval')),
      minTxMs: toMilliseconds(fields.get('Desired min TX interval')),
      idleTxMs: toMilliseconds(fields.get('Desired idle TX interval')),
      multiplier: fields.get('Detection multiplier'),
      ttl: fields.get('TTL') ?? fields.get('hoplimit'),
      maxHops: fields.get('max_hops'),
      passive: fields.get('passive'),
    },
  };
}

/** Converts a duration from Keepalived's dump to milliseconds. The text is in seconds, unless it ends with ` us`. */
export function toMilliseconds(text = '0'): number {
  return Number.parseFloat(text) * (text.endsWith(' us') ? 0.001 : 1000);
}

function splitNameAndValue(line: string): [string, string] {
  const [, name = line, value = ''] = /^(.*?) = (.*)$/s.exec(line) ?? [];
  return [name, value];
}

/**
 * Normalizes an address line of Keepalived's dump, such as `10.0.0.5/24 dev eth0`. Adds the prefix length if it is
 * missing. Replaces a VMAC device, such as `vrrp.51@eth0`, with the interface that keepalived.conf names.
 */
function normalizeAddressLine(line: string, device?: string, configuredInterface?: string): string {
  const [address = '', ...words] = line.split(' ');
  const rest = words.map((word, index) => {
    const [name, base] = words[index - 1] === 'dev' ? word.split('@') : [];
    return base === undefined ? word : name === device ? configuredInterface : base;
  });
  const length = address.includes('/') ? '' : address.includes(':') ? '/128' : '/32';
  return [`${address}${length}`, ...rest].join(' ');
}

/**
 * Normalizes the routes or rules in Keepalived's dump by removing status suffixes such as `[installed]`. Also drops
 * lines that start with a space, because they only repeat the end of a long line.
 */
function normalizeRoutesOrRules(lines: readonly string[] = []): string[] {
  const whole = lines.filter((line) => !line.startsWith(' '));
  return whole.map((line) =>
    line
      .replace(/ \[(?:dev|installed).*\]$/, '')
      .trimEnd()
      .replace(/ +/g, ' '),
  );
}
