import { resolve } from 'node:path';
import type { FileTree } from '../../../grammar/source/file-tree.ts';
import { translateGiven } from '../../pipeline/check-and-translate.ts';
import type { TranslateInput } from '../../pipeline/input-and-result.ts';
import { formatHostArgument, type HostFile } from '../../pipeline/translation-command.ts';
import { readHostConfiguration, type SkippedHost, type SurveyedHost } from '../../survey/survey.ts';
import type { Session } from '../session.ts';
import { resolveRealPath } from './disk-file-tree.ts';
import { openInputFiles } from './translate-files.ts';

interface HostReading {
  readonly host: SurveyedHost | SkippedHost;
  /** The real paths of the files that were read besides the main file, such as included files. */
  readonly includedFiles: readonly string[];
}

/** Reads the configuration of one host, without the files of the other nodes of its cluster. */
export async function readKeepalivedConfOfHost(file: HostFile, session: Session): Promise<HostReading> {
  const inputFiles = await openInputFiles({ ...session, words: [formatHostArgument(file)] });
  if ('exitCode' in inputFiles) {
    const reason = inputFiles.diagnostics?.[0]?.summary ?? 'it cannot be read';
    return { host: { ...file, reason }, includedFiles: [] };
  }
  const { input, pathOf } = inputFiles;
  // If the file is HOST/keepalived.conf, treat the directory HOST as a copy of the host's /etc/keepalived. For example,
  // `include /etc/keepalived/vips.conf` then reads HOST/vips.conf.
  const nodes = input.nodes.map((node) =>
    node.path === 'keepalived.conf' ? { ...node, absoluteIncludes: 'own-tree' as const } : node,
  );
  const includedFiles: string[] = [];
  const files: FileTree = {
    ...input.files,
    read(path) {
      if (path !== nodes[0]?.path) includedFiles.push(resolveRealPath(resolve(session.io.cwd, pathOf(path))));
      return input.files.read(path);
    },
  };
  const hostInput = { ...input, nodes, files };
  const host = readHostConfiguration(file, hostInput, () => explainMissingInstance(hostInput));
  return { host, includedFiles };
}

/** Names the mistake that hides a vrrp_instance from Keepalived, if a translation of the file would name one. */
function explainMissingInstance(input: TranslateInput): string {
  const error = translateGiven(input).diagnostics.find(({ severity }) => severity === 'error');
  // The error has a position only if a line of the file is the cause.
  return error?.at ? `: ${error.summary} (line ${error.at.line})` : '';
}
