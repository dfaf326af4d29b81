import { mapRemotePathToLocalCopy } from '../../grammar/reader/paths.ts';
import type { FileTree } from '../../grammar/source/file-tree.ts';
import { commandLineFindings } from '../diagnostics/catalogue.ts';
import { factsFileName } from '../keepalived/node-facts.ts';
import { shownCharacters } from '../keepalived/shown-source.ts';
import type { EmbeddedPageData } from '../page/translated.ts';
import type { TranslateInput } from '../pipeline/input-and-result.ts';
import { unrecordedOptions } from './output-directory-origin.ts';
import { omitDefaultSeries } from './parse-arguments.ts';
import {
  type CommandResult,
  exitCodes,
  failWithUsageError,
  type Session,
  toCommandResult,
} from './session.ts';
import { translateFiles } from './translate-files.ts';

/**
 * Runs `kp2pcm page [FILES…]`, which prints the HTML page with the given configurations embedded and their passwords
 * masked.
 */
export async function runPageCommand(session: Session): Promise<CommandResult> {
  const page = session.io.page?.();
  if (page === undefined)
    return failWithUsageError(commandLineFindings.noPage, {
      summary: 'kp2pcm.html is missing from the directory of the program',
      help: 'install kp2pcm again, or run `npm run build:page` in a clone',
    });
  if (session.words.length === 0) return toCommandResult(page);
  const translated = await translateFiles(session);
  if ('exitCode' in translated) return translated;
  const { input, sources, diagnostics, pathOf } = translated;
  const sourceWithLongLine = sources.find(({ name }) => hasLineTooLongForHtmlPage(input.files, name));
  if (sourceWithLongLine)
    return failWithUsageError(commandLineFindings.noPage, {
      summary: `${sourceWithLongLine.name} has a line of more than ${shownCharacters} characters`,
      help: 'split the line, or run kp2pcm page without files and open the file in the browser',
    });
  const files = sources.map(({ name, lines }): EmbeddedPageData['files'][number] => {
    const names = input.nodes.filter(({ path, named }) => path === name && named).map((node) => node.name);
    return {
      path: name,
      content: { kind: 'text', text: lines.join('\n'), encoding: 'utf-8' },
      ...(names.length > 0 && { nodes: names.join(', ') }),
    };
  });
  // Embed the translation options in the HTML page. Leave out --nodes and --companion, because the node names and
  // kp2pcm.yaml are embedded together with the files.
  const options = Object.fromEntries(
    Object.entries(omitDefaultSeries(session.options)).filter(
      ([name]) => !unrecordedOptions.has(name) && !/^(?:nodes|companion)$/.test(name),
    ),
  );
  const json = JSON.stringify({ files: [...files, ...listFactsFiles(input)], options });
  const insertionMarker = 'id="given">';
  // Escape `<`, because it could close the script element that contains the JSON.
  const pageWithData = page.replace(insertionMarker, () => insertionMarker + json.replaceAll('<', '\\u003c'));
  return { exitCode: exitCodes.done, output: pageWithData, diagnostics, sources, pathOf };
}

/** Returns the facts of the nodes, so that the page has the same release, links and parameters. They have no secrets. */
function listFactsFiles({ nodes, files }: TranslateInput): EmbeddedPageData['files'] {
  return nodes
    .filter(({ path }) => path.endsWith('/etc/keepalived/keepalived.conf'))
    .map(({ path }) => mapRemotePathToLocalCopy(path, `/${factsFileName}`))
    .map((path) => ({ path, content: files.read(path) }))
    .filter(({ content }) => content.kind === 'text' && content.link === undefined);
}

/**
 * True if a file has a line that is too long to embed in the HTML page.
 * The code that masks passwords cuts every line after `shownCharacters` characters, to stay fast. The page would
 * therefore get an incomplete copy of such a file.
 */
function hasLineTooLongForHtmlPage(files: FileTree, fileName: string): boolean {
  const content = files.read(fileName);
  return content.kind === 'text' && content.text.split('\n').some(({ length }) => length > shownCharacters);
}
