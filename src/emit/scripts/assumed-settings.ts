import type { Plan } from '../../plan/plan.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { createNodeNameFormatter, quoteWord } from '../commands/words.ts';

/**
 * Returns the shell function print_assumed_settings, which migrate.sh compares with keepalived.conf on each node.
 * Returns '' for a plan of an earlier release, which has no such settings.
 */
export function renderAssumedSettingsFunction({ assumedSettings = [], nodes }: Plan): string {
  if (assumedSettings.length === 0) return '';
  const formatNodeName = createNodeNameFormatter(nodes);
  const renderLine = ({ setting, node }: { readonly setting: string; readonly node?: string }) =>
    node === undefined
      ? `  echo ${quoteText(setting)}`
      : `  if [[ $1 == ${quoteWord(formatNodeName(node))} ]]; then echo ${quoteText(setting)}; fi`;
  const peers = nodes.flatMap(({ name, file }) =>
    file === undefined ? { setting: 'peer', node: name } : [],
  );
  return [
    '# The plan assumes these settings in keepalived.conf. The script compares them with the file on each node.',
    ...(peers.length > 0 ? ['# The file of a peer was not translated, so its priority may differ.'] : []),
    ...(assumedSettings.some(({ setting }) => /[$`\\]/.test(setting))
      ? [
          '# shellcheck disable=SC2016,SC2028,SC1003 # special characters in single quotes are meant literally',
        ]
      : []),
    'print_assumed_settings() { # NODE',
    ...[...peers, ...assumedSettings].map(renderLine),
    '}',
    '',
  ].join('\n');
}
