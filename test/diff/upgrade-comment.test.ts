import { expect, it } from 'vitest';
import { type Compared, compareBundles } from '../../src/diff/compare-output-directories.ts';
import { describeLostFailovers } from '../../src/diff/lost-failovers.ts';
import { renderMarkdown } from '../../src/diff/render.ts';
import { renderRecursiveDiffAsMarkdown } from '../../src/diff/render-trees.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { thisBuild } from '../../src/emit/build-identity.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { type InstanceOptions, renderVrrpPair } from '../vrrp-instance.ts';

const planPair = (instance: InstanceOptions, options: TranslateOptions = {}) =>
  planNodes(renderVrrpPair(instance), options).plan;

/** Returns today's files, and imitations of those of two earlier releases. */
function writeReleases(instance: InstanceOptions) {
  const plan = planPair(instance);
  const now = { plan, artefacts: emitArtefacts(plan), build: thisBuild };
  const imitate = (version: string, code: RegExp, replacement: string): Compared => ({
    plan,
    build: { version, scriptCode: '0' },
    artefacts: now.artefacts.map((file) => ({ ...file, text: file.text.replace(code, replacement) })),
  });
  return {
    now,
    v8: imitate('0.8.0', /^print_own_address_program/m, 'other'),
    v9: imitate('0.9.0', /^END_OF_PROGRAM$/gm, 'true\n$&'),
  };
}

const pair = writeReleases({});
const plain: Compared = { ...pair.v8, plan: { ...pair.now.plan, plain: true } };
const describeUpgrade = (before: Compared, after: Compared): string => {
  const { code = [], stepsAfterMerge = [] } = compareBundles(before, after);
  return [...code, ...stepsAfterMerge].join(' ');
};

it('an upgrade with the same plan names the root service, and needs migrate.sh', () => {
  const { now, v8, v9 } = writeReleases({ addresses: ['2001:db8::1/64'] });
  expect(compareBundles(v8, now).changes).toEqual([]);
  expect(describeUpgrade(v8, now)).toMatch(/adds kp2pcm-own-address.*To apply.*leaves kp2pcm-own-address/);
  expect(describeUpgrade(v9, now)).toMatch(/replaces the program of kp2pcm-own-address.*To apply.*may leave/);
});

it('the upgrade of a plain directory does not promise that its rollback.sh still works', () => {
  const text = describeUpgrade(plain, pair.now);
  expect(text).toMatch(/adds kp2pcm-own-address.*To apply.*plain rollback\.sh refuses/);
  expect(text).not.toMatch(/still works|Undoing/);
});

it('the comment on 72 upgrades has each cluster, and says their common lines once', () => {
  const [usual, other] = [compareBundles(pair.v8, pair.now), compareBundles(plain, pair.now)];
  const clusters = Array.from({ length: 72 }, (_, index) => ({
    ...(index < 70 ? usual : other),
    ...(index === 69 && { lostFailovers: ['It stays.'] }),
    commands: Array.from({ length: 50 }, () => '+ pcs resource create'),
    directory: `c${index}`,
    kind: 'changed' as const,
  }));
  const comment = renderRecursiveDiffAsMarkdown({ clusters, unchanged: [] }, {});
  const texts = ['#### Cluster ', 'Another version', 'KP303', 'After the merge'];
  expect(texts.map((text) => comment.split(text).length - 1)).toEqual([72, 1, 1, 2]);
  expect(comment).toMatch(/^<!-- kp2pcm -->\n\*\*This change removes a failover.*\n\n- c69: It stays/);
  expect(comment).toMatch(/except c70, c71\n[^#]*still works[^#]*#### For c70, c71\n[^#]*refuses to work/);
});

it('a removed check or failback is a loss, but a renamed or replaced check is not', () => {
  const track = (name: string) => ({
    before: `vrrp_script ${name} {\nscript "pidof haproxy"\n}\n`,
    lines: `track_script {\n${name}\n}`,
  });
  const old = planPair(track('one'));
  expect(describeLostFailovers(old, planPair({ lines: ['state BACKUP', 'nopreempt'] }))).toEqual([
    'If check-one fails on lb1, VI_1 stays there. Before the change, it moved to lb2.',
    'If lb1 recovers, VI_1 no longer moves back to it.',
  ]);
  expect(describeLostFailovers(old, planPair(track('other')))).toEqual([]);
  const companion = parseCompanion('services: {web: {agent: "systemd:haproxy", follows: VI_1}}');
  const byProcess = {
    before: 'vrrp_track_process one {\nprocess haproxy\n}\n',
    lines: 'track_process {\none weight 0\n}',
  };
  for (const instance of [track('one'), byProcess])
    expect(describeLostFailovers(planPair(instance), planPair(instance, { companion }))).toEqual([]);
});

it('an upgrade names a changed agent once', () => {
  const { now, v9 } = writeReleases({ lines: 'notify_master /opt/run.sh' });
  const files = now.plan.files.map((file) => ({ ...file, content: `${file.content}true\n` }));
  const comment = renderMarkdown(compareBundles({ ...v9, plan: { ...now.plan, files } }, now));
  expect(comment).toMatch(/The code of the agents? .*notify.* has changed/);
  expect(comment).not.toContain('Also changed');
});
