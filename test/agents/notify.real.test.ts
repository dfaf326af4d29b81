import { linkSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { ocfStatuses } from './agent-sandbox.ts';
import {
  buildCommandToFindWaitingProcess,
  folder,
  listRunningCommands,
  readRecordedLines,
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
import { readFileOrEmpty } from './watching-process.ts';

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
  it('runs the BACKUP scripts when the clone starts, MASTER when the group starts, and BACKUP when it stops', () => {
    const scripts = createScriptsForAllStates();
    expect(runCloneAction('start', scripts).status).toBe(0);
    expectStateChanges('BACKUP');
    expect(runGroupMemberAction('start').status).toBe(0);
    expectStateChanges('BACKUP', 'MASTER');
    expect(runGroupMemberAction('stop').status).toBe(0);
    expectStateChanges('BACKUP', 'MASTER', 'BACKUP');
  });

  it('runs the BACKUP and then the MASTER scripts if the group starts before the clone', () => {
    runGroupMemberAction('start');
    expect(waitForLines(0)).toEqual([]);
    runCloneAction('start', createScriptsForAllStates());
    expectStateChanges('BACKUP', 'MASTER');
  });

  it('does not repeat the scripts of a state when an action is repeated', () => {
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

  it('runs the FAULT scripts when a location rule bans the node, and BACKUP when the ban ends', () => {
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

  const startOnVlan = () => {
    const setLink = (command: string) =>
      writeExecutable('bin/ip', `#!/bin/sh\n[ "$*" != '-o link show up dev eth0.7' ] || ${command}\n`);
    writeExecutable('bin/cibadmin', `#!/bin/sh\necho '<nvpair name="interface" value="eth0.7"/>'\n`);
    setLink('echo UP,LOWER_UP');
    setAttribute('ethmonitor_eth0_7', '1');
    runCloneAction('start', { ...createScriptsForAllStates(), rules: 'ethmonitor_eth0_7 eq 0 -INFINITY' });
    return setLink;
  };

  it.each([
    ['FAULT', 'has been deleted', 'exit 1'],
    ['FAULT', 'has no carrier', 'echo NO-CARRIER,UP'],
    ['BACKUP', 'still works', 'echo UP,LOWER_UP'],
  ])(
    'enters %s before the next poll of ethmonitor if the link of a leaving group %s',
    (state, _, command) => {
      const setLink = startOnVlan();
      runGroupMemberAction('start');
      waitForLines(4);
      setLink(command);
      runGroupMemberAction('stop');
      expectStateChanges('BACKUP', 'MASTER', state);
    },
  );

  it.each([
    ['a standby node', [], ['BACKUP', 'FAULT']],
    ['the active node', ['start'], ['BACKUP', 'MASTER', 'FAULT']],
  ])('enters FAULT on %s whose lost link stops the clone, as a lost quorum does', (_, actions, states) => {
    const setLink = startOnVlan();
    for (const action of actions) runGroupMemberAction(action);
    waitForLines(2 * (states.length - 1));
    setLink('echo NO-CARRIER,UP');
    runCloneAction('stop', createScriptsForAllStates());
    setAttribute('ethmonitor_eth0_7', '');
    runGroupMemberAction('stop');
    expectStateChanges(...states);
  });

  it('runs the STOP scripts, not BACKUP, when the node shuts down, whichever resource stops first', () => {
    const scripts = createScriptsForAllStates();
    for (const order of ['member', 'clone']) {
      setAttribute('shutdown', '');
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

  it('runs the STOP scripts when the node goes into standby', () => {
    const scripts = createScriptsForAllStates();
    runCloneAction('start', scripts);
    writeFileSync(join(folder, 'standby'), '');
    runCloneAction('stop', scripts);
    expectStateChanges('BACKUP', 'STOP');
  });

  it('runs no script when only the clone is restarted', () => {
    const scripts = createScriptsForAllStates();
    runCloneAction('start', scripts);
    runGroupMemberAction('start');
    runCloneAction('stop', scripts);
    expect(runCloneAction('monitor', scripts).status).toBe(notRunning);
    runCloneAction('start', { ...scripts, notify_fault: '' });
    expectStateChanges('BACKUP', 'MASTER');
  });

  it('runs no script for the MASTER state that it has adopted from Keepalived', () => {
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

  it('does not wait for a script in its action, and starts the next scripts when that one has ended', () => {
    const scripts = createScriptsForAllStates();
    // The script ends only after both actions have returned, and when the scripts of MASTER are waiting for it.
    const canEnd = `[ -e ${record}.go ] && ${buildCommandToFindWaitingProcess()}`;
    const waiting = `until ${canEnd} || [ ! -e ${record} ]; do sleep 0.05; done`;
    const slow = writeExecutable('slow', `#!/bin/sh\n${waiting}\necho slow >>${record}\n`);
    runCloneAction('start', { ...scripts, notify_backup: slow, notify: '' });
    runGroupMemberAction('start');
    writeFileSync(`${record}.go`, '');
    expect(waitForLines(2)).toEqual(['slow', 'master']);
  });

  it('waits no longer than five seconds for the scripts of the previous state', async () => {
    const hang = `while [ -e ${record} ]; do sleep 0.1; done`;
    const hanging = writeExecutable('hanging', `#!/bin/sh\necho hanging >>${record}\n${hang}\n`);
    const startTime = Date.now();
    runCloneAction('start', { ...createScriptsForAllStates(), notify_backup: hanging, notify: '' });
    // Look at the agent's timer instead of the clock, because a slow machine only makes the wait seem longer.
    await expect.poll(listRunningCommands).toContain('sleep 5');
    runGroupMemberAction('start');
    await expect.poll(readRecordedLines).toEqual(['hanging', 'master']);
    expect(Date.now() - startTime).toBeGreaterThan(4900);
  });

  it('does not fail if a script fails, is missing, or has an unknown user', () => {
    const scripts = {
      ...createScriptsForAllStates(),
      notify_backup: '/bin/false',
      notify_master: join(folder, 'missing'),
    };
    expect(runCloneAction('start', { ...scripts, notify_user: 'no-such-user' }).status).toBe(0);
    expect(runGroupMemberAction('start').status).toBe(0);
    expect(waitForLines(0)).toEqual([]);
    const log = readFileOrEmpty(join(folder, 'log'));
    expect(log).toMatch(/notify was not run, because this node has no such user or group: no-such-user/);
    expect(log).toMatch(/the script is missing or not executable: .*missing/);
  });

  it('runs the BACKUP scripts only after all VIPs have been removed', async () => {
    const scripts = { ...createScriptsForAllStates(), addresses: '192.0.2.10 2001:db8::10' };
    runCloneAction('start', scripts);
    waitForLines(2);
    for (const address of ['192.0.2.10', '2001:db8::10'])
      writeFileSync(join(folder, 'addresses', address), '');
    runGroupMemberAction('start');
    waitForLines(4);
    runGroupMemberAction('stop');
    rmSync(join(folder, 'addresses', '192.0.2.10'));
    const countQueries = () => readFileOrEmpty(join(folder, 'queries')).split('2001:db8::10').length - 1;
    await expect.poll(countQueries).toBeGreaterThan(3);
    expect(readRecordedLines()).toHaveLength(4);
    rmSync(join(folder, 'addresses', '2001:db8::10'));
    expectStateChanges('BACKUP', 'MASTER', 'BACKUP');
  });

  it.each([
    ['no name', { name: '' }, notConfigured],
    ['an unknown type', { type: 'SERVER' }, notConfigured],
    ['a script with an unclosed quote', { notify_master: "/bin/true 'x" }, notConfigured],
    ['rules with an unclosed quote', { rules: '"' }, notConfigured],
    ['an invalid clone ID', { tell: '../etc' }, notConfigured],
    ['only the parameter tell', { name: '', tell: 'notify-VI_1' }, 0],
    ['valid parameters', {}, 0],
  ])('returns the right exit code from validate-all for %s', (_, parameters, expected) => {
    const { status, log } = runNotifyAgent('validate-all', 'notify-VI_1', { name: 'VI_1', ...parameters });
    expect(status).toBe(expected);
    expect(log === '').toBe(expected === 0);
  });

  it('can be stopped before its first start, and with invalid parameters', () => {
    expect(runGroupMemberAction('stop').status).toBe(0);
    expect(runCloneAction('stop', {}).status).toBe(0);
    runCloneAction('start', createScriptsForAllStates());
    expect(runCloneAction('stop', { name: "'", notify: "'" }).status).toBe(0);
    expect(runNotifyAgent('stop', 'master-VI_1', { tell: '../../../etc' }).status).toBe(0);
  });
});
