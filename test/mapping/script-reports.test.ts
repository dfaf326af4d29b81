import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { renderReportAndRunbook } from '../../src/emit/report/report.ts';
import { runCliOnFixture } from '../fixtures.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { checkBlock, type Files, trackCheck, translateScriptPair } from './script-pair.ts';

it.each<[string, Files, Files | undefined, boolean]>([
  ['the script is given', { 'main.sh': 'logger changed' }, undefined, false],
  ['a script in another language is given', { 'main.sh': '#!/usr/bin/perl\nprint 1;' }, undefined, false],
  ['the script is missing', {}, undefined, true],
  ['the script of one node is missing', { 'main.sh': 'logger changed' }, {}, true],
  ['a script that it calls is missing', { 'main.sh': '/opt/switch-role' }, undefined, true],
  ['a file that it sources is missing', { 'main.sh': '. /etc/default/ha' }, undefined, true],
])('the report asks for the files of notify scripts only if one is missing: %s', (_, files, second, asks) => {
  const lines = ['notify /etc/keepalived/main.sh'];
  const { text } = renderReportAndRunbook(
    translateScriptPair({ lines, files, filesOfSecondNode: second }).plan,
  ).report;
  expect(text).toContain('Look into your notify scripts');
  expect(text.includes('only for script files that you give it')).toBe(asks);
});

it.each(['is_primary', 'role:db', 'db/primary', 'db+'])(
  'the entry that preflight proposes for the check %s declares that check',
  (name) => {
    const pair = {
      lines: [`track_script {\n${name}\n}`],
      blocks: `vrrp_script ${name} {\nscript /opt/role\n}\n`,
      files: {},
    };
    const check = translateScriptPair(pair).plan.resources.find(({ id }) => id.startsWith('check-'));
    // print_role_check_advice takes the name from the ID of the resource in this way.
    const yaml = `checks: { ${check?.id.slice('check-'.length)}: { succeeds-on: one-node } }`;
    expect(translateScriptPair({ ...pair, yaml }).plan.roleChecks).toMatchObject([
      { name, succeedsOn: 'one-node' },
    ]);
  },
);

it('a script that is a loop of symbolic links is reported as that', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-loop-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [index, node] of ['n1', 'n2'].entries()) {
    const directory = join(folder, node, 'etc/keepalived');
    mkdirSync(directory, { recursive: true });
    const instance = renderVrrpInstance({ priority: 150 - 50 * index, lines: [trackCheck] });
    writeFileSync(join(directory, 'keepalived.conf'), checkBlock + instance);
    symlinkSync('main.sh', join(directory, 'main.sh'));
  }
  const fixture = { name: 'loop', folder, arguments: ['n1', 'n2'], exitCode: 0, kept: [] };
  const { stderr } = await runCliOnFixture(fixture, '--emit', 'plan', '--diagnostics', 'json');
  expect(stderr).toMatch(/cannot read \S+, \S+main\.sh: it is a loop of symbolic links/);
});
