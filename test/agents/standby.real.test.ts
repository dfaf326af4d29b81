import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { agentText } from '../../templates/agents/index.ts';
import { requireTool } from '../require-tool.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';

/** Runs kp2pcm-standby with Pacemaker's tools on a CIB file. Each step returns the value of the standby. */
function createNode(resources = '', history = '') {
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
    <status><node_state id="1" uname="lb1" join="member">${history}</node_state></status></cib>`,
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

  it('takes a serving node out at once, even if the test of the unit has failed before the script', () => {
    const { step } = createNode(cloneAndVip);
    step(startVip);
    const sandbox = new TrackAgentSandbox('track-script');
    onTestFinished(() => sandbox.close());
    sandbox.startResource('web', { command: '/bin/true' });
    sandbox.startResource('web_unit', { command: '/bin/false' });
    expect(step(`HA_RSCTMP=${sandbox.stateFolder} standby --by=web || :`)).toBe('yes');
  });

  it.each([
    ['monitor', 4, 0, 'off'],
    ['start', 4, 200, 'off'],
    ['monitor', 4, 200, 'yes'],
    ['monitor', 0, 0, 'yes'],
  ])(
    'after a %s of a unit with the status %i, %i s ago, sets the standby to %s',
    (operation, status, ageS, standby) => {
      const failure = `<lrm id="1"><lrm_resources><lrm_resource id="p" class="systemd" type="squid">
      <lrm_rsc_op id="p_last_failure_0" operation="${operation}" op-status="${status}"
      last-rc-change="${Math.floor(Date.now() / 1000) - ageS}"/></lrm_resource></lrm_resources></lrm>`;
      const { step } = createNode(cloneAndVip, failure);
      step('touch -d 2000-01-01 track-web.state.script.state');
      expect(step('standby --by=web || :')).toBe(standby);
      // The unit gets its minute to start, even if Pacemaker forgets the failure.
      expect(step(`cibadmin --delete --xpath //lrm; standby --by=web || :`)).toBe(standby);
    },
  );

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
