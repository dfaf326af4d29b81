// Compares what a script has done with the steps on its first page.

import type { StubWorld } from './stub-world.ts';

/** The calls that only read, or that edit a temporary copy of the CIB. Every other call counts as a change. */
const readingCalls: readonly RegExp[] = [
  /^(?:ssh|uname|getent|mountpoint|pgrep|flock|sleep|df|ping|arping|crm_mon|crm_simulate|crm_verify|crm_diff)\b/,
  /^\S+ (?:--version|-v|--on-a-file)\b/,
  /^systemctl (?:show|cat|is-\w+|list-[\w-]+)\b/,
  /^ip (?:-\w+ )*\w+ (?:show|get)\b/,
  /^pcs (?:--force )?(?:-f|status) /,
  /^(?:cibadmin|crm_attribute|attrd_updater) .*--(?:query|empty)\b/,
  /^crm_resource (?:--resource \S+ )?--(?:wait|locate|get-parameter)\b/,
  /^drbdadm (?:-c \S+ )?role /,
  /^corosync-(?:cmapctl -g|quorumtool -s|qdevice-tool -s|qnetd-tool -l)/,
  /^(?:nft list|ipset (?:list|save)|ip6?tables\S*-save|keepalived --config-test|firewall-cmd .*--(?:list|get|state))/,
];

/** Lists the recorded calls that are not known to only read. */
export function listCallsThatMayChange(world: StubWorld): string[] {
  const calls = world.listCalls().map(({ program, words }) => [program, ...words].join(' '));
  return [...new Set(calls)].filter((call) => !readingCalls.some((pattern) => pattern.test(call)));
}

/** Returns the commands and the steps of a first page. The summary and plan() do not count, because they change no node. */
export function readSteps(script: string): string {
  const [page = ''] = script.split('\n# Below this line');
  return page
    .slice(page.search(/^(?:cluster\(\) \{|# `on_member`)/m))
    .replaceAll(/^print_assumed_settings\(\)[\s\S]*?^\}$/gm, '')
    .replaceAll('"$KEEPALIVED_UNIT"', 'keepalived');
}

/** Returns the words that say what a call does: the program, its verb, and for systemctl the unit. */
function listTellingWords(call: string): string[] {
  const [program = '', ...all] = call.replaceAll(/\.(?:service|timer)\b/g, '').split(' ');
  const operands = all.filter((word) => !/^-|=/.test(word));
  if (program === 'crm_attribute') return [program, all[all.indexOf('--name') + 1] ?? ''];
  if (/^(?:cibadmin|crm_resource)$/.test(program))
    return [program, all.find((word) => /^--(?!resource)/.test(word)) ?? ''];
  if (program === 'apt-get' || operands[0] === 'reset-failed') return [program, ...operands.slice(0, 1)];
  return /^(?:systemctl|pcs|ip|nft)$/.test(program) ? [program, ...operands.slice(0, 2)] : [program];
}

/**
 * True if one command or clause of the steps has the telling words of the call, in their order.
 * @param units The services of the plan, for which the steps say UNIT.
 */
export function isCallNamed(steps: string, call: string, units: readonly string[] = []): boolean {
  const words = listTellingWords(call).map((word) => (units.includes(word) ? 'UNIT' : word));
  return steps.split(/\n|; |\. /).some((clause) => {
    const named = clause.replaceAll('.service', '').split(/[ (),:]|\.$/);
    return words.reduce((from, word) => (from < 0 ? from : named.indexOf(word, from)), 0) >= 0;
  });
}

/** True if the steps name this file, or a directory above it. */
export function isFileNamed(steps: string, path: string): boolean {
  return (steps.match(/(?<= )\/[\w./@-]*[\w/]/g) ?? []).some((named) =>
    new RegExp(
      `^${named.replaceAll('.', '\\.').replaceAll(/[A-Z]{4,}/g, '[^/]+')}${named.endsWith('/') ? '' : '$'}`,
    ).test(path),
  );
}
