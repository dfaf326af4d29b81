import {
  parseCommandAndUser,
  parseTrackEntry,
  resolveUserAndGroupNames,
  toMilliseconds,
} from './daemon-reading.ts';
import { splitLogIntoEntries } from './old-dumps.ts';
import { flattenToKeyValuePairs, type ParsedSettings } from './reading.ts';

/** The log message that Keepalived's LVS checker process prints after it has finished its configuration dump. */
export const endOfCheckerDump = 'Activating BFD healthchecker';

/**
 * Converts the dump of Keepalived's LVS checker process to the field names of `kp2pcm --emit config`. `users` lists the
 * accounts in the test sandbox and is used to turn user IDs into names.
 */
export function parseLvsDump(output: string, users: readonly string[]): ParsedSettings {
  return new LvsDumpParser(users).parseLogEntries(splitLogIntoEntries(output));
}

/**
 * The fields of one object in Keepalived's dump, such as a real server. A nested field has a key with a space:
 * `connection port` stands for `connection.port`.
 */
type DumpedFields = Record<string, unknown>;

/** Maps the field names of virtual and real servers in Keepalived's dump to those of `kp2pcm --emit config`. */
const serverFields: Readonly<Record<string, string>> = {
  VirtualHost: 'virtualHost',
  'SNMP name': 'snmpName',
  lvs_sched: 'scheduler',
  'flag-1': 'schedulerFlags flag-1',
  'flag-2': 'schedulerFlags flag-2',
  'flag-3': 'schedulerFlags flag-3',
  'sh-port': 'schedulerFlags flag-2',
  'sh-fallback': 'schedulerFlags flag-1',
  'mh-port': 'schedulerFlags flag-2',
  'mh-fallback': 'schedulerFlags flag-1',
  'One packet scheduling': 'onePacket',
  'persistence timeout': 'persistenceTimeoutMs',
  'persistence granularity': 'persistenceGranularity',
  'connection timeout': 'checkDefaults connectTimeoutMs',
  delay_loop: 'checkDefaults delayLoopMs',
  'Delay loop': 'checkDefaults delayLoopMs',
  'Retry count': 'checkDefaults retry',
  'Retry delay': 'checkDefaults delayBeforeRetryMs',
  Warmup: 'checkDefaults warmupMs',
  alpha: 'checkDefaults alpha',
  Alpha: 'checkDefaults alpha',
  'Inhibit on failure': 'inhibitOnFailure',
  'Quorum up notify script': 'quorumUp',
  'Quorum down notify script': 'quorumDown',
  'RS up notify script': 'notifyUp',
  'RS down notify script': 'notifyDown',
  'Using HA suspend': 'haSuspend',
  'Using smtp notification': 'smtpAlert',
  'initial weight': 'weight',
};

/** Maps the field names of health checkers in Keepalived's dump to those of `kp2pcm --emit config`. */
const checkerFields: Readonly<Record<string, string>> = {
  Alpha: 'alpha',
  'Delay loop': 'repetition delayLoopMs',
  Warmup: 'repetition warmupMs',
  Retries: 'repetition retry',
  'Delay before retry': 'repetition delayBeforeRetryMs',
  'Log all failures': 'repetition logAllFailures',
  'Bind i/f': 'connection bindInterface',
  Mark: 'connection firewallMark',
  Timeout: 'connection connectTimeoutMs',
  'Payload len': 'payload',
  'Min reply length': 'reply minLength',
  'Max reply length': 'reply maxLength',
  'Reply data len': 'reply pattern',
  'Reply data mask': 'reply mask',
  Virtualhost: 'virtualHost',
  'Enable SNI': 'enableSni',
  'Fast recovery': 'fastRecovery',
  'Virtual host': 'virtualHost',
  Regex: 'regex pattern',
  'Regex no match': 'regex noMatch',
  script: 'argv',
  timeout: 'timeoutMs',
  helo: 'heloName',
  Type: 'recordType',
  Name: 'name',
  'Tracked file': 'trackFile',
};

/** Fields of Keepalived's dump that are not compared, because they show runtime state or repeat another field. */
const ignoredFields = new Set([
  ...['alive', 'quorum_state_up', 'reloaded', 'RS set', 'num failed checkers', 'Hashed'],
  ...['effective weight', 'previous effective_weight', 'Enabled', 'Up', 'Has run', 'Current weight'],
  ...['Retries iterations', 'Default delay before retry', 'Last ran', 'Last status', 'Regex ref count'],
  ...['Last errno', 'Reloaded', 'Failed URL', 'Require reply', 'Regex options'],
]);

