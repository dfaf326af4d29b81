import { readFileSync } from 'node:fs';
import { getHarnessFilePath } from '../../../src/cli/nodes/installed-programs.ts';
import { readCompanion } from '../../../src/companion/companion.ts';
import type { TranslateOptions } from '../../../src/pipeline/input-and-result.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';

/**
 * Installs a fence agent that really powers off test nodes. Returns the translation options that make kp2pcm use it.
 */
export async function installFenceAgent(cluster: LiveCluster): Promise<TranslateOptions> {
  const agent = readFileSync(getHarnessFilePath('fence_switch'), 'utf8');
  for (const node of cluster.nodes) await cluster.writeFile(node, '/usr/sbin/fence_switch', agent, '755');
  const text = `fencing: { devices: { power: { agent: fence_switch, nodes: [${cluster.nodes}] } } }\n`;
  const { value } = readCompanion(text, 'kp2pcm.yaml');
  if (!value) throw new Error('kp2pcm.yaml is not read.');
  return { companion: value };
}
