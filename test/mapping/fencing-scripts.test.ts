import { expect, it } from 'vitest';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { buildRedisYaml, pair, translatePair, writePair } from '../collect/collected-pair.ts';

const workplace = useTemporaryDirectory();
const powerOff = 'ipmitool -H bmc -P hunter2 power cycle';

it.each([
  [powerOff, true],
  ['/usr/sbin/fence_xvm -H peer', true],
  ['virsh -c qemu+ssh://host/system destroy peer', true],
  ['ssh peer "echo b >/proc/sysrq-trigger"', true],
  ['timeout 5 ssh peer sudo poweroff -f', true],
  ['ipmitool -H bmc power status', false],
  ['fence_xvm -H peer -o status', false],
  ['reboot', false],
  [`logger ${powerOff}`, false],
])('%s counts as fencing: %s', async (command, fences) => {
  writePair(workplace, [command]);
  expect((await translatePair(workplace)).messages.includes('KP636')).toBe(fences);
});

it('the report names the command, and nothing denies that there is fencing today', async () => {
  writePair(workplace, [`${powerOff}\npg_ctl promote`]);
  const { stdout, stderr } = await workplace.kp2pcm(['--emit=report', ...pair]);
  expect(stdout).toContain('can power off another machine with ipmitool');
  expect(stderr).toContain('do not migrate yet');
  expect(stdout + stderr).not.toMatch(/no fencing either|Fencing is off.{0,20}Keepalived|hunter2/);
});

it('a replaced script gets a warning only if the cluster has no fencing of its own', async () => {
  writePair(workplace, [powerOff]);
  expect((await translatePair(workplace, buildRedisYaml('port: 7001'))).messages).not.toMatch(/KP63[67]/);
  expect((await translatePair(workplace, buildRedisYaml('port: 7001'), '--fencing=none')).messages).toContain(
    'KP637',
  );
});
