import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parseArguments } from '../../../src/cli/parse-arguments.ts';
import { readScriptToRun } from '../../../src/cli/run-script/script-to-run.ts';
import { libraryName } from '../../../src/emit/output-files.ts';
import { listFeatures } from '../../../src/emit/scripts/features.ts';
import { computeSha256, renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import { selectInputsCoveringAllFeatures } from '../../cover.ts';
import { getFixturePlan, getFixturePlans } from '../../docs/fixture-plans.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';

const sample = getFixturePlan('start/haproxy-pair');
const render = (plan, names) => renderMigrationScripts(plan, names).map(({ text }) => text);
const [page, library] = render(sample, ['migrate.sh', libraryName]);
const [whole] = render(sample, ['migrate.sh']);

/** Runs bash in a directory with these files. The nodes cannot be reached. */
function runBash(files, ...words) {
  const cwd = mkdtempSync(join(tmpdir(), 'kp2pcm-library-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const env = { ...process.env, KP_SSH: 'false', KP_WORK_DIR: 'work' };
  const { status, stdout, stderr } = spawnSync('bash', words, {
    cwd,
    env,
    encoding: 'utf8',
    maxBuffer: 2 ** 24,
  });
  return { status, stdout, stderr, cwd, read: (name) => readFileSync(join(cwd, name), 'utf8') };
}

const runDry = (files) => runBash(files, 'migrate.sh', '--dry-run');

it('the page does the same with the library beside it as with its parts after it', () => {
  const [beside, alone] = [
    runDry({ 'migrate.sh': page, [libraryName]: library }),
    runDry({ 'migrate.sh': whole }),
  ];
  expect(beside.stdout).toMatch(/== cutover.*This was a dry run/s);
  expect([beside.status, beside.stdout]).toEqual([0, alone.stdout]);
});

it('the page pins the checksum that kp2pcm prints', () => {
  expect(page).toContain(`\nLIBRARY_SHA256=${computeSha256(library)}\n`);
  const { text } = parseArguments(['--library-checksum'], () => false);
  expect(runBash({ [libraryName]: library, sum: text }, '-c', 'sha256sum --check sum').status).toBe(0);
});

it('the library is the same for all plans, and selects the parts that kp2pcm prints after the page', () => {
  const fenced = planNodes(renderVrrpPair(), {
    agents: 'fast',
    quorumDevice: 'qnetd',
    fencing: 'watchdog',
  }).plan;
  const inputs = [...getFixturePlans().values(), fenced].map((plan) => ({
    plan,
    kinds: new Set(listFeatures(plan)),
    length: 1,
  }));
  for (const { plan } of selectInputsCoveringAllFeatures(inputs)) {
    const [ownPage, ownLibrary] = render(plan, ['migrate.sh', libraryName]);
    const { stdout } = runBash({ [libraryName]: library }, libraryName, ...listFeatures(plan));
    expect([ownLibrary === library, ownPage + stdout === render(plan, ['migrate.sh'])[0]]).toEqual([
      true,
      true,
    ]);
  }
});

it('the page writes scripts for the nodes that need no library', () => {
  const keeping = page.replace(/^main\(\) .*/m, 'main() { scratch=.; copy_scripts_to_temp_directory; }');
  const { read } = runBash({ 'migrate.sh': keeping, [libraryName]: library }, 'migrate.sh');
  const copies = ['migrate.sh', 'rollback.sh', 'check.sh'].map((name) =>
    computeSha256(read(`scripts/${name}`)),
  );
  const expected = [keeping + whole.slice(page.length), ...render(sample, ['rollback.sh', 'check.sh'])];
  expect(copies).toEqual(expected.map(computeSha256));
});

it('the page finds its library through a link, and in a directory whose name awk could take for a variable', () => {
  const commands =
    'mkdir a=b; mv *.sh a=b; ln -s a=b/migrate.sh link; bash link --help; bash a=b/migrate.sh --help';
  const { stdout } = runBash({ 'migrate.sh': page, [libraryName]: library }, '-c', commands);
  expect(stdout.match(/^usage: /gm)).toHaveLength(2);
});

it('kp2pcm run carries the library', () => {
  const { cwd } = runBash({ 'migrate.sh': page, [libraryName]: library }, '-c', ':');
  const script = readScriptToRun(['migrate.sh'], { cwd, env: {}, stdin: {}, stdout: {}, stderr: {} });
  expect(script.nodes).toEqual(['lb1', 'lb2']);
  expect(Buffer.from(script.start.files[`script/${libraryName}`], 'latin1').toString() === library).toBe(
    true,
  );
});

it.each(['bash <(cat migrate.sh) --dry-run', 'cat migrate.sh | bash -s -- --dry-run'])(
  'nothing runs with %s',
  (command) => {
    expect(runBash({ 'migrate.sh': whole }, '-c', command)).toMatchObject({
      status: 1,
      stdout: '',
      stderr: expect.stringContaining('The script cannot run from a pipe.'),
    });
  },
);

const addCommand = (text) => text.replace(/^(?:exec awk|set -euo pipefail$)/m, 'echo edited\n$&');

it.each([
  ['the library is missing', { 'migrate.sh': page }],
  ['the library is edited', { 'migrate.sh': page, [libraryName]: addCommand(library) }],
  ['the library is cut off', { 'migrate.sh': page, [libraryName]: library.slice(0, -20) }],
  [
    'the page selects other parts',
    { 'migrate.sh': page.replace('USES=(', '$&watchdog '), [libraryName]: library },
  ],
  ['the single file is edited', { 'migrate.sh': addCommand(whole), [libraryName]: library }],
  ['the single file is cut off', { 'migrate.sh': whole.slice(0, whole.length / 2) }],
])('nothing runs if %s', (_, files) => {
  expect(runDry(files)).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringMatching(/Nothing has been changed\. Copy the whole script or directory again/),
  });
});
