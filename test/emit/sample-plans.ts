import { finalizeMigrationPlan } from '../../src/emit/commands/finalize-plan.ts';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { deriveLocationConstraintId } from '../../src/plan/element-ids.ts';
import type {
  Constraint,
  Fate,
  Origin,
  Plan,
  PlanBody,
  PlanFile,
  PlanInstance,
  PlanNode,
  Primitive,
  Resource,
} from '../../src/plan/plan.ts';
import { buildDirectiveOutcome } from '../../src/plan/workaround.ts';
import { agentText, getAgentInstallPath } from '../../templates/agents/index.ts';

const buildSourceLocation = (file: string, line: number) => ({ file, line, column: 3 });

const buildOrigin = (why: string, file = 'lb1.conf', line = 7): Origin => ({
  rule: 'sample',
  fidelity: 'exact',
  why,
  from: [buildSourceLocation(file, line)],
});

const buildSampleOutcome = (kind: Fate['fate'], path: string, reason: string, line = 4): Fate => ({
  ...buildSourceLocation('lb1.conf', line),
  path,
  ...buildDirectiveOutcome(kind, reason, 'Do it manually, or live without it.'),
  rule: 'sample',
});

const trackFile: PlanFile = {
  path: getAgentInstallPath('track-script'),
  mode: '755',
  content: agentText['track-script'],
  why: 'the OCF agent that runs the track scripts',
};

const addressFile: PlanFile = {
  path: getAgentInstallPath('vip'),
  mode: '755',
  content: agentText.vip,
  why: 'agent for addresses that IPaddr2 would not add as Keepalived does',
};

interface SampleAddress {
  readonly ip: string;
  readonly prefix: number;
  readonly extra?: Record<string, string>;
  /** If set, the scripts search for this VIP only on this interface. */
  readonly only?: string;
}

interface SampleInstance {
  readonly name: string;
  readonly addresses: readonly SampleAddress[];
  /** The score of each node, or null for a node that may not hold the VIPs. */
  readonly scores: Readonly<Record<string, number | null>>;
  readonly stickiness?: number;
  readonly interface?: string;
}

function buildPlanInstance({
  name,
  addresses,
  scores,
  stickiness,
  interface: nic = 'eth0',
}: SampleInstance): PlanInstance {
  const eligibleNodes = Object.entries(scores).flatMap(([node, score]) =>
    score === null ? [] : [{ node, score }],
  );
  return {
    instances: [name],
    group: name,
    virtualRouterIds: [51],
    addresses: addresses.map(({ ip, prefix, only }, index) => ({
      resource: `${name}_ip${index + 1}`,
      address: ip,
      prefixLength: prefix,
      family: ip.includes(':') ? 'ipv6' : 'ipv4',
      interfaces: Object.fromEntries(eligibleNodes.map(({ node }) => [node, only ?? nic])),
      ...(only !== undefined && { byInterface: true }),
    })),
    nodes: eligibleNodes.map(({ node, score }) => ({ node, score, priority: score, state: 'BACKUP' })),
    preempts: (stickiness ?? 0) === 0,
    failoverMs: 3414,
  };
}

function buildVipResources({
  name,
  addresses,
  stickiness,
  interface: nic = 'eth0',
}: SampleInstance): Resource[] {
  const primitives = addresses.map(
    ({ ip, prefix, extra, only }, index): Primitive => ({
      kind: 'primitive',
      id: `${name}_ip${index + 1}`,
      // Use kp2pcm's agent for a VIP that may exist on several interfaces, because pcs rejects two IPaddr2 resources
      // with the same IP address.
      agent: only === undefined ? 'ocf:heartbeat:IPaddr2' : 'ocf:kp2pcm:vip',
      attributes: { ip, cidr_netmask: `${prefix}`, nic: only ?? nic, ...extra },
      operations: [{ name: 'monitor', options: { interval: '10s', timeout: '20s' } }],
      meta: { 'migration-threshold': '3', 'failure-timeout': '60s' },
      origin: buildOrigin(`virtual address ${ip}/${prefix} of ${name}`),
    }),
  );
  return [
    ...primitives,
    {
      kind: 'group',
      id: name,
      members: primitives.map(({ id }) => id),
      meta: { 'resource-stickiness': `${stickiness ?? 0}` },
      origin: buildOrigin(`the addresses of ${name} move together`),
    },
  ];
}

