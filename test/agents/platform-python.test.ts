import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { agentText } from '../../templates/agents/index.ts';
import { ocfStatuses } from './agent-sandbox.ts';

it('the agent "addresses" starts with platform-python on a node that has no python3', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-python-'));
  const writeShellScript = (name: string, text: string) =>
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  try {
    mkdirSync(join(folder, 'bin'));
    const others = readdirSync('/usr/bin').filter((name) => name !== 'ip' && !name.startsWith('python'));
    for (const name of others) symlinkSync(join('/usr/bin', name), join(folder, 'bin', name));
    writeShellScript(
      'bin/ip',
      `case "$*" in
*-batch*) cat >${folder}/up ;;
*show*) if [ -e ${folder}/up ]; then echo '1: lo inet 192.0.2.10/24 scope global lo'; fi ;;
esac`,
    );
    writeShellScript('platform-python', 'exit 0');
    const agent = agentText.vip.replace('/usr/libexec/platform-python', `${folder}/platform-python`);
    writeFileSync(join(folder, 'vip'), agent);
    const { status, stderr } = spawnSync('/bin/sh', [join(folder, 'vip'), 'start'], {
      encoding: 'utf8',
      env: {
        PATH: join(folder, 'bin'),
        HA_RSCTMP: join(folder, 'state'),
        OCF_RESOURCE_INSTANCE: 'vips',
        OCF_RESKEY_ip: '192.0.2.10/24',
        OCF_RESKEY_nic: 'lo',
      },
    });
    expect(status, stderr).toBe(ocfStatuses.running);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
