import { cpSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { computeChecksumOfTemplates } from '../../../build/precompile.mjs';
import { thisBuild } from '../../../src/emit/build-identity.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from '../../cli/cli-run.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();
const templates = fileURLToPath(new URL('../../../templates', import.meta.url));

test.each([
  ['scripts/run.sh', true],
  ['agents/parts/ocf-agent.sh', true],
  ['migrate.sh.hbs', true],
  ['new/template.hbs', true],
  ['scripts/.run.sh.swp', false],
  ['agents/parts/__pycache__/watch.pyc', false],
])('a change of templates/%s changes the checksum of the script code: %s', (name, isScriptCode) => {
  cpSync(templates, path('templates'), { recursive: true });
  expect(computeChecksumOfTemplates(path('templates'))).toBe(thisBuild.scriptCode);
  write({ [`templates/${name}`]: '# changed\n' });
  expect(computeChecksumOfTemplates(path('templates')) !== thisBuild.scriptCode).toBe(isScriptCode);
});

test('the checksum of the script code is in migrate.sh on standard output, and in kp2pcm.sha256', async () => {
  write({ 'lb1.conf': buildSampleKeepalivedConf(150) });
  const { version, scriptCode } = thisBuild;
  expect(scriptCode).toMatch(/^[0-9a-f]{12}$/);
  expect((await kp2pcm(['lb1.conf'])).stdout).toContain(`# kp2pcm ${version} (script code ${scriptCode})`);
  await kp2pcm(['-o', 'out', 'lb1.conf']);
  expect(readFileSync(path('out', 'kp2pcm.sha256'), 'utf8').split('\n', 2)).toEqual([
    `# kp2pcm ${version} ["lb1.conf"]`,
    `# script code ${scriptCode}`,
  ]);
});
