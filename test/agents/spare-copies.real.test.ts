import { execFileSync } from 'node:child_process';
import { chmodSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { agentText } from '../../templates/agents/index.ts';
import { getScriptPart, inlineSourcedFiles } from '../../templates/scripts/index.ts';
import { requireRoot } from '../require-tool.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';

it('a check still runs after a purge of its copy and of the copy that it calls, but not without its original', () => {
  const sandbox = new TrackAgentSandbox('track-script');
  onTestFinished(() => sandbox.close());
  const { folder } = sandbox;
  const relocate = (code: string) => code.replaceAll('/var/lib/kp2pcm', join(folder, 'lib'));
  const shell = (code: string) => execFileSync('bash', ['-ec', relocate(code)], { cwd: folder });
  sandbox.writeExecutable('track-script', relocate(agentText['track-script']));
  chmodSync(sandbox.writeExecutable('my helper', `echo original >>${sandbox.record}\n`), 0o640);
  symlinkSync(sandbox.writeExecutable('target', `#!/bin/sh\n. '${folder}/my helper'\n`), join(folder, 'web'));
  shell(`add_hook() { :; }
    ${['state-files', 'install-files', 'standby-copies', 'standby-install'].map(getScriptPart).join('\n')}
    node_install_script_copy "$PWD/web" 2 helper helper.kp2pcm
    node_install_script_copy "$PWD/my helper" 1 original copy`);
  sandbox.startResource('web', { command: join(folder, 'web.kp2pcm') });

  shell('rm ./*.kp2pcm');
  sandbox.monitorAndWaitForCheck('web');
  expect(sandbox.readRecordedLines()).toEqual(['copy', 'copy']);
  expect(statSync(join(folder, 'my helper.kp2pcm')).mode & 0o777).toBe(0o640);

  for (const name of ['web', 'web.kp2pcm']) rmSync(join(folder, name));
  sandbox.monitorAndWaitForCheck('web');
  expect(sandbox.getAttributeHistory('kp_web')).toEqual(['0', 'absent']);
});

it('a notify script still runs after a purge of its copy', () => {
  const sandbox = new TrackAgentSandbox();
  onTestFinished(() => sandbox.close());
  const script = sandbox.writeExecutable('leave', '#!/bin/sh\necho has run\n');
  const code = `${inlineSourcedFiles('. parts/child-process.sh\n. parts/background-script.sh\n')}
    log_to_syslog() { :; }
    spare_copies=${sandbox.folder}/spare run_uid=0 run_gid=0
    install -D ${script} $spare_copies${script}.kp2pcm
    start_background_script /dev/null ${script}.kp2pcm; wait`;
  expect(execFileSync('sh', ['-c', code], { encoding: 'utf8' })).toBe('has run\n');
});

it.runIf(requireRoot('files of other users'))(
  'a restored copy has the owner, group and mode of its spare',
  () => {
    const sandbox = new TrackAgentSandbox();
    onTestFinished(() => sandbox.close());
    const script = sandbox.writeExecutable('leave', '');
    const code = `${inlineSourcedFiles('. parts/spare-copies.sh\n')}
    log_to_syslog() { :; }
    spare_copies=${sandbox.folder}/spare
    install -D -o 12 -g 34 -m 770 ${script} $spare_copies${script}.kp2pcm
    restore_script_copies ${script}.kp2pcm; stat -c '%u %g %a' ${script}.kp2pcm`;
    expect(execFileSync('sh', ['-c', code], { encoding: 'utf8' })).toBe('12 34 770\n');
  },
);
