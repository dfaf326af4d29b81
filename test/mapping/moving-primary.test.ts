import { describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { listColocationsAndOrders } from '../../src/plan/replication.ts';
import { type FollowingCluster, translateFollowingCluster } from '../verify/following-clusters.ts';

describe('a weight of an instance that follows a primary', () => {
  it.each<[string, FollowingCluster, string[], string[]]>([
    ['moves it if it exceeds the difference of the priorities', { weights: { a: -11, b: -9 } }, ['a'], []],
    [
      'moves it if it decides between the second and third node',
      { weights: { a: -11 }, priorities: [200, 100, 90] },
      ['a'],
      [],
    ],
    ['moves nothing with nopreempt, as in Keepalived', { weights: { a: -30 }, lines: 'nopreempt' }, [], []],
    ['causes a warning if it needs another weight', { weights: { a: -6, b: -6 } }, [], ['a', 'b']],
    ['causes a warning if the user creates the clone', { weights: { a: -30 }, agent: 'none' }, [], ['a']],
  ])('%s', (_name, cluster, moving, lost) => {
    const { plan, diagnostics } = translateFollowingCluster(cluster);
    expect(plan.constraints.flatMap(({ id }) => /-check-(\w+)-moves-primary$/.exec(id)?.[1] ?? [])).toEqual(
      moving,
    );
    expect(diagnostics.flatMap(({ code, summary }) => (code === 'KP615' ? summary : []))).toEqual(
      lost.map((name) => `the weight of ${name} no longer causes a failover of VI_1`),
    );
  });
});

describe('the rule that moves a primary', () => {
  it('is the only one with its suffix, even if a check has that name', () => {
    const { plan } = translateFollowingCluster({ weights: { 'moves-primary': -30 } });
    expect(plan.constraints.filter(({ id }) => id.endsWith('-moves-primary'))).toMatchObject([
      { score: -27_000 },
    ]);
  });

  it('has another condition than the rule of the weight, because pcs refuses a duplicate', () => {
    const { plan } = translateFollowingCluster({ weights: { a: -30 } });
    expect(plan.constraints.filter(({ id }) => id.startsWith('VI_1-check-a'))).toMatchObject([
      { operation: 'eq', value: '1', score: -30 },
      { operation: 'gte', value: '1', score: -27_000 },
    ]);
  });
});

describe('the demotion of a database', () => {
  it('waits for a starting service, and cannot block the stop of the VIPs', () => {
    const { plan } = translateFollowingCluster({
      weights: { pool: 0 },
      service: 'clone: true, needed-by: { VI_1: INFINITY }',
    });
    const { orders } = listColocationsAndOrders(plan);
    expect(orders.filter(({ action }) => action === 'demote')).toMatchObject([
      { second: 'VI_1', strength: 'Optional' },
    ]);
    expect(orders).toContainEqual(expect.objectContaining({ first: 'pool-clone', secondAction: 'demote' }));
  });
});

describe('the report of a database', () => {
  it('has the time without writes, and the same time for a failover as migrate.sh', () => {
    const files = emitArtefacts(translateFollowingCluster({ weights: { a: -30 } }).plan);
    const [report = '', script] = ['MIGRATION.md', 'migrate.sh'].map(
      (name) => files.find((file) => file.name === name)?.text,
    );
    expect(report).toContain('the figures are the time without writes');
    expect(report).toMatch(/ A check with a weight fails[^|]* \| none \| 5\.\d s /m);
    const [, death] = / The active node dies[^|]* \|[^|]*\| up to (\S+ s) /m.exec(report) ?? [];
    expect(script).toContain(` ${death}`);
    expect(report).not.toContain('up on another node after');
  });
});