function buildLocationConstraints({ name, scores }: SampleInstance): Constraint[] {
  return Object.entries(scores).map(([node, score]): Constraint => {
    const why = score === null ? `${node} has no ${name}` : `priority ${score} on ${node}`;
    const common = { resource: name, node, origin: buildOrigin(why, `${node}.conf`, 12) };
    return score === null
      ? { kind: 'avoids', id: deriveLocationConstraintId(name, node, '-INFINITY'), ...common }
      : { kind: 'prefers', id: deriveLocationConstraintId(name, node, score), score, ...common };
  });
}

interface Sample {
  readonly nodes: readonly PlanNode[];
  readonly instances: readonly SampleInstance[];
  readonly more?: Partial<Omit<PlanBody, 'sources' | 'nodes' | 'cluster' | 'instances'>>;
  readonly clusterName?: string;
  readonly quorumPolicy?: PlanBody['cluster']['quorumPolicy'];
}

function buildSamplePlan({
  nodes,
  instances,
  more = {},
  clusterName = 'keepalived',
  quorumPolicy = 'ignore',
}: Sample): Plan {
  return finalizeMigrationPlan({
    sources: nodes.flatMap(({ file }) => file ?? []),
    agents: 'fast',
    nodes,
    cluster: {
      name: clusterName,
      tokenMs: 1318,
      failoverMs: 3200,
      quorumPolicy,
      fencing: 'none',
      origins: {
        name: buildOrigin('the name of the cluster'),
        token: buildOrigin(
          'advert_int 1 gives 3.4 s until a backup takes over; a token of 1318 ms gives about 3.2 s',
        ),
        quorum: buildOrigin('two nodes: the survivor must continue, as Keepalived does'),
        fencing: buildOrigin('Keepalived has no fencing'),
      },
    },
    instances: instances.map(buildPlanInstance),
    properties: [
      { name: 'stonith-enabled', value: 'false', origin: buildOrigin('no fencing device is configured') },
      { name: 'no-quorum-policy', value: quorumPolicy, origin: buildOrigin('quorum policy') },
      ...(more.properties ?? []),
    ],
    resources: [...instances.flatMap(buildVipResources), ...(more.resources ?? [])],
    constraints: [...instances.flatMap(buildLocationConstraints), ...(more.constraints ?? [])],
    colocations: more.colocations ?? [],
    orders: more.orders ?? [],
    ...(more.balancers && { balancers: more.balancers }),
    fencingLevels: more.fencingLevels ?? [],
    alerts: more.alerts ?? [],
    files: more.files ?? [],
    manualSteps: more.manualSteps ?? [],
    secrets: [],
    fates: more.fates ?? [
      buildSampleOutcome('exact', 'vrrp_instance VI_1/priority', 'the score of the group on this node'),
      buildSampleOutcome('not-needed', 'vrrp_instance VI_1/authentication', 'Corosync encrypts', 20),
    ],
  });
}

const buildNode = (name: string, address?: string): PlanNode => ({
  name,
  addresses: address === undefined ? [] : [address],
  file: `${name}.conf`,
});

/** Builds a health check: a clone that sets a node attribute, and the location rules that read the attribute. */
function buildHealthCheck(
  id: string,
  attribute: string,
  command: readonly string[],
  group: string,
  score: number | '-INFINITY',
) {
  const why = `the check ${id}`;
  return {
    resources: [
      {
        kind: 'primitive' as const,
        id,
        agent: 'ocf:kp2pcm:track-script',
        attributes: {
          command: joinAsShellWords(command),
          name: attribute,
          rise: '2',
          fall: '2',
          timeout: '3',
        },
        operations: [
          { name: 'monitor' as const, options: { interval: '2s', timeout: '6s' } },
          { name: 'start' as const, options: { timeout: '6s' } },
        ],
        meta: {},
        origin: buildOrigin(why),
      },
      {
        kind: 'clone' as const,
        id: `${id}-clone`,
        of: id,
        meta: { interleave: 'true' },
        origin: buildOrigin(why),
      },
    ],
    constraints: [
      {
        kind: 'rule' as const,
        id: `${group}-${id}`,
        resource: group,
        score,
        attribute,
        operation: 'eq' as const,
        value: '1',
        origin: buildOrigin(`${why} failed: ${score}`),
      },
    ],
  };
}

