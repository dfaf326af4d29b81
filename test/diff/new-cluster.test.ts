import { describe, expect, it } from 'vitest';
import { compareBundles } from '../../src/diff/compare-output-directories.ts';
import { explainHeadline } from '../../src/diff/render.ts';
import { reportUnacceptedRisks } from '../../src/emit/report/gain-and-cost/risk-messages.ts';
import { judgePlan } from '../../src/emit/report/gain-and-cost/verdict.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { renderReportText, renderRunbookText } from '../emit/report/sample-reports.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const { write, kp2pcm } = useTemporaryDirectory();
const pair = renderVrrpPair();
const differentVips = { ...pair, lb2: renderVrrpPair({ addresses: ['192.0.2.9/24'] }).lb2 };
const compare = (plan: Plan, earlier?: Plan): ReturnType<typeof compareBundles> =>
  compareBundles({ ...(earlier && { plan: earlier }), artefacts: [] }, { plan, artefacts: [] });

describe('a service of kp2pcm.yaml', () => {
  async function planService(settings: string): Promise<Plan> {
    write({
      'a.conf': pair.lb1,
      'b.conf': pair.lb2,
      'kp2pcm.yaml': `services: {web: {clone: true, needed-by: [VI_1], ${settings}}}\n`,
    });
    return JSON.parse((await kp2pcm(['--emit', 'plan', 'a.conf', 'b.conf'])).stdout);
  }

  it.each(['is-managed: "false"', 'is-managed: "Off"', 'maintenance: true', 'target-role: Stopped'])(
    'must be checked if it has %s, but passes --fail-on-risk',
    async (meta) => {
      const plan = await planService(`agent: "systemd:web", meta: {${meta}}`);
      expect(judgePlan(plan)).toMatchObject({ level: 'check-first', risks: [{ code: 'KP715' }] });
      expect(reportUnacceptedRisks(plan, [])).toEqual([]);
    },
  );

  it.each(['', ', meta: {is-managed: true, maintenance: false, target-role: Started}'])(
    'is no risk with the further settings %j',
    async (meta) => {
      expect(judgePlan(await planService(`agent: "systemd:web"${meta}`)).risks).toEqual([]);
    },
  );

  it.each([
    ['systemd:web', 'Make sure that web is running'],
    ['systemd:postgresql@15-main', 'Move web to the cluster'],
    ['ocf:heartbeat:apache', 'Move web to the cluster'],
  ])('with the agent %s has the step "%s"', async (agent, step) => {
    const { manualSteps } = await planService(`agent: "${agent}"`);
    expect(manualSteps.map(({ title }) => title)).toContain(step);
  });
});

it('only the first comment has the first step and the costs', () => {
  const { plan } = planNodes(differentVips);
  expect(explainHeadline(compare(plan)).join('\n')).toMatch(
    /^First look at the existing problem \(KP204\).*\nCost: /,
  );
  expect(explainHeadline(compare(plan, plan))).toEqual([]);
});

it('the promise that the VIPs stay up excludes a split brain', () => {
  for (const render of [renderReportText, renderRunbookText]) {
    expect(render(planNodes(differentVips).plan)).toMatch(/The VIPs stay up.*fix KP204 first/);
    expect(render(planNodes(pair).plan)).not.toContain('That holds only');
  }
});

it('a further VIP lengthens the overlap in a partition, which the summary of the change leaves out', () => {
  const planVips = (...addresses: string[]): Plan =>
    planNodes(renderVrrpPair({ addresses }), { quorumDevice: 'arbiter' }).plan;
  const readOverlap = (plan: Plan): number =>
    Number(/without quorum, so the VIPs .* for up to ([\d.]+) s/.exec(renderReportText(plan))?.[1]);
  const [one, two] = [planVips('192.0.2.1/24'), planVips('192.0.2.1/24', '192.0.2.2/24')];
  expect(readOverlap(two)).toBeGreaterThan(readOverlap(one));
  expect(compare(two, one).summary.join()).not.toContain('lose contact');
});
