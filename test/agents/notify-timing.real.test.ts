import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { AgentStage } from './agent-stage.ts';
import { readOrEmpty } from './watching-process.ts';

let stage: AgentStage;
const file = (name: string) => join(stage.folder, name);

beforeEach(() => {
  stage = new AgentStage('notify', { CRM_meta_on_node: 'lb1' });
  stage.program('bin/attrd_updater', '#!/bin/sh\nexit 105\n');
  stage.program('bin/crm_attribute', '#!/bin/sh\necho off\n');
  stage.program('bin/logger', `#!/bin/sh\necho "$*" >>${file('log')}\n`);
  // This stub of `ip` always reports that the VIP is on this node. It also counts its calls, so that a test can see how
  // often the agent polled for the removal of the VIP.
  stage.program('bin/ip', `#!/bin/sh\necho >>${file('waits')}\necho 2: eth0\n`);
});
afterEach(() => stage.close());

function startClone(scriptText: string, more: Readonly<Record<string, string>> = {}): void {
  const parameters = { name: 'VI_1', user: 'root', addresses: '192.0.2.10', ...more };
  const notify = stage.program('notify', scriptText);
  expect(stage.call('start', { ...parameters, notify }, undefined, 'notify-VI_1').status).toBe(0);
}

const callMember = (action: string) => stage.call(action, { tell: 'notify-VI_1' }, undefined, 'master-VI_1');
const recordState = () => `#!/bin/sh\necho "$3" >>${stage.record}\n`;

describe('the scripts of ocf:kp2pcm:notify', () => {
  it('do not wait for a VIP to leave that has just arrived', () => {
    startClone(recordState());
    callMember('start');
    expect([stage.recorded(2), existsSync(file('waits'))]).toEqual([['BACKUP', 'MASTER'], false]);
  });

  it('stop waiting for a VIP to leave when the group returns', async () => {
    startClone(recordState());
    callMember('start');
    stage.recorded(2);
    callMember('stop');
    await expect.poll(() => existsSync(file('waits'))).toBe(true);
    callMember('start');
    const rounds = readOrEmpty(file('waits')).length;
    expect(stage.recorded(4)).toEqual(['BACKUP', 'MASTER', 'BACKUP', 'MASTER']);
    expect(readOrEmpty(file('waits')).length).toBeLessThanOrEqual(rounds + 1);
  });

  it('never run MASTER after the group has left again', async () => {
    writeFileSync(file('slow'), '');
    startClone(`${recordState()}while [ -e ${file('slow')} ]; do sleep 0.05; done\n`);
    stage.recorded(1);
    callMember('start');
    callMember('stop');
    rmSync(file('slow'));
    await expect.poll(() => readOrEmpty(file('state/kp2pcm-notify/notify-VI_1/queue'))).toBe('');
    expect(stage.recorded(1)).toEqual(['BACKUP']);
  });

  it('get the umask of their node, no variable of Pacemaker, and no ignored signal', () => {
    const text = `#!/bin/sh\n{ umask; env | cut -d= -f1 | sort | xargs; grep SigIgn /proc/$$/status; } >>${stage.record}\n`;
    startClone(text, { umask: '0027 @lb1 0022' });
    expect(stage.recorded(3)).toEqual(['0022', 'PATH PWD', 'SigIgn:\t0000000000000000']);
  });

  it('are not run without a #! line, as in Keepalived', async () => {
    startClone(`echo ran >>${stage.record}\n`);
    await expect.poll(() => readOrEmpty(file('log'))).toContain('no valid #! line');
    expect(stage.recorded(0)).toEqual([]);
  });
});
