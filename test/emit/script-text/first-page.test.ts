import { expect, it } from 'vitest';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';

const emitMigrateScript = (plan: Plan) => renderMigrationScripts(plan, ['migrate.sh'])[0]?.text ?? '';

/** Returns the header comment of the migrate.sh that is generated for the plan. */
const getScriptHeaderComment = (plan: Plan) => emitMigrateScript(plan).split('\n\n')[0] ?? '';

const simple = planNodes(renderVrrpPair(), { agents: 'standard' }).plan;

it('the header of migrate.sh lists the steps in the order in which the script runs them', () => {
  const listed = getScriptHeaderComment(simple).match(/(?<=^# \d\. )[a-z]+/gm);
  expect(emitMigrateScript(simple)).toContain(`\nall_steps='${listed?.join(' ')}'\n`);
});

it('the header of migrate.sh says whether it installs resource agents', () => {
  expect(getScriptHeaderComment(simple)).not.toContain(' /usr/lib/ocf');
  expect(getScriptHeaderComment(planNodes(renderVrrpPair(), { agents: 'fast' }).plan)).toMatch(
    / \/usr\/lib\/ocf\/resource\.d\/kp2pcm\/vip\s/,
  );
});

it('the header of migrate.sh explains how the location scores relate to the priorities', () => {
  const raised = getFixturePlan('start/haproxy-pair');
  expect(emitMigrateScript(raised)).toContain(' prefers lb1=1150 lb2=1100\n');
  expect(emitMigrateScript(raised).replaceAll('\n# ', ' ')).toContain(
    'plus 1000: 1150 stands for priority 150.',
  );
  expect(emitMigrateScript(simple)).toContain("is Keepalived's priority. ");
});

it('migrate.sh does not refer to files that exist only in an output directory, such as MIGRATION.md', () => {
  expect(emitMigrateScript(simple)).not.toMatch(/MIGRATION\.md|plan\.json|bash backup\.sh/);
  expect(getScriptHeaderComment(simple)).not.toMatch(/check\.sh|backup\.sh/);
});

it('the comment above each resource names its block of keepalived.conf', () => {
  const paragraphs =
    emitMigrateScript(getFixturePlan('start/haproxy-pair'))
      .split('\nplan() {')[1]
      ?.split('\n}')[0]
      ?.split('\n\n') ?? [];
  const findBlock = (id: string) =>
    paragraphs
      .find((text) => text.includes(` create ${id} `))
      ?.replaceAll('\n  # ', ' ')
      .match(/vrrp_\w+ \w+/)?.[0];
  for (const id of ['vip-10.20.0.10', 'interface-eth1', 'link-wait'])
    expect(findBlock(id), id).toBe('vrrp_instance VI_WEB');
  expect(findBlock('check-chk_haproxy')).toBe('vrrp_script chk_haproxy');
});
