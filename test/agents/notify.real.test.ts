import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireRoot } from '../require-tool.ts';
import { AgentSandbox, ocfStatuses, sleepSync } from './agent-stage.ts';

const { notConfigured, notRunning } = ocfStatuses;

let sandbox: AgentSandbox;
let folder = '';
let record = '';
const writeExecutable = (name: string, text: string) => sandbox.writeExecutable(name, text);

beforeEach(() => {
  sandbox = new AgentSandbox('notify', { CRM_meta_on_node: 'lb1' });
  ({ folder, record } = sandbox);
  for (const name of ['attributes', 'addresses']) mkdirSync(join(folder, name));
  // This stub of attrd_updater answers queries in the output format of Pacemaker 2.1.5. It reads the value of each node
  // attribute from a file.
  writeExecutable(
    'bin/attrd_updater',
    `#!/bin/sh\n[ -f "${folder}/attributes/$3" ] || exit 105\nprintf 'name="%s" host="lb1" value="%s"\\n' "$3" "$(cat "${folder}/attributes/$3")"\n`,
  );
  writeExecutable(
    'bin/crm_attribute',
    `#!/bin/sh\nif [ -f ${folder}/standby ]; then echo on; else echo off; fi\n`,
  );
  writeExecutable(
    'bin/ip',
    `#!/bin/sh\n# -o address show to ADDRESS\nif [ -f "${folder}/addresses/$5" ]; then echo 2: eth0; fi\n`,
  );
  writeExecutable('bin/logger', `#!/bin/sh\necho "$*" >>${folder}/log\n`);
});

afterEach(() => sandbox.close());

const setAttribute = (name: string, value: string) => writeFileSync(join(folder, 'attributes', name), value);

/**
 * Creates a script that appends its arguments as one line to the test's output file. Returns the path of the script.
 */
function writeLoggerScript(): string {
  return writeExecutable('recorder', `#!/bin/sh\necho "$*" >>${record}\n`);
}

const waitForLines = (lines: number) => sandbox.waitForRecordedLines(lines);

type Parameters = Readonly<Record<string, string>>;

const runNotifyAgent = (action: string, id: string, parameters: Parameters, shell?: string) =>
  sandbox.runAction(action, parameters, shell, id);

/**
 * Returns agent parameters with a notify script for every state. Each script logs its arguments, so that a test can see
 * which scripts ran and in which order.
 */
function createScriptsForAllStates(): Record<string, string> {
  const events = ['master', 'backup', 'fault', 'stop'];
  const path = writeLoggerScript();
  return {
    name: 'VI_1',
    priority: '150',
    user: 'root',
    notify: joinAsShellWords([path, 'any']),
    ...Object.fromEntries(events.map((event) => [`notify_${event}`, joinAsShellWords([path, event])])),
  };
}

const runCloneAction = (action: string, parameters: Parameters, shell?: string) =>
  runNotifyAgent(action, 'notify-VI_1:0', { CRM_meta_interval: '5000', ...parameters }, shell);
const runGroupMemberAction = (action: string) =>
  runNotifyAgent(action, 'master-VI_1', { tell: 'notify-VI_1' });

const getExpectedLinesForState = (state: string) => [state.toLowerCase(), `any INSTANCE VI_1 ${state} 150`];
/**
 * Sorts each pair of output lines. Each state change runs two notify scripts in parallel, so their two lines can appear
 * in either order.
 */
const sortEachPairOfLines = (lines: readonly string[]) =>
  lines.flatMap((_, index) =>
    index % 2 === 0
      ? lines
          .slice(index, index + 2)
          .toSorted()
          .toReversed()
      : [],
  );
const expectStateChanges = (...states: string[]) => {
  const expected = states.flatMap(getExpectedLinesForState);
  expect(sortEachPairOfLines(waitForLines(expected.length))).toEqual(sortEachPairOfLines(expected));
};

