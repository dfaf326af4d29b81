import { describe, expect, it } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from '../cli/cli-run.ts';

const place = useTemporaryDirectory();
const shortVerifyCommand = ['verify', '--scenarios', '5'];

function writeTwoNodeConfigs(first: string, second: string): void {
  place.write({ 'lb1.conf': first, 'lb2.conf': second });
}

describe('kp2pcm verify', () => {
  it('exits with 4 and names the package to install if the Pacemaker tools are missing', async () => {
    writeTwoNodeConfigs(buildSampleKeepalivedConf(150), buildSampleKeepalivedConf(100));
    const { exitCode, stdout, stderr } = await place.kp2pcm([...shortVerifyCommand, 'lb1.conf', 'lb2.conf'], {
      env: { PATH: '/nowhere' },
    });
    expect(stderr).toMatch(/KP422/);
    expect(stderr).toMatch(/apt-get install pacemaker-cli-utils/);
    expect(stdout).toBe('');
    expect(exitCode).toBe(4);
  });

  it('exits with 3 if the configuration cannot be translated', async () => {
    writeTwoNodeConfigs('vrrp_script x {\n', 'vrrp_script x {\n');
    const { exitCode, stdout } = await place.kp2pcm([...shortVerifyCommand, 'lb1.conf', 'lb2.conf']);
    expect(stdout).toBe('');
    expect(exitCode).toBe(3);
  });

  it('exits with 2 and KP424 if only the configuration of one node is given', async () => {
    place.write({ 'keepalived.conf': buildSampleKeepalivedConf(150) });
    const { exitCode, stderr } = await place.kp2pcm([...shortVerifyCommand, 'keepalived.conf']);
    expect(stderr).toMatch(/KP424/);
    expect(exitCode).toBe(2);
  });

  it('refuses a value of --scenarios that is not a whole number', async () => {
    const { exitCode, stderr } = await place.kp2pcm(['verify', '--scenarios', 'many', 'a.conf', 'b.conf']);
    expect(stderr).toMatch(/whole number/);
    expect(exitCode).toBe(2);
  });
});
