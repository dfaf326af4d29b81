import type { FoundStorage } from '../node-configuration.ts';
import type { ReadCommandLine } from '../scripts/script-run.ts';
import { describeScript } from './databases.ts';
import type { CalledScript } from './script-calls.ts';

/** The commands, units and processes that reveal storage, although the script mounts and promotes nothing. */
const signs: readonly (readonly [FoundStorage['kind'], RegExp])[] = [
  ['LVM', /\b(?:vg|lv)change\b.{0,80}\s(?:-a ?|--activate[ =])[ael]?y\b/],
  [
    'iSCSI',
    /(?<![\w$-])(?:tgtd?|tgtadm|tgt-admin|targetcli|targetctl|iscsi-?target|ietd|scstadmin)(?![\w=-])|\b(?:start|restart) target(?:\.service)?$/m,
  ],
  ['file synchronisation', /(?<![a-z])(?:lsyncd|csync2)(?![a-z])/],
];

/** Finds the scripts that activate LVM volumes, or that check or control an iSCSI target or a copy of files. */
export function findOtherStorage(scripts: readonly CalledScript[], read: ReadCommandLine): FoundStorage[] {
  return scripts.flatMap((script) => {
    const text = describeScript(script, read);
    return signs.flatMap(([kind, sign]) =>
      sign.test(text) ? [{ kind, what: script.what, from: script.from }] : [],
    );
  });
}