/**
 * Dump lines that contain two values, such as `quorum = 1, hysteresis = 0`. Each entry lists the name of the first
 * value, the separator, and the name of the second value.
 */
const twoValueFields: Readonly<Record<string, readonly [string, string, string]>> = {
  quorum: ['quorum', ', hysteresis = ', 'hysteresis'],
  'connection limit range': ['lowerThreshold', ' -> ', 'upperThreshold'],
  'Regex min offset': ['regex minOffset', ', max_offset = ', 'regex maxOffset'],
};

/**
 * Matches the huge numbers that Keepalived dumps for unset timers and retry counts. They occur in health checkers that
 * react to events instead of polling.
 */
const unsetValuePattern = /^(?:18446744073709551615 us|4294967295)$/;

const families: Readonly<Record<string, readonly string[]>> = {
  ...{ inet: ['ipv4'], inet6: ['ipv6'], 'IPv4 & IPv6': ['ipv4', 'ipv6'] },
};

/** Parses the LVS dump of Keepalived line by line. Each field is added to the most recent server, checker or URL. */
class LvsDumpParser {
  private readonly users: readonly string[];
  private readonly groups: { readonly name: string; addresses: DumpedFields[]; fwmarks: DumpedFields[] }[] =
    [];
  private readonly virtualServers: (DumpedFields & { readonly realServers: DumpedFields[] })[] = [];
  private readonly checkers: (DumpedFields & { readonly urls: DumpedFields[] })[] = [];
  private part: DumpedFields = {};

  constructor(users: readonly string[]) {
    this.users = users;
  }

  parseLogEntries(entries: readonly string[]): ParsedSettings {
    let section: string | undefined;
    for (const entry of entries) {
      const title = /^ *------< (.*) >------$/.exec(entry)?.[1];
      if (title !== undefined) section = title;
      else if (section === 'Virtual server group') this.readVirtualServerGroupLine(entry);
      else if (section === 'Virtual server') this.readVirtualServerLine(entry);
      else if (section === 'Real server') this.readRealServerLine(entry);
      else if (section === 'Health checkers') this.readHealthCheckerLine(entry);
    }
    return new Map(flattenToKeyValuePairs({ virtualServers: this.virtualServers, checkers: this.checkers }));
  }

  private readVirtualServerGroupLine(entry: string): void {
    const name = /^ Virtual Server Group = (.*), IPv4 = \w+, IPv6 = \w+$/s.exec(entry)?.[1];
    if (name !== undefined) this.groups.push({ name, addresses: [], fwmarks: [] });
    const group = this.groups.at(-1);
    const [, first, last = first, port] =
      /^ {3}VIP(?: Range)? = (\S+?)(?:-(\S+))?, VPORT = (\d+)$/.exec(entry) ?? [];
    const [, fwmark, family] = /^ {3}FWMARK = (\d+) ?(\w*)$/.exec(entry) ?? [];
    if (first) group?.addresses.push({ first, last, port });
    if (fwmark) group?.fwmarks.push({ fwmark, family: family?.toLowerCase() });
  }

  private readVirtualServerLine(entry: string): void {
    const [, kind, value = ''] = /^ VS (GROUP|FWMARK|VIP) = (.*)$/s.exec(entry) ?? [];
    const [, sorryAddress, sorryPort] = /^ {3}sorry server .*?= \[(.*)\]:\w+:(\d+)$/.exec(entry) ?? [];
    if (kind !== undefined) {
      const [address, port] = value.split(', VPORT = ');
      const server = {
        ...(kind === 'GROUP' && { group: this.groups.find(({ name }) => value.startsWith(`[${name}]:`)) }),
        ...(kind === 'FWMARK' && { fwmark: value }),
        ...(kind === 'VIP' && { address, port }),
        realServers: [],
      };
      this.virtualServers.push(server);
      this.part = server;
    } else if (sorryAddress !== undefined) {
      // Store the following fields in the sorry server, because they belong to it regardless of their indentation.
      const sorryServer = { address: sorryAddress, port: sorryPort };
      this.part['sorryServer'] = sorryServer;
      this.part = sorryServer;
    } else this.readField(entry, serverFields);
  }

