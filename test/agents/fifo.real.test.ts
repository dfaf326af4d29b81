import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { AgentSandbox, getAgentPath, ocfStatuses } from './agent-sandbox.ts';
import { isAlive } from './watching-process.ts';

const { notInstalled, notConfigured, notRunning } = ocfStatuses;

let sandbox: AgentSandbox;
let fifo = '';
beforeEach(() => {
  sandbox = new AgentSandbox('fifo', { owner: 'root', script_user: 'root' });
  fifo = join(sandbox.folder, 'fifo');
});
afterEach(() => {
  runFifoAgent('stop');
  sandbox.close();
});

const runFifoAgent = (action: string, parameters = {}) =>
  sandbox.runAction(action, { path: fifo, ...parameters });

function writeFifoReaderScript(): string {
  const { record } = sandbox;
  return sandbox.writeExecutable(
    'reader',
    `#!/bin/sh\ntrap 'echo TERM >>${record}; exit' TERM\n` +
      `{ printf '%s|' "$(id -un)" "$PWD" "$(umask)" "$@"; echo; } >>${record}\n` +
      `for last; do :; done\nwhile IFS= read -r line; do printf '%s\\n' "$line" >>${record}; done <"$last"\necho END >>${record}\n`,
  );
}

describe('the agent ocf:kp2pcm:fifo', () => {
  it('creates the FIFO, keeps written lines until a reader opens it, and removes it at its stop', () => {
    expect(runFifoAgent('monitor').status).toBe(notRunning);
    expect(runFifoAgent('start').status).toBe(0);
    expect(runFifoAgent('start').status).toBe(0);
    expect(runFifoAgent('monitor').status).toBe(0);
    expect(statSync(fifo).isFIFO()).toBe(true);
    expect(statSync(fifo).mode & 0o777).toBe(0o600);
    for (const line of ['one', 'two']) appendFileSync(fifo, `${line}\n`);
    const lines = `exec 3<${fifo}; read -r a <&3; read -r b <&3; echo "$a $b"`;
    expect(execFileSync('/bin/sh', ['-c', lines], { encoding: 'utf8', timeout: 30_000 })).toBe('one two\n');
    expect(runFifoAgent('stop').status).toBe(0);
    expect(existsSync(fifo)).toBe(false);
    expect(runFifoAgent('monitor').status).toBe(notRunning);
    expect(runFifoAgent('stop').status).toBe(0);
  });

  it('starts the reader script once, with the path of the FIFO as last argument, and stops it with SIGTERM', () => {
    const script = joinAsShellWords([
      writeFifoReaderScript(),
      ...hostileTexts.filter((text) => !text.includes('\n')),
      '',
    ]);
    runFifoAgent('start', { script });
    runFifoAgent('start', { script });
    appendFileSync(fifo, 'INSTANCE "VI_1" MASTER 150\n');
    const [invocation, line] = sandbox.waitForFirstLines(2);
    const words = hostileTexts.filter((text) => !text.includes('\n'));
    expect(invocation).toBe(['root', '/', '0177', ...words, '', fifo, ''].join('|'));
    expect(line).toBe('INSTANCE "VI_1" MASTER 150');
    runFifoAgent('stop');
    expect(sandbox.waitForRecordedLines(3).slice(2)).toEqual(['TERM']);
  });

  it('keeps running after the reader script has exited, as Keepalived does', async () => {
    const script = sandbox.writeExecutable('failing', `#!/bin/sh\necho $$ >>${sandbox.record}\nexit 1\n`);
    runFifoAgent('start', { script });
    const [pid = ''] = sandbox.waitForFirstLines(1);
    await expect.poll(() => isAlive(pid)).toBe(false);
    expect(runFifoAgent('monitor').status).toBe(0);
    expect(existsSync(fifo)).toBe(true);
  });

  it('kills a reader that ignores SIGTERM', async () => {
    const path = sandbox.writeExecutable(
      'deaf',
      `#!/bin/bash\ntrap '' TERM\necho $$ >>${sandbox.record}\nwhile :; do sleep 0.1; done\n`,
    );
    runFifoAgent('start', { script: path });
    const [pid = ''] = sandbox.waitForFirstLines(1);
    expect(runFifoAgent('stop').status).toBe(0);
    await expect.poll(() => isAlive(pid)).toBe(false);
  });

  it('does not remove a FIFO that it did not create, or a regular file at the same path', () => {
    execFileSync('mkfifo', [fifo]);
    runFifoAgent('start');
    runFifoAgent('stop');
    expect(statSync(fifo).isFIFO()).toBe(true);
    rmSync(fifo);
    writeFileSync(fifo, 'a file');
    expect(runFifoAgent('start').status).toBe(1);
    runFifoAgent('stop');
    expect(readFileSync(fifo, 'utf8')).toBe('a file');
  });

  it.skipIf(!requireRoot('users change'))(
    'gives the FIFO its configured owner, and runs the reader script as its configured user',
    () => {
      runFifoAgent('start', {
        owner: 'nobody daemon',
        script: writeFifoReaderScript(),
        script_user: 'daemon',
      });
      const { uid, gid } = statSync(fifo);
      expect([uid, gid]).toEqual([65534, 1]);
      expect(sandbox.waitForFirstLines(1)[0]).toMatch(/^daemon\|/);
    },
  );

  it.each([
    ['no path', { path: '' }, notConfigured],
    ['a relative path', { path: 'fifo' }, notConfigured],
    ['a script with an unclosed quote', { script: "'" }, notConfigured],
    ['an unknown user', { owner: 'no-such-user' }, notInstalled],
    ['valid parameters', {}, 0],
  ])('returns the right exit code from validate-all for %s', (_, parameters, expected) => {
    const { status, log } = runFifoAgent('validate-all', parameters);
    expect(status).toBe(expected);
    expect(log === '').toBe(expected === 0);
  });

  it.skipIf(!requireTool('ocf-tester') || !requireRoot('ocf-tester writes to /run'))(
    'passes ocf-tester',
    () => {
      const output = execFileSync(
        'ocf-tester',
        ['-n', 'kp2pcm_test', '-o', `path=${fifo}`, '-o', 'script=/bin/true', getAgentPath('fifo')],
        { encoding: 'utf8', stdio: 'pipe' },
      );
      expect(output).toMatch(/passed all tests/);
    },
  );
});
