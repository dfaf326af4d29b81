import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { createMasker } from '../keepalived/masking/mask-files.ts';
import { type DescribeResult, maskAllButNeededGuesses } from '../keepalived/masking/needed-words.ts';
import { recordReadFiles } from '../keepalived/masking/read-files.ts';
import { listUncertainFiles, type UncertainFile } from '../keepalived/masking/remaining-secrets.ts';
import { passwordLabelPattern } from '../keepalived/masking/vrrp-passwords.ts';
import type { ReadInput } from '../keepalived/node-input.ts';
import { collectFindings } from './findings.ts';

/** Names the input files that have a secret or a word that looks like a password, also in masked copies. */
export function reportUnmaskedSecrets(
  input: ReadInput,
  describeResult: DescribeResult,
  pathOf: (file: string) => string,
): Diagnostic[] {
  const { texts } = recordReadFiles(input);
  const masker = createMasker(input, texts);
  const { masked } = maskAllButNeededGuesses(input, masker, describeResult);
  const likely = listUncertainFiles(masked, masker, []).flatMap((file) =>
    file.passwordLines ? { ...file, lines: file.passwordLines } : [],
  );
  return [...reportChangesByMasking(texts, masked, pathOf), ...reportUncertainFiles(likely, pathOf)];
}

function reportChangesByMasking(
  texts: ReadonlyMap<string, string>,
  masked: ReadonlyMap<string, string>,
  pathOf: (file: string) => string,
): Diagnostic[] {
  // A masked copy has labels, which masking replaces with other labels.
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
      help: 'if these files are in Git, change the secrets on the nodes, and fetch the files with kp2pcm collect',
    }),
  ];
}

const maxListedLines = 12;

export function reportUncertainFiles(
  found: readonly UncertainFile[],
  pathOf: (file: string) => string,
): Diagnostic[] {
  if (found.length === 0) return [];
  const files = found.map((file) => ({ ...file, path: pathOf(file.path) }));
  const format = (lines: readonly number[]): string =>
    `line ${lines.slice(0, maxListedLines).join(', ')}${lines.length > maxListedLines ? ' and more' : ''}`;
  const describe = ({ path, lines, passwordLines = [] }: UncertainFile): string[] => {
    const likely = new Set(passwordLines);
    const others = lines?.filter((line) => !likely.has(line));
    return [
      ...(likely.size > 0 ? [`a word looks like a password in ${format(passwordLines)}`] : []),
      ...(others?.length ? [format(others)] : []),
      ...(lines ? [] : ['the whole file, because kp2pcm cannot read it as a shell script']),
    ].map((text) => `${path}: ${text}`);
  };
  return [
    report(collectFindings.remainingSecret, {
      summary: `a secret may remain in ${files.map(({ path }) => path).join(', ')}`,
      notes: files.flatMap(describe).map((text) => ({ text })),
      help: 'read these files before you commit or share them; on the node, move each secret into a file that the script reads',
    }),
  ];
}
