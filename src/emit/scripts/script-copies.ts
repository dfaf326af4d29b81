import { groupByKey } from '../../collections/group-by-key.ts';
import type { Plan } from '../../plan/plan.ts';
import { createNodeNameFormatter, quoteWord } from '../commands/words.ts';

/** Returns the shell function with the checksums of the user's scripts, or '' if there are none to compare. */
export function renderScriptCopiesFunction({ scriptCopies = [], nodes }: Plan): string {
  const compared = scriptCopies.filter(({ isEditedOnNode }) => !isEditedOnNode);
  if (compared.length === 0) return '';
  const formatNodeName = createNodeNameFormatter(nodes);
  const alike = groupByKey(compared, ({ path, checksum, gaps }) => [checksum, gaps, path].join(' '));
  const calls = [...alike.values()].map((same) => {
    const [{ checksum, path, gaps }] = same;
    const words = [checksum, path, gaps.join(','), ...same.map(({ node }) => formatNodeName(node))];
    return `  compare_script ${words.map(quoteWord).join(' ')}\n`;
  });
  return (
    '# The nodes must have the scripts that were translated. Each line has CHECKSUM FILE PLACES-OF-SECRETS NODE...\n' +
    (calls.some((call) => /'[^']*[$`\\]/.test(call))
      ? '# shellcheck disable=SC2016,SC1003 # meant literally\n'
      : '') +
    `compare_scripts() {\n${calls.join('')}}\n`
  );
}
