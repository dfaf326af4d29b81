import type { Release } from '../../grammar/source/release.ts';
import { type DumpedObject, parseDump } from './dump.ts';
import { firstUserId } from './named-things.ts';
import { asDumped } from './old-dumps.ts';
import { type Reading, shownCommand, valuesOf } from './reading.ts';

type Fields = DumpedObject['fields'];
type Lists = DumpedObject['lists'];

/**
 * Converts the VRRP and BFD dumps of `keepalived -d` to the field names of `kp2pcm --emit config`, so that the two can
 * be compared. `users` lists the accounts in the test sandbox and is used to turn user IDs into names.
 */
export function daemonReading(
  output: string,
  sessions: string,
  users: readonly string[],
  release: Release,
): Reading {
  const { objects, sections } = parseDump(output);
  const all = (kind: string, read: (object: DumpedObject, users: readonly string[]) => object) =>
    objects.filter((object) => object.kind === kind).map((object) => read(object, users));
  const section = (name: string) => sections.get(name) ?? [];
  const globals = new Map(section('Global definitions').map((line) => splitField(line)));
  const document = {
    instances: all('VRRP Instance', instanceOf),
    syncGroups: all('VRRP Sync Group', syncGroupOf),
    scripts: all('VRRP Script', scriptOf),
    trackFiles: all('Track file', ({ name, fields }) => {
      return { name, path: fields.get('File'), ...weightOf(fields.get('Weight')) };
    }),
    trackProcesses: all('VRRP Track process', processOf),
    bfdInstances: all('VRRP Track BFD', ({ name, fields }) => ({ name, ...weightOf(fields.get('Weight')) })),
    bfdSessions: parseDump(sessions)
      .objects.filter(({ kind }) => kind === 'BFD Instance')
      .map(sessionOf),
    trackGroups: all('Static Track Group', ({ name, lists }) => {
      return { name, members: lists.get('VRRP member instances') };
    }),
    staticAddresses: section('Static Addresses').map((line) => sameEntry(line.replace(/ set$/, ''))),
    staticRoutes: sameRoutes(section('Static Routes')),
    staticRules: sameRoutes(section('Static Rules')),
    startupDelayMs: milliseconds(globals.get('vrrp_startup_delay')),
    notifyFifo: fifoOf('Global notify fifo', globals, users),
    vrrpNotifyFifo: fifoOf('VRRP notify fifo', globals, users),
  };
  return asDumped(new Map(valuesOf(document)), release);
}

function instanceOf({ name, fields, lists }: DumpedObject, users: readonly string[]) {
  const [, device = '', base] =
    /^([^\s,]+)(?:, (?:vmac|ipvlan) on ([^\s,]+))?/.exec(fields.get('Interface') ?? '') ?? [];
  const own = fields.get('Configured interface') ?? base ?? device;
  const entries = (of: string) => (lists.get(of) ?? []).map((line) => sameEntry(line, device, own));
  const [, amount, unit] = /^(\d+) (\S+)/.exec(fields.get('Advert interval') ?? '') ?? [];
  const [, source] = /^(\S+) \(from configuration\)$/.exec(fields.get('Using src_ip') ?? '') ?? [];
  return {
    name,
    interface: fields.get('Interface') === 'not configured' ? null : own,
    virtualInterface: virtualInterfaceOf(fields),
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
    preemptDelayMs: milliseconds(fields.get('Preempt delay')),
    accepts: fields.get('Accept'),
    promotesSecondaries: fields.get('Promote_secondaries'),
    sourceAddress: source,
    multicastGroup: [...fields.keys()].join('\n').match(/^Multicast address ([^\s,]+)/m)?.[1],
    unicastPeers: lists.get('Unicast Peer')?.map((peer) => peer.replace(/ .*/, '')),
    addresses: entries('Virtual IP'),
    excludedAddresses: entries('Virtual IP Excluded'),
    virtualRoutes: sameRoutes(lists.get('Virtual Routes')),
    virtualRules: sameRoutes(lists.get('Virtual Rules')),
    announcement: announcementOf(fields),
    tracksOwnInterface: !fields.has('VRRP interface tracking disabled'),
    ...trackListsOf(lists),
    syncGroup: fields.get('Sync group'),
    notifyScripts: notifyScriptsOf(fields, users),
    notifiesDeleted: fields.get('Notify deleted') === 'Deleted',
    notifiesPriorityChanges: fields.get('Notify priority changes'),
    smtpAlert: fields.get('Using smtp notification'),
  };
}

