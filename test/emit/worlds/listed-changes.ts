// Compares what a script has done with the table of changes on its first page.

import type { StubWorld } from './stub-world.ts';

/** The calls that only read, or that edit a temporary copy of the CIB. Every other call counts as a change. */
const readingCalls: readonly RegExp[] = [
  /^(?:ssh|uname|getent|mountpoint|pgrep|flock|sleep|df|ping|arping|crm_mon|crm_simulate|crm_verify|crm_diff)\b/,
  /^\S+ (?:--version|-v|--on-a-file)\b/,
  /^systemctl (?:show|cat|is-\w+|list-[\w-]+)\b/,
  /^ip (?:-\w+ )*\w+ (?:show|get)\b/,
  /^pcs (?:--force )?(?:-f|status) /,
  /^(?:cibadmin|crm_attribute|attrd_updater) .*--(?:query|empty)\b/,
  /^crm_resource --(?:wait|locate)\b/,
  /^corosync-(?:cmapctl -g|quorumtool -s|qdevice-tool -s|qnetd-tool -l)/,
  /^(?:nft list|ipset (?:list|save)|ip6?tables\S*-save|keepalived --config-test|firewall-cmd .*--(?:list|get|state))/,
];

/** Lists the recorded calls that are not known to only read. */
export function listCallsThatMayChange(world: StubWorld): string[] {
  const calls = world.listCalls().map(({ program, words }) => [program, ...words].join(' '));
  return [...new Set(calls)].filter((call) => !readingCalls.some((pattern) => pattern.test(call)));
}

/** Returns the lists of changes from a script or from the output of its dry run. */
export function readChangeTable(text: string): string {
  const [page = ''] = text.split('\n# Below this line');
  const lists = page
    .replaceAll(/^# /gm, '')
    .match(/^Changes to the nodes.*\n(?:(?:\d\. |Any step| {14}).*\n)+/gm);
  return lists?.join('') ?? '';
}

/** Returns the commands after each `$` of the table, or the files after each `>`. */
function listEntries(table: string, mark: '$' | '>'): string[] {
  const lines = table.replaceAll(/\n {18}/g, ' ').split('\n');
  return lines.filter((line) => line.trimStart().startsWith(mark)).flatMap((line) => line.split('; '));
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

/** @param units The services of the plan, for which the table says UNIT. */
export function isCallListed(table: string, call: string, units: readonly string[] = []): boolean {
  const words = listTellingWords(call).map((word) => (units.includes(word) ? 'UNIT' : word));
  return listEntries(table, '$').some((entry) => words.every((word) => entry.split(/[ ()]/).includes(word)));
}

/** True if the table says that the script writes this file, or into a directory above it. */
export function isFileListed(table: string, path: string): boolean {
  const written = listEntries(table, '>');
  return (written.join(' ').match(/(?<= )\/\S+/g) ?? []).some((listed) =>
    new RegExp(
      `^${listed.replaceAll('.', '\\.').replaceAll(/[A-Z]{4,}|\*/g, '[^/]+')}${listed.endsWith('/') ? '' : '$'}`,
    ).test(path),
  );
}
