import { describe, expect, it } from 'vitest';
import { readCompanion } from '../../src/companion/companion.ts';
import { decideWhichResourceAgentsToUse } from '../../src/mapping/profile.ts';
import { buildDefaultClusterName } from '../../src/plan/cluster-name.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { renderReportText, renderRunbookText } from '../emit/report/sample-reports.ts';
import { planNodes } from '../memory-tree.ts';
import { type InstanceOptions, renderVrrpPair } from '../vrrp-instance.ts';

const planWithStandardProfile = (instance: InstanceOptions = {}, options: TranslateOptions = {}) =>
  planNodes(renderVrrpPair(instance), { agents: 'standard', ...options });
const listPlanAgents = (plan: Plan) => [
  ...new Set(getResourceLookupTables(plan).primitives.map(({ agent }) => agent)),
];
const generateVips = (count: number) =>
  Array.from({ length: count }, (_, index) => `192.0.2.${index + 10}/24`);

function parseYamlIntoOptions(text: string): TranslateOptions {
  const { value: companion, diagnostics } = readCompanion(text, 'kp2pcm.yaml');
  if (!companion) throw new Error(JSON.stringify(diagnostics));
  return { companion };
}

const fencing = 'fencing:\n  devices:\n    power:\n      agent: fence_dummy\n      nodes: [lb1, lb2]\n';

describe('the standard profile', () => {
  it('installs nothing for IPv4 VIPs and tracked links', () => {
    const { plan } = planWithStandardProfile({ lines: ['track_interface {\neth1 weight -20\n}'] });
    expect(listPlanAgents(plan)).toEqual([
      'ocf:heartbeat:IPaddr2',
      'ocf:heartbeat:ethmonitor',
      'ocf:heartbeat:Delay',
    ]);
    expect(plan.files).toEqual([]);
    expect(renderReportText(plan)).toContain('no vendor maintains: kp2pcm-own-address (a root daemon).');
  });

  it('installs only the wrappers of IPaddr2 and Route for IPv6 VIPs and routes', () => {
    const { plan } = planWithStandardProfile({
      lines: [
        'virtual_ipaddress_excluded {\n2001:db8::1/64\nfe80::1/64\n}',
        'track_interface {\neth1 weight -20\n}',
        'virtual_routes {\n198.51.100.0/24 via 192.0.2.254\n}',
      ],
    });
    expect(listPlanAgents(plan)).toEqual([
      'ocf:heartbeat:IPaddr2',
      'ocf:kp2pcm:retry-IPaddr2',
      'ocf:kp2pcm:retry-Route',
      'ocf:heartbeat:ethmonitor',
      'ocf:heartbeat:Delay',
    ]);
    expect(plan.files.map(({ path }) => path.split('/').at(-1))).toEqual(['retry-IPaddr2', 'retry-Route']);
  });

  it('uses ocf:kp2pcm:vip only for the VIP that needs it, and the report says how to avoid it', () => {
    const { plan } = planWithStandardProfile({ addresses: ['192.0.2.1/24', '192.0.2.2/32 scope link'] });
    const vips = getResourceLookupTables(plan).primitives.filter(({ id }) => id.startsWith('vip-'));
    expect(vips.map(({ agent }) => agent)).toEqual(['ocf:heartbeat:IPaddr2', 'ocf:kp2pcm:vip']);
    expect(renderRunbookText(plan)).toMatch(
      /^\| ocf:kp2pcm:vip .*192\.0\.2\.2\/32.* in lb1\.conf\b.* Remove .*`scope`/m,
    );
  });
});

describe('the choice of the profile', () => {
  const fastPlan = planNodes(renderVrrpPair(), { agents: 'fast' }).plan;

  it.each<[string, TranslateOptions, string]>([
    ['no option', {}, 'standard'],
    ['an earlier fast plan', { earlierPlan: fastPlan }, 'fast'],
    ['an earlier standard plan', { earlierPlan: planWithStandardProfile().plan }, 'standard'],
    ['--agents standard and an earlier fast plan', { agents: 'standard', earlierPlan: fastPlan }, 'standard'],
  ])('with %s is $2', (_name, options, profile) =>
    expect(decideWhichResourceAgentsToUse(options)).toBe(profile),
  );

  it('makes the VIPs live-migrate if --agents fast overrides an earlier standard plan', () => {
    const { plan } = planNodes(renderVrrpPair(), {
      agents: 'fast',
      earlierPlan: planWithStandardProfile().plan,
    });
    expect([...getResourceLookupTables(plan).migrating]).toEqual(['ip-VI_1']);
  });
});

