import { describe, expect, it } from 'vitest';
import { compareBundles } from '../../src/diff/compare-output-directories.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const check = {
  before: 'vrrp_script web {\nscript "/opt/check"\nweight -1\n}',
  lines: 'track_script {\nweb\n}',
};
const texts = renderVrrpPair(check);
const { plan } = planNodes(texts, { agents: 'standard' });

/** Returns a copy of the plan with different messages and comments, as an older kp2pcm might have written it. */
function rewordPlan(original: Plan): Plan {
  return {
    ...original,
    fates: original.fates.map((outcome) => ({ ...outcome, reason: `Once: ${outcome.reason}` })),
    faults: (original.faults ?? []).map((fault) => ({ ...fault, summary: `once: ${fault.summary}` })),
    manualSteps: original.manualSteps.map((step) => ({
      ...step,
      title: 'Old title',
      instruction: 'Old text.',
    })),
    files: original.files.map((file) => ({ ...file, content: `${file.content}# An old comment.\n` })),
  };
}

function compareVersions(before: Plan, after: Plan, earlierVersion = '0.2.0') {
  return compareBundles(
    { plan: before, artefacts: [], build: { version: earlierVersion } },
    { plan: after, artefacts: [], build: { version: '0.3.0' } },
  );
}

describe('in a diff between two versions of kp2pcm,', () => {
  it('reworded messages are not reported as cluster changes, new problems or new approximations', () => {
    for (const list of [plan.faults, plan.manualSteps, plan.files]) expect(list?.length).toBeGreaterThan(0);
    const { changes, faults, losses, code } = compareVersions(rewordPlan(plan), plan);
    expect({ changes, faults, losses }).toEqual({ changes: [], faults: undefined, losses: undefined });
    expect(code).toEqual([expect.stringContaining(`“${plan.manualSteps[0]?.title}”`)]);
  });

  it('reworded messages are also ignored if the line numbers have changed', () => {
    const moved = planNodes({ lb1: `\n\n${texts.lb1}`, lb2: texts.lb2 }, { agents: 'standard' }).plan;
    const { changes, faults } = compareVersions(rewordPlan(plan), moved);
    expect({ changes, faults }).toEqual({ changes: [], faults: undefined });
  });

  it('a new problem, a new manual step and new code in a file are still reported', () => {
    const lb2 = texts.lb2.replace('virtual_router_id 1', 'virtual_router_id 2');
    const split = planNodes({ ...texts, lb2 }, { agents: 'standard' }).plan;
    expect(compareVersions(rewordPlan(plan), split).faults).toContainEqual(
      expect.stringMatching(/^New problem .*virtual_router_ids/),
    );
    const files = plan.files.map((file) => ({ ...file, content: `${file.content}true\n` }));
    const { changes = [] } = compareVersions({ ...rewordPlan(plan), manualSteps: [], files }, plan);
    expect(new Set(changes.map(({ kind, area }) => `${kind} ${area}`))).toEqual(
      new Set(['changed file', 'added manual step']),
    );
  });
});

it('in a diff within one version of kp2pcm, reworded manual steps and problems are reported', () => {
  const { changes, faults } = compareVersions(rewordPlan(plan), plan, '0.3.0');
  expect(changes).toContainEqual(expect.objectContaining({ area: 'manual step' }));
  expect(faults).toHaveLength(2 * (plan.faults?.length ?? 0));
});
