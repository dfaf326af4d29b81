import { createScriptReader } from '../../src/keepalived/scripts/script-reader.ts';
import type { ScriptRun } from '../../src/keepalived/scripts/script-run.ts';

/** Reads /etc/keepalived/main.sh with the given text. `others` maps the paths of further files to their texts. */
export function readScriptText(
  text: string,
  args: readonly string[] = [],
  others: Readonly<Record<string, string>> = {},
): ScriptRun {
  const files = new Map(Object.entries({ '/etc/keepalived/main.sh': text, ...others }));
  const read = createScriptReader((name) => {
    const content = files.get(name);
    return content === undefined ? undefined : { name, text: content };
  });
  return read(['/etc/keepalived/main.sh', ...args]);
}
