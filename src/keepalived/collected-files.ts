// The copy of a node's files can differ from the node: `kp2pcm collect` leaves some files out, and Git drops empty
// directories and changes line ends. This file corrects that with the facts.

import { expandBraces } from '../../grammar/reader/definitions.ts';
import type { IncludesOnNode } from '../../grammar/reader/includes.ts';
import { memoryFileTree } from '../../grammar/reader/memory-file-tree.ts';
import { getParentDirectory, mapRemotePathToLocalCopy } from '../../grammar/reader/paths.ts';
import type { FileContent, FileTree } from '../../grammar/source/file-tree.ts';
import { factsFileName, type NodeFacts } from './node-facts.ts';

export function correctCopyWithFacts(
  files: FileTree,
  mainPath: string,
  facts: NodeFacts,
): { readonly files: FileTree; readonly onNode: IncludesOnNode } {
  const toLocalPaths = (paths: readonly string[] = []): Set<string> =>
    new Set(paths.map((path) => mapRemotePathToLocalCopy(mainPath, path)));
  const [empty, notCopied] = [toLocalPaths(facts.emptyIncludes), toLocalPaths(facts.notCopied)];
  const [missing, crlfFiles] = [toLocalPaths(facts.missing), toLocalPaths(facts.crlfFiles)];
  const emptyDirectories = new Set(
    [...empty]
      .flatMap((pattern) => expandBraces(pattern))
      .map((pattern) => getParentDirectory(pattern.replace(/[*?[].*/s, '')))
      .filter((directory) => !missing.has(directory)),
  );
  // Stored facts may not list the line ends. But they were written with LF, so they show whether Git has converted.
  const factsFile = files.read(mapRemotePathToLocalCopy(mainPath, `/${factsFileName}`));
  const restoresLineEnds =
    facts.crlfFiles !== undefined || (factsFile.kind === 'text' && factsFile.text.includes('\r\n'));
  const read = (path: string): FileContent => {
    const content = files.read(path);
    if (content.kind === 'missing' && emptyDirectories.has(path)) return { kind: 'directory' };
    return restoresLineEnds && !crlfFiles.has(path) ? removeCarriageReturns(content) : content;
  };
  const leftOut = memoryFileTree(new Map([...notCopied].map((path) => [path, { kind: 'missing' }])));
  const match = (pattern: string): readonly string[] => {
    const [found, others] = [files.match(pattern), leftOut.match(pattern)];
    const present = new Set(found);
    return [...found, ...others.filter((path) => !present.has(path))];
  };
  return { files: { read, match }, onNode: { absent: new Set([...missing, ...empty]), notCopied } };
}

function removeCarriageReturns(content: FileContent): FileContent {
  return content.kind === 'text' ? { ...content, text: content.text.replaceAll('\r\n', '\n') } : content;
}
