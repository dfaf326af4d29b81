import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { agentText } from '../../templates/agents/index.ts';
import { requireTool } from '../require-tool.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';

/** Runs kp2pcm-standby with Pacemaker's tools on a CIB file. Each step returns the value of the standby. */
function createNode(resources = '') {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-standby-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text, { mode: 0o755 });
  write('standby', agentText.standby);
  for (const [name, answer] of Object.entries({ crm_node: 'lb1', id: '0', systemctl: 'running', logger: '' }))
    write(name, `#!/bin/sh\necho ${answer}\n`);
  write(
    'cib.xml',
    `<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/>
    <nodes><node id="1" uname="lb1"/></nodes><resources>${resources}</resources><constraints/></configuration>
    <status><node_state id="1" uname="lb1" join="member"/></status></cib>`,
  );
  const env = {
    PATH: `${folder}:${process.env['PATH']}`,
    HA_RSCTMP: folder,
    CIB_file: join(folder, 'cib.xml'),
  };
  const step = (command: string): string => {
    const script = `{ ${command}; } >/dev/null && crm_attribute -t nodes -N lb1 -n standby -G -q -d off`;
    return execFileSync('sh', ['-c', script], { env, cwd: folder, encoding: 'utf8', timeout: 60_000 }).trim();
  };
  return { folder, env, step };
}

describe.skipIf(!requireTool('cibadmin'))('kp2pcm-standby', () => {
  const reboot = 'rm -f kp2pcm-standby.*; standby --after-boot';

  it('keeps the node out at a restart of Pacemaker, and lets it in after a boot', () => {
    const { step } = createNode();
    expect(['standby --by=web', 'standby --after-boot', reboot].map(step)).toEqual(['yes', 'yes', 'off']);
  });

  it('records the name of the script without its commas', () => {
    expect(createNode().step(`standby --by=w,e,b && grep 'value="web"' cib.xml`)).toBe('yes');
  });

  it('leaves the standby of an administrator alone', () => {
    const { step } = createNode();
    step('standby --by=web; crm_attribute -t nodes -N lb1 -n standby -v on');
    expect(['standby --by=web', reboot].map(step)).toEqual(['on', 'on']);
  });

  it('does nothing while the node shuts down', () => {
    const { step } = createNode();
    expect(step('crm_attribute -t status -N lb1 -n shutdown -v 1700000000; standby --by=web')).toBe('off');
  });

  const cloneAndVip =
    '<clone id="c"><primitive id="p" class="systemd" type="squid"/></clone>' +
    '<primitive id="v" class="ocf" provider="heartbeat" type="IPaddr2"/>';
  const startVip =
    'crm_simulate -x $CIB_file --node-up lb1 --op-inject v_start_0@lb1=0 --save-input new >/dev/null; mv new $CIB_file';

  it('ignores a notify script while the check of a starting clone fails, although the node has another VIP', () => {
    const { step } = createNode(cloneAndVip);
    step(startVip);
    const sandbox = new TrackAgentSandbox('track-script');
    onTestFinished(() => sandbox.close());
    sandbox.startResource('web', { command: '/bin/false' });
    const notify = `HA_RSCTMP=${sandbox.stateFolder} standby --by=notify || :`;
    expect([sandbox.getAttributeHistory('kp_web').join(), step(notify)]).toEqual(['1', 'off']);
    utimesSync(sandbox.getStateFile('web'), 0, 0);
    expect(step(notify)).toBe('yes');
  });

  it.each(['a minute is over', 'it serves a VIP'])(
    'lets a cloned service start, without a result despite `exit 0`, until %s',
    (end) => {
      const { folder, env, step } = createNode(cloneAndVip);
      if (end === 'it serves a VIP') step(startVip);
      const sandbox = new TrackAgentSandbox('track-script');
      onTestFinished(() => sandbox.close());
      const command = sandbox.writeExecutable(
        'web.sh.kp2pcm',
        `#!/bin/sh
      export PATH="${env.PATH}" CIB_file=${env.CIB_file} HA_RSCTMP=${sandbox.stateFolder}
      test -e ${folder}/answers || standby --by=web
      exit 0`,
      );
      const readState = () => [step('true'), sandbox.getAttributeHistory('kp_web').join(' ')];
      sandbox.startResource('web', { command });
      expect(readState()).toEqual(['off', 'gone']);
      step('touch answers');
      sandbox.monitorAndWaitForCheck('web');
      expect(readState()).toEqual(['off', 'gone 0']);
      step('rm answers');
      if (end === 'a minute is over') utimesSync(sandbox.getStateFile('web'), 0, 0);
      sandbox.monitorAndWaitForCheck('web');
      expect(readState()).toEqual(['yes', 'gone 0 gone']);
    },
  );
});
