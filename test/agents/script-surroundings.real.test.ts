import { execFileSync, spawn } from 'node:child_process';
import { existsSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { copyShellFunctions } from '../../src/emit/targets/copied-functions.ts';
import { requireRoot } from '../require-tool.ts';
import { getAgentPath } from './agent-sandbox.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';
import { isAlive, readFileOrEmpty } from './watching-process.ts';

let sandbox: TrackAgentSandbox;
beforeEach(() => {
  sandbox = new TrackAgentSandbox('track-script');
});
afterEach(() => sandbox.close());

const getPath = (name: string) => join(sandbox.folder, name);
const buildEnvironment = (parameters: Readonly<Record<string, string>>) => ({
  PATH: `${getPath('bin')}:${process.env['PATH']}`,
  HA_RSCTMP: sandbox.stateFolder,
  ...Object.fromEntries(Object.entries(parameters).map(([name, value]) => [`OCF_RESKEY_${name}`, value])),
});

describe.skipIf(!requireRoot('the scripts run as root'))('the agents', () => {
  it.each(['/bin/sh', '/bin/bash'])(
    'let a daemon of a check write without a limit, and store none of it (%s)',
    async (shell) => {
      const daemon = `while [ -e ${getPath('wait')} ] && [ ! -s ${getPath('wait')} ]; do sleep 0.1; done; head -c 5000000 /dev/zero && touch ${getPath('written')}`;
      writeFileSync(getPath('wait'), '');
      sandbox.startResource(
        'a',
        { command: sandbox.writeExecutable('check', `#!/bin/sh\n(${daemon}) &\n`) },
        shell,
      );
      expect(sandbox.getAttributeHistory('kp_a')).toEqual(['0']);
      writeFileSync(getPath('wait'), 'over');
      await expect.poll(() => existsSync(getPath('written'))).toBe(true);
      await expect.poll(() => sandbox.listRunningCommands()).toEqual([]);
      const sizes = readdirSync(sandbox.stateFolder).map(
        (name) => statSync(join(sandbox.stateFolder, name)).size,
      );
      expect(Math.max(...sizes)).toBeLessThanOrEqual(1000);
    },
  );

  it('keep the timeout of a check after Pacemaker has killed the process group of the agent', async () => {
    const command = sandbox.writeExecutable(
      'check',
      `#!/bin/sh\necho $$ >>${sandbox.record}\nexec sleep 100\n`,
    );
    const env = buildEnvironment({ command, name: 'kp_a', user: 'root', timeout: '4' });
    const agent = spawn(getPath('track-script'), ['start'], { env, detached: true, stdio: 'ignore' });
    const [pid = ''] = sandbox.waitForFirstLines(1);
    process.kill(-Number(agent.pid), 'SIGKILL');
    await expect.poll(() => isAlive(pid)).toBe(false);
  });

  it('show a notify script neither its arguments nor the name of a check', () => {
    sandbox.startResource('a', { command: '/bin/false' });
    const script = sandbox.writeExecutable(
      'script',
      `#!/bin/sh\nexec >>${sandbox.record}\necho $4\npgrep -fc "$1"\n`,
    );
    const parameters = { name: 'VI_1', user: 'root', rules: 'kp_a eq 1 -INFINITY', CRM_meta_on_node: 'lb1' };
    const env = buildEnvironment({ ...parameters, notify: `${script} ${getPath('pattern')}` });
    execFileSync(getAgentPath('notify'), ['start'], { env });
    expect(sandbox.waitForRecordedLines(2)).toEqual(['FAULT', '1']);
    expect(readFileOrEmpty(getPath('attributes'))).not.toContain('-Q -n kp_a');
  });

  it('follow a link to a script, except with use_symlink_paths', () => {
    const target = sandbox.writeExecutable('bin/target', `#!/bin/sh\necho "$0" >>${sandbox.record}\n`);
    symlinkSync(target, getPath('link'));
    sandbox.startResource('a', { command: getPath('link') });
    sandbox.startResource('b', { command: getPath('link'), use_symlink_paths: 'true' });
    expect(sandbox.readRecordedLines()).toEqual([target, getPath('link')]);
  });
});

it('preflight names the limits and sandboxes that only one of the two units has', () => {
  const code = `${copyShellFunctions(['node_report_inherited_settings'])}
    systemctl() {
      printf '%s\\n' ProtectHome=yes "ExecStart=$2"
      if [[ $2 == pacemaker.service ]]; then echo PrivateTmp=yes; else echo LimitNOFILE=9000; fi
    }
    node_report_inherited_settings keepalived.service`;
  expect(execFileSync('bash', ['-euc', code], { encoding: 'utf8' })).toContain(
    'has LimitNOFILE=9000 PrivateTmp=yes.',
  );
});