const pairCheck = buildHealthCheck(
  'chk_haproxy',
  'kp_chk_haproxy',
  ['/usr/bin/killall', '-0', 'haproxy'],
  'VI_1',
  -60,
);
const pairLink: Resource[] = [
  {
    kind: 'primitive',
    id: 'link_eth0',
    agent: 'ocf:heartbeat:ethmonitor',
    attributes: { interface: 'eth0', name: 'kp_if_eth0', link_status_only: 'true' },
    operations: [{ name: 'monitor', options: { interval: '2s', timeout: '60s' } }],
    meta: {},
    origin: buildOrigin('Keepalived tracks the interface of an instance'),
  },
  {
    kind: 'clone',
    id: 'link_eth0-clone',
    of: 'link_eth0',
    meta: {},
    origin: buildOrigin('on every node, as Keepalived does'),
  },
];

const pair = buildSamplePlan({
  nodes: [buildNode('lb1', '192.0.2.11'), buildNode('lb2', '192.0.2.12')],
  instances: [
    {
      name: 'VI_1',
      addresses: [
        { ip: '192.0.2.50', prefix: 24 },
        { ip: '192.0.2.51', prefix: 32, extra: { iflabel: '1' } },
      ],
      scores: { lb1: 1150, lb2: 1100 },
    },
  ],
  more: {
    resources: [...pairCheck.resources, ...pairLink],
    constraints: [
      ...pairCheck.constraints,
      {
        kind: 'rule',
        id: 'VI_1-link_eth0',
        resource: 'VI_1',
        score: '-INFINITY',
        attribute: 'kp_if_eth0',
        operation: 'lt',
        value: '1',
        origin: buildOrigin('eth0 is down'),
      },
    ],
    files: [trackFile],
    manualSteps: [
      {
        title: 'Move the notify scripts',
        instruction: 'notify_master /etc/keepalived/up.sh is not run any more.',
        when: 'after',
        from: [buildSourceLocation('lb1.conf', 31)],
      },
    ],
    fates: [
      buildSampleOutcome('exact', 'vrrp_instance VI_1/priority', 'the score of the group on this node'),
      buildSampleOutcome('approximate', 'vrrp_instance VI_1/preempt_delay', 'comes back at once', 15),
      buildSampleOutcome(
        'manual',
        'vrrp_instance VI_1/notify_master',
        'the script must be moved manually',
        31,
      ),
    ],
  },
});

const threeNodes = buildSamplePlan({
  nodes: [buildNode('web-1.example.net'), buildNode('web-2.example.net'), buildNode('db1')],
  quorumPolicy: 'stop',
  instances: [
    {
      name: 'VI_web',
      addresses: [{ ip: '198.51.100.7', prefix: 32 }],
      scores: { 'web-1.example.net': 150, 'web-2.example.net': 100, db1: null },
      stickiness: 10000,
    },
    {
      name: 'VI_db',
      addresses: [{ ip: '198.51.100.8', prefix: 32, extra: { broadcast: '198.51.100.255' } }],
      scores: { 'web-1.example.net': 50, 'web-2.example.net': 60, db1: 200 },
      interface: 'bond0.12',
    },
  ],
});

const ipv6 = buildSamplePlan({
  nodes: [buildNode('lb1', '2001:db8::11'), buildNode('lb2', '2001:db8::12')],
  instances: [
    {
      name: 'VI_6',
      addresses: [
        { ip: '2001:db8::50', prefix: 128, extra: { preferred_lft: '0' } },
        { ip: 'fe80::50', prefix: 64 },
      ],
      scores: { lb1: 150, lb2: 100 },
    },
  ],
});

const sameVipOnTwoInterfaces = buildSamplePlan({
  nodes: [buildNode('lb1'), buildNode('lb2')],
  instances: [
    {
      name: 'VI_1',
      addresses: [
        { ip: 'fe80::50', prefix: 64, only: 'eth0' },
        { ip: '192.0.2.50', prefix: 24 },
      ],
      scores: { lb1: 150, lb2: 100 },
    },
    {
      name: 'VI_2',
      addresses: [
        { ip: 'fe80::50', prefix: 64, only: 'eth1' },
        { ip: '192.0.2.51', prefix: 32, only: 'lo' },
      ],
      scores: { lb1: 150, lb2: 100 },
    },
  ],
  more: { files: [addressFile] },
});

