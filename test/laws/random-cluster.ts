import * as fc from 'fast-check';

/** An abstract description of a small, randomly generated Keepalived cluster. */
export interface SmallCluster {
  readonly nodes: readonly string[];
  readonly checks: readonly SmallCheck[];
  readonly instances: readonly SmallInstance[];
  /** The names of the instances in the sync group. Empty if the cluster has no sync group. */
  readonly syncGroup: readonly string[];
  /** True if the sync group has `sync_group_tracking_weight`, so that the weights of its instances count. */
  readonly countsWeights: boolean;
}

export interface SmallCheck {
  readonly kind: 'script' | 'process' | 'file' | 'bfd';
  readonly name: string;
  readonly weight: number;
  readonly reverse: boolean;
}

export interface SmallInstance {
  readonly name: string;
  readonly addresses: number;
  /** The settings of this instance on each node, in node order. Undefined for a node without the instance. */
  readonly members: readonly (SmallMember | undefined)[];
}

export interface SmallMember {
  readonly priority: number;
  readonly nopreempt: boolean;
  /** The names of the checks that the instance tracks on this node. */
  readonly tracks: readonly string[];
  /**
   * Weights that this node sets in its track_script entries, by script name. They override the vrrp_script's weight.
   */
  readonly entryWeights: Readonly<Partial<Record<string, Pick<SmallCheck, 'weight' | 'reverse'>>>>;
}

const checkNames = ['chk_a', 'chk_b', 'chk_c', 'chk_d'];

interface Range {
  readonly min: number;
  readonly max: number;
}

interface Ranges {
  readonly priority: Range;
  readonly weight: Range;
}

const generateWeight = ({ weight }: Ranges) =>
  fc.oneof({ arbitrary: fc.constant(0), weight: 1 }, { arbitrary: fc.integer(weight), weight: 4 });

/**
 * Generates the settings of one instance on one node. Most results set no weight in their track_script entries, as in
 * most real configurations.
 */
const generateNodeSettings = (ranges: Ranges) =>
  fc.record({
    priority: fc.integer(ranges.priority),
    nopreempt: fc.boolean(),
    tracks: fc.subarray(checkNames),
    entryWeights: fc.oneof(
      { arbitrary: fc.constant({}), weight: 2 },
      {
        arbitrary: fc.dictionary(
          fc.constantFrom(...checkNames),
          fc.record({ weight: generateWeight(ranges), reverse: fc.boolean() }),
          { maxKeys: 2 },
        ),
        weight: 1,
      },
    ),
  });

const generateClusterOfSize = (size: number, ranges: Ranges): fc.Arbitrary<SmallCluster> =>
  fc
    .record({
      checks: fc.tuple(...checkNames.map((name) => generateCheck(name, ranges))),
      instances: fc.array(generateInstance(size, ranges), { minLength: 1, maxLength: 4 }),
      tied: fc.boolean(),
      countsWeights: fc.boolean(),
    })
    .map(({ checks, instances, tied, countsWeights }) => {
      const named = instances.map((made, index) => ({ ...made, name: `VI_${index + 1}` }));
      return {
        nodes: Array.from({ length: size }, (_, index) => `n${index + 1}`),
        checks,
        instances: named,
        syncGroup: tied && named.length > 1 ? named.map(({ name }) => name) : [],
        countsWeights,
      };
    });

const generateCheck = (name: string, ranges: Ranges): fc.Arbitrary<SmallCheck> =>
  fc.record({
    kind: fc.oneof(
      { arbitrary: fc.constant('script' as const), weight: 3 },
      { arbitrary: fc.constantFrom('process' as const, 'file' as const, 'bfd' as const), weight: 2 },
    ),
    name: fc.constant(name),
    weight: generateWeight(ranges),
    reverse: fc.boolean(),
  });

/** Generates a VRRP instance. The first node always has the instance, and each other node may lack it. */
const generateInstance = (size: number, ranges: Ranges) =>
  fc.record({
    name: fc.constant(''),
    addresses: fc.integer({ min: 1, max: 3 }),
    members: fc.tuple(
      generateNodeSettings(ranges),
      ...Array.from({ length: size - 1 }, () =>
        fc.option(generateNodeSettings(ranges), { nil: undefined, freq: 4 }),
      ),
    ),
  });

