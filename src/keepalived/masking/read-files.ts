import type { FileContent } from '../../../grammar/source/file-tree.ts';
import type { NodeConfiguration } from '../node-configuration.ts';
import type { ReadInput } from '../node-input.ts';
import { readNodeConfigurations } from '../read-nodes.ts';
import { ganeshaConfPath, reduceGaneshaConf } from '../services/storage-files.ts';

/** Reads the nodes again, and returns each file that this uses. The main configurations come first. */
export function recordReadFiles(input: ReadInput): {
  originals: ReadonlyMap<string, FileContent>;
  texts: ReadonlyMap<string, string>;
  configurations: readonly NodeConfiguration[];
} {
  const { nodes, files } = input;
  const paths = new Set(nodes.map(({ path }) => path));
  const read = (path: string): FileContent => {
    paths.add(path);
    return files.read(path);
  };
  const { configurations, sources } = readNodeConfigurations({ ...input, files: { ...files, read } });
  const included = new Set(sources.map(({ name }) => name));
  // A link that leaves the directory of a node leads to a file of this machine, which is never used as a script.
  const isUsed = ([path, { kind, link }]: readonly [string, FileContent]): boolean =>
    link === undefined ? kind !== 'missing' : kind !== 'text' || included.has(path);
  const readUsedPart = (path: string): FileContent => {
    const content = files.read(path);
    return content.kind === 'text' && `/${path}`.endsWith(ganeshaConfPath)
      ? { ...content, text: reduceGaneshaConf(content.text) }
      : content;
  };
  const originals = [...paths].map((path) => [path, readUsedPart(path)] as const).filter(isUsed);
  const texts = originals.flatMap(([path, content]) =>
    content.kind === 'text' ? [[path, content.text] as const] : [],
  );
  return { originals: new Map(originals), texts: new Map(texts), configurations };
}
