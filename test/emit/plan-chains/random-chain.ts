import type { Translation } from '../../../src/pipeline/input-and-result.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { translateNodes } from '../../memory-tree.ts';

/** A simplified model of a cluster's Keepalived configuration, which the random edits change. */
interface Setup {
  readonly nodes: readonly string[];
  instances: Instance[];
  checks: { readonly name: string; weight: number; readonly isService: boolean }[];
  hasSyncGroup: boolean;
  options: TranslateOptions;
}

interface Instance {
  /** The virtual router ID. It identifies the instance even after a rename. */
  readonly router: number;
  name: string;
  addresses: { readonly last: number; length: number; interface: string }[];
  priorities: number[];
  tracks: string[];
  hasScripts: boolean;
  nopreempt: boolean;
}

/** A manual change or a failure that happens in the cluster between two plans. */
export type Event =
  | { readonly kind: 'resource' | 'score' | 'value' | 'refresh' }
  | { readonly kind: 'address'; readonly address: string }
  | { readonly kind: 'standby' | 'check'; readonly node: string };

export interface Step {
  readonly setup: Setup;
  /** The names of the edits that were made to the configuration since the previous step. */
  readonly edits: readonly string[];
  readonly event?: Event;
  /**
   * If set, migrate.sh is killed during this step. The value is a pattern and a count. For example, `--patch 2` kills
   * the script just before the second cluster-changing command that contains `--patch`.
   */
  readonly killBefore?: string;
}

const drawProfile = (random: Random) => random.pickItem(['fast', 'standard', 'fast'] as const);

/** A pseudo-random number generator that returns the same sequence for the same seed. */
class Random {
  private state: number;

  constructor(seed: number) {
    this.state = seed * 2_654_435_761;
  }

  nextIntegerBelow(limit: number): number {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(this.state ^ (this.state >>> 15), 1 | this.state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) % limit;
  }

  isOneIn(count: number): boolean {
    return this.nextIntegerBelow(count) === 0;
  }

  pickItem<T>(list: readonly T[]): T {
    return list[this.nextIntegerBelow(list.length)] as T;
  }

  /** Removes a random item from the list and returns it. */
  takeItem<T>(list: T[]): T {
    return list.splice(this.nextIntegerBelow(list.length), 1)[0] as T;
  }
}

/**
 * The last octets that the generated VIPs can have. The list is short on purpose, so that a VIP that was added by hand
 * sometimes appears in a later plan too.
 */
const vipLastOctets = Array.from({ length: 14 }, (_, index) => index + 10);
const instanceNames = ['VI_1', 'VI_2', 'VI_3', 'VI_WEB', 'VI_WEB-2'];

const listUnusedLastOctets = ({ instances }: Setup) =>
  vipLastOctets.filter(
    (last) => !instances.some(({ addresses }) => addresses.some((address) => address.last === last)),
  );

const listUnusedInstanceNames = ({ instances }: Setup) =>
  instanceNames.filter((name) => !instances.some((instance) => instance.name === name));

function createRandomVip(setup: Setup, random: Random): Instance['addresses'][number] {
  return { last: random.pickItem(listUnusedLastOctets(setup)), length: 24, interface: 'eth0' };
}

function createRandomInstance(setup: Setup, random: Random): Instance {
  const instance: Instance = {
    router: Math.max(50, ...setup.instances.map(({ router }) => router)) + 1,
    name: random.pickItem(listUnusedInstanceNames(setup)),
    addresses: [],
    priorities: setup.nodes.map((_, index) => 150 - 20 * ((index + setup.instances.length) % 3)),
    tracks: [],
    hasScripts: random.isOneIn(3),
    nopreempt: random.isOneIn(4),
  };
  const setupWithInstance = { ...setup, instances: [...setup.instances, instance] };
  for (let count = 1 + random.nextIntegerBelow(3); count > 0; count--)
    instance.addresses.push(createRandomVip(setupWithInstance, random));
  return instance;
}

/** The possible edits of a configuration, by name. An edit that does not apply changes nothing. */
const edits: Readonly<Record<string, (setup: Setup, random: Random) => void>> = {
  rename: (setup, random) => {
    random.pickItem(setup.instances).name = random.pickItem(listUnusedInstanceNames(setup));
  },
  'swap names': ({ instances: [instance, other] }) => {
    if (instance && other) [instance.name, other.name] = [other.name, instance.name];
  },
  'reorder instances': (setup) => {
    setup.instances.reverse();
  },
  'reorder addresses': (setup, random) => {
    random.pickItem(setup.instances).addresses.reverse();
  },
  'add an address': (setup, random) => {
    const { addresses } = random.pickItem(setup.instances);
    if (addresses.length < 5) addresses.splice(random.nextIntegerBelow(2), 0, createRandomVip(setup, random));
  },
  'remove an address': (setup, random) => {
    const { addresses } = random.pickItem(setup.instances);
    if (addresses.length > 1) random.takeItem(addresses);
  },
  'move an address': (setup, random) => {
    const [from, to] = [random.pickItem(setup.instances), random.pickItem(setup.instances)];
    if (from !== to && from.addresses.length > 1) to.addresses.unshift(random.takeItem(from.addresses));
  },
  'another length': (setup, random) => {
    const address = random.pickItem(random.pickItem(setup.instances).addresses);
    address.length = 49 - address.length;
  },
  'another interface': (setup, random) => {
    const address = random.pickItem(random.pickItem(setup.instances).addresses);
    address.interface = address.interface === 'eth0' ? 'eth1' : 'eth0';
  },
  'other priorities': (setup, random) => {
    random.pickItem(setup.instances).priorities.reverse();
  },
  'another check': (setup, random) => {
    const instance = random.pickItem(setup.instances);
    const { name } = random.pickItem(setup.checks);
    const others = instance.tracks.filter((track) => track !== name);
    instance.tracks = others.length < instance.tracks.length ? others : [...others, name];
  },
  'another weight': (setup, random) => {
    random.pickItem(setup.checks).weight = random.pickItem([0, -30, 20]);
  },
  'notify scripts': (setup, random) => {
    const instance = random.pickItem(setup.instances);
    instance.hasScripts = !instance.hasScripts;
  },
  'sync group': (setup) => {
    setup.hasSyncGroup = !setup.hasSyncGroup;
  },
  'add an instance': (setup, random) => {
    if (setup.instances.length < 4)
      setup.instances.splice(random.nextIntegerBelow(2), 0, createRandomInstance(setup, random));
  },
  'remove an instance': (setup, random) => {
    if (setup.instances.length > 1) random.takeItem(setup.instances);
  },
  '--agents': (setup, random) => {
    setup.options = { ...setup.options, agents: random.isOneIn(3) ? 'standard' : drawProfile(random) };
  },
  '--manage-services': (setup) => {
    setup.options = { ...setup.options, manageServices: !setup.options.manageServices };
  },
};