const generateClusters = (ranges: Ranges) =>
  fc.integer({ min: 2, max: 5 }).chain((size) => generateClusterOfSize(size, ranges));

/** Generates clusters of two to five nodes, with priorities from 1 to 254 and weights from -253 to 253. */
export const smallClusters = generateClusters({
  priority: { min: 1, max: 254 },
  weight: { min: -253, max: 253 },
});

/**
 * Generates clusters with small weights, so that effective priorities stay between 1 and 254. Outside that range
 * Keepalived clamps the priority, but Pacemaker does not clamp the score.
 */
export const moderateClusters = generateClusters({
  priority: { min: 90, max: 160 },
  weight: { min: -29, max: 29 },
});

/** Returns the text of keepalived.conf for each node of the cluster, by node name. */
export function renderClusterConfigs(small: SmallCluster): Record<string, string> {
  return Object.fromEntries(small.nodes.map((node, index) => [node, renderNodeConfig(small, index)]));
}

/** For each kind of check: the keyword that defines the check, and the keyword with which an instance tracks it. */
const checkKeywords: Readonly<Record<SmallCheck['kind'], readonly [definition: string, list: string]>> = {
  script: ['vrrp_script', 'track_script'],
  process: ['vrrp_track_process', 'track_process'],
  file: ['track_file', 'track_file'],
  bfd: ['bfd_instance', 'track_bfd'],
};

/** For each kind of check: a function that returns the line that says what to monitor, such as `process chk_a`. */
const checkTargetLines: Readonly<Record<SmallCheck['kind'], (name: string, place: number) => string>> = {
  script: (name) => `script "/usr/local/bin/${name}"`,
  process: (name) => `process ${name}`,
  file: (name) => `file /var/lib/${name}`,
  bfd: (_, place) => `neighbor_ip 192.0.2.${place + 1}`,
};

function renderNodeConfig(small: SmallCluster, node: number): string {
  const { checks, instances, syncGroup, countsWeights } = small;
  const checkBlocks = checks.map(({ kind, name, weight, reverse }, place) => {
    const object = checkTargetLines[kind](name, place);
    return `${checkKeywords[kind][0]} ${name} {\n  ${object}\n  weight ${weight}${reverse ? ' reverse' : ''}\n}\n`;
  });
  const instanceBlocks = instances.flatMap(({ name, addresses, members }, index) => {
    const nodeSettings = members[node];
    return nodeSettings ? [renderInstanceBlock(name, index, addresses, nodeSettings, checks)] : [];
  });
  const weights = countsWeights ? '  sync_group_tracking_weight\n' : '';
  const members = `  group {\n    ${syncGroup.join('\n    ')}\n  }\n`;
  const group = syncGroup.length > 0 ? `vrrp_sync_group G {\n${members}${weights}}\n` : '';
  return [...checkBlocks, group, ...instanceBlocks].join('');
}

function formatWeightOption(entryWeight: SmallMember['entryWeights'][string]): string {
  return entryWeight ? ` weight ${entryWeight.weight}${entryWeight.reverse ? ' reverse' : ''}` : '';
}

function renderInstanceBlock(
  name: string,
  index: number,
  addresses: number,
  { priority, nopreempt, tracks, entryWeights }: SmallMember,
  checks: readonly SmallCheck[],
) {
  const list = Array.from({ length: addresses }, (_, number) => `    10.0.${index}.${number + 1}/24\n`).join(
    '',
  );
  const trackBlocks = Object.entries(checkKeywords).map(([kind, [, block]]) => {
    const trackedChecks = checks.filter((check) => check.kind === kind && tracks.includes(check.name));
    const entries = trackedChecks.map(
      ({ name: of }) => `${of}${kind === 'script' ? formatWeightOption(entryWeights[of]) : ''}`,
    );
    return trackedChecks.length > 0 ? `  ${block} {\n    ${entries.join('\n    ')}\n  }\n` : '';
  });
  const nopreemptLine = nopreempt ? '  nopreempt\n' : '';
  return `vrrp_instance ${name} {\n  interface eth0\n  virtual_router_id ${index + 1}\n  priority ${priority}\n${nopreemptLine}  virtual_ipaddress {\n${list}  }\n${trackBlocks.join('')}}\n`;
}
