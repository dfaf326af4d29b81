import { expect, test } from 'vitest';
import { comparePlans } from '../../src/diff/compare-plans.ts';
import type { Constraint, Origin, Plan, Resource } from '../../src/plan/plan.ts';
import { samplePlans } from '../emit/sample-plans.ts';

const plan = samplePlans['pair'] as Plan;

/** Returns a copy of a plan with different source line numbers, explanations and rule names. */
function changeLineNumbersAndReasons<T>(value: T): T {
  return JSON.parse(JSON.stringify(value), (name, field) => {
    if (name === 'line') return field + 100;
    if (name === 'why' || name === 'reason') return `${field}, said otherwise`;
    if (name === 'rule') return 'another-rule';
    return field;
  });
}

const mapPlanResources = (change: (resource: Resource) => Resource[]): Plan => ({
  ...plan,
  resources: plan.resources.flatMap(change),
});
const mapPlanConstraints = (change: (constraint: Constraint) => Constraint[]): Plan => ({
  ...plan,
  constraints: plan.constraints.flatMap(change),
});

test('comparePlans ignores line numbers, explanations and the plan ID', () => {
  expect(
    comparePlans(plan, { ...changeLineNumbersAndReasons(plan), planId: 'ffffffffffff', sources: ['x.conf'] }),
  ).toEqual([]);
});

test('a changed priority is one changed location constraint, although the constraint ID contains the score', () => {
  const after = mapPlanConstraints((constraint) =>
    constraint.kind === 'prefers' && constraint.node === 'lb1'
      ? [{ ...constraint, score: 1160, id: 'location-VI_1-lb1-1160' }]
      : [constraint],
  );
  expect(comparePlans(plan, after)).toEqual([
    {
      kind: 'changed',
      area: 'constraint',
      name: 'VI_1 prefers lb1',
      fields: [{ field: 'score', before: '1150', after: '1160' }],
    },
  ]);
});

test('an added VIP is reported as a new resource and a changed list of group members', () => {
  const before = mapPlanResources((resource) => {
    if (resource.id === 'VI_1_ip2') return [];
    return resource.kind === 'group' ? [{ ...resource, members: ['VI_1_ip1'] }] : [resource];
  });
  const changes = comparePlans(before, plan);
  expect(changes.map(({ kind, name }) => `${kind} ${name}`)).toEqual(['changed VI_1', 'added VI_1_ip2']);
  expect(changes[0]?.fields).toEqual([{ field: 'members', before: 'VI_1_ip1', after: 'VI_1_ip1 VI_1_ip2' }]);
  expect(changes[1]?.fields).toContainEqual({ field: 'ip', after: '192.0.2.51' });
});

test('comparePlans lists the same resources when the old and the new plan are swapped', () => {
  const without = mapPlanResources((resource) => (resource.kind === 'clone' ? [] : [resource]));
  const listChangeNames = (changes: ReturnType<typeof comparePlans>) => changes.map(({ name }) => name);
  expect(comparePlans(plan, without).every(({ kind }) => kind === 'removed')).toBe(true);
  expect(listChangeNames(comparePlans(plan, without))).toEqual(listChangeNames(comparePlans(without, plan)));
});

test('changes to two location rules on the same node attribute are both reported', () => {
  const origin: Origin = { rule: 'r', fidelity: 'exact', why: 'w', from: [] };
  const createRuleConstraint = (score: number, id: string): Constraint => ({
    kind: 'rule',
    id,
    resource: 'VI_1',
    score,
    attribute: 'kp_x',
    operation: 'eq',
    value: '1',
    origin,
  });
  const before = { ...plan, constraints: [createRuleConstraint(-10, 'a'), createRuleConstraint(-20, 'b')] };
  const after = { ...plan, constraints: [createRuleConstraint(-15, 'a'), createRuleConstraint(-30, 'b')] };
  expect(comparePlans(before, after)).toMatchObject([
    { kind: 'changed', fields: [{ before: '-10', after: '-15' }] },
    { kind: 'changed', fields: [{ before: '-20', after: '-30' }] },
  ]);
});

test.each([
  ['the quorum policy', { quorumPolicy: 'stop' as const }, 'quorum policy'],
  ['the Corosync token timeout', { tokenMs: 5000 }, 'totem token'],
  ['the name of the cluster', { name: 'web' }, 'name'],
])('a change of %s is reported as a cluster setting', (_what, part, field) => {
  const [change] = comparePlans(plan, { ...plan, cluster: { ...plan.cluster, ...part } });
  expect(change).toMatchObject({ kind: 'changed', area: 'cluster', fields: [{ field }] });
});

test('comparePlans reports changes of cluster properties, nodes, files and manual steps', () => {
  const after: Plan = {
    ...plan,
    properties: plan.properties.map((property) => ({ ...property, value: 'other' })),
    nodes: plan.nodes.slice(1),
    files: plan.files.map((file) => ({ ...file, content: `${file.content}# more\n` })),
    manualSteps: [],
  };
  const areas = comparePlans(plan, after).map(({ kind, area }) => `${kind} ${area}`);
  expect(new Set(areas)).toEqual(
    new Set(['removed node', 'changed property', 'changed file', 'removed manual step']),
  );
});
