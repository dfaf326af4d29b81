import { expect, it } from 'vitest';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { planNodes } from '../../memory-tree.ts';
import { trackScript } from '../../obstacles/judged-nodes.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';

const emitMigrateScript = (plan: Plan) => renderMigrationScripts(plan, ['migrate.sh'])[0]?.text ?? '';

/** Returns the header comment of the migrate.sh that is generated for the plan. */
const getScriptHeaderComment = (plan: Plan) => emitMigrateScript(plan).split('\n\n')[0] ?? '';

const simple = planNodes(renderVrrpPair(), { agents: 'standard' }).plan;

const getPage = (plan: Plan) => emitMigrateScript(plan).split('\n# Below this line')[0] ?? '';

it('the page of migrate.sh has the steps in the order in which the script runs them', () => {
  const page = getPage(simple);
  expect(page.match(/(?<=^# )\d(?=\. )/gm)?.join('')).toBe('1234567');
  expect(page).toContain(`run_steps '${page.match(/(?<=^run_)[a-z]+(?=_step\(\))/gm)?.join(' ')}' `);
});

it('the page of migrate.sh has only the agents and the steps that the plan needs', () => {
  const optional = /install_file \/usr\/lib\/ocf\/resource\.d\/kp2pcm\/vip |set_up_quorum_device|with_sbd/g;
  expect(getPage(simple).match(optional)).toBeNull();
  const options = { agents: 'fast', quorumDevice: 'qnetd', fencing: 'watchdog' } as const;
  expect(getPage(planNodes(renderVrrpPair(), options).plan).match(optional)).toHaveLength(3);
});

it('the header of migrate.sh explains how the location scores relate to the priorities', () => {
  const raised = getFixturePlan('start/haproxy-pair');
  expect(emitMigrateScript(raised)).toContain(' prefers lb1=1150 lb2=1100\n');
  expect(emitMigrateScript(raised)).toContain("is Keepalived's priority + 1000. ");
  expect(emitMigrateScript(simple)).toContain("is Keepalived's priority. ");
});

it('the explanation of the scores names the groups that have an addition, if not all have it', () => {
  const second = { id: 2, ...trackScript('/bin/true', -120) };
  const [one, other] = [renderVrrpPair(), renderVrrpPair(second)];
  const script = emitMigrateScript(planNodes({ lb1: one.lb1 + other.lb1, lb2: one.lb2 + other.lb2 }).plan);
  expect(script).toMatch(/VI_1 prefers lb1=150 .*VI_2 prefers lb1=1150 /s);
  expect(script).toContain("is Keepalived's priority, + 1000 for VI_2. ");
});

it('migrate.sh refers to no file of an output directory, except to MIGRATION.md with a way to get it', () => {
  expect(emitMigrateScript(simple).replace(/MIGRATION\.md .* --emit report/, '')).not.toMatch(
    /MIGRATION\.md|plan\.json|bash backup\.sh/,
  );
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