function announcementOf(fields: Fields) {
  const all = fields.get('Gratuitous ARP for each secondary i/f');
  return {
    delayMs: milliseconds(fields.get('Gratuitous ARP delay')),
    repeat: fields.get('Gratuitous ARP repeat'),
    refreshMs: milliseconds(fields.get('Gratuitous ARP refresh')),
    refreshRepeat: fields.get('Gratuitous ARP refresh repeat'),
    lowerPriorityDelayMs: milliseconds(fields.get('Gratuitous ARP lower priority delay')),
    lowerPriorityRepeat: fields.get('Gratuitous ARP lower priority repeat'),
    extraInterfacesMs: milliseconds(all ?? fields.get('Gratuitous ARP for each secondary VMAC')),
    extraInterfacesAll: all !== undefined,
  };
}

function virtualInterfaceOf(fields: Fields) {
  const lines = [...fields].map(([key, value]) => (value === '' ? key : `${key} = ${value}`)).join('\n');
  const [, vmac, sendsFromBase] = /^Use VMAC, i\/f name (\S+), .*, xmit_base = (\w+)$/m.exec(lines) ?? [];
  if (vmac !== undefined) return { kind: 'vmac', device: vmac, sendsFromBase };
  const ipvlan =
    /^Use IPVLAN, i\/f (\S+), is_up = \w+(?:, i\/f address = ([^\s/]+)(?:\/(\d+))?)?, type (\w+)$/m;
  const [, device, address, prefixLength, mode] = ipvlan.exec(lines) ?? [];
  return device === undefined ? null : { kind: 'ipvlan', device, address, prefixLength, mode };
}

function syncGroupOf({ name, fields, lists }: DumpedObject, users: readonly string[]) {
  return {
    name: name.replace(/, [A-Z]+$/, ''),
    members: lists.get('VRRP member instances'),
    countsMemberWeights: fields.has('sync group tracking weight set'),
    ...trackListsOf(lists),
    notifyScripts: notifyScriptsOf(fields, users),
    smtpAlert: fields.get('Using smtp notification'),
  };
}

function trackListsOf(lists: Lists) {
  const of = (...names: readonly string[]) =>
    names.flatMap((name) => lists.get(name) ?? []).map((line) => trackEntryOf(line));
  return {
    trackScripts: of('Tracked scripts'),
    trackInterfaces: of('Tracked interfaces'),
    trackFiles: of('Tracked files'),
    trackProcesses: of('Tracked processes', 'Tracked process'),
    trackBfds: of('Tracked BFDs'),
  };
}

/** Parses a dump line for a tracked object, such as `NAME weight 5 reverse`. A comma or colon may follow the name. */
export function trackEntryOf(line: string) {
  const [, name, weight] = /^(.*?)[,:]? weight (.*)$/.exec(line) ?? [];
  return { name, ...weightOf(weight) };
}

