import { describe, expect, it } from 'vitest';
import { translate } from '../../src/pipeline/run-stages.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { fixtureSubjects, getCachedTranslation, toNamedTestCases } from './subjects.ts';

/**
 * Fixtures whose nodes contradict each other, each with a description of the conflict. The first node wins such a
 * conflict, so the order of the nodes changes the plan. A diagnostic must report the conflict.
 */
const contradictoryFixtures: Readonly<Record<string, string>> = {
  'pairs/differing-addresses': 'one address has two prefix lengths: the first node’s is used',
  'pairs/differing-names': 'the instance has two names: the group gets the first node’s',
};

const multiNodeCases = toNamedTestCases(
  fixtureSubjects.filter(
    ({ name, input }) => input.nodes.length > 1 && contradictoryFixtures[name] === undefined,
  ),
);

/**
 * Returns the cluster configuration of a plan with its lists sorted, so that two plans can be compared. Without
 * sorting, the lists would follow the order in which the nodes were given.
 */
function normalizePlanOrder({ resources, constraints, properties, cluster, instances, fates }: Plan) {
  const toSortedJson = (list: readonly unknown[]) =>
    list.map((entry) => JSON.stringify(omitOriginAndSortKeys(entry))).sort();
  return {
    resources: toSortedJson(
      resources.map((r) => {
        if (r.kind === 'group') return { ...r, members: [...r.members].sort() };
        if (r.kind !== 'primitive' || !r.attributesOnNodes) return r;
        return { ...r, attributesOnNodes: toSortedJson(r.attributesOnNodes) };
      }),
    ),
    constraints: toSortedJson(constraints),
    properties: toSortedJson(properties),
    token: [cluster.tokenMs, cluster.failoverMs, cluster.quorumPolicy],
    instances: toSortedJson(
      instances.map(({ group, preempts, failoverMs }) => ({ group, preempts, failoverMs })),
    ),
    fates: toSortedJson(fates.map(({ file, line, path, fate }) => ({ file, line, path, fate }))),
  };
}

function omitOriginAndSortKeys(entry: unknown): unknown {
  if (typeof entry !== 'object' || entry === null) return entry;
  const { origin: _origin, ...rest } = entry as Record<string, unknown>;
  return Object.fromEntries(Object.entries(rest).sort(([a], [b]) => (a < b ? -1 : 1)));
}

describe('the order in which the nodes are given', () => {
  it.each(multiNodeCases)('changes only the order of lists in the plan of %s', (_name, subject) => {
    const { plan } = getCachedTranslation(subject);
    const nodes = subject.input.nodes.toReversed();
    const reversed = translate({ ...subject.input, nodes }).plan;
    expect(reversed && normalizePlanOrder(reversed)).toEqual(plan && normalizePlanOrder(plan));
  });

  it.each(Object.keys(contradictoryFixtures))(
    'matters in %s, where a message reports the conflict between the nodes',
    (name) => {
      const subject = fixtureSubjects.find((candidate) => candidate.name === name);
      const codes = subject ? getCachedTranslation(subject).diagnostics.map(({ code }) => code) : [];
      expect(codes.some((code) => ['KP212', 'KP217'].includes(code))).toBe(true);
    },
  );
});
