// migrate.sh does not install the user's check and notify scripts. So the plan records their checksums, with which
// `kp2pcm diff` names an edited copy, and preflight finds a node that has another version.

import { isManagedByCluster } from '../emit/report/gain-and-cost/situation.ts';
import { editsNotifyScripts } from '../emit/report/preparation.ts';
import { computeSha256 } from '../emit/scripts/scripts.ts';
import { maskAllSecrets } from '../keepalived/masking/mask-files.ts';
import { maskInCopies } from '../keepalived/masking/secrets-in-code.ts';
import type { readNodeConfigurations } from '../keepalived/read-nodes.ts';
import type { Plan } from '../plan/plan.ts';
import type { ScriptCopy } from '../plan/script-copy.ts';

export function addScriptCopies(
  plan: Plan,
  readings: ReturnType<typeof readNodeConfigurations>['readings'],
): Plan {
  const files = readings.flatMap(({ name: node, listScriptFiles }) =>
    (listScriptFiles?.() ?? []).map((file) => ({ node, ...file })),
  );
  if (files.length === 0) return plan;
  // Exact copies are masked too, because the plan goes into a pull request.
  const masked = maskAllSecrets(readings, new Map(files.map(({ name, text }) => [name, text])));
  const hasTaskOnNodes =
    plan.manualSteps.some(editsNotifyScripts) ||
    (plan.dataScripts ?? []).some(({ target }) => isManagedByCluster(plan, target));
  const scriptCopies = files.map(
    ({ node, path, name, isNotifyScript }): ScriptCopy => ({
      node,
      path,
      ...computeChecksumWithoutSecrets(masked.get(name) ?? ''),
      ...(hasTaskOnNodes && isNotifyScript && { isEditedOnNode: true }),
    }),
  );
  return { ...plan, scriptCopies };
}

/**
 * Must agree with node_report_other_script in compare-scripts.sh. Only printable ASCII, tabs and line feeds count, because
 * Git and editors change line ends and encodings. The checksum has only 16 bits, so that it cannot identify a secret that
 * masking has missed.
 */
function computeChecksumWithoutSecrets(masked: string): Pick<ScriptCopy, 'checksum' | 'gaps'> {
  const lines = masked.replace(/[^\t\n -~]/g, '').match(/.*\n|.+/g) ?? [];
  const gaps: string[] = [];
  const visible = lines.map((line, index) => {
    const [before = '', ...rest] = line.replace('\n', '').split(maskInCopies);
    const after = rest.at(-1);
    if (after !== undefined) gaps.push(`${index + 1}:${before.length}:${after.length}`);
    return `${before}${after ?? ''}\n`;
  });
  return { checksum: computeSha256(visible.join('')).slice(0, 4), gaps };
}