function weightOf(text = '') {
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

function notifyScriptsOf(fields: Fields, users: readonly string[]) {
  const scripts = [...fields].flatMap(([field, value]) => {
    const event = /^(.*) state transition script$/.exec(field)?.[1];
    return event === undefined ? [] : [[events[event] ?? event, commandOf(value, users)]];
  });
  return Object.fromEntries(scripts);
}

/**
 * Parses a dump value such as `'COMMAND' 'ARG', uid:gid 0:0` into the command and its user. The path of a FIFO is
 * dumped in the same format.
 */
export function commandOf(text: string, users: readonly string[]) {
  const [, argv = text, ids = ''] = /^(.*), uid:gid (\d+:\d+)$/s.exec(text) ?? [];
  return { argv, user: userName(ids, users) };
}

/** Converts a numeric `UID:GID` to `USER:GROUP`. `users` lists the accounts that were created in the test sandbox. */
export function userName(ids: string, users: readonly string[]): string {
  return ids
    .split(':')
    .map((id) => (id === '0' ? 'root' : (users[Number(id) - firstUserId] ?? id)))
    .join(':');
}

function fifoOf(name: string, globals: Fields, users: readonly string[]) {
  const [fifo, script] = [globals.get(name), globals.get(`${name} script`)];
  if (fifo === undefined) return null;
  const { argv: path, user } = commandOf(fifo, users);
  // Remove the FIFO's path from the script's command, because Keepalived appends it as the last argument.
  return {
    path,
    user,
    script: script && commandOf(script.replace(` '${path}', uid:gid `, ', uid:gid '), users),
  };
}

function scriptOf({ name, fields }: DumpedObject, users: readonly string[]) {
  const interval = milliseconds(fields.get('Interval'));
  return {
    name,
    argv: checkOf(fields.get('Command')),
    intervalMs: interval,
    // Use the interval if the timeout is 0, as Keepalived does.
    timeoutMs: milliseconds(fields.get('Timeout')) || interval,
    rise: fields.get('Rise'),
    fall: fields.get('Fall'),
    ...weightOf(fields.get('Weight')),
    user: userName(fields.get('Script uid:gid') ?? '', users),
  };
}

/**
 * Converts a dumped vrrp_script command to the form that kp2pcm uses. Only a command like `</path` changes: it tests
 * whether a file can be opened, so it becomes `test -r /path`. A path in /dev/tcp or /dev/udp needs a shell instead.
 */
function checkOf(command = ''): string {
  const [, opened] = /^<\s*(.*)$/.exec(command) ?? [];
  if (opened === undefined) return command;
  const isPort = /^\/dev\/(?:tcp|udp)\//.test(opened);
  return shownCommand(isPort ? ['/bin/sh', '-c', `<${opened}`] : ['/usr/bin/test', '-r', opened]);
}

function processOf({ name, fields }: DumpedObject) {
  return {
    name,
    argv: [fields.get('Process'), fields.get('Parameters')].filter(Boolean).join(' '),
    argumentMatch: fields.has('Param match') ? fields.get('Param match') || 'exact' : null,
    quorum: fields.get('Min processes'),
    quorumMax: fields.get('Max processes'),
    ...weightOf(fields.get('Weight')),
    terminateDelayMs: milliseconds(fields.get('Terminate delay')),
    forkDelayMs: milliseconds(fields.get('Fork delay')),
    fullCommand: fields.get('Full command'),
  };
}

function sessionOf({ name, fields }: DumpedObject) {
  return {
    name,
    informsVrrp: fields.get('send event to VRRP process'),
    informsChecker: fields.get('send event to checker process'),
    session: {
      neighbor: fields.get('Neighbor IP'),
      source: fields.get('Source IP'),
      minRxMs: milliseconds(fields.get('Required min RX interval')),
      minTxMs: milliseconds(fields.get('Desired min TX interval')),
      idleTxMs: milliseconds(fields.get('Desired idle TX interval')),
      multiplier: fields.get('Detection multiplier'),
      ttl: fields.get('TTL') ?? fields.get('hoplimit'),
      maxHops: fields.get('max_hops'),
      passive: fields.get('passive'),
    },
  };
}

/** Converts a duration from Keepalived's dump to milliseconds. The text is in seconds, unless it ends with ` us`. */
export function milliseconds(text = '0'): number {
  return Number.parseFloat(text) * (text.endsWith(' us') ? 0.001 : 1000);
}

function splitField(line: string): [string, string] {
  const [, name = line, value = ''] = /^(.*?) = (.*)$/s.exec(line) ?? [];
  return [name, value];
}

/**
 * Normalizes an address line of Keepalived's dump, such as `10.0.0.5/24 dev eth0`. Adds the prefix length if it is
 * missing. Replaces a VMAC device, such as `vrrp.51@eth0`, with the interface that keepalived.conf names.
 */
function sameEntry(line: string, device?: string, own?: string): string {
  const [address = '', ...words] = line.split(' ');
  const rest = words.map((word, index) => {
    const [name, base] = words[index - 1] === 'dev' ? word.split('@') : [];
    return base === undefined ? word : name === device ? own : base;
  });
  const length = address.includes('/') ? '' : address.includes(':') ? '/128' : '/32';
  return [`${address}${length}`, ...rest].join(' ');
}

/**
 * Normalizes the routes or rules in Keepalived's dump by removing status suffixes such as `[installed]`. Also drops
 * lines that start with a space, because they only repeat the end of a long line.
 */
function sameRoutes(lines: readonly string[] = []): string[] {
  const whole = lines.filter((line) => !line.startsWith(' '));
  return whole.map((line) =>
    line
      .replace(/ \[(?:dev|installed).*\]$/, '')
      .trimEnd()
      .replace(/ +/g, ' '),
  );
}
