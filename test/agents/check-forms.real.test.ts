// KP2PCM_RELEASE=CHECKOUT tests the translation and the agents of another built release.
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyShellFunctions } from '../../src/emit/targets/copied-functions.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { quoteText } from '../../src/shell/quote-text.ts';
import { planNodes } from '../memory-tree.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { checkForms } from './check-forms.ts';

const forms = checkForms.map((form, index) => ({
  ...form,
  id: `${index + 10}`,
  title: JSON.stringify(form),
}));
const formsByState = { alive: forms, dead: forms.filter(({ always }) => always === undefined) };
let folder = '';

const fillIn = (text: string, id: string) =>
  text.replaceAll('FILE', 'DIR/check').replaceAll('DIR', join(folder, id)).replaceAll('APP', `app${id}x`);

function write(path: string, text: string, mode = 0o644): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true, mode: 0o755 });
  writeFileSync(join(folder, path), text, { mode });
}

/** Each check has the name of its service, and runs only once. The tracked file makes the plan install `track`. */
function renderConfiguration(selected: typeof forms): string {
  return [
    'global_defs {\nscript_user root\nenable_script_security\n}',
    `vrrp_track_file drain {\nfile ${folder}/drain\n}`,
    ...selected.map(({ id, command = 'FILE', user = 'root', timeoutS = 120 }) =>
      fillIn(
        `vrrp_script APP {\nscript "${command}"\nuser ${user}\ninterval 900\ntimeout ${timeoutS}\n}`,
        id,
      ),
    ),
    renderVrrpInstance({
      lines: ['track_file {', 'drain', '}', 'track_script {', ...selected.map(({ id }) => `app${id}x`), '}'],
    }),
  ].join('\n');
}

function translate(): Plan {
  const release = process.env['KP2PCM_RELEASE'];
  if (!release) return planNodes({ lb1: renderConfiguration(forms) }).plan;
  const words = [join(release, 'dist/kp2pcm.cjs'), '--emit', 'plan', join(folder, 'alive.conf')];
  return JSON.parse(spawnSync(process.execPath, words, { encoding: 'utf8', maxBuffer: 1e8 }).stdout);
}

function writeFiles(): void {
  for (const [state, selected] of Object.entries(formsByState)) {
    write(`${state}.conf`, renderConfiguration(selected));
    write(`${state}.forms`, selected.map(({ id }) => id).join(' '));
  }
  const plan = translate();
  for (const { path, content } of plan.files) write(`bin/${basename(path)}`, content, 0o755);
  write('bin/attrd_updater', '#!/bin/sh\necho "$4" >"$HA_RSCTMP/sent"\n', 0o755);
  write('bin/logger', '#!/bin/sh\n', 0o755);
  write('preflight.sh', copyShellFunctions(['node_check_script_security', 'node_run_script_once']));
  for (const { id, script = '', setup = '', timeoutS } of forms) {
    const resource = getResourceLookupTables(plan).primitives.find((one) => one.id === `check-app${id}x`);
    const variables = Object.entries(resource?.attributes ?? {}).map(
      ([name, value]) => `OCF_RESKEY_${name}=${quoteText(value)}`,
    );
    write(`${id}/parameters`, `export OCF_RESOURCE_INSTANCE=${resource?.id} ${variables.join(' ')}\n`);
    write(`${id}/check`, fillIn(`#!/bin/bash\n${script}\n`, id), 0o755);
    write(`${id}/setup`, fillIn(setup, id));
    if (timeoutS) write(`${id}/slow`, '');
  }
}

const canRun =
  ['keepalived', 'unshare', 'ip', 'curl', 'killall', 'python3'].every(requireTool) &&
  requireRoot('the checks run in their own namespaces');

describe.skipIf(!canRun)('a check gives the same result under Keepalived, both agents and preflight', () => {
  let results: string[];

  beforeAll(() => {
    // enable_script_security accepts /tmp, but not every directory that TMPDIR may name.
    folder = mkdtempSync('/tmp/kp2pcm-forms-');
    chmodSync(folder, 0o755);
    writeFiles();
    const namespaces = ['--pid', '--net', '--mount-proc', '--kill-child'];
    results = execFileSync(
      'unshare',
      [...namespaces, 'bash', fileURLToPath(new URL('check-forms.sh', import.meta.url))],
      {
        cwd: folder,
        env: { PATH: process.env['PATH'] },
        encoding: 'utf8',
        stdio: 'pipe',
        timeout: 850_000,
        killSignal: 'SIGKILL',
      },
    ).split('\n');
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it.each(forms.map((form) => [form.title, form] as const))('%s', (_, { id, always }) => {
    const states = always === undefined ? [`alive ${id} 0`, `dead ${id} 1`] : [`alive ${id} ${always}`];
    expect(results.filter((line) => line.includes(` ${id} `))).toEqual(
      states.flatMap((state) =>
        ['keepalived', 'track-script', 'preflight'].map((runner) => `${runner} ${state}`),
      ),
    );
  });
});
