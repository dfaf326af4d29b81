import { basename, dirname } from 'node:path/posix';
import { quoteText } from '../../shell/quote-text.ts';
import type { RemoteShell } from '../collect/remote-shell.ts';
import { siblings } from './script-to-run.ts';

/** Reads a script on a node, and the files beside it. Returns the bytes of those that exist, by their names. */
export async function readStoredScript(shell: RemoteShell, path: string): Promise<Map<string, string>> {
  const names = [basename(path), ...siblings];
  const paths = names.map((name) => quoteText(`${dirname(path)}/${name}`));
  const lines = await shell.ask(
    `for file in ${paths.join(' ')}; do base64 -w 0 -- "$file" 2>/dev/null; echo; done`,
  );
  return new Map(
    names.flatMap((name, index) =>
      lines[index] ? [[name, Buffer.from(lines[index], 'base64').toString('latin1')]] : [],
    ),
  );
}
