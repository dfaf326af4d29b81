import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { VerificationSubject } from '../../src/plan/pacemaker-state.ts';
import type { Constraint, Plan, Resource } from '../../src/plan/plan.ts';
import { chooseFailureScenarios } from '../../src/verify/scenarios.ts';
import { moderateClusters, smallClusters } from '../laws/random-cluster.ts';
import { fixtureSubjects, getCachedTranslation } from '../laws/subjects.ts';
import {
  describeUnannouncedDifferences,
  sampleScenarios,
  toVerificationSubject,
  translateRandomCluster,
  verifyWithModel,
} from './play.ts';

/**
 * True if the plan manages a service such as haproxy. Such plans are left out of these tests, because a service moves
 * with the VIPs and location scores alone do not decide its node.
 */
const hasServices = ({ plan }: VerificationSubject) =>
  plan.resources.some(
    (resource) =>
      resource.kind === 'primitive' &&
      (resource.agent.startsWith('systemd:') || resource.origin.rule === 'service'),
  );

const fixtures = fixtureSubjects.flatMap((fixture) => {
  const subject = toVerificationSubject(getCachedTranslation(fixture));
  return subject && !hasServices(subject) ? [[fixture.name, subject] as const] : [];
});

describe('the Pacemaker model places the VIPs as Keepalived does, or a message announces the difference,', () => {
  it.each(fixtures)('for the fixture %s', async (_name, subject) => {
    expect(describeUnannouncedDifferences(await verifyWithModel(subject, sampleScenarios(subject, 16)))).toBe(
      '',
    );
  });

  it.each([
    ['with moderate weights', moderateClusters],
    ['with any weights', smallClusters],
  ])('for random clusters %s', async (_name, clusters) => {
    const property = fc.property(clusters, fc.nat(1000), async (small, seed) => {
      const subject = translateRandomCluster(small);
      const { scenarios } = chooseFailureScenarios(subject.elections, { count: 30, seed, changes: 5 });
      expect(describeUnannouncedDifferences(await verifyWithModel(subject, scenarios))).toBe('');
    });
    await fc.assert(property, { numRuns: 12 });
  });
});

interface Mutation {
  readonly mistake: string;
  readonly fixture: string;
  readonly mutate: (plan: Plan) => Plan;
}

const removeConstraints = (plan: Plan, unwanted: (constraint: Constraint) => boolean): Plan => ({
  ...plan,
  constraints: plan.constraints.filter((constraint) => !unwanted(constraint)),
});

const changeLocationScores = (plan: Plan, change: (score: number, node: string) => number): Plan => ({
  ...plan,
  constraints: plan.constraints.map((constraint) =>
    constraint.kind === 'prefers'
      ? { ...constraint, score: change(constraint.score, constraint.node) }
      : constraint,
  ),
});

const setGroupStickiness = (plan: Plan, value: string): Plan => ({
  ...plan,
  resources: plan.resources.map(
    (resource): Resource =>
      resource.kind === 'group'
        ? { ...resource, meta: { ...resource.meta, 'resource-stickiness': value } }
        : resource,
  ),
});

const isBanRule = (constraint: Constraint) => constraint.kind === 'rule' && constraint.score === '-INFINITY';
const isWeightRule = (constraint: Constraint) =>
  constraint.kind === 'rule' && constraint.score !== '-INFINITY';

const mutations: readonly Mutation[] = [
  {
    mistake: 'a weight is dropped',
    fixture: 'start/haproxy-pair',
    mutate: (plan) => removeConstraints(plan, isWeightRule),
  },
  {
    mistake: 'two priorities are swapped',
    fixture: 'pairs/active-passive',
    mutate: (plan) => {
      const [first, second] = plan.constraints.flatMap((c) => (c.kind === 'prefers' ? [c.score] : []));
      return changeLocationScores(plan, (score) => (score === first ? (second ?? 0) : (first ?? 0)));
    },
  },
  {
    mistake: 'the stickiness for nopreempt is missing',
    fixture: 'pairs/nopreempt',
    mutate: (plan) => setGroupStickiness(plan, '0'),
  },
  {
    mistake: 'a group has stickiness although it should fail back',
    fixture: 'pairs/active-passive',
    mutate: (plan) => setGroupStickiness(plan, '10000'),
  },
  {
    mistake: 'a resource has no -INFINITY rule',
    fixture: 'pairs/active-passive',
    mutate: (plan) => removeConstraints(plan, isBanRule),
  },
  {
    mistake: 'the scores lack the offset that keeps them positive',
    fixture: 'tracking/below-zero',
    mutate: (plan) => changeLocationScores(plan, (score) => score % 1000),
  },
  {
    mistake: 'a node without the instance is allowed to run its group',
    fixture: 'nodes/node-outside',
    mutate: (plan) => removeConstraints(plan, ({ kind }) => kind === 'avoids'),
  },
  {
    mistake: 'a weight applies when the check succeeds instead of when it fails',
    fixture: 'start/haproxy-pair',
    mutate: (plan) => ({
      ...plan,
      constraints: plan.constraints.map((constraint) =>
        constraint.kind === 'rule' && isWeightRule(constraint) ? { ...constraint, value: '0' } : constraint,
      ),
    }),
  },
];

describe('verify finds an unannounced difference in a deliberately wrong plan, in which', () => {
  it.each(mutations.map((mutation) => [mutation.mistake, mutation] as const))(
    '%s',
    async (_mistake, { fixture, mutate }) => {
      const [, subject] = fixtures.find(([name]) => name === fixture) ?? [];
      if (!subject) throw new Error(`no plan of ${fixture}`);
      const report = await verifyWithModel(subject, sampleScenarios(subject, 60), mutate(subject.plan));
      expect(report.agrees).toBe(false);
    },
  );
});
