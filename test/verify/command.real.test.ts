import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from '../cli/cli-run.ts';
import { requireTool } from '../require-tool.ts';

const place = useTemporaryDirectory();
const ready = ['crm_simulate', 'crm_verify'].every(requireTool);
const defaultEnv = process.env as Readonly<Record<string, string>>;

/**
 * Replaces programs with stub shell scripts, and returns an environment whose PATH finds the stubs first. A stub can
 * call the installed program as `$real`.
 */
function installStubPrograms(programs: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  for (const [name, text] of Object.entries(programs)) {
    const real = execFileSync('sh', ['-c', `command -v ${name} || :`], { encoding: 'utf8' }).trim();
    place.write({ [`bin/${name}`]: `#!/bin/sh\nreal=${real}\n${text}\n` });
    chmodSync(place.path(`bin/${name}`), 0o755);
  }
  return { ...defaultEnv, PATH: `${place.path('bin')}:${defaultEnv['PATH']}` };
}

const writeTwoNodeConfigs = (
  first = buildSampleKeepalivedConf(150),
  second = buildSampleKeepalivedConf(100),
) => place.write({ 'lb1.conf': first, 'lb2.conf': second });

const runVerifyCommand = (words: readonly string[] = [], options: Parameters<typeof place.kp2pcm>[1] = {}) =>
  place.kp2pcm(['verify', '--scenarios', '5', ...words, 'lb1.conf', 'lb2.conf'], {
    env: defaultEnv,
    ...options,
  });

describe.skipIf(!ready)('kp2pcm verify', () => {
  it('reports agreement in its first line, clears its progress line, and needs neither pcs nor the managed services', async () => {
    const check = 'vrrp_script web {\nscript "systemctl is-active kp2pcm-no-such-unit"\n}\n';
    const renderConfigWithTrackScript = (priority: number) =>
      check +
      buildSampleKeepalivedConf(priority).replace(
        /virtual_router_id/,
        'track_script {\nweb\n}\n  virtual_router_id',
      );
    writeTwoNodeConfigs(renderConfigWithTrackScript(150), renderConfigWithTrackScript(100));
    const env = installStubPrograms({ pcs: 'exit 1', cibadmin: 'exit 1' });
    const { exitCode, stdout, stderr } = await runVerifyCommand(['--manage-services'], {
      env,
      terminal: true,
    });
    expect(stdout).toMatch(
      /^\d+ scenarios, \d+ states compared: Keepalived and Pacemaker run .* \(Pacemaker \d\S+\)\nnot simulated: \d+ sequences of two events; --scenarios \d+ simulates all\n\nnetwork failures /,
    );
    expect(stderr).not.toContain('KP423');
    expect(stderr).toMatch(/crm_simulate: scenario 5 of \d+/);
    expect(stderr).toContain('\r\u001b[K');
    expect(exitCode).toBe(0);
  });

  it('shows the split brain of an unprotected pair, and still exits with 0', async () => {
    writeTwoNodeConfigs();
    const { exitCode, stdout } = await runVerifyCommand();
    expect(stdout).toContain(
      'After the nodes lose contact:\n   Keepalived runs the VIPs on lb1 and lb2 at the same time (split brain).\n   Pacemaker runs the VIPs on lb1 and lb2 at the same time (split brain).\n',
    );
    expect(exitCode).toBe(0);
  });

  it('exits with 1 for an unannounced difference, and shows the shortest scenario and the configuration lines', async () => {
    writeTwoNodeConfigs();
    // Swap lb1 and lb2 in the CIB that crm_simulate reads, so that each node gets the other node's location scores.
    const swap = 's/node="lb1"/node="other"/; s/node="lb2"/node="lb1"/; s/node="other"/node="lb2"/';
    const env = installStubPrograms({
      crm_simulate: `case $2 in */state-*.xml) grep -q lrm_rsc_op "$2" || sed -i '${swap}' "$2";; esac; exec "$real" "$@"`,
    });
    const { exitCode, stdout } = await runVerifyCommand([], { env });
    expect(stdout).toMatch(/ that no message announces/);
    expect(stdout).toMatch(/UNANNOUNCED: At the start: Keepalived starts the VIPs on lb1, Pacemaker .* lb2/);
    expect(stdout).toMatch(/decided by lb1\.conf:1, lb1\.conf:5/);
    expect(exitCode).toBe(1);
  });

  it.each([
    ['2.1.10', 'stonith-enabled'],
    ['3.0.1', 'stonith-enabled'],
    ['3.0.2', 'fencing-enabled'],
    ['3.0.10', 'fencing-enabled'],
  ])('gives Pacemaker %s a CIB with the property %s and without XML comments', async (version, name) => {
    writeTwoNodeConfigs();
    const env = installStubPrograms({
      crm_simulate: `echo Pacemaker ${version}`,
      crm_verify: `grep -oE '<!--| name="[a-z]*-enabled"' "$2" >&2; exit 1`,
    });
    const { stderr } = await runVerifyCommand(['--diagnostics', 'json'], { env });
    expect(stderr).toContain(`cib.xml: name=\\"${name}\\""`);
  });

  it('exits with 4 and shows the error output if crm_verify fails', async () => {
    writeTwoNodeConfigs();
    const env = installStubPrograms({ crm_verify: 'echo "not valid" >&2; exit 78' });
    const { exitCode, stdout, stderr } = await runVerifyCommand([], { env });
    expect(stderr).toMatch(/KP423[\s\S]*not valid/);
    expect(stdout).toBe('');
    expect(exitCode).toBe(4);
  });
});
