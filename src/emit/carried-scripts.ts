import { type PartName, scriptParts } from '../../templates/scripts/index.ts';
import type { ScriptName } from './script-parts.ts';

/**
 * A generated shell script. `page` is its beginning, which depends on the plan. `fixed` is the rest, which is assembled
 * from the files of templates/scripts that `parts` names.
 */
export interface Script {
  readonly name: ScriptName;
  readonly page: string;
  readonly parts: readonly PartName[];
  readonly fixed: string;
}

const lineWidth = 119;

export const lastLines = 'collect_node_functions\nmain "$@"\n';

/**
 * Puts a `# === title ===` heading above a section of a generated script. templates/scripts/write-scripts.sh finds the
 * sections by these headings.
 */
export function formatScriptSection(title: string, text: string): string {
  return `${`# === ${title} `.padEnd(lineWidth, '=')}\n${text}`;
}

export function formatLibraryFileAsSection(name: PartName): string {
  return formatScriptSection(name, scriptParts[name]);
}

/**
 * Renders the shell function with which migrate.sh prints another generated script, such as rollback.sh, byte for byte.
 * Text that both scripts have is copied from migrate.sh at run time. Only the rest is embedded in the function.
 * @param shared migrate.sh contains these files of templates/scripts.
 */
export function renderFunctionThatPrintsScript(
  { name, page, parts }: Script,
  shared: readonly PartName[],
): string {
  const sharedFrom = page.indexOf('\n# Written by kp2pcm ') + 1;
  const sharedTo = page.lastIndexOf('\n# Below this line') + 1;
  const lineNumber = page.split('\nCLUSTER_NAME=').length;
  // Each piece of the embedded script is either literal text, or a list of sections to copy from migrate.sh. Adjacent
  // pieces of the same kind are merged, so that one command prints them.
  const pieces: (string | PartName[])[] = [page.slice(sharedTo)];
  const appendPiece = (piece: string | PartName[]) => {
    const last = pieces.at(-1);
    if (typeof last === 'string' && typeof piece === 'string') pieces[pieces.length - 1] = last + piece;
    else if (Array.isArray(last) && Array.isArray(piece)) last.push(...piece);
    else pieces.push(piece);
  };
  for (const part of parts) appendPiece(shared.includes(part) ? [part] : formatLibraryFileAsSection(part));
  appendPiece(lastLines);
  const commands = [
    renderHereDocumentCommand(page.slice(0, sharedFrom)),
    `  print_shared_script_header ${lineNumber}\n`,
    ...pieces.map((piece) =>
      typeof piece === 'string' ? renderHereDocumentCommand(piece) : renderCopySectionsCommand(piece),
    ),
  ];
  const body = `print_${name.replace('.sh', '')}_script() {\n${commands.join('')}}\n`;
  return formatScriptSection(`text of ${name}`, body);
}

function renderHereDocumentCommand(text: string): string {
  return `  cat <<'KP2PCM_END_OF_FILE'\n${text}KP2PCM_END_OF_FILE\n`;
}

function renderCopySectionsCommand(names: readonly PartName[]): string {
  return `  print_script_sections ${names.join(' ')}\n`;
}
