import { basename, dirname } from 'node:path';
import { parse } from '../../grammar/parse.ts';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { isReleaseAtLeast, type Release } from '../../grammar/source/release.ts';
import { createDiskFileTree } from '../../src/cli/input/disk-file-tree.ts';
import { buildConfigDocument } from '../../src/emit/config-document.ts';
import type { NodeConfiguration } from '../../src/keepalived/node-configuration.ts';
import { interpretKeepalivedConf } from '../../src/keepalived/understand.ts';
import { checkerProcessKey, parseWithRealKeepalived, type Verdict } from './ask-daemon.ts';
import { buildExpectedLvsValues, buildExpectedVrrpValues } from './document-reading.ts';
import { type Explanation, explanations } from './explained.ts';
import { collectHostRequirements, getDefaultScriptUser } from './named-things.ts';
import { removeIncomparableSettings } from './old-dumps.ts';
import { type ConfigNode, compareParsedSettings, type Difference, type ParsedSettings } from './reading.ts';
import type { KeepalivedSandbox } from './stage.ts';

/** The result of parsing a keepalived.conf with kp2pcm for one node. */
export interface ParsedFile {
  readonly release: Release;
  readonly configuration: NodeConfiguration;
  /** The configuration in the format that `kp2pcm --emit config` prints. */
  readonly node: ConfigNode;
  /** The configuration text after includes, `$NAME` definitions and `@id` conditions have been expanded. */
  readonly text: string;
  /** All diagnostics that kp2pcm reports for the file. The field `errors` contains only those that reject the file. */
  readonly remarks: readonly Diagnostic[];
  readonly errors: readonly Diagnostic[];
  /** The paths of the included files, relative to the directory of the main file. */
  readonly included: readonly string[];
}

export interface FileComparison {
  readonly file: string;
  readonly configId: string;
  /** Whether Keepalived accepted the file, refused it, crashed or hung. */
  readonly verdict: Verdict;
  readonly instances: number;
  /** The number of LVS virtual servers whose values were compared. */
  readonly virtualServers: number;
  readonly compared: number;
  /** True if Keepalived crashed or timed out before it had dumped all LVS virtual servers. */
  readonly lacksServers: boolean;
  readonly unexplained: readonly Difference[];
  readonly explained: readonly { readonly difference: Difference; readonly by: Explanation }[];
}

/** Parses a file for one node with both kp2pcm and the real Keepalived, and compares the resulting values. */
export async function compareFileWithKeepalived(
  file: string,
  configId: string,
  stage: KeepalivedSandbox,
): Promise<FileComparison> {
  const { release } = stage.judge;
  const parsed = parseFileWithKp2pcm(file, configId, release);
  const named = collectHostRequirements(parsed.text, parsed.configuration);
  stage.installConfiguration(file, named, parsed.included);
  const hasServers = /^(?:virtual_server|virtual_server_group|SSL)$/m.test(
    parsed.text.replace(/[ \t].*/g, ''),
  );
  const { verdict, reading } = await parseWithRealKeepalived({ file, configId, named, stage, hasServers });
  const daemon = new Map([['verdict', verdict], ...(reading ?? [])]);
  const user = isReleaseAtLeast(release, '1.3.0') ? getDefaultScriptUser(named) : 'root';
  const buildKp2pcmValues = (node: ConfigNode): ParsedSettings =>
    new Map([
      ['verdict', parsed.errors.length > 0 ? 'refused' : 'accepted'],
      ...(reading ? removeIncomparableSettings(buildExpectedVrrpValues(node, user), release) : []),
      ...(reading?.has(checkerProcessKey)
        ? removeIncomparableSettings(buildExpectedLvsValues(node, user), release)
        : []),
    ]);
  const { differences, compared } = compareParsedSettings(buildKp2pcmValues(parsed.node), daemon);
  const explain = createDifferenceExplainer(
    parsed,
    (node) => compareParsedSettings(buildKp2pcmValues(node), daemon).differences,
  );
  const explained = differences.map((difference) => ({ difference, by: explain(difference) }));
  return {
    file,
    configId,
    verdict,
    instances: parsed.node.instances.length,
    virtualServers: reading?.has(checkerProcessKey) ? parsed.node.virtualServers.length : 0,
    compared,
    lacksServers: hasServers && reading !== undefined && !reading.has(checkerProcessKey),
    unexplained: explained.flatMap(({ difference, by }) => (by ? [] : [difference])),
    explained: explained.flatMap(({ difference, by }) => (by ? [{ difference, by }] : [])),
  };
}

export function parseFileWithKp2pcm(file: string, configId: string, release: Release): ParsedFile {
  const path = basename(file);
  const files = createDiskFileTree({ root: dirname(file), given: new Map([[path, { path: file }]]) });
  const { value: source, diagnostics: found } = preprocessNodeConfiguration({
    path,
    configId,
    files,
    release,
  });
  const ast = parse(source.logical);
  const { value: configuration, diagnostics } = interpretKeepalivedConf(ast.value, configId, path, release);
  const remarks = [...found, ...ast.diagnostics, ...diagnostics];
  const [node] = buildConfigDocument([{ configuration, diagnostics: [] }]).nodes as [ConfigNode];
  return {
    release,
    configuration,
    node,
    text: source.logical.text,
    remarks,
    errors: remarks.filter(({ severity }) => severity === 'error'),
    included: [...source.sources.keys()].filter((name) => name !== path),
  };
}

/**
 * Returns a function that looks up a difference between kp2pcm and Keepalived in the list of known differences
 * (explained.ts). An entry matches if its `explains` returns true, or if its `adjust` makes the difference disappear.
 */
function createDifferenceExplainer(
  parsed: ParsedFile,
  differencesOf: (node: ConfigNode) => readonly Difference[],
): (difference: Difference) => Explanation | undefined {
  const remainingKeys = new Map<Explanation, ReadonlySet<string>>();
  const stillDiffersAfterAdjusting = (explanation: Explanation, key: string): boolean => {
    if (!explanation.adjust) return true;
    const cachedKeys = remainingKeys.get(explanation);
    if (cachedKeys) return cachedKeys.has(key);
    const keys = new Set(differencesOf(explanation.adjust(parsed.node)).map((other) => other.key));
    remainingKeys.set(explanation, keys);
    return keys.has(key);
  };
  return (difference) =>
    explanations.find(
      (explanation) =>
        explanation.applies?.(parsed.release) !== false &&
        (explanation.explains?.(difference, parsed) ||
          !stillDiffersAfterAdjusting(explanation, difference.key)),
    );
}
