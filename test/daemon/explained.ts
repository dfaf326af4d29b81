import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { isReleaseAtLeast, type Release } from '../../grammar/source/release.ts';
import { type Family, getAddressBitLength } from '../../src/keepalived/words/ip-address.ts';
import type { ParsedFile } from './compare-file.ts';
import type { ConfigNode, Difference } from './reading.ts';

/**
 * An intended difference between how kp2pcm and the real Keepalived (usually 2.2.7) parse a configuration. At least one
 * test configuration must show each difference. Otherwise the test fails, because the explanation is obsolete.
 */
export interface Explanation {
  readonly name: string;
  readonly why: string;
  /** True if the difference exists in the given Keepalived release. If omitted, it exists in all releases. */
  readonly applies?: (release: Release) => boolean;
  /** True if the difference depends on a random number, so a test run does not always show it. */
  readonly isRandom?: true;
  /**
   * Changes kp2pcm's parse result so that it imitates Keepalived. Any difference that disappears after this change
   * counts as explained.
   */
  readonly adjust?: (node: ConfigNode) => ConfigNode;
  readonly explains?: (difference: Difference, read: ParsedFile) => boolean;
}

/** Predicates that recognise the errors with which kp2pcm deliberately rejects a file that Keepalived accepts. */
const deliberateRejections = {
  strayClose: ({ code }: Diagnostic) => code === 'KP040',
  includeLoop: ({ code }: Diagnostic) => code === 'KP012',
  prefixZero: ({ summary }: Diagnostic) => summary.endsWith('is not a prefix length'),
  vrrpNotStarted: ({ code }: Diagnostic) => code === 'KP121',
} as const;

/**
 * Returns a predicate that is true if kp2pcm rejected the configuration for the given reason, and all its errors are
 * deliberate rejections.
 */
function createRejectionMatcher(
  reason: keyof typeof deliberateRejections,
): NonNullable<Explanation['explains']> {
  const reasons = Object.values(deliberateRejections);
  return ({ key, ours }, { errors }) =>
    key === 'verdict' &&
    ours === 'refused' &&
    errors.some(deliberateRejections[reason]) &&
    errors.every((error) => reasons.some((isReason) => isReason(error)));
}