describe('the downtime estimate', () => {
  it.each([1, 10])(
    'is the same in both profiles, and matches the failover time of each plan: %d VIPs',
    (count) => {
      const pair = renderVrrpPair({ addresses: generateVips(count) });
      const [one, other] = (['standard', 'fast'] as const).map(
        (agents) => planNodes(pair, { agents }).plan.cluster,
      );
      expect(one?.downtime).toEqual(other?.downtime);
      expect(one?.downtime?.standard.nodeFailureMs).toBe(one?.failoverMs);
      expect(one?.downtime?.fast).toEqual({ plannedMoveMs: 0, nodeFailureMs: other?.failoverMs });
      expect(one?.downtime?.keepalived).toEqual({ plannedMoveMs: 609, nodeFailureMs: 3609 });
    },
  );

  it.each<[string, string, InstanceOptions]>([
    ['many VIPs', 'KP393', { addresses: generateVips(10) }],
    ['IPv6', 'KP394', { addresses: ['2001:db8::1/64'] }],
    ['many links', 'KP395', { lines: 'track_interface {\neth1\neth2\neth3\n}' }],
  ])(
    'for %s causes the warning %s, with a time and the advice --agents fast, in the standard profile only',
    (_name, code, instance) => {
      const getMatchingWarnings = (agents: 'standard' | 'fast', text: InstanceOptions) =>
        planNodes(renderVrrpPair(text), { agents }).diagnostics.filter((message) => message.code === code);
      expect(getMatchingWarnings('standard', instance)).toMatchObject([
        {
          severity: 'warning',
          summary: expect.stringMatching(/\d s\b/),
          help: expect.stringContaining('--agents fast'),
        },
      ]);
      expect([...getMatchingWarnings('fast', instance), ...getMatchingWarnings('standard', {})]).toEqual([]);
    },
  );
});

describe('the Corosync token timeout', () => {
  const getTokenTimeoutMs = (instance: InstanceOptions, options: TranslateOptions) =>
    planWithStandardProfile(instance, options).plan.cluster.tokenMs;
  const overrideTokenTimeout = (plan: Plan, tokenMs: number): Plan => ({
    ...plan,
    cluster: { ...plan.cluster, tokenMs },
  });

  it('is at least Corosync’s default with fencing, unless kp2pcm.yaml sets it', () => {
    expect(getTokenTimeoutMs({}, {})).toBe(1300);
    expect(getTokenTimeoutMs({}, parseYamlIntoOptions(fencing))).toBe(3000);
    expect(getTokenTimeoutMs({ lines: 'advert_int 5' }, parseYamlIntoOptions(fencing))).toBeGreaterThan(6000);
    expect(getTokenTimeoutMs({}, parseYamlIntoOptions(`${fencing}cluster:\n  token: 1500ms\n`))).toBe(1500);
  });

  it('is kept from the earlier plan, unless advert_int, fencing or the token in kp2pcm.yaml changes', () => {
    const fenced = parseYamlIntoOptions(fencing);
    const earlierPlan = overrideTokenTimeout(planWithStandardProfile({}, fenced).plan, 1000);
    expect(getTokenTimeoutMs({}, { ...fenced, earlierPlan })).toBe(1000);
    expect(getTokenTimeoutMs({ lines: 'advert_int 2' }, { ...fenced, earlierPlan })).toBe(3000);
    expect(getTokenTimeoutMs({}, { ...fenced, earlierPlan: planWithStandardProfile().plan })).toBe(3000);
    expect(
      getTokenTimeoutMs(
        {},
        { earlierPlan: planWithStandardProfile({}, parseYamlIntoOptions('cluster:\n  token: 5s\n')).plan },
      ),
    ).toBe(1300);
  });
});

describe('the name of the cluster', () => {
  it.each([
    [['10.0.0.1', '10.0.0.2'], '10-0-0-1-10-0-0-2'],
    [['lb2.example.org', 'lb1.example.org'], 'lb1-lb2'],
    [
      ['frankfurt-production-balancer-1', 'frankfurt-production-balancer-2'],
      'frankfurt-production-bal-cluster',
    ],
  ])('comes from the nodes %j', (names, expected) => {
    expect(buildDefaultClusterName(names.map((name) => ({ name })))).toBe(expected);
  });

  it('is kept from the earlier plan, unless an option changes it or pcs would refuse it', () => {
    const earlierPlan = planWithStandardProfile({}, { clusterName: 'keepalived' }).plan;
    const edited = { ...earlierPlan, cluster: { ...earlierPlan.cluster, name: '--force' } };
    expect(planWithStandardProfile({}, { earlierPlan }).plan.cluster.name).toBe('keepalived');
    expect(planWithStandardProfile({}, { earlierPlan, clusterName: 'web' }).plan.cluster.name).toBe('web');
    expect(planWithStandardProfile({}, { earlierPlan: edited }).plan.cluster.name).toBe('lb1-lb2');
  });
});