const singleFile = buildSamplePlan({
  nodes: [
    { name: 'node1', addresses: ['192.0.2.11'], file: 'keepalived.conf', variable: 'NODE1' },
    { name: 'node2', addresses: ['192.0.2.12'], variable: 'NODE2' },
  ],
  instances: [
    { name: 'VI_1', addresses: [{ ip: '192.0.2.50', prefix: 32 }], scores: { node1: 150, node2: 100 } },
  ],
  more: {
    constraints: [
      {
        kind: 'rule',
        id: 'VI_1-only-node2',
        resource: 'VI_1',
        score: -20,
        attribute: 'kp_x',
        operation: 'eq',
        value: '1',
        node: 'node2',
        origin: buildOrigin('only node2 tracks it'),
      },
    ],
  },
});

const activeActive = buildSamplePlan({
  nodes: [buildNode('lb1'), buildNode('lb2')],
  instances: [
    { name: 'VI_1', addresses: [{ ip: '192.0.2.50', prefix: 24 }], scores: { lb1: 150, lb2: 100 } },
    {
      name: 'VI_2',
      addresses: [{ ip: '192.0.2.60', prefix: 24 }],
      scores: { lb1: 100, lb2: 150 },
      stickiness: 10000,
    },
  ],
  more: {
    constraints: [
      {
        kind: 'score-attribute',
        id: 'VI_1-drain',
        resource: 'VI_1',
        attribute: 'kp_drain',
        origin: buildOrigin('every node tracks the file'),
      },
      {
        kind: 'score-attribute',
        id: 'VI_2-drain',
        resource: 'VI_2',
        attribute: 'kp_drain',
        node: 'lb2',
        origin: buildOrigin('only lb2 tracks the file'),
      },
      {
        kind: 'unreported',
        id: 'VI_1-unreported',
        resource: 'VI_1',
        score: -51,
        attributes: ['kp_drain', 'kp_link_eth0'],
        origin: buildOrigin('every node tracks them'),
      },
      {
        kind: 'unreported',
        id: 'VI_2-unreported-lb1',
        resource: 'VI_2',
        score: -51,
        attributes: ['kp_link_eth0'],
        node: 'lb1',
        origin: buildOrigin('lb1 tracks one'),
      },
      {
        kind: 'unreported',
        id: 'VI_2-unreported-lb2',
        resource: 'VI_2',
        score: -51,
        attributes: ['kp_drain', 'kp_link_eth0'],
        node: 'lb2',
        origin: buildOrigin('lb2 tracks two'),
      },
    ],
  },
});

const buildFenceDevice = (node: string): Resource => ({
  kind: 'primitive',
  id: `fence-${node}`,
  agent: 'stonith:fence_ipmilan',
  attributes: {
    ip: '192.0.2.1',
    username: `it's ${node}`,
    password_script: '/etc/kp2pcm/ipmi',
    pcmk_host_list: node,
  },
  operations: [{ name: 'monitor', options: { interval: '60s' } }],
  meta: {},
  origin: buildOrigin(`the device that cuts ${node} off`),
});

const buildClonedResource = (id: string): Resource[] => [
  {
    kind: 'primitive',
    id,
    agent: 'ocf:heartbeat:ethmonitor',
    attributes: { interface: id },
    operations: [{ name: 'monitor', options: { interval: '2s', timeout: '20s', 'on-fail': 'ignore' } }],
    meta: { 'migration-threshold': '1' },
    origin: buildOrigin(`the service ${id}`),
  },
  {
    kind: 'clone',
    id: `${id}-clone`,
    of: id,
    meta: { interleave: 'true' },
    origin: buildOrigin('on every node'),
  },
];

/**
 * A sample plan with fence devices, an alert, and two cloned resources. The VIP prefers a node that runs `web`, and
 * requires a node that runs `db`.
 */