export const explanations: readonly Explanation[] = [
  {
    name: 'surplus closing brace',
    why: 'Keepalived ignores it. Usually a block was closed earlier than its author meant, so the project refuses to guess.',
    explains: createRejectionMatcher('strayClose'),
  },
  {
    name: 'include loop',
    why: 'Keepalived reads on until its file descriptors run out; the project cuts the loop and refuses.',
    explains: createRejectionMatcher('includeLoop'),
  },
  {
    name: 'definition loop',
    why: 'Keepalived never ends; the project refuses.',
    explains: ({ key, daemon }, { errors }) =>
      key === 'verdict' && daemon === 'never ends' && errors.some(({ code }) => code === 'KP020'),
  },
  {
    name: 'prefix length 0 by mistake',
    why: 'Keepalived reads /x as /0, which makes the whole world a local network; the project refuses.',
    explains: createRejectionMatcher('prefixZero'),
  },
  {
    name: 'instances behind a brace that is not closed',
    why: 'Keepalived runs, but starts no process for VRRP; the project refuses.',
    explains: (difference, read) =>
      createRejectionMatcher('vrrpNotStarted')(difference, read) ||
      (difference.key !== 'verdict' && read.errors.some(deliberateRejections.vrrpNotStarted)),
  },
  {
    name: 'unicast without an interface',
    why: 'Its manual allows it, but 2.2.7 asks for an interface before it has found out that the instance is unicast.',
    explains: ({ key, daemon }, { remarks }) =>
      key === 'verdict' &&
      daemon === 'refused' &&
      remarks.some(({ code, summary }) => code === 'KP158' && summary.endsWith('without an interface')),
  },
  {
    name: 'crash of Keepalived',
    why: 'A crash is a defect and no reading: 2.2.7 ends with a segmentation fault at a quote that a script line never closes.',
    explains: ({ key, daemon }) => key === 'verdict' && daemon === 'crashes',
  },
  {
    name: 'random number',
    isRandom: true,
    why: 'Keepalived draws a number at each start; the project takes the lowest.',
    explains: ({ ours, daemon }, { remarks }) =>
      remarks.some(({ code }) => code === 'KP023') &&
      ours.replace(/\d+/g, '0') === daemon.replace(/\d+/g, '0'),
  },
  {
    name: 'bare command of a user',
    why: '2.2 and 2.3 drop a script without a path that runs as another user than root, for want of a privilege that it has just given up; other releases look for the program first.',
    applies: (release) => isReleaseAtLeast(release, '2.2.0') && !isReleaseAtLeast(release, '2.4.0'),
    adjust: (node) => removeDroppedScripts(node, isNonRootScriptWithoutPath),
  },
  {
    name: 'command that no program has',
    why: 'Keepalived disables such a script at its start, when its dump is written already; the project leaves out what tracks it.',
    explains: ({ key }, { remarks }) =>
      /^(?:instances .*: trackScripts|scripts\b)/.test(key) &&
      remarks.some(({ code, detail }) => code === 'KP162' && detail?.includes('disables the script')),
  },
  {
    name: 'sync groups of one name',
    why: 'From 2.2.8 on Keepalived keeps a second sync group of a name and mixes up the two; the project skips it.',
    applies: (release) => isReleaseAtLeast(release, '2.2.8'),
    explains: ({ key }, { remarks }) =>
      key.startsWith('syncGroups') &&
      remarks.some(({ summary }) => summary.startsWith('a second vrrp_sync_group')),
  },
  {
    name: 'include read twice without an end',
    why: '2.3.3 and 2.3.4 never come to the end of a configuration with an include that is not first on its line; the project reads its file once and says so.',
    applies: (release) => isReleaseAtLeast(release, '2.3.0') && !isReleaseAtLeast(release, '2.4.0'),
    explains: ({ key, daemon }, { remarks }) =>
      key === 'verdict' && daemon === 'never ends' && remarks.some(({ code }) => code === 'KP014'),
  },
  {
    name: 'checks of a member of a sync group',
    why: '2.1 loses them where it means to drop only those with a weight, and so it does with an address owner; the project says so and keeps them.',
    applies: (release) => isReleaseAtLeast(release, '2.1.0') && !isReleaseAtLeast(release, '2.2.0'),
    explains: ({ key, daemon }) =>
      key === 'scripts' || (/^(?:instances .*: track|scripts )/.test(key) && /^$|^\(absent\)$/.test(daemon)),
  },
  {
    name: 'sync groups that 2.1 left to the later one',
    why: 'In 2.1.5 the last of several sync groups has an instance that they share, and one with a single member is not dumped.',
    applies: (release) => isReleaseAtLeast(release, '2.1.0') && !isReleaseAtLeast(release, '2.2.0'),
    explains: ({ key }) => /^syncGroups\b|^instances .*: (?:state|syncGroup)$/.test(key),
  },
  {
    name: 'weighted interface of a member of a sync group',
    why: 'Keepalived says that it ignores the weight and dumps 0, but the interface keeps it: when its link went down 2.2.7 changed the priority, and there was no FAULT.',
    explains: ({ key, daemon }, { node }) => {
      const [, name = ''] = /^instances (.*): trackInterfaces \S+: weight$/.exec(key) ?? [];
      const groups = node.syncGroups.filter(({ members }) => members.includes(name));
      return groups.some(({ countsMemberWeights }) => !countsMemberWeights) && daemon === '0';
    },
  },
  {
    name: 'addresses on a virtual interface',
    why: 'Up to 2.1 the dump names the virtual interface and not the one that it is made on.',
    applies: (release) => !isReleaseAtLeast(release, '2.2.0'),
    explains: ({ ours, daemon }, { text }) =>
      /^use_(?:vmac|ipvlan)/m.test(text) && ours.replace(/ dev \S+/, '') === daemon.replace(/ dev \S+/, ''),
  },
  {
    name: 'fewer addresses in an advert',
    why: 'Up to 2.2.4 fewer addresses fit; the others are held as excluded ones.',
    applies: (release) => !isReleaseAtLeast(release, '2.2.5'),
    explains: ({ key }, { node }) =>
      /addresses/i.test(key) && node.instances.some(({ addresses }) => addresses.length > 80),
  },
  {
    name: 'virtual interface that is something else',
    why: 'Keepalived gives up the name of a virtual interface that is there already and is none; the stage has every interface that a file names elsewhere.',
    explains: ({ key, ours }, { text }) =>
      key.endsWith(': virtualInterface device') &&
      text
        .replace(/^use_(?:vmac|ipvlan).*/gm, '')
        .split(/\s+/)
        .includes(ours),
  },
  {
    name: 'virtual routing domain',
    why: 'Keepalived drops a route whose vrf is no such device; which devices a host has, the project cannot know.',
    adjust: (node) => {
      const withoutVrf = (routes: ConfigNode['staticRoutes']) => routes.filter(({ vrf }) => vrf === null);
      return {
        ...node,
        staticRoutes: withoutVrf(node.staticRoutes),
        instances: node.instances.map((instance) => ({
          ...instance,
          virtualRoutes: withoutVrf(instance.virtualRoutes),
        })),
      };
    },
  },
  {
    name: 'account that cannot exist',
    why: 'No account has a name with a sign before it; which accounts a host has, the project cannot know.',
    adjust: (node) =>
      removeDroppedScripts(node, ({ user, group }) => [user, group].some((name) => /^[-+]/.test(name ?? ''))),
  },
  {
    name: 'check without an address',
    why: 'Where connect_ip is no address, Keepalived has none either, and prints what it printed before.',
    explains: ({ key, ours }) => key.endsWith(': connection address') && ours === '(absent)',
  },
  {
    name: 'checkers of a dropped real server',
    why: 'Keepalived drops a real server of another family, but leaves its checkers to run on freed memory.',
    explains: ({ key }, { remarks }) =>
      key.startsWith('checkers') && remarks.some(({ summary }) => droppedWithCheckers.test(summary)),
  },
  {
    name: 'firewall mark 0',
    why: 'To Keepalived it is none, and it sets up a service of whatever address its memory holds.',
    explains: ({ key }, { node }) => {
      const [, number] =
        /^virtualServers (\d+): (?:address|port|protocol|persistenceTimeoutMs)$/.exec(key) ?? [];
      return node.virtualServers[Number(number) - 1]?.fwmark === 0;
    },
  },
  {
    name: 'more addresses than an advert holds',
    why: 'Keepalived moves the surplus to the excluded ones, which are held anyway.',
    adjust: (node) => ({
      ...node,
      instances: node.instances.map((instance) => ({
        ...instance,
        addresses: markSurplusVipsAsExcluded(instance),
      })),
    }),
  },
  {
    name: 'garp_extra_if without other interfaces',
    why: 'Keepalived forgets the period where all addresses are on the interface of the instance.',
    explains: ({ key, daemon }, { text }) =>
      /: announcement extraInterfaces(?:Ms|All)$/.test(key) &&
      /^(?:0|false)$/.test(daemon) &&
      /^(?:vrrp_)?garp_extra_if/m.test(text),
  },
];

