// The gate and live/system-upgrade cause these faults on live nodes, and follow the advice.
import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { copyShellFunctions } from '../../../src/emit/targets/copied-functions.ts';

function runFunction(name, setUp) {
  const code = copyShellFunctions([name]).replace('/var/lib/pacemaker/cib/', '');
  const script = `set -euo pipefail; cd "$(mktemp -d)"; trap 'rm -r "$PWD"' EXIT\n${code}\n${setUp}\n${name} lb1`;
  const { status, stdout, stderr } = spawnSync('bash', ['-c', script], { encoding: 'utf8' });
  return { status, output: stdout + stderr };
}

describe('a CIB counts as unsaved', () => {
  const save = (epoch) => `echo '<cib admin_epoch="0" epoch="${epoch}" num_updates="0"/>' >cib.xml`;
  const running = `cibadmin() { echo '<cib admin_epoch="0" epoch="10" num_updates="4"/>'; }; sleep() { :; }`;

  it.each([
    ['if the file stays older', save(9), /no longer saves the CIB.*: pkill -PIPE/],
    ['if the file is missing', ':', /no longer saves the CIB/],
    ['if the file is empty', ': >cib.xml', /no longer saves the CIB/],
    ['unless the file is current', save(10), /^$/],
    ['unless the write was only under way', `${save(9)}; sleep() { ${save(11)}; }`, /^$/],
    ['unless Pacemaker is stopped', `${save(9)}; cibadmin() { return 102; }`, /^$/],
  ])('%s', (_, setUp, output) => {
    expect(runFunction('node_describe_unsaved_cib', `${running}\n${setUp}`)).toEqual({
      status: 0,
      output: expect.stringMatching(output),
    });
  });
});

describe('a node counts as locked out', () => {
  const rejection =
    "lb1 pacemaker-controld[98]:  error: Local feature set (3.16.1) is incompatible with DC's (3.20.0)";

  it.each([
    [
      'if the cluster has rejected its release',
      '3.16.1',
      rejection,
      0,
      /^lb1 cannot rejoin.* Upgrade lb1 now/,
    ],
    ['unless it has been upgraded since', '3.20.0', rejection, 1, /^$/],
    ['unless Pacemaker has stopped for another reason', '3.16.1', '', 1, /^$/],
  ])('%s', (_, features, journal, status, output) => {
    const programs = `pacemakerd() { echo ' Supporting v${features}: agent-manpages'; }; journalctl() { echo "${journal}"; }`;
    expect(runFunction('node_describe_lockout', programs)).toEqual({
      status,
      output: expect.stringMatching(output),
    });
  });
});
