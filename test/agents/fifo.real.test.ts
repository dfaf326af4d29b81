import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { AgentStage, agentFile, pause, statuses } from './agent-stage.ts';

const { notInstalled, notConfigured, notRunning } = statuses;

let stage: AgentStage;
let fifo = '';
beforeEach(() => {
  stage = new AgentStage('fifo', { owner: 'root', script_user: 'root' });
  fifo = join(stage.folder, 'fifo');
});
afterEach(() => {
  call('stop');
  stage.close();
});

const call = (action: string, parameters = {}) => stage.call(action, { path: fifo, ...parameters });
const recorded = (lines: number) => stage.recorded(lines);

function reader(): string {
  const { record } = stage;
  return stage.program(
    'reader',
    `#!/bin/sh\ntrap 'echo TERM >>${record}; exit' TERM\n` +
      `{ printf '%s|' "$(id -un)" "$PWD" "$(umask)" "$@"; echo; } >>${record}\n` +
      `for last; do :; done\nwhile IFS= read -r line; do printf '%s\\n' "$line" >>${record}; done <"$last"\necho END >>${record}\n`,
  );
}

describe('the agent ocf:kp2pcm:fifo', () => {
  it('makes the FIFO, keeps what is written until a reader comes, and removes it at the end', () => {
    expect(call('monitor').status).toBe(notRunning);
    expect(call('start').status).toBe(0);
    expect(call('start').status).toBe(0);
    expect(call('monitor').status).toBe(0);
    expect(statSync(fifo).isFIFO()).toBe(true);
    expect(statSync(fifo).mode & 0o777).toBe(0o600);
    for (const line of ['one', 'two']) appendFileSync(fifo, `${line}\n`);
    const lines = `exec 3<${fifo}; read -r a <&3; read -r b <&3; echo "$a $b"`;
    expect(execFileSync('/bin/sh', ['-c', lines], { encoding: 'utf8', timeout: 5000 })).toBe('one two\n');
    expect(call('stop').status).toBe(0);
    expect(existsSync(fifo)).toBe(false);
    expect(call('monitor').status).toBe(notRunning);
    expect(call('stop').status).toBe(0);
  });

  it('starts the reader once, with the path last, and ends it with SIGTERM', () => {
    const script = joinAsShellWords([reader(), ...hostileTexts.filter((text) => !text.includes('\n')), '']);
    call('start', { script });
    call('start', { script });
    appendFileSync(fifo, 'INSTANCE "VI_1" MASTER 150\n');
    const [call1, line, ...rest] = recorded(2);
    const words = hostileTexts.filter((text) => !text.includes('\n'));
    expect(call1).toBe(['root', '/', '0177', ...words, '', fifo, ''].join('|'));
    expect(line).toBe('INSTANCE "VI_1" MASTER 150');
    expect(rest).toEqual([]);
    call('stop');
    expect(recorded(3).at(-1)).toBe('TERM');
  });

  it('continues without a reader that has ended, as Keepalived does', () => {
    call('start', { script: '/bin/false' });
    pause(300);
    expect(call('monitor').status).toBe(0);
    expect(existsSync(fifo)).toBe(true);
  });

  it('kills a reader that ignores SIGTERM', () => {
    const path = stage.program(
      'deaf',
      `#!/bin/bash\ntrap '' TERM\necho $$ >>${stage.record}\nwhile :; do sleep 0.1; done\n`,
    );
    call('start', { script: path });
    const [pid] = recorded(1);
    expect(call('stop').status).toBe(0);
    pause(200);
    expect(
      existsSync(`/proc/${pid}`) && !/State:\s*Z/.test(readFileSync(`/proc/${pid}/status`, 'utf8')),
    ).toBe(false);
  });

  it('leaves a FIFO alone that was there before, and what is none', () => {
    execFileSync('mkfifo', [fifo]);
    call('start');
    call('stop');
    expect(statSync(fifo).isFIFO()).toBe(true);
    rmSync(fifo);
    writeFileSync(fifo, 'a file');
    expect(call('start').status).toBe(1);
    call('stop');
    expect(readFileSync(fifo, 'utf8')).toBe('a file');
  });

  it.skipIf(!requireRoot('users change'))('gives FIFO and reader the users that are asked for', () => {
    call('start', { owner: 'nobody daemon', script: reader(), script_user: 'daemon' });
    const { uid, gid } = statSync(fifo);
    expect([uid, gid]).toEqual([65534, 1]);
    expect(recorded(1)[0]).toMatch(/^daemon\|/);
  });

  it.each([
    ['no path', { path: '' }, notConfigured],
    ['a path that is not from the root', { path: 'fifo' }, notConfigured],
    ['a script with an open quote', { script: "'" }, notConfigured],
    ['a user that is not here', { owner: 'no-such-user' }, notInstalled],
    ['what it takes', {}, 0],
  ])('says of %s with the right code what it thinks of it', (_, parameters, expected) => {
    const { status, log } = call('validate-all', parameters);
    expect(status).toBe(expected);
    expect(log === '').toBe(expected === 0);
  });

  it.skipIf(!requireTool('ocf-tester') || !requireRoot('ocf-tester writes to /run'))(
    'passes ocf-tester',
    () => {
      const output = execFileSync(
        'ocf-tester',
        ['-n', 'kp2pcm_test', '-o', `path=${fifo}`, '-o', 'script=/bin/true', agentFile('fifo')],
        { encoding: 'utf8', stdio: 'pipe' },
      );
      expect(output).toMatch(/passed all tests/);
    },
  );
});
