import { expect, it } from 'vitest';
import { emitScripts } from '../../src/emit/scripts.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { type PartName, scriptParts } from '../../templates/scripts/index.ts';
import { planOf } from '../docs/fixture-plans.ts';
import { planNodes } from '../memory-tree.ts';
import { vrrpPair } from '../vrrp-instance.ts';

const linesOf = (text: string) => text.split('\n').length - 1;

/** The page of the plan in a script, and the names of the parts below it. */
function readScript(text: string): { readonly page: string; readonly parts: readonly string[] } {
  const [page = '', list = ''] = text.split(/^# Below this line[\s\S]*?^# kp2pcm .*\n/m);
  const [names = ''] = list.split(/^# -{9}/m);
  return {
    page,
    parts: names
      .replaceAll(/[#\s]+/g, ' ')
      .trim()
      .split(', '),
  };
}

function pageOf(plan: Plan): string {
  return readScript(emitScripts(plan, ['migrate.sh'])[0]?.text ?? '').page;
}

it('what is particular to the plan of the sample pair fits on a page', () => {
  expect(linesOf(pageOf(planOf('start/haproxy-pair')))).toBeLessThanOrEqual(100);
});

it('each further address adds three lines to it at most', () => {
  const linesWith = (count: number) => {
    const addresses = Array.from(
      { length: count },
      (_, index) => `192.0.2.${index + 1}/24 label eth0:a${index}`,
    );
    return linesOf(pageOf(planNodes(vrrpPair({ addresses })).plan));
  };
  expect(linesWith(30) - linesWith(10)).toBeLessThanOrEqual(60);
});

it('the scripts of the sample pair stay small, each shared part counted once', () => {
  const scripts = emitScripts(planOf('start/haproxy-pair')).map(({ text }) => readScript(text));
  const parts = new Set(
    scripts.flatMap((script) => script.parts).filter((name) => !name.startsWith('agent ')),
  );
  const shared = [...parts].reduce((sum, name) => sum + linesOf(scriptParts[name as PartName]), 0);
  expect(parts.size).toBeGreaterThan(15);
  expect(shared + Math.max(...scripts.map(({ page }) => linesOf(page)))).toBeLessThanOrEqual(3853);
});
