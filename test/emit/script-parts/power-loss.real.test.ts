import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { getScriptPart } from '../../../templates/scripts/index.ts';

// A copy of a mounted image has what a disk would have after a power loss.
it.runIf(existsSync('/dev/loop-control'))(
  'installed files, state files and the backup survive a power loss',
  () => {
    const cwd = mkdtempSync(join(tmpdir(), 'kp2pcm-power-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const input = `set -e
${getScriptPart('state-files')}${getScriptPart('install-files')}
truncate -s 16M disk && mkfs.ext4 -q disk && mkdir before after && mount -o loop disk before
dry_run=no WORK_DIR=$PWD/before
mkdir -p before/backup.new/lb1 && echo backup >before/backup.new/lb1/unit
node_rename_durably before/backup.new before/backup
node_install_file before/unit.d/kp2pcm.conf 644 $'drop-in\\n'
write_state_file pushed state
cp disk copy && mount -o loop copy after
cat after/{backup/lb1/unit,unit.d/kp2pcm.conf,pushed}`;
    expect(execFileSync('unshare', ['--mount', 'bash'], { cwd, input, encoding: 'utf8' })).toBe(
      'backup\ndrop-in\nstate\n',
    );
  },
);
