import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { maskSecretsInFiles } from '../keepalived/masking/mask-files.ts';
import { recordReadFiles } from '../keepalived/masking/read-files.ts';
import type { ReadInput } from '../keepalived/node-input.ts';
import { readNodeConfigurations } from '../keepalived/read-nodes.ts';
import { collectFindings } from './findings.ts';

/** Names the files with secrets of the nodes that were collected without --mask-secrets. */
export function reportUnmaskedSecrets(input: ReadInput): Diagnostic[] {
  const exactCopies = readNodeConfigurations(input).configurations.filter(
    ({ facts }) => facts && !facts.maskedWith,
  );
  const nodes = input.nodes.filter(({ name }) => exactCopies.some(({ node }) => node === name));
  if (nodes.length === 0) return [];
  const { texts } = recordReadFiles({ ...input, nodes });
  const masked = maskSecretsInFiles({ ...input, nodes }, texts);
  const paths = [...texts.keys()].filter((path) => masked.get(path) !== texts.get(path)).sort();
  if (paths.length === 0) return [];
  return [
    report(collectFindings.copiedSecret, {
      summary: `there is a password or another secret in ${paths.join(', ')}`,
      help: 'if these files are in Git, change the secrets on the nodes, and collect again with --mask-secrets',
    }),
  ];
}