const planWithDependencies = buildSamplePlan({
  nodes: [buildNode('lb1'), buildNode('lb2')],
  instances: [
    { name: 'VI_1', addresses: [{ ip: '192.0.2.50', prefix: 24 }], scores: { lb1: 150, lb2: 100 } },
  ],
  more: {
    resources: [...['lb1', 'lb2'].map(buildFenceDevice), ...['web', 'db'].flatMap(buildClonedResource)],
    fencingLevels: [
      ...['lb1', 'lb2'].map((node) => ({
        ...{ id: `fl-${node}-1`, node, level: 1, devices: [`fence-${node}`] },
        origin: buildOrigin(`the device of ${node}`),
      })),
      {
        id: 'fl-lb1-2',
        node: 'lb1',
        level: 2,
        devices: ['fence-lb2', 'fence-lb1'],
        origin: buildOrigin('then'),
      },
    ],
    colocations: [
      { id: 'VI_1-web', resource: 'VI_1', with: 'web-clone', score: 60, origin: buildOrigin('weight 60') },
      {
        id: 'VI_1-db',
        resource: 'VI_1',
        with: 'db-clone',
        score: 'INFINITY',
        origin: buildOrigin('weight 0'),
      },
    ],
    orders: [
      {
        ...{ id: 'db-first', first: 'db-clone', second: 'VI_1', action: 'start' as const },
        ...{ strength: 'Mandatory' as const, symmetrical: true, origin: buildOrigin('db binds first') },
      },
      {
        ...{ id: 'web-last', first: 'VI_1', second: 'web-clone', action: 'stop' as const },
        ...{ strength: 'Optional' as const, symmetrical: false, origin: buildOrigin('web lets go last') },
      },
      {
        ...{ id: 'web-up', first: 'web-clone', second: 'VI_1', action: 'start' as const },
        ...{ secondAction: 'stop' as const, strength: 'Optional' as const, symmetrical: false },
        origin: buildOrigin('VI_1 goes where web runs'),
      },
    ],
    alerts: [
      {
        id: 'mail',
        path: '/usr/lib/kp2pcm/mail',
        options: { sender: `it's "$(x)" & <y>`, subject: 'a b' },
        recipients: [
          { id: 'mail-1', value: 'ops@example.net' },
          { id: 'mail-2', value: '$(two) & <x>' },
        ],
        origin: buildOrigin('mail about moves'),
      },
    ],
    files: [
      { path: '/etc/kp2pcm/lb1.conf', mode: '640', content: 'one\n', why: 'for lb1', node: 'lb1' },
      { path: '/etc/kp2pcm/lb1.conf', mode: '640', content: 'two\n', why: 'for lb2', node: 'lb2' },
    ],
  },
});

/**
 * Strings that test quoting. They contain the characters that are special to a shell and can occur in keepalived.conf.
 */
export const hostileTexts = [
  `it's "quoted"`,
  '$(touch /tmp/kp2pcm-injected)',
  '`touch /tmp/kp2pcm-injected`',
  'two\nlines; touch /tmp/kp2pcm-injected',
  '-leading --dashes',
  '* ? [a-z] {a,b} ~',
  '\\back\\slash\\',
  '$HOME ${IFS} !history & | < > # ; ()',
  'tab\tand space ',
  "EOF'\nEOF\n",
  'ünïcödé \u202etxt',
];

const hostileChecks = hostileTexts.map((text, index) =>
  buildHealthCheck(`chk_${index}`, `kp_${index}`, ['/bin/true', text, "'"], 'VI_1', -10),
);

const hostile = buildSamplePlan({
  nodes: [buildNode('lb1'), buildNode('lb2')],
  clusterName: `it's $(a) "cluster"`,
  instances: [
    {
      name: 'VI_1',
      addresses: [{ ip: '192.0.2.50', prefix: 24, extra: { iflabel: '$(x)' } }],
      scores: { lb1: 1150, lb2: 1100 },
    },
  ],
  more: {
    resources: hostileChecks.flatMap(({ resources }) => resources),
    constraints: hostileChecks.flatMap(({ constraints }) => constraints),
    files: [
      trackFile,
      {
        path: "/etc/kp2pcm/it's a $(file)",
        mode: '644',
        content: hostileTexts.join('\n').concat('\n'),
        why: hostileTexts[3] ?? '',
      },
    ],
    manualSteps: hostileTexts.map((text) => ({ title: text, instruction: text, when: 'before', from: [] })),
    fates: hostileTexts.map((text) => buildSampleOutcome('manual', `vrrp_script ${text}`, text)),
  },
});

/** Hand-built sample plans, one for each situation that the scripts handle differently. */
export const samplePlans: Readonly<Record<string, Plan>> = {
  pair,
  'three nodes': threeNodes,
  IPv6: ipv6,
  'same address elsewhere': sameVipOnTwoInterfaces,
  'single file': singleFile,
  'active/active': activeActive,
  related: planWithDependencies,
  'hostile strings': hostile,
};
