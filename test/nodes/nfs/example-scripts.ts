import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import type { Artefact } from '../../../src/emit/output-files.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { translate } from '../../lazy-advice.ts';
import { createMemoryTree } from '../../memory-tree.ts';
import { readExample } from './example-cluster.ts';

const configuration = 'etc/keepalived/keepalived.conf';

/** Without /etc/exports and /etc/fstab, kp2pcm cannot tell that the resources replace the notify scripts. */
const nodeFiles = [configuration, 'etc/exports', 'etc/fstab'];

/** Translates the example of docs/guide/nfs.md, with the power switch of the test nodes as its fencing device. */
export function translateExample(servers: readonly string[]): readonly Artefact[] {
  const settings = readExample('kp2pcm.yaml')
    .replace('kind: xvm', 'agent: fence_switch')
    .replace(/nodes: \[.*\]/, `nodes: [${servers.join(', ')}]`);
  const paths = servers.flatMap((node) => nodeFiles.map((file) => `${node}/${file}`));
  const { plan, diagnostics } = translate({
    nodes: servers.map((name) => ({
      name,
      path: `${name}/${configuration}`,
      named: true,
      absoluteIncludes: 'own-tree',
    })),
    files: createMemoryTree(Object.fromEntries(paths.map((path) => [path, readExample(path)]))),
    options: { agents: 'standard', companion: parseCompanion(settings) },
  });
  if (!plan) throw new Error(`no plan: ${JSON.stringify(diagnostics)}`);
  return emitArtefacts(plan);
}
