import { expect, it } from 'vitest';
import { simulate } from '../../src/verify/simulate.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { toVerificationSubject } from './play.ts';

it.each([
  ['/usr/bin/killall -0 nginx', -60],
  ["/bin/sh -c 'pidof nginx || systemctl stop keepalived'", 2],
])('the simulated VIPs leave a managed service whose check fails: %s', (command, weight) => {
  const before = `vrrp_script chk {\nscript "${command}"\nweight ${weight}\n}\n`;
  const files = renderVrrpPair({ before, lines: 'track_script {\nchk\n}' });
  const subject = toVerificationSubject(translateNodes(files, { manageServices: true }));
  const failure = { kind: 'fails', node: 'lb1', object: { kind: 'script', name: 'chk' } } as const;
  const group = subject && simulate(subject, [failure]).at(-1)?.groups[0];
  expect([group?.keepalived.nodes, group?.pacemaker.nodes]).toEqual([['lb2'], ['lb2']]);
});
