import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { AgentSandbox, getAgentPath, ocfStatuses, sleepSync } from './agent-sandbox.ts';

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
const waitForRecordedLines = (lines: number) => sandbox.waitForRecordedLines(lines);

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
  it('makes the FIFO, keeps what is written until a reader comes, and removes it at the end', () => {
    expect(runFifoAgent('monitor').status).toBe(notRunning);
    expect(runFifoAgent('start').status).toBe(0);
    expect(runFifoAgent('start').status).toBe(0);
    expect(runFifoAgent('monitor').status).toBe(0);
    expect(statSync(fifo).isFIFO()).toBe(true);
    expect(statSync(fifo).mode & 0o777).toBe(0o600);
    for (const line of ['one', 'two']) appendFileSync(fifo, `${line}\n`);
    const lines = `exec 3<${fifo}; read -r a <&3; read -r b <&3; echo "$a $b"`;
    expect(execFileSync('/bin/sh', ['-c', lines], { encoding: 'utf8', timeout: 5000 })).toBe('one two\n');
    expect(runFifoAgent('stop').status).toBe(0);
    expect(existsSync(fifo)).toBe(false);
    expect(runFifoAgent('monitor').status).toBe(notRunning);
    expect(runFifoAgent('stop').status).toBe(0);
  });

  it('starts the reader once, with the path last, and ends it with SIGTERM', () => {
    const script = joinAsShellWords([
      writeFifoReaderScript(),
      ...hostileTexts.filter((text) => !text.includes('\n')),
      '',
    ]);
    runFifoAgent('start', { script });
    runFifoAgent('start', { script });
    appendFileSync(fifo, 'INSTANCE "VI_1" MASTER 150\n');
    const [invocation, line, ...rest] = waitForRecordedLines(2);
    const words = hostileTexts.filter((text) => !text.includes('\n'));
    expect(invocation).toBe(['root', '/', '0177', ...words, '', fifo, ''].join('|'));
    expect(line).toBe('INSTANCE "VI_1" MASTER 150');
    expect(rest).toEqual([]);
    runFifoAgent('stop');
    expect(waitForRecordedLines(3).at(-1)).toBe('TERM');
  });

  it('continues without a reader that has ended, as Keepalived does', () => {
    runFifoAgent('start', { script: '/bin/false' });
    sleepSync(300);
    expect(runFifoAgent('monitor').status).toBe(0);
    expect(existsSync(fifo)).toBe(true);
  });

  it('kills a reader that ignores SIGTERM', () => {
    const path = sandbox.writeExecutable(
      'deaf',
      `#!/bin/bash\ntrap '' TERM\necho $$ >>${sandbox.record}\nwhile :; do sleep 0.1; done\n`,
    );
    runFifoAgent('start', { script: path });
    const [pid] = waitForRecordedLines(1);
    expect(runFifoAgent('stop').status).toBe(0);
    sleepSync(200);
    expect(
      existsSync(`/proc/${pid}`) && !/State:\s*Z/.test(readFileSync(`/proc/${pid}/status`, 'utf8')),
    ).toBe(false);
  });

  it('leaves a FIFO alone that was there before, and what is none', () => {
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

  it.skipIf(!requireRoot('users change'))('gives FIFO and reader the users that are asked for', () => {
    runFifoAgent('start', { owner: 'nobody daemon', script: writeFifoReaderScript(), script_user: 'daemon' });
    const { uid, gid } = statSync(fifo);
    expect([uid, gid]).toEqual([65534, 1]);
    expect(waitForRecordedLines(1)[0]).toMatch(/^daemon\|/);
  });

  it.each([
    ['no path', { path: '' }, notConfigured],
    ['a path that is not from the root', { path: 'fifo' }, notConfigured],
    ['a script with an open quote', { script: "'" }, notConfigured],
    ['a user that is not here', { owner: 'no-such-user' }, notInstalled],
    ['what it takes', {}, 0],
  ])('says of %s with the right code what it thinks of it', (_, parameters, expected) => {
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
