import { describe, expect, it } from 'vitest';
import { compareBundles } from '../../src/diff/compare-output-directories.ts';
import { describeLostFailovers } from '../../src/diff/lost-failovers.ts';
import { renderMarkdown, renderText } from '../../src/diff/render.ts';
import { judgePlan } from '../../src/emit/report/gain-and-cost/verdict.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { SimulatedCluster } from '../mapping/crm-transitions.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

interface Cluster {
  readonly isManaged?: boolean;
  readonly lines?: readonly string[];
  readonly priorities?: readonly number[];
}

/** Gives the weight to the check of a managed haproxy, or else to its `needed-by`. */
function translateWithWeight(
  weight: string,
  { isManaged, lines = [], priorities = [100, 90] }: Cluster,
): Plan {
  const before = isManaged ? `vrrp_script haproxy {\nscript "pidof haproxy"\nweight ${weight}\n}\n` : '';
  const all = ['dont_track_primary', ...lines, ...(isManaged ? ['track_script {\nhaproxy\n}'] : [])];
  const texts = priorities.map((priority, index) => [
    `lb${index + 1}`,
    renderVrrpInstance({ priority, before, lines: all }),
  ]);
  const yaml = `services: {haproxy: {agent: "systemd:haproxy", clone: true, needed-by: {VI_1: ${weight}}}}`;
  return planNodes(
    Object.fromEntries(texts),
    isManaged ? { manageServices: true } : { companion: parseCompanion(yaml) },
  ).plan;
}

/** kp2pcm 0.8.0 ran no check of such a service, and raised its colocation above all other scores. */
function planAsEarlierRelease(cluster: Cluster): Plan {
  const plan = translateWithWeight('1', { ...cluster, isManaged: false });
  return { ...plan, colocations: plan.colocations.map((one) => ({ ...one, score: 20_001 })) };
}

/** Asks crm_simulate whether the VIP leaves lb1 when haproxy cannot run there. Of three nodes, lb2 is on standby. */
function movesInPacemaker(plan: Plan): boolean {
  const cluster = new SimulatedCluster(plan, { kp_check_haproxy: '0' });
  if (plan.nodes.length > 2) cluster.setAttributes('lb2', { standby: 'on' });
  return cluster
    .addConstraint('<rsc_location id="ban" rsc="haproxy-clone" node="lb1" score="-INFINITY"/>')
    .setAttributes('lb1', { kp_check_haproxy: '1' })
    .runTransition()
    .summary.some((line) => /^Move vip-\S+ \( lb1 -> /.test(line));
}

const listWarnings = ({ warnings = [] }: Plan) => warnings.filter(({ code }) => /KP390|KP735/.test(code));
const lines = ['state BACKUP', 'nopreempt'];

describe.skipIf(!requireTool('crm_simulate'))('an upgrade that removes a failover', () => {
  it.each<[string, Cluster, string]>([
    ['100', { lines }, 'KP735'],
    ['10', {}, 'KP735'],
    ['20', { priorities: [100, 90, 50] }, 'KP735'],
    ['2', { isManaged: true }, 'KP390'],
    ['-20', { isManaged: true, priorities: [100, 90, 50] }, 'KP735'],
    ['-20', { isManaged: true, lines, priorities: [100] }, 'KP735'],
  ])('says so first with weight %s and %j, and the remedy of %s restores it', (weight, cluster, code) => {
    const [old, plan] = [planAsEarlierRelease(cluster), translateWithWeight(weight, cluster)];
    const warnings = listWarnings(plan);
    expect(warnings).toMatchObject([{ code }]);
    if (code === 'KP735') expect(judgePlan(plan).text).toMatch(/failover/);
    const comparison = compareBundles({ plan: old, artefacts: [] }, { plan, artefacts: [] });
    for (const text of [renderText(comparison), renderMarkdown(comparison)])
      expect(text).toMatch(/^\W*This change removes a failover.*\W+If haproxy fails on lb1.* stays there/);

    const [, advised = ''] = /weight (-?\d+|INFINITY)/.exec(warnings[0]?.help ?? '') ?? [];
    const repaired = translateWithWeight(advised, cluster);
    expect([old, plan, repaired].map(movesInPacemaker)).toEqual([true, false, true]);
    expect([...listWarnings(repaired), ...describeLostFailovers(old, repaired)]).toEqual([]);
  });
});
