import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { createMasker } from '../keepalived/masking/mask-files.ts';
import { type DescribeResult, maskAllButNeededGuesses } from '../keepalived/masking/needed-words.ts';
import { recordReadFiles } from '../keepalived/masking/read-files.ts';
import type { UncertainFile } from '../keepalived/masking/remaining-secrets.ts';
import { passwordLabelPattern } from '../keepalived/masking/vrrp-passwords.ts';
import type { ReadInput } from '../keepalived/node-input.ts';
import { readNodeConfigurations } from '../keepalived/read-nodes.ts';
import { collectFindings } from './findings.ts';

/** Names the input files that have secrets, unless `kp2pcm collect --mask-secrets` has written them. */
export function reportUnmaskedSecrets(
  all: ReadInput,
  describeResult: DescribeResult,
  pathOf: (file: string) => string,
): Diagnostic[] {
  const exactCopies = readNodeConfigurations(all).configurations.filter(({ facts }) => !facts?.maskedWith);
  const input = {
    ...all,
    nodes: all.nodes.filter(({ name }) => exactCopies.some(({ node }) => node === name)),
  };
  if (input.nodes.length === 0) return [];
  const { texts } = recordReadFiles(input);
  const { masked } = maskAllButNeededGuesses(input, createMasker(input, texts), describeResult);
  // A masked copy without its facts has labels, which masking replaces with other labels.
  const omitLabels = (text = ''): string =>
    text
      .split(/[\s"]/)
      .filter((word) => !passwordLabelPattern.test(word))
      .join();
  const paths = [...texts.keys()].filter(
    (path) => omitLabels(masked.get(path)) !== omitLabels(texts.get(path)),
  );
  if (paths.length === 0) return [];
  return [
    report(collectFindings.copiedSecret, {
      summary: `there is a password or another secret in ${paths.map(pathOf).sort().join(', ')}`,
      help: 'if these files are in Git, change the secrets on the nodes, and fetch the files with kp2pcm collect --mask-secrets',
    }),
  ];
}

const maxListedLines = 12;

export function reportUncertainFiles(
  found: readonly UncertainFile[],
  pathOf: (file: string) => string,
): Diagnostic[] {
  if (found.length === 0) return [];
  const files = found.map(({ path, lines }) => ({ path: pathOf(path), lines }));
  const describe = ({ path, lines }: UncertainFile): string =>
    lines
      ? `${path}: line ${lines.slice(0, maxListedLines).join(', ')}${lines.length > maxListedLines ? ' and more' : ''}`
      : `${path}: the whole file, because kp2pcm cannot read it as a shell script`;
  return [
    report(collectFindings.remainingSecret, {
      summary: `a secret may remain in ${files.map(({ path }) => path).join(', ')}`,
      notes: files.map((file) => ({ text: describe(file) })),
      help: 'read these files before you commit or share them; on the node, move each secret into a file that the script reads',
    }),
  ];
}