  private readRealServerLine(entry: string): void {
    const [, address, port] = /^ {3}RIP = (\S+), RPORT = (\d+), WEIGHT = /.exec(entry) ?? [];
    if (address !== undefined) {
      this.part = { address, port, trackFiles: [], trackBfds: [] };
      this.virtualServers.at(-1)?.realServers.push(this.part);
    } else if (/^ {5}(?!RS (?:up|down) notify script = )\S/.test(entry)) {
      const isFile = / weight -?\d+(?: reverse)?$/.test(entry);
      const followed = this.part[isFile ? 'trackFiles' : 'trackBfds'] as unknown[];
      followed.push(isFile ? parseTrackEntry(entry.trim()) : entry.trim());
    } else this.readField(entry, serverFields);
  }

  private readHealthCheckerLine(entry: string): void {
    const url = /^ {3}Checked url = (.*)$/s.exec(entry)?.[1];
    const [, kind, httpProtocol] =
      /^ {3}Keepalive method = (\w+)(?:, http protocol (\S+))?$/.exec(entry) ?? [];
    const [, pair, address, port] = /^ {5}(Dest|Bind to) = \[(.*)\]:(\d+)$/.exec(entry) ?? [];
    const code = /^ {7}(\d+(?:-\d+)?)$/.exec(entry)?.[1];
    if (/^ (?:\[.*\]:\d+|FWM \d+|\[.*\]:\w+:\d+) -> \[.*\]:\w+:\d+$/s.test(entry)) {
      const checker = { urls: [] };
      this.checkers.push(checker);
      this.part = checker;
    } else if (url !== undefined) {
      this.part = { path: url };
      this.checkers.at(-1)?.urls.push(this.part);
    } else if (kind !== undefined) Object.assign(this.part, { kind, httpProtocol });
    else if (pair === 'Dest')
      Object.assign(this.part, { 'connection address': address, 'connection port': port });
    else if (pair)
      Object.assign(this.part, { 'connection bindAddress': address, 'connection bindPort': port });
    else if (code) this.part['statusCodes'] = [this.part['statusCodes'] ?? [], code].flat().join(' ');
    else this.readField(entry, checkerFields);
  }

  /** Parses one field of the dump. The forms are `NAME = VALUE`, `NAME is ON`, `NAME unset`, and a bare `NAME` (on). */
  private readField(entry: string, fields: Readonly<Record<string, string>>): void {
    const [, name = '', value, state] =
      /^ {3,5}(?:default )?(\S.*?)(?:(?: = |: )(.*)|(?: is)? (ON|OFF|(?:un)?set))?$/s.exec(entry) ?? [];
    const text = value ?? state ?? (name in fields ? 'on' : undefined);
    if (text !== undefined && !ignoredFields.has(name) && !unsetValuePattern.test(text))
      this.storeField(fields[name] ?? name, text);
  }

  private storeField(key: string, text: string): void {
    const { part } = this;
    const [first, between, second] = twoValueFields[key] ?? [];
    if (key === 'forwarding method') Object.assign(part, parseForwardingMethod(text));
    else if (first && between && second) [part[first], part[second]] = text.split(between);
    else if (key === 'Address family') part['families'] = families[text];
    else if (key === 'uid:gid') part['user'] = resolveUserAndGroupNames(text, this.users);
    else if (/, uid:gid \d+:\d+$/.test(text)) part[key] = parseCommandAndUser(text, this.users);
    else if (key === 'onePacket') part[key] = text.replace(' (inactive due to not UDP)', '');
    else if (key.endsWith('Ms')) part[key] = toMilliseconds(text);
    else part[key] = key === 'argv' ? text : text.replace(/^(['"])(.*)\1$/s, '$2');
  }
}

const checksums: Readonly<Record<string, string>> = { checksum: 'csum', 'remote checksum': 'remcsum' };

/**
 * Parses an LVS forwarding method from Keepalived's dump, such as `DR` or `TUN, type = GUE, port = 5, no checksum`.
 * Keepalived dumps `0x7` if no method is set.
 */
function parseForwardingMethod(text: string): DumpedFields {
  const [method, type, ...rest] = text.split(', ');
  if (method !== 'TUN') return { method: method?.endsWith('0x7') ? null : method };
  const port = rest[0]?.startsWith('port = ') ? rest.shift()?.slice('port = '.length) : 0;
  const checksum = checksums[rest[0] ?? ''] ?? 'nocsum';
  return { method, tunnel: { type: type?.slice('type = '.length).toLowerCase(), port, checksum } };
}
