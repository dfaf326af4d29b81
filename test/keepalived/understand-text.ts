import { parse } from '../../grammar/parse.ts';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { defaultRelease, type Release } from '../../grammar/source/release.ts';
import type { NodeConfiguration, VrrpInstance } from '../../src/keepalived/node-configuration.ts';
import { interpretKeepalivedConf } from '../../src/keepalived/understand.ts';
import { mergeRedundantMessages } from '../../src/keepalived/words/one-mistake-one-message.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

/** Parses and interprets the keepalived.conf of one node, and returns the configuration with its diagnostics. */
export function parseKeepalivedConf(
  text: string,
  release: Release = defaultRelease,
): {
  value: NodeConfiguration;
  diagnostics: readonly Diagnostic[];
  codes: string[];
  summaries: string[];
} {
  const files = createMemoryTree({ 'keepalived.conf': text });
  const { value } = preprocessNodeConfiguration({ path: 'keepalived.conf', configId: 'lb1', files, release });
  const outcome = interpretKeepalivedConf(parse(value.logical).value, 'lb1', 'keepalived.conf', release);
  const diagnostics = mergeRedundantMessages(outcome.diagnostics);
  return {
    value: outcome.value,
    diagnostics,
    codes: diagnostics.map(({ code }) => code),
    summaries: diagnostics.map(({ summary }) => summary),
  };
}

/** Parses a minimal vrrp_instance with extra lines. Returns the instance, the message codes and the ignored lines. */
export function parseInstanceWithLines(
  lines: string,
  before = '',
): { instance: VrrpInstance; codes: string[]; ignored: string[] } {
  const text = renderVrrpInstance({ before: `${before}\n`, lines, addresses: [] });
  const { value, codes } = parseKeepalivedConf(text);
  const [instance] = value.instances;
  if (!instance) throw new Error('no instance');
  return { instance, codes, ignored: [...value.ignored.keys()].map(({ path }) => path) };
}
