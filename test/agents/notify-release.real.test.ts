import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ocfStatuses } from './agent-sandbox.ts';
import {
  buildCommandToFindWaitingProcess,
  folder,
  readRecordedLines,
  record,
  runCloneAction,
  runGroupMemberAction,
  runNotifyAgent,
  setAttribute,
  useNotifyAgentSandbox,
  waitForLines,
  writeExecutable,
} from './notify-agent-sandbox.ts';

useNotifyAgentSandbox();

const runReleaseAction = (action: string, release = 'notify-other notify-VI_1') =>
  runNotifyAgent(action, 'release-VI_1', { release });
const getVipFile = () => join(folder, 'addresses', '192.0.2.10');
const enterStandby = () => writeFileSync(join(folder, 'standby'), '');

/** Makes the node MASTER without a script call, and returns the parameters of the clone. */
function becomeMaster(scriptText = `echo "$3" >>${record}`) {
  const notify = writeExecutable('notify', `#!/bin/sh\n${scriptText}\n`);
  const rules = 'kp_chk eq 1 -INFINITY';
  const parameters = { name: 'VI_1', user: 'root', addresses: '192.0.2.10', rules, notify };
  runGroupMemberAction('adopt');
  runCloneAction('start', parameters);
  runReleaseAction('start');
  writeFileSync(getVipFile(), '');
  return parameters;
}

function stopGroup(): void {
  runGroupMemberAction('stop');
  rmSync(getVipFile());
}

describe('the resource that waits for the notify scripts of the old node', () => {
  it('stops only when the script has started, even if starting it is slow', () => {
    becomeMaster(`until [ -e ${record}.end ] || [ ! -e ${record} ]; do sleep 0.1; done`);
    const delay = `[ "$3" = run ] || { sleep 1; echo launched >>${record}; }`;
    writeExecutable('bin/setsid', `#!/bin/sh\n${delay}\nexec "$@"\n`);
    stopGroup();
    expect(runReleaseAction('stop')).toEqual({ status: 0, log: '' });
    expect(readRecordedLines()).toEqual(['launched']);
  });

  it.each([
    ['STOP', enterStandby],
    ['FAULT', () => setAttribute('kp_chk', '1')],
  ])('lets a short script for %s end first', (state, cause) => {
    // The script goes on only while the stop action waits for it.
    const canEnd = `${buildCommandToFindWaitingProcess()} || [ ! -e ${record} ]`;
    becomeMaster(`until ${canEnd}; do sleep 0.02; done; echo "$3" >>${record}`);
    cause();
    stopGroup();
    runReleaseAction('stop');
    expect(readRecordedLines()).toEqual([state]);
  });

  it('does not wait for the end of a script that hangs', () => {
    becomeMaster(`while [ -e ${record} ]; do sleep 0.1; done`);
    enterStandby();
    stopGroup();
    expect(runReleaseAction('stop')).toEqual({ status: 0, log: '' });
  });

  it('lets the BACKUP script run if Pacemaker has left a VIP up', () => {
    becomeMaster();
    writeExecutable('bin/ip', `#!/bin/sh\necho >>${folder}/polls\necho 2: eth0\n`);
    runGroupMemberAction('stop');
    runReleaseAction('stop');
    expect(waitForLines(1)).toEqual(['BACKUP']);
    expect(readFileSync(join(folder, 'polls'), { encoding: 'utf8', flag: 'a+' }).length).toBeLessThan(250);
  });

  it('runs no script when it is restarted beside the running group', () => {
    becomeMaster();
    const statuses = ['monitor', 'stop', 'monitor', 'start'].map((action) => runReleaseAction(action).status);
    expect([statuses, waitForLines(0)]).toEqual([[0, 0, ocfStatuses.notRunning, 0], []]);
  });

  it.each(['../etc', 'a .b', '*'])('rejects %s as a list of clones', (release) => {
    expect(runReleaseAction('validate-all', release).status).toBe(ocfStatuses.notConfigured);
  });
});

describe('a node that goes into standby', () => {
  it('runs STOP when the group stops, and no BACKUP if the clone is monitored before its own stop', () => {
    const parameters = becomeMaster();
    enterStandby();
    stopGroup();
    runCloneAction('monitor', parameters);
    expect(waitForLines(1)).toEqual(['STOP']);
    runCloneAction('stop', parameters);
    expect(waitForLines(1)).toEqual(['STOP']);
  });

  it('runs STOP after the VIPs are gone, even if the clone stops before the group', () => {
    const parameters = becomeMaster();
    enterStandby();
    runCloneAction('stop', parameters);
    expect(waitForLines(0)).toEqual([]);
    stopGroup();
    expect(waitForLines(1)).toEqual(['STOP']);
  });

  it('runs no BACKUP when its failing check is stopped first', () => {
    const parameters = becomeMaster();
    setAttribute('kp_chk', '1');
    stopGroup();
    enterStandby();
    setAttribute('kp_chk', '');
    runCloneAction('monitor', parameters);
    expect(waitForLines(2)).toEqual(['FAULT', 'STOP']);
  });

  it('runs FAULT and no STOP if the cause is a lost address', () => {
    const parameters = becomeMaster();
    setAttribute('standby', 'yes');
    stopGroup();
    runCloneAction('stop', parameters);
    setAttribute('standby', 'off');
    runCloneAction('start', parameters);
    expect(waitForLines(2)).toEqual(['FAULT', 'BACKUP']);
  });

  it('runs BACKUP if the standby ends before the clone has stopped', () => {
    const parameters = becomeMaster();
    setAttribute('standby', 'true');
    stopGroup();
    setAttribute('standby', 'off');
    runCloneAction('monitor', parameters);
    expect(waitForLines(2)).toEqual(['STOP', 'BACKUP']);
  });
});
