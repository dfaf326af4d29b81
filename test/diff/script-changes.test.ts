import { expect, test } from 'vitest';
import { type Compared, compareBundles } from '../../src/diff/compare-output-directories.ts';
import { renderMarkdown, renderText } from '../../src/diff/render.ts';
import type { BuildIdentity } from '../../src/emit/build-identity.ts';
import { computeSha256 } from '../../src/emit/scripts/scripts.ts';
import { buildExampleKeepalivedConf } from '../example-clusters.ts';
import { planNodes } from '../memory-tree.ts';

interface OutputSettings {
  readonly priority?: number;
  readonly code?: string;
  readonly agent?: string;
  readonly build?: BuildIdentity;
}

/** Builds an in-memory output directory for a comparison. Its rollback.sh has the layout that kp2pcm 0.2.0 wrote. */
function buildFakeOutputDirectory({
  priority = 150,
  code = 'true',
  agent = 'true',
  build = { version: '0.2.0' },
}: OutputSettings): Compared {
  const texts = {
    lb1: buildExampleKeepalivedConf({ priority }),
    lb2: buildExampleKeepalivedConf({ priority: 100 }),
  };
  const { plan } = planNodes(texts, { clusterName: 'web' });
  const text = `#!/bin/bash
plan() { pcs constraint location VI_0 prefers lb1=${priority}; }
# Below this line nothing depends on the plan. These parts are unchanged if this prints ${computeSha256(code)}:
# kp2pcm ${build.version}:
#   run, rollback
# ---------
${code}
`;
  const files = [{ path: '/usr/lib/ocf/resource.d/kp2pcm/track', mode: '755', content: agent, why: '' }];
  const artefacts = [
    { name: 'rollback.sh', text },
    { name: 'plan.json', text: agent },
  ];
  return { plan: { ...plan, files }, artefacts, build };
}

const compareFakeOutputDirectories = (before: OutputSettings, after: OutputSettings) =>
  compareBundles(buildFakeOutputDirectory(before), buildFakeOutputDirectory(after));
const scriptCode = 'Script code has changed in rollback.sh.';

test('changed script code is reported as such, even if both builds have the same version number', () => {
  const text = renderText(compareFakeOutputDirectories({}, { code: 'ipvsadm -C' }));
  expect(text).toContain(`${scriptCode}\nThe plan stays the same.\n`);
  expect(text).not.toContain('Only comments');
});

test.each<[string, OutputSettings, string[] | undefined]>([
  ['no changed code if only a priority has changed', { priority: 160 }, undefined],
  [
    'changed script code even if a priority has changed too',
    { priority: 160, code: 'ipvsadm -C' },
    [scriptCode],
  ],
  ['no changed code if only a script comment is new', { code: '# Why.\ntrue' }, undefined],
  ['the changed code of a resource agent', { agent: 'false' }, ['The code of the agent track has changed.']],
  [
    'that another kp2pcm release wrote the new files',
    { build: { version: '0.3.0', scriptCode: 'abc' } },
    ['Another version of kp2pcm wrote the new files: 0.3.0 (script code abc) instead of 0.2.0.'],
  ],
])('the diff reports %s', (_what, after, sentences) => {
  expect(compareFakeOutputDirectories({}, after).code).toEqual(sentences);
});

test('the heading of the Markdown diff names the cluster and its nodes', () => {
  expect(renderMarkdown(compareFakeOutputDirectories({}, { priority: 155 }))).toMatch(
    /^### .* of the cluster web \(lb1, lb2\)\n/,
  );
});

test.each([
  ['@octocat is new.', '`@octocat` is new.'],
  ['mail -s @org/team, _@all and `@x`.', 'mail -s `@org/team`, \\_`@all` and \\``@x`\\`.'],
  ['root@example.com gets mail.', 'root@example.com gets mail.'],
])('the Markdown diff does not trigger a GitHub @mention for: %s', (sentence, shown) => {
  const markdown = renderMarkdown({
    ...compareFakeOutputDirectories({}, { priority: 160 }),
    summary: [sentence],
  });
  expect(markdown).toContain(`\n- ${shown}\n`);
});