function applyRandomEdits(setup: Setup, random: Random): Pick<Step, 'setup' | 'edits'> {
  const next = structuredClone(setup);
  const chosen = Array.from({ length: 1 + random.nextIntegerBelow(3) }, () =>
    random.pickItem(Object.keys(edits)),
  );
  for (const name of chosen) edits[name]?.(next, random);
  return { setup: next, edits: chosen };
}

function createRandomEvent(setup: Setup, random: Random): Event {
  const kind = random.pickItem([
    'resource',
    'score',
    'value',
    'refresh',
    'address',
    'standby',
    'check',
  ] as const);
  if (kind === 'address') return { kind, address: `192.0.2.${random.pickItem(listUnusedLastOctets(setup))}` };
  // Never choose the last node for standby or a failed check, so that one node can always run all resources.
  if (kind === 'standby' || kind === 'check')
    return { kind, node: random.pickItem(setup.nodes.slice(0, -1)) };
  return { kind };
}

/** Generates a random sequence of configuration changes. The first step is the initial migration. */
export function generateRandomConfigChanges(seed: number, length: number): Step[] {
  const random = new Random(seed);
  const nodes = random.isOneIn(3) ? ['lb1', 'lb2', 'lb3'] : ['lb1', 'lb2'];
  const first: Setup = {
    nodes,
    instances: [],
    checks: [
      { name: 'web', weight: 0, isService: true },
      { name: 'low', weight: -30, isService: false },
    ],
    hasSyncGroup: false,
    options: random.isOneIn(2) ? {} : { agents: drawProfile(random) },
  };
  for (let count = 1 + random.nextIntegerBelow(3); count > 0; count--)
    first.instances.push(createRandomInstance(first, random));
  const steps: Step[] = [{ setup: first, edits: [] }];
  while (steps.length <= length) {
    const [before, last] = [steps.at(-2), steps.at(-1) as Step];
    let next = applyRandomEdits(last.setup, random);
    // If migrate.sh was killed in the last step, sometimes retry the same plan or go back to the plan before it.
    if (last.killBefore !== undefined && random.isOneIn(3)) next = { setup: last.setup, edits: ['the same'] };
    else if (last.killBefore !== undefined && before && random.isOneIn(2))
      next = { setup: before.setup, edits: ['back'] };
    steps.push({
      ...next,
      ...(random.isOneIn(3) ? { event: createRandomEvent(next.setup, random) } : {}),
      ...(random.isOneIn(4)
        ? { killBefore: random.pickItem(['--patch 2', `. ${1 + random.nextIntegerBelow(12)}`]) }
        : {}),
    });
  }
  return steps;
}

export function translateSetup({ nodes, options, ...setup }: Setup): Translation {
  return translateNodes(
    Object.fromEntries(
      nodes.map((node, index) => [node, renderKeepalivedConf({ nodes, options, ...setup }, index)]),
    ),
    options,
  );
}

function renderKeepalivedConf({ instances, checks, hasSyncGroup: areTied }: Setup, node: number): string {
  const scripts = checks.flatMap(({ name, weight, isService }) => [
    `vrrp_script ${name} {`,
    `script "${isService ? '/usr/bin/systemctl is-active nginx' : '/bin/true'}"`,
    ...(weight === 0 ? [] : [`weight ${weight}`]),
    '}',
  ]);
  const syncGroupLines = areTied
    ? ['vrrp_sync_group ALL {', 'group {', ...instances.map(({ name }) => name), '}', '}']
    : [];
  const blocks = instances.flatMap((instance) => [
    `vrrp_instance ${instance.name} {`,
    'interface eth0',
    'state BACKUP',
    `virtual_router_id ${instance.router}`,
    `priority ${instance.priorities[node]}`,
    ...(instance.nopreempt ? ['nopreempt'] : []),
    ...(instance.tracks.length > 0 ? ['track_script {', ...instance.tracks, '}'] : []),
    'virtual_ipaddress {',
    ...instance.addresses.map(({ last, length, interface: dev }) => `192.0.2.${last}/${length} dev ${dev}`),
    '}',
    ...(instance.hasScripts ? ['notify /usr/local/bin/notify'] : []),
    '}',
  ]);
  return [...scripts, ...syncGroupLines, ...blocks, ''].join('\n');
}
