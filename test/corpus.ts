import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { createDiskFileTree } from '../src/cli/input/disk-file-tree.ts';
import type { TranslateInput } from '../src/pipeline/input-and-result.ts';

/**
 * A test case from the corpus, an optional collection of Keepalived configurations outside this repository.
 * The environment variable KP2PCM_CORPUS names the corpus directory, which contains:
 * - `single/*.conf`: independent files, each for one node.
 * - `clusters/NAME/*.conf`: one file for each node of a cluster.
 * - `multi/NAME/keepalived.conf`: a configuration with its included files.
 * - `manifest.json` (optional): the real Keepalived's verdict on each file.
 */
export interface CorpusCase {
  /**
   * The path of the file or cluster directory, relative to the corpus. If one file is read for two nodes (using its
   * `@id` lines), the node names are appended, as in `single/x.conf @lb1,lb2`.
   */
  readonly name: string;
  /** The paths of the configuration files, relative to the corpus directory. */
  readonly files: readonly string[];
  readonly input: TranslateInput;
}

export const corpusFolder = process.env['KP2PCM_CORPUS'];

/** All test cases in the directory that KP2PCM_CORPUS names. The list is empty if that variable is not set. */
export const corpusCases: readonly CorpusCase[] =
  corpusFolder === undefined ? [] : loadCorpusCases(corpusFolder);

function loadCorpusCases(root: string): CorpusCase[] {
  const single = listConfFiles(root, 'single').flatMap((path) => [
    createSingleNodeCase(root, path),
    ...createCaseFromConfigIds(root, path),
  ]);
  const clusters = listSubdirectories(root, 'clusters').map((folder) =>
    createClusterCase(root, folder, listConfFiles(root, folder)),
  );
  const multi = listSubdirectories(root, 'multi').map((folder) =>
    createSingleNodeCase(root, `${folder}/keepalived.conf`),
  );
  return [...single, ...clusters, ...multi];
}

function listConfFiles(root: string, folder: string): string[] {
  if (!existsSync(join(root, folder))) return [];
  return readdirSync(join(root, folder))
    .filter((name) => name.endsWith('.conf'))
    .sort()
    .map((name) => `${folder}/${name}`);
}

function listSubdirectories(root: string, folder: string): string[] {
  if (!existsSync(join(root, folder))) return [];
  return readdirSync(join(root, folder))
    .sort()
    .map((name) => `${folder}/${name}`);
}

function createSingleNodeCase(root: string, path: string): CorpusCase {
  return {
    name: path,
    files: [path],
    input: {
      nodes: [{ name: 'node1', path: basename(path), named: false }],
      files: createDiskFileTree({
        root: join(root, dirname(path)),
        given: indexPathsByFileName(root, [path]),
      }),
      options: {},
    },
  };
}

/**
 * Returns a two-node test case for a file that has conditional `@id` lines, using the first two IDs as node names.
 * Returns an empty list if the file has fewer than two IDs.
 */
function createCaseFromConfigIds(root: string, path: string): CorpusCase[] {
  const text = readFileSync(join(root, path), 'latin1');
  const ids = [...new Set([...text.matchAll(/^[ \t]*@\^?([A-Za-z0-9][\w.-]*)/gm)].map(([, id]) => id ?? ''))];
  const names = ids.slice(0, 2);
  if (names.length < 2) return [];
  const lone = createSingleNodeCase(root, path);
  const nodes = names.map((name) => ({ name, path: basename(path), named: true }));
  return [{ ...lone, name: `${path} @${names.join(',')}`, input: { ...lone.input, nodes } }];
}

function createClusterCase(root: string, folder: string, files: readonly string[]): CorpusCase {
  const nodes = files.map((path) => ({ name: basename(path, '.conf'), path: basename(path), named: true }));
  const tree = createDiskFileTree({ root: join(root, folder), given: indexPathsByFileName(root, files) });
  return { name: folder, files, input: { nodes, files: tree, options: {} } };
}

function indexPathsByFileName(root: string, paths: readonly string[]): Map<string, { path: string }> {
  return new Map(paths.map((path) => [basename(path), { path: join(root, path) }]));
}
