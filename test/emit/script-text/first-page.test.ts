import { expect, it } from 'vitest';
import { scriptNames } from '../../../src/emit/output-files.ts';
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

it.each(scriptNames)('the list of parts in %s has each part once, and begins where main() is', (name) => {
  const [{ text = '' } = {}] = renderMigrationScripts(getFixturePlan('start/haproxy-pair'), [name]);
  const [, start, list = ''] = /^# Begin at main\(\) in the part (\w+).*\n([\s\S]*?)^# ---/m.exec(text) ?? [];
  const listed = list
    .replaceAll(/^#.{27}| \(.*\)/gm, '')
    .trim()
    .split(/,?\n|, /);
  // The embedded scripts have parts of their own.
  const code = text.replaceAll(/<<'KP2PCM_END_OF_FILE'\n[\s\S]*?^KP2PCM_END_OF_FILE$/gm, '');
  const parts = code
    .split(/^# === /m)
    .slice(1)
    .map((part) => ({ title: part.split(' =')[0], part }));
  expect(listed.sort()).toEqual(parts.map(({ title }) => title).sort());
  expect(parts.flatMap(({ title, part }) => (part.includes('\nmain() {') ? title : []))).toEqual([start]);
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
