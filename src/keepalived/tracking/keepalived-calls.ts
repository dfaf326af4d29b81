import type { KeepalivedCall } from '../node-configuration.ts';

// node_look_into in templates/scripts/preflight.sh has the same expressions, for the files on the nodes. One test asks both.

/** They leave the commands of a line; \x27 is a single quote. */
const rewritings = [
  [/\s+/g, ' '],
  [/(^| )#.*/g, ''],
  // Quotes round one word, and round what another shell runs.
  [/"(\$\([^"]*\)|[^" ]*)"/g, '$1'],
  [/(-c|ssh [^"\x27;&|]*) ?(["\x27])([^"\x27]*)\2/g, ';$3;'],
  // What is only said.
  [/"[^"]*"|\x27[^\x27]*\x27/g, ''],
  [/\b(echo|printf|logger) [^;&|]*/g, ''],
  [/(service |init\.d\/)keepalived (\w+)/g, 'systemctl $2 keepalived'],
  // Signals that end nothing.
  [/\bp?kill(all)? ([^;&|]* )?-(-signal |s ?)?(0|1|10|12|(SIG)?(HUP|USR1|USR2))( [^;&|]*|$)/g, ''],
] as const;

const calls = {
  start:
    /systemctl ([^;&|]* )?((reload-or-)?(re)?start|enable --now) ([^;&|]*[ /])?keepalived(\.service)?($|[ ;&|)`])/,
  stop: /(systemctl ([^;&|]* )?(stop|kill|disable --now)|p?kill(all)?) ([^;&|]*[ /])?keepalived(\.service)?($|[ ;&|)`])|\bkill [^;&|]*(\$\(|`)[^)`]*keepalived|keepalived.*xargs ([^;&]* )?kill/,
} as const;

/** Before the branch of the script ends. */
const thenFails = /^(?:(?!\b(?:fi|else|elif|esac|done|exit 0)\b|;;).)*?\bexit [1-9]/s;

/** The commands of a shell script that start or stop Keepalived, as far as they can be told without running it. */
export function keepalivedCallsIn(script: string): KeepalivedCall[] {
  // Most scripts have nothing of the kind.
  if (!script.includes('keepalived')) return [];
  const lines = script
    .split('\n')
    .map((line) => rewritings.reduce((text, [from, to]) => text.replace(from, to), line));
  return lines.flatMap((line, index) => {
    const verb = (['start', 'stop'] as const).find((called) => calls[called].test(line));
    if (!verb) return [];
    const after = [line.replace(calls[verb], ''), ...lines.slice(index + 1)].join('\n');
    return [{ verb, line: index + 1, fails: thenFails.test(after) }];
  });
}
