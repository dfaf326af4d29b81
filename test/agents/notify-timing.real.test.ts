import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { AgentSandbox } from './agent-sandbox.ts';
import { readFileOrEmpty } from './watching-process.ts';

let sandbox: AgentSandbox;
const getSandboxPath = (name: string) => join(sandbox.folder, name);

beforeEach(() => {
  sandbox = new AgentSandbox('notify', { CRM_meta_on_node: 'lb1' });
  sandbox.writeExecutable('bin/attrd_updater', '#!/bin/sh\nexit 78\n');
  sandbox.writeExecutable('bin/crm_attribute', '#!/bin/sh\necho off\n');
  sandbox.writeExecutable('bin/logger', `#!/bin/sh\necho "$*" >>${getSandboxPath('log')}\n`);
  // This stub of `ip` always reports that the VIP is on this node. It also counts its calls, so that a test can see how
  // often the agent polled for the removal of the VIP.
  sandbox.writeExecutable('bin/ip', `#!/bin/sh\necho >>${getSandboxPath('waits')}\necho 2: eth0\n`);
});
afterEach(() => sandbox.close());

function startNotifyClone(scriptText: string, extraParameters: Readonly<Record<string, string>> = {}): void {
  const parameters = { name: 'VI_1', user: 'root', addresses: '192.0.2.10', ...extraParameters };
  const notify = sandbox.writeExecutable('notify', scriptText);
  expect(sandbox.runAction('start', { ...parameters, notify }, undefined, 'notify-VI_1').status).toBe(0);
}

const runActionOnGroupMember = (action: string) =>
  sandbox.runAction(action, { tell: 'notify-VI_1' }, undefined, 'master-VI_1');
const buildStateLoggingScript = () => `#!/bin/sh\necho "$3" >>${sandbox.record}\n`;

describe('the scripts of ocf:kp2pcm:notify', () => {
  it('do not wait for the removal of a VIP when the node becomes MASTER', () => {
    startNotifyClone(buildStateLoggingScript());
    runActionOnGroupMember('start');
    expect([sandbox.waitForRecordedLines(2), existsSync(getSandboxPath('waits'))]).toEqual([
      ['BACKUP', 'MASTER'],
      false,
    ]);
  });

  it('stop waiting for the removal of a VIP when the group returns to the node', async () => {
    startNotifyClone(buildStateLoggingScript());
    runActionOnGroupMember('start');
    sandbox.waitForRecordedLines(2);
    runActionOnGroupMember('stop');
    await expect.poll(() => existsSync(getSandboxPath('waits'))).toBe(true);
    runActionOnGroupMember('start');
    const rounds = readFileOrEmpty(getSandboxPath('waits')).length;
    expect(sandbox.waitForRecordedLines(4)).toEqual(['BACKUP', 'MASTER', 'BACKUP', 'MASTER']);
    expect(readFileOrEmpty(getSandboxPath('waits')).length).toBeLessThanOrEqual(rounds + 1);
  });

  it('are not run for MASTER if the group has already left the node again', async () => {
    writeFileSync(getSandboxPath('slow'), '');
    startNotifyClone(
      `${buildStateLoggingScript()}while [ -e ${getSandboxPath('slow')} ]; do sleep 0.05; done\n`,
    );
    sandbox.waitForFirstLines(1);
    runActionOnGroupMember('start');
    runActionOnGroupMember('stop');
    rmSync(getSandboxPath('slow'));
    await expect
      .poll(() => readFileOrEmpty(getSandboxPath('state/kp2pcm-notify/notify-VI_1/queue')))
      .toBe('');
    expect(sandbox.waitForRecordedLines(1)).toEqual(['BACKUP']);
  });

  it('get the configured umask, no Pacemaker variables and no ignored signals', () => {
    const text = `#!/bin/sh\n{ umask; env | cut -d= -f1 | sort | xargs; grep SigIgn /proc/$$/status; } >>${sandbox.record}\n`;
    startNotifyClone(text, { umask: '0027 @lb1 0022' });
    expect(sandbox.waitForRecordedLines(3)).toEqual(['0022', 'PATH PWD', 'SigIgn:\t0000000000000000']);
  });

  it('are not run without a #! line, as in Keepalived', async () => {
    startNotifyClone(`echo ran >>${sandbox.record}\n`);
    await expect.poll(() => readFileOrEmpty(getSandboxPath('log'))).toContain('no valid #! line');
    expect(sandbox.waitForRecordedLines(0)).toEqual([]);
  });
});
