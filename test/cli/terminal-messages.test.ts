import { expect, it } from 'vitest';
import { vrrpInstance } from '../vrrp-instance.ts';
import { useWorkplace } from './cli-run.ts';

const { write, kp2pcm } = useWorkplace();

it.each([
  [[], true],
  [['--keepalived', '2.2'], true],
  [['--keepalived', '2.2.8'], false],
  [['--keepalived', '2.3'], false],
])('with %j unicast without an interface may meet a release that refuses it: %s', async (options, warns) => {
  const lines = 'unicast_src_ip 192.0.2.11\nunicast_peer {\n192.0.2.12\n}';
  write({ 'a.conf': vrrpInstance({ lines, addresses: ['192.0.2.1/24 dev eth0'] }).replace('interface eth0\n', '') });
  const { stderr, exitCode } = await kp2pcm(['check', 'a.conf', ...options]);
  expect([stderr.includes('2.2.5 to 2.2.7'), exitCode]).toEqual([warns, 0]);
});
