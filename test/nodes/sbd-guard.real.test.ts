// The guard is given a directory that imitates /proc, and `echo` in the place of sbd. No test here starts sbd.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { getHarnessFilePath } from '../../src/cli/nodes/installed-programs.ts';

const capabilitySets = ['CapInh', 'CapPrm', 'CapEff', 'CapBnd', 'CapAmb'];

interface Context {
  readonly setWithSysBoot?: string;
  readonly trigger?: 'hidden' | 'absent' | 'open' | 'covered by a file' | 'a link without a mount';
  readonly hasStatus?: boolean;
}

function runGuard({ setWithSysBoot, trigger = 'hidden', hasStatus = true }: Context) {
  const proc = mkdtempSync(join(tmpdir(), 'kp2pcm-proc-'));
  onTestFinished(() => rmSync(proc, { recursive: true }));
  mkdirSync(join(proc, 'self'));
  const status = capabilitySets.map(
    (set) => `${set}:\t${set === setWithSysBoot ? '0000000000400000' : '000001ffffbfffff'}\n`,
  );
  if (hasStatus) writeFileSync(join(proc, 'self/status'), status.join(''));
  const path = join(proc, 'sysrq-trigger');
  if (trigger === 'hidden' || trigger === 'a link without a mount') symlinkSync('/dev/null', path);
  else if (trigger !== 'absent') writeFileSync(path, '');
  const mounts = [proc, ...(trigger === 'hidden' || trigger === 'covered by a file' ? [path] : [])];
  writeFileSync(
    join(proc, 'self/mountinfo'),
    mounts.map((mount) => `40 30 0:5 / ${mount} rw - proc proc rw\n`).join(''),
  );
  return spawnSync(getHarnessFilePath('sbd-guard.sh'), [proc, 'echo', 'started'], { encoding: 'utf8' });
}

const refusal = (reason: string) => ({ status: 1, stdout: '', stderr: expect.stringContaining(reason) });

it.each(['hidden', 'absent'] as const)(
  'the sbd guard runs its command if CAP_SYS_BOOT is dropped and sysrq-trigger is %s',
  (trigger) => {
    expect(runGuard({ trigger })).toMatchObject({ status: 0, stdout: 'started\n' });
  },
);

it.each(capabilitySets)('the sbd guard refuses to run its command if %s contains CAP_SYS_BOOT', (set) => {
  expect(runGuard({ setWithSysBoot: set })).toMatchObject(refusal(`${set} contains CAP_SYS_BOOT`));
});

it.each(['open', 'covered by a file', 'a link without a mount'] as const)(
  'the sbd guard refuses to run its command if sysrq-trigger is %s',
  (trigger) => {
    expect(runGuard({ trigger })).toMatchObject(refusal('/dev/null is not mounted over'));
  },
);

it('the sbd guard refuses to run its command if the capabilities cannot be read', () => {
  expect(runGuard({ hasStatus: false, trigger: 'absent' })).toMatchObject(refusal('cannot be read'));
});
