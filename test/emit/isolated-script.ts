import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import type { ArtefactName } from '../../src/index.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { replaceMain } from '../script-loader.ts';

/** `run_remedies` runs the command at the end of each line of its input that has one. */
const prelude = `ip link set lo up
for directory in /run /etc/default /etc/systemd/system /etc/tmpfiles.d; do mount -t tmpfs -o mode=755 none "$directory"; done
folder=$PWD
wait_for() { for _ in {1..600}; do if "$@" &>/dev/null; then return 0; fi; sleep 0.05; done; echo "never true: $*" >&2; exit 1; }
run_remedies() { sed -n 's/.* Run: //p' | while IFS= read -r remedy; do eval "$remedy" </dev/null >/dev/null; done; }`;

/**
 * Runs code in place of the function `main` of a generated script, and returns its output. The code has its own
 * network, processes and host name, and empty directories such as /run. The servers that it starts end with it.
 */
export function runIsolatedScript(plan: Plan, name: ArtefactName, code: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-isolated-'));
  try {
    chmodSync(folder, 0o755);
    const text = emitArtefacts(plan, [name])[0]?.text ?? '';
    writeFileSync(join(folder, name), replaceMain(text, `${prelude}\n${code}`));
    const namespaces = ['--net', '--uts', '--ipc', '--pid', '--fork', '--kill-child', '--mount-proc'];
    const env = { ...process.env, KP_SSH: 'false', KP_WORK_DIR: folder, KP_LOCK_FILE: join(folder, 'lock') };
    const { status, stdout, stderr } = spawnSync('unshare', [...namespaces, 'bash', name], {
      cwd: folder,
      env,
      encoding: 'utf8',
    });
    expect(status, stdout + stderr).toBe(0);
    return stdout;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Splits an output at the lines `---`. */
export const splitOutput = (output: string): string[] => output.split(/^---\n/m);
