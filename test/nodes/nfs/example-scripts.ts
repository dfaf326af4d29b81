import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import type { Artefact } from '../../../src/emit/output-files.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { planNodes } from '../../memory-tree.ts';
import { readExample } from './example-cluster.ts';

/** Translates the example of docs/guide/nfs.md, with the power switch of the test nodes as its fencing device. */
export function translateExample(servers: readonly string[]): readonly Artefact[] {
  const settings = readExample('kp2pcm.yaml')
    .replace('kind: xvm', 'agent: fence_switch')
    .replace(/nodes: \[.*\]/, `nodes: [${servers.join(', ')}]`);
  const texts = servers.map((node) => [node, readExample(`${node}/etc/keepalived/keepalived.conf`)]);
  const options = { agents: 'standard', companion: parseCompanion(settings) } as const;
  return emitArtefacts(planNodes(Object.fromEntries(texts), options).plan);
}
