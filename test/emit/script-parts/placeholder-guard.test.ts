import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { getScriptPart } from '../../../templates/scripts/index.ts';

it.each([
  ['removes a placeholder when another node begins to answer', 3, 'removed\n'],
  ['keeps it if a router with proxy ARP has answered from the start', 1, ''],
])('the guard of a rollback %s', (_, firstAnswer, expected) => {
  const input = `add_hook() { :; }; sleep() { :; }
${getScriptPart('placeholder-guard')}
on_lo=yes
ip() { echo "$on_lo"; }
node_does_neighbour_answer() { ((++asked >= ${firstAnswer})); }
node_remove_temporary_vips_from_lo() { on_lo= && echo removed; }
node_guard_placeholder 192.0.2.10 eth0/24`;
  expect(execFileSync('bash', { input, encoding: 'utf8' })).toBe(expected);
});
