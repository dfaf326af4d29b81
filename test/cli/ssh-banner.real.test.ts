import { spawnSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { getScriptPart } from '../../templates/scripts/index.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const workplace = useTemporaryDirectory();

/** OpenSSH prints a banner and a timeout at the level INFO, and a refused login at every level but QUIET. */
const mockSsh = `#!/bin/bash
if [[ $* == *LogLevel=QUIET* || " $* " == *' -q '* ]]; then exit 255; fi
if [[ $* != *LogLevel=ERROR* ]]; then echo 'Authorised users only'; fi >&2
if [[ $* != *frozen* ]]; then echo 'root@lb2: Permission denied (publickey).'
elif [[ $* != *LogLevel=ERROR* ]]; then echo 'Timeout, server frozen not responding.'; fi >&2
exit 255
`;

beforeEach(() => {
  workplace.write({ 'bin/ssh': mockSsh });
  chmodSync(workplace.path('bin/ssh'), 0o755);
});

const buildEnvironment = () => ({ PATH: `${workplace.path('bin')}:/usr/bin:/bin` });
const readErrors = (script: string) =>
  spawnSync('bash', ['--norc', '-c', script], { env: buildEnvironment(), encoding: 'utf8' }).stderr;

const parts = `${['run', 'nodes'].map(getScriptPart).join('')}node_functions=\n`;

it.each([
  ['a script', () => readErrors(`${parts}on_node lb2 true`)],
  ['collect', async () => (await workplace.kp2pcm(['collect', 'lb2'], { env: buildEnvironment() })).stderr],
])('%s shows a refused login without the banner of sshd', async (_, logIn) => {
  const errors = await logIn();
  expect(errors).toContain('Permission denied');
  expect(errors).not.toContain('Authorised');
});

it('a script names the node whose connection has timed out', () => {
  expect(readErrors(`${parts}on_node frozen true`)).toContain('frozen');
});
