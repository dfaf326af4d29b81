import type { Plan } from '../../plan/plan.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { createNodeNameFormatter, quoteWord } from '../commands/words.ts';

/**
 * Returns the shell function print_assumed_settings, which migrate.sh compares with keepalived.conf on each node.
 * Returns '' for a stored plan without such settings.
 */
export function renderAssumedSettingsFunction({ assumedSettings = [], nodes }: Plan): string {
  if (assumedSettings.length === 0) return '';
  const formatNodeName = createNodeNameFormatter(nodes);
  const quoteNode = (node: string): string => quoteWord(formatNodeName(node));
  const peers = nodes.flatMap(({ name, file }) =>
    file === undefined ? `  if [[ $1 == ${quoteNode(name)} ]]; then echo peer; fi` : [],
  );
  const settings = assumedSettings.map(({ setting, node }) => {
    const [block = '', ...rest] = setting.split(' > ');
    return { block, text: rest.join(' > '), node };
  });
  const lines = settings.flatMap(({ block, text, node }, index) => [
    ...(block === settings[index - 1]?.block ? [] : [`  block=${quoteText(block)}`]),
    `  assume ${quoteText(text)}${node === undefined ? '' : ` ${quoteNode(node)}`}`,
  ]);
  return [
    '# The plan assumes these settings in keepalived.conf. The script checks each node.',
    ...(peers.length > 0
      ? ['# The file of a peer was not translated, so a range is assumed for its priority.']
      : []),
    ...(assumedSettings.some(({ setting }) => /[$`\\]/.test(setting))
      ? ['# shellcheck disable=SC2016,SC1003 # special characters in single quotes are meant literally']
      : []),
    'print_assumed_settings() { # NODE',
    '  local node=$1 block',
    '  assume() { if [[ $# == 1 || $2 == "$node" ]]; then echo "$block > $1"; fi; } # SETTING [NODE]',
    ...peers,
    ...lines,
    '}',
    '',
  ].join('\n');
}
