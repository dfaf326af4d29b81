// Scripts often print messages in Latin-1 or GBK. That does no harm, because the nodes run their own files. But a name or
// a command that the plan takes from a script must have the same bytes as on the node.

import { readerFindings } from '../../grammar/reader/findings.ts';
import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { remedyForEncoding, unreadableCharacter } from '../../grammar/source/file-tree.ts';
import type { readNodeConfigurations } from '../keepalived/read-nodes.ts';
import type { PlanBody } from '../plan/plan.ts';

/** Refuses a plan that would bring undecodable text of a script to the nodes. */
export function refuseUnreadableScriptText(
  { resources, keepalivedStops }: PlanBody,
  readings: ReturnType<typeof readNodeConfigurations>['readings'],
): Diagnostic[] {
  const scripts = readings
    .flatMap(({ listScriptFiles }) => listScriptFiles?.() ?? [])
    .filter(({ text }) => text.includes(unreadableCharacter));
  if (scripts.length === 0) return [];
  const used = JSON.stringify([resources, keepalivedStops], (key, value) =>
    key === 'origin' ? undefined : value,
  );
  const word = used.split(/[\s"'\\/:=]/).find((part) => part.includes(unreadableCharacter));
  if (word === undefined) return [];
  return scripts.flatMap(({ name, text }) => {
    const line = text.split('\n').findIndex((code) => !/^\s*#/.test(code) && code.includes(word)) + 1;
    if (line === 0) return [];
    return report(readerFindings.foreignValue, {
      summary: `line ${line} of ${name} is not UTF-8, and the plan needs a word of it`,
      help: `${remedyForEncoding}; make the same change on the node`,
    });
  });
}
