import type { FileTree } from '../../../grammar/source/file-tree.ts';
import { reportUncertainFiles } from '../../collect/unmasked-secrets.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { shownCharacters } from '../../keepalived/shown-source.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { translateFilesOrOutputDirectory } from '../output-directory/recorded-translation.ts';
import {
  type CommandResult,
  exitCodes,
  failWithUsageError,
  type Session,
  toCommandResult,
} from '../session.ts';
import { buildPageData } from './page-data.ts';

/** Runs `kp2pcm page [FILES…]`, which prints the HTML page with masked copies of all files that were read. */
export async function runPageCommand(session: Session): Promise<CommandResult> {
  const page = session.io.page?.();
  if (page === undefined)
    return failWithUsageError(commandLineFindings.noPage, {
      summary: 'kp2pcm.html is missing from the directory of the program',
      help: 'install kp2pcm again, or run `npm run build:page` in a clone',
    });
  if (session.words.length === 0) return toCommandResult(page);
  const translated = await translateFilesOrOutputDirectory(session);
  if ('exitCode' in translated) return translated;
  const { input, sources, pathOf } = translated;
  const diagnostics = [...translated.diagnostics, ...translated.directoryWarnings];
  const sourceWithLongLine = sources.find(({ name }) => hasLineTooLongForHtmlPage(input.files, name));
  if (sourceWithLongLine)
    return failWithUsageError(commandLineFindings.noPage, {
      summary: `${sourceWithLongLine.name} has a line of more than ${shownCharacters} characters`,
      help: 'split the line, or run kp2pcm page without files and open the file in the browser',
    });
  const { uncertainFiles, ...data } = await buildPageData(translated);
  diagnostics.push(...reportUncertainFiles(uncertainFiles, pathOf));
  const json = JSON.stringify(data);
  const insertionMarker = 'id="given">';
  // Escape `<`, because it could close the script element that contains the JSON.
  const pageWithData = page.replace(insertionMarker, () => insertionMarker + json.replaceAll('<', '\\u003c'));
  const names = escapeToSingleLine(
    data.files.flatMap(({ path, content }) => (content.kind === 'text' ? path : [])).join(', '),
  );
  const remark = `The page contains ${names}.\nThe secrets that kp2pcm recognises are masked. Search for others before you send it.\n`;
  return { exitCode: exitCodes.done, output: pageWithData, remark, diagnostics, sources, pathOf };
}

/**
 * True if a file has a line that is too long to embed in the HTML page.
 * The search for variables that hold a password reads only `shownCharacters` characters of a line, to stay fast.
 */
function hasLineTooLongForHtmlPage(files: FileTree, fileName: string): boolean {
  const content = files.read(fileName);
  return content.kind === 'text' && content.text.split('\n').some(({ length }) => length > shownCharacters);
}
