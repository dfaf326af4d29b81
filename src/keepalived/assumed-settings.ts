import type { LogicalText } from '../../grammar/reader/logical-text.ts';
import { compareText } from '../../grammar/source/diagnostic.ts';
import { secretPlaceholders } from './command-secrets.ts';
import { maskCommandPasswords, maskedSecret } from './secrets.ts';

// templates/scripts/keepalived/keepalived-settings.sh reads the same settings on the nodes, and must have the same four lists.
const matchFirstWord = (words: readonly string[]) => new RegExp(`^(?:${words.join('|')})(?: |$)`);

/** The top-level blocks whose settings are compared. */
const comparedBlocks = matchFirstWord([
  'global_defs|vrrp_(instance|sync_group|script|track_process)|(vrrp_)?track_file|virtual_server',
]);

/** The lists in these blocks whose entries are compared. */
const comparedLists = matchFirstWord([
  'virtual_(ipaddress|ipaddress_excluded|routes|rules)|track_(script|interface|file|process|bfd)|group',
]);

/**
 * The keywords that decide where the VIPs run, whether they answer, and which scripts run. Settings that only concern
 * adverts, such as passwords and unicast addresses, are left out.
 */
const comparedKeywords = matchFirstWord([
  'interface|virtual_router_id|state|priority|nopreempt|preempt_delay|dont_track_primary|use_vmac',
  'use_ipvlan|accept|no_accept|strict_mode|vrrp_strict|notify(_master|_backup|_fault|_stop)?',
  'script|script_user|user|interval|timeout|rise|fall|weight|file|process|real_server|sync_group_tracking_weight',
  '(vrrp_|lvs_)?notify_fifo(_script)?|(vrrp_)?notify_priority_changes',
]);

/** The top-level blocks of static entries. All of their lines are compared. */
const staticBlocks = matchFirstWord(['static_(ipaddress|routes|rules)']);

/**
 * Lists the settings of a node that migrate.sh compares with the file on that node, such as
 * `vrrp_instance VI_1 > priority 150`. Passwords in commands are masked.
 */
function listComparedSettings({ lines }: LogicalText): string[] {
  const settings = new Set<string>();
  const openBlocks: string[] = [];
  let last = '';
  for (const { text: line } of lines) {
    if (line === '{' || line === '}') {
      if (line === '{') openBlocks.push(last);
      else openBlocks.pop();
      last = '';
      continue;
    }
    const text = normalizeLine(maskCommandPasswords(line).replace(secretPlaceholders, maskedSecret));
    if (text === '') continue;
    last = text;
    if (isCompared(openBlocks, text)) settings.add([...openBlocks, text].join(' > '));
  }
  return [...settings];
}

function isCompared(openBlocks: readonly string[], text: string): boolean {
  const [block = '', list] = openBlocks;
  // A missing brace can put the line of a password into a list.
  if (openBlocks.length > 2 || /auth.?pass/i.test(text)) return false;
  if (staticBlocks.test(block)) return list === undefined;
  if (!comparedBlocks.test(block)) return false;
  return list === undefined ? comparedKeywords.test(text) : comparedLists.test(list);
}

/** Removes quotes and extra spaces. Other characters than ASCII become `?`, so that the encoding does not matter. */
export function normalizeLine(line: string): string {
  return line
    .replaceAll('"', '')
    .replace(/[ \t]+/g, ' ')
    .replace(/^ | $/g, '')
    .replace(/[^ -~]+/g, '?');
}

/**
 * Merges the compared settings of all given nodes. A setting that all of them have is listed once, without a node, and
 * is assumed for the peers too. A static entry always names its node, because the plan installs it only there.
 */
export function mergeAssumedSettings(
  readings: readonly { readonly name: string; readonly text: { readonly logical: LogicalText } }[],
): { readonly setting: string; readonly node?: string }[] {
  const nodesBySetting = new Map<string, string[]>();
  for (const { name, text } of readings)
    for (const setting of listComparedSettings(text.logical))
      nodesBySetting.getOrInsert(setting, []).push(name);
  return [...nodesBySetting]
    .sort(([one], [other]) => compareText(one, other))
    .flatMap(([setting, nodes]) =>
      nodes.length === readings.length && !staticBlocks.test(setting)
        ? { setting }
        : nodes.sort(compareText).map((node) => ({ setting, node })),
    );
}
