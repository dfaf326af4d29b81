import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireRoot } from '../require-tool.ts';
import {
  folder,
  record,
  runCloneAction,
  runGroupMemberAction,
  runNotifyAgent,
  setAttribute,
  useNotifyAgentSandbox,
  waitForLines,
  writeExecutable,
  writeLoggerScript,
} from './notify-agent-sandbox.ts';

useNotifyAgentSandbox();

describe('the agent ocf:kp2pcm:notify', () => {
  it.each([
    ['the weights of matching rules are added', '150', 'kp_a eq 1 -60 kp_b eq 1 -20 kp_unset eq 1 -5', '90'],
    ['the value of a tracked file is added', '150', 'kp_file score x x', '157'],
    ['no less than 1', '100', 'kp_a eq 1 -254', '1'],
    ['no more than 254', '250', 'kp_file gte 7 200', '254'],
    ['255 ignores weights', '255', 'kp_a eq 1 -60', '255'],
    ['the priority for this node wins', '100 @lb1 150 @lb2 50', '', '150'],
    ['the general priority is the fallback', '100 @lb2 50', '', '100'],
  ])('passes the effective priority to the script: %s', (_, priority, rules, expected) => {
    setAttribute('kp_a', '1');
    setAttribute('kp_b', '0');
    setAttribute('kp_file', '7');
    runCloneAction('start', { name: 'VI_1', priority, rules, user: 'root', notify: writeLoggerScript() });
    expect(waitForLines(1)).toEqual([`INSTANCE VI_1 BACKUP ${expected}`]);
  });

  it('passes the type GROUP and the priority 0 for a sync group', () => {
    runCloneAction('start', {
      type: 'GROUP',
      name: "'a b'",
      priority: '150',
      user: 'root',
      notify: writeLoggerScript(),
    });
    expect(waitForLines(1)).toEqual(['GROUP a b BACKUP 0']);
  });

  it('runs the command for its own node, or else the general command', () => {
    const path = writeLoggerScript();
    const commandWithLb2Override = `${path} everywhere @lb2 ${path} lb2`;
    const commandWithLb1Override = `${path} everywhere @lb1 ${path} lb1 @@lb1 @@@x @lb2 ${path} lb2`;
    runCloneAction('start', { name: 'VI_1', user: 'root', notify_backup: commandWithLb2Override });
    expect(waitForLines(1)).toEqual(['everywhere']);
    runNotifyAgent('start', 'notify-VI_2:0', {
      name: 'VI_2',
      user: 'root',
      notify_backup: commandWithLb1Override,
    });
    expect(waitForLines(2)).toEqual(['everywhere', 'lb1 @lb1 @@x']);
  });

  it.each(['/bin/sh', '/bin/bash'])(
    'passes every argument to the script unchanged when it runs in %s',
    (shell) => {
      const path = writeExecutable(
        'arguments',
        `#!/bin/sh\nprintf '%s\\0' "$PWD" "$(umask)" "$@" >${record}\n`,
      );
      const unusualArguments = [...hostileTexts, '', '\u0001\u001b[0m', 'ends with a line feed\n'].map(
        (word) => word.replace(/^@/, '@@'),
      );
      const parameters = {
        name: joinAsShellWords(['it’s "it"']),
        user: 'root',
        notify: joinAsShellWords([path, ...unusualArguments]),
      };
      runCloneAction('start', parameters, shell);
      waitForLines(1);
      const words = unusualArguments.map((word) => word.replace(/^@@/, '@'));
      expect(readFileSync(record, 'utf8').split('\0').slice(0, -1)).toEqual([
        ...['/', '0177', ...words],
        ...['INSTANCE', 'it’s "it"', 'BACKUP', '100'],
      ]);
      expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
    },
  );

  it.skipIf(!requireRoot('scripts change their user'))(
    'runs each script as its configured user and group, without supplementary groups',
    () => {
      const path = writeExecutable('who', `#!/bin/sh\necho "$1 $(id -un) $(id -gn) $(id -Gn)" >>${record}\n`);
      const scripts = {
        ...{ name: 'VI_1', user: 'nobody', notify_master: `${path} master`, notify_backup: `${path} backup` },
        ...{ notify_master_user: 'nobody daemon', notify: `${path} any`, notify_user: 'daemon' },
      };
      runCloneAction('start', scripts);
      waitForLines(2);
      runGroupMemberAction('start');
      expect(waitForLines(4).toSorted()).toEqual([
        ...['any daemon daemon daemon', 'any daemon daemon daemon'],
        ...['backup nobody nogroup nogroup', 'master nobody daemon daemon'],
      ]);
    },
  );

  it('writes the same lines to FIFOs as Keepalived, in order, and does not block without a reader', () => {
    const [one, two] = [join(folder, 'one'), join(folder, 'two')];
    execFileSync('mkfifo', [one, two]);
    // Start a reader for the first FIFO only. The second FIFO checks that the agent does not block without a reader.
    const reader = `for i in 1 2 3; do IFS= read -r line <&3 && echo "$line" >>${record}; done`;
    const held = spawnSync('/bin/sh', ['-c', `exec 3<>${one}; (${reader}) >/dev/null 2>&1 &`]);
    expect(held.status).toBe(0);
    const parameters = { name: '\'VI "1"\'', priority: '150', fifo: joinAsShellWords([one, two]) };
    runCloneAction('start', parameters);
    runGroupMemberAction('start');
    waitForLines(2);
    runGroupMemberAction('stop');
    expect(waitForLines(3)).toEqual([
      'INSTANCE "VI "1"" BACKUP 150',
      'INSTANCE "VI "1"" MASTER 150',
      'INSTANCE "VI "1"" BACKUP 150',
    ]);
  });

  it('writes each change of the priority to the FIFO once if priority_changes is set', () => {
    const fifo = join(folder, 'fifo');
    execFileSync('mkfifo', [fifo]);
    spawnSync('/bin/sh', ['-c', `exec 3<>${fifo}; cat <&3 >>${record} 2>/dev/null & echo $! >${folder}/cat`]);
    const parameters = {
      name: 'VI_1',
      priority: '150',
      fifo,
      rules: 'kp_a eq 1 -60',
      priority_changes: 'true',
    };
    runCloneAction('start', parameters);
    setAttribute('kp_a', '1');
    for (const _ of [1, 2]) runCloneAction('monitor', parameters);
    runGroupMemberAction('start');
    setAttribute('kp_a', '0');
    for (const _ of [1, 2]) runCloneAction('monitor', parameters);
    waitForLines(4);
    // The reader copies this last line after any further line of the agent.
    appendFileSync(fifo, 'end\n');
    expect(waitForLines(5)).toEqual([
      ...['INSTANCE "VI_1" BACKUP 150', 'INSTANCE "VI_1" BACKUP_PRIORITY 90'],
      ...['INSTANCE "VI_1" MASTER 90', 'INSTANCE "VI_1" MASTER_PRIORITY 150'],
      'end',
    ]);
    process.kill(Number(readFileSync(join(folder, 'cat'), 'utf8')));
  });
});
