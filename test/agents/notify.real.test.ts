import { existsSync, linkSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { ocfStatuses, sleepSync } from './agent-sandbox.ts';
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

const { notConfigured, notRunning } = ocfStatuses;

useNotifyAgentSandbox();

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

  it('does not rewrite a saved parameter in place, where a running script could find it empty', () => {
    runCloneAction('start', { name: 'old' });
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    const saved = join(folder, files.find((path) => path.endsWith('parameters/name')) ?? '');
    // The hard link stands for a process that has opened the file.
    const opened = join(folder, 'opened');
    linkSync(saved, opened);
    runCloneAction('start', { name: 'new' });
    expect([opened, saved].map((path) => readFileSync(path, 'utf8'))).toEqual(['old\n', 'new\n']);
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
