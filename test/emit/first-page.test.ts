import { expect, it } from 'vitest';
import { emitScripts } from '../../src/emit/scripts.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { planOf } from '../docs/fixture-plans.ts';
import { planNodes } from '../memory-tree.ts';
import { vrrpPair } from '../vrrp-instance.ts';

const emitMigrate = (plan: Plan) => emitScripts(plan, ['migrate.sh'])[0]?.text ?? '';

/** Returns the header comment of the migrate.sh that is generated for the plan. */
const readHead = (plan: Plan) => emitMigrate(plan).split('\n\n')[0] ?? '';

const simple = planNodes(vrrpPair(), { agents: 'standard' }).plan;

it('the first page lists the steps in the order in which the script runs them', () => {
  const listed = readHead(simple).match(/(?<=^# \d\. )[a-z]+/gm);
  expect(emitMigrate(simple)).toContain(`\nall_steps='${listed?.join(' ')}'\n`);
});

it('the first page says whether agents are installed', () => {
  expect(readHead(simple)).toContain('Installs no agents');
  expect(readHead(planNodes(vrrpPair(), { agents: 'fast' }).plan)).toContain("Installs kp2pcm's agents");
});

it('the first page explains the scores that the plan has', () => {
  const raised = planOf('start/haproxy-pair');
  expect(emitMigrate(raised)).toContain(' prefers lb1=1150 lb2=1100\n');
  expect(readHead(raised).replaceAll('\n# ', ' ')).toContain('plus 1000: 1150 stands for priority 150.');
  expect(readHead(simple)).toContain('is the priority of that node in keepalived.conf. ');
});

it('migrate.sh refers to no file of an output directory that it does not write', () => {
  expect(emitMigrate(simple)).not.toMatch(/MIGRATION\.md|plan\.json|bash backup\.sh/);
  expect(readHead(simple)).not.toMatch(/check\.sh|backup\.sh/);
});
