import { expect, it } from 'vitest';
import { compareBundles } from '../../src/diff/compare-output-directories.ts';
import { renderMarkdown } from '../../src/diff/render.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

function generatePlanAndFiles(texts: Readonly<Record<string, string>>) {
  const { plan } = planNodes(texts, { agents: 'standard' });
  return { plan, artefacts: emitArtefacts(plan) };
}

it('kp2pcm diff reports a change that causes or fixes a split brain under Keepalived', () => {
  const { lb1, lb2 } = renderVrrpPair();
  const healthy = generatePlanAndFiles({ lb1, lb2 });
  const split = generatePlanAndFiles({ lb1, lb2: lb2.replace('virtual_router_id 1', 'virtual_router_id 2') });
  const comment = renderMarkdown(compareBundles(healthy, split), {});
  expect(comment).toMatch(/New problem in the Keepalived configuration: .*virtual.{1,2}router.{1,2}id/);
  expect(comment).not.toContain('Only comments');
  expect(renderMarkdown(compareBundles(split, healthy), {})).toContain('No longer reported as a problem: ');
});