const droppedWithCheckers = /^real_server .* is ignored: it is not of the virtual server's family$/;

type ScriptCall = Pick<ConfigNode['scripts'][number], 'argv' | 'user' | 'group'>;

function isNonRootScriptWithoutPath({ argv, user }: ScriptCall): boolean {
  return user !== null && user !== 'root' && !(argv[0] ?? '').includes('/');
}

/**
 * Returns a node's parsed configuration without the scripts that Keepalived would drop. The track_script entries that
 * refer to those scripts are removed too.
 */
function removeDroppedScripts(node: ConfigNode, isDropped: (call: ScriptCall) => boolean): ConfigNode {
  const dropped = new Set(node.scripts.filter(isDropped).map(({ name }) => name));
  const isScriptCall = (part: unknown): part is ScriptCall =>
    typeof part === 'object' && part !== null && 'argv' in part && 'user' in part;
  const filterDroppedScripts = (key: string, part: unknown) => {
    if (!Array.isArray(part)) return isScriptCall(part) && isDropped(part) ? null : part;
    const entries = key === 'trackScripts' ? part.filter(({ name }) => !dropped.has(name)) : part;
    return entries.filter((entry) => !(isScriptCall(entry) && isDropped(entry)));
  };
  return JSON.parse(JSON.stringify(node, filterDroppedScripts));
}

/**
 * Returns how many VIPs fit into one VRRP advert: as many as a 1500-byte frame holds after its headers, but at most
 * 255.
 */
function getMaxVipsPerAdvert(family: Family): number {
  const headers = family === 'ipv4' ? 14 + 20 + 8 + 8 : 14 + 40 + 8;
  return Math.min(255, Math.floor((1500 - headers) / (getAddressBitLength(family) / 8)));
}

function markSurplusVipsAsExcluded({ addresses, family }: ConfigNode['instances'][number]) {
  const listed = addresses.filter(({ excluded }) => !excluded);
  const limit = getMaxVipsPerAdvert(family);
  const surplus = listed.slice(limit).map((address) => ({ ...address, excluded: true }));
  return [...listed.slice(0, limit), ...addresses.filter(({ excluded }) => excluded), ...surplus];
}