describe('the agent ocf:kp2pcm:notify', () => {
  it('runs BACKUP where the clone starts, MASTER where the group comes, BACKUP where it goes', () => {
    const scripts = createScriptsForAllStates();
    expect(runCloneAction('start', scripts).status).toBe(0);
    expectStateChanges('BACKUP');
    expect(runGroupMemberAction('start').status).toBe(0);
    expectStateChanges('BACKUP', 'MASTER');
    expect(runGroupMemberAction('stop').status).toBe(0);
    expectStateChanges('BACKUP', 'MASTER', 'BACKUP');
  });

  it('runs BACKUP, then MASTER, when the group is there before the clone', () => {
    runGroupMemberAction('start');
    expect(waitForLines(0)).toEqual([]);
    runCloneAction('start', createScriptsForAllStates());
    expectStateChanges('BACKUP', 'MASTER');
  });

  it('never runs the scripts of a state twice', () => {
    const scripts = createScriptsForAllStates();
    for (const _ of [1, 2]) runCloneAction('start', scripts);
    for (const _ of [1, 2]) expect(runCloneAction('monitor', scripts).status).toBe(0);
    for (const _ of [1, 2]) runGroupMemberAction('start');
    for (const _ of [1, 2]) expect(runGroupMemberAction('monitor').status).toBe(0);
    waitForLines(4);
    for (const _ of [1, 2]) runGroupMemberAction('stop');
    expectStateChanges('BACKUP', 'MASTER', 'BACKUP');
  });

  it('runs FAULT where a rule forbids the node, with the group there before or not, and BACKUP afterwards', () => {
    const scripts = {
      ...createScriptsForAllStates(),
      rules: 'kp_chk eq 1 -INFINITY kp_link_eth0 lt 1 -INFINITY',
    };
    setAttribute('kp_chk', '0');
    runCloneAction('start', scripts);
    setAttribute('kp_chk', '1');
    runCloneAction('monitor', scripts);
    expectStateChanges('BACKUP', 'FAULT');
    setAttribute('kp_chk', '0');
    runCloneAction('monitor', scripts);
    runGroupMemberAction('start');
    waitForLines(8);
    setAttribute('kp_link_eth0', '0');
    // The link is now down, but this monitor must not report FAULT yet. The node stays MASTER until Pacemaker stops the
    // resource group.
    runCloneAction('monitor', scripts);
    runGroupMemberAction('stop');
    expectStateChanges('BACKUP', 'FAULT', 'BACKUP', 'MASTER', 'FAULT');
  });

  it('runs STOP, and not BACKUP, where the node leaves the cluster, whichever resource stops first', () => {
    const scripts = createScriptsForAllStates();
    for (const order of ['member', 'clone']) {
      rmSync(join(folder, 'attributes', 'shutdown'), { force: true });
      runCloneAction('start', scripts);
      runGroupMemberAction('start');
      waitForLines(4);
      writeFileSync(record, '');
      setAttribute('shutdown', '1795775286');
      if (order === 'member') runGroupMemberAction('stop');
      runCloneAction('stop', scripts);
      if (order === 'clone') runGroupMemberAction('stop');
      expectStateChanges('STOP');
      writeFileSync(record, '');
    }
  });

  it('takes a node on standby for one that leaves', () => {
    const scripts = createScriptsForAllStates();
    runCloneAction('start', scripts);
    writeFileSync(join(folder, 'standby'), '');
    runCloneAction('stop', scripts);
    expectStateChanges('BACKUP', 'STOP');
  });

  it('runs nothing when the clone is stopped and started on a node that stays', () => {
    const scripts = createScriptsForAllStates();
    runCloneAction('start', scripts);
    runGroupMemberAction('start');
    runCloneAction('stop', scripts);
    expect(runCloneAction('monitor', scripts).status).toBe(notRunning);
    runCloneAction('start', { ...scripts, notify_fault: '' });
    expectStateChanges('BACKUP', 'MASTER');
  });

  it('continues from the state that Keepalived has left', () => {
    const scripts = createScriptsForAllStates();
    expect(runGroupMemberAction('adopt').status).toBe(0);
    // Simulate Pacemaker's probe, which must find the group member already running after `adopt`. The notify clone may
    // start before or after this probe.
    expect(runGroupMemberAction('monitor').status).toBe(0);
    runCloneAction('start', scripts);
    runGroupMemberAction('start');
    expect(waitForLines(0)).toEqual([]);
    runGroupMemberAction('stop');
    expectStateChanges('BACKUP');
    expect(runNotifyAgent('adopt', 'notify-VI_1', { name: 'VI_1' }).status).toBe(2);
  });

  it('returns at once, whatever the scripts do, and begins those of the next change when they have ended', () => {
    const scripts = createScriptsForAllStates();
    const waiting = `until [ -e ${record}.go ]; do sleep 0.05; done; sleep 1`;
    const slow = writeExecutable('slow', `#!/bin/sh\n${waiting}\necho slow >>${record}\n`);
    runCloneAction('start', { ...scripts, notify_backup: slow, notify: '' });
    runGroupMemberAction('start');
    writeFileSync(`${record}.go`, '');
    expect(waitForLines(2)).toEqual(['slow', 'master']);
  });

  it('waits no longer than five seconds for the scripts of the change before', () => {
    const hanging = writeExecutable('hanging', `#!/bin/sh\necho hanging >>${record}\nsleep 20\n`);
    runCloneAction('start', { ...createScriptsForAllStates(), notify_backup: hanging, notify: '' });
    const startTime = Date.now();
    runGroupMemberAction('start');
    expect(waitForLines(2)).toEqual(['hanging', 'master']);
    expect(Date.now() - startTime).toBeGreaterThan(4000);
  });

  it('does not fail when a script fails, is missing, or has a user that is not there', () => {
    const scripts = {
      ...createScriptsForAllStates(),
      notify_backup: '/bin/false',
      notify_master: join(folder, 'missing'),
    };
    expect(runCloneAction('start', { ...scripts, notify_user: 'no-such-user' }).status).toBe(0);
    expect(runGroupMemberAction('start').status).toBe(0);
    expect(waitForLines(0)).toEqual([]);
    const log = () => (existsSync(join(folder, 'log')) ? readFileSync(join(folder, 'log'), 'utf8') : '');
    for (const expectedMessage of [
      /notify was not run, because this node has no such user or group: no-such-user/,
      /the script is missing or not executable: .*missing/,
    ]) {
      for (let tries = 0; tries < 100 && !expectedMessage.test(log()); tries++) sleepSync(100);
      expect(log()).toMatch(expectedMessage);
    }
  });

  it('begins the scripts of BACKUP when the addresses are gone', () => {
    const scripts = { ...createScriptsForAllStates(), addresses: '192.0.2.10 2001:db8::10' };
    runCloneAction('start', scripts);
    waitForLines(2);
    for (const address of ['192.0.2.10', '2001:db8::10'])
      writeFileSync(join(folder, 'addresses', address), '');
    runGroupMemberAction('start');
    waitForLines(4);
    runGroupMemberAction('stop');
    rmSync(join(folder, 'addresses', '192.0.2.10'));
    sleepSync(700);
    expectStateChanges('BACKUP', 'MASTER');
    rmSync(join(folder, 'addresses', '2001:db8::10'));
    expectStateChanges('BACKUP', 'MASTER', 'BACKUP');
  });

  it.each([
    ['weights that count now', '150', 'kp_a eq 1 -60 kp_b eq 1 -20 kp_unset eq 1 -5', '90'],
    ['a file whose value is the score', '150', 'kp_file score x x', '157'],
    ['no less than 1', '100', 'kp_a eq 1 -254', '1'],
    ['no more than 254', '250', 'kp_file gte 7 200', '254'],
    ['255 whatever the weights', '255', 'kp_a eq 1 -60', '255'],
    ['that of this node', '100 @lb1 150 @lb2 50', '', '150'],
    ['the general one where the node has none', '100 @lb2 50', '', '100'],
  ])('tells the priority: %s', (_, priority, rules, expected) => {
    setAttribute('kp_a', '1');
    setAttribute('kp_b', '0');
    setAttribute('kp_file', '7');
    runCloneAction('start', { name: 'VI_1', priority, rules, user: 'root', notify: writeLoggerScript() });
    expect(waitForLines(1)).toEqual([`INSTANCE VI_1 BACKUP ${expected}`]);
  });

  it('tells of a sync group, which has no priority', () => {
    runCloneAction('start', {
      type: 'GROUP',
      name: "'a b'",
      priority: '150',
      user: 'root',
      notify: writeLoggerScript(),
    });
    expect(waitForLines(1)).toEqual(['GROUP a b BACKUP 0']);
  });

  it('runs what is meant for the node', () => {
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
    'hands every argument over unchanged, without a shell between: %s',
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
    'runs each script as its user, with the group only',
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

  it('writes into FIFOs the lines that Keepalived writes, in order, and does not wait for a reader', () => {
    const [one, two] = [join(folder, 'one'), join(folder, 'two')];
    execFileSync('mkfifo', [one, two]);
    // Start a reader for the first FIFO only. The second FIFO checks that the agent does not block without a reader.
    const reader = `exec 3<>${one}; for i in 1 2 3; do IFS= read -r line <&3 && echo "$line" >>${record}; done`;
    const held = spawnSync('/bin/sh', ['-c', `(${reader}) >/dev/null 2>&1 & sleep 0.3`]);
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

  it('tells readers of a FIFO of weights that change, if they are to hear of it', () => {
    const fifo = join(folder, 'fifo');
    execFileSync('mkfifo', [fifo]);
    spawnSync('/bin/sh', [
      '-c',
      `(exec 3<>${fifo}; cat <&3 >>${record}) >/dev/null 2>&1 & echo $! >${folder}/cat`,
    ]);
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
    expect(waitForLines(4)).toEqual([
      ...['INSTANCE "VI_1" BACKUP 150', 'INSTANCE "VI_1" BACKUP_PRIORITY 90'],
      ...['INSTANCE "VI_1" MASTER 90', 'INSTANCE "VI_1" MASTER_PRIORITY 150'],
    ]);
    process.kill(Number(readFileSync(join(folder, 'cat'), 'utf8')));
  });

  it.each([
    ['no name', { name: '' }, notConfigured],
    ['another type', { type: 'SERVER' }, notConfigured],
    ['a script with an open quote', { notify_master: "/bin/true 'x" }, notConfigured],
    ['rules with an open quote', { rules: '"' }, notConfigured],
    ['a clone that is no id', { tell: '../etc' }, notConfigured],
    ['nothing but the clone', { name: '', tell: 'notify-VI_1' }, 0],
    ['what it takes', {}, 0],
  ])('says of %s with the right code what it thinks of it', (_, parameters, expected) => {
    const { status, log } = runNotifyAgent('validate-all', 'notify-VI_1', { name: 'VI_1', ...parameters });
    expect(status).toBe(expected);
    expect(log === '').toBe(expected === 0);
  });

  it('can be stopped before it has been started, and when its parameters have been broken meanwhile', () => {
    expect(runGroupMemberAction('stop').status).toBe(0);
    expect(runCloneAction('stop', {}).status).toBe(0);
    runCloneAction('start', createScriptsForAllStates());
    expect(runCloneAction('stop', { name: "'", notify: "'" }).status).toBe(0);
    expect(runNotifyAgent('stop', 'master-VI_1', { tell: '../../../etc' }).status).toBe(0);
  });
});
