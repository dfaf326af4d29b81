import { type PartName, scriptParts } from '../../templates/scripts/index.ts';
import type { ScriptName } from './script-parts.ts';

/** A script: its first page, the names of its parts, and its text below the page. */
export interface Script {
  readonly name: ScriptName;
  readonly page: string;
  readonly parts: readonly PartName[];
  readonly fixed: string;
}

const lineWidth = 119;

export const lastLines = 'collect_node_functions\nmain "$@"\n';

/** Puts a heading above a text. templates/scripts/write-scripts.sh finds the parts by these headings. */
export function formatSection(title: string, text: string): string {
  return `${`# === ${title} `.padEnd(lineWidth, '=')}\n${text}`;
}

export function formatPart(name: PartName): string {
  return formatSection(name, scriptParts[name]);
}

/**
 * Returns the function of migrate.sh that prints another script, byte for byte. It holds only the text that migrate.sh
 * does not have already, and reads the rest from the file of migrate.sh.
 *
 * @param shared the parts of migrate.sh
 */
export function carryScript({ name, page, parts }: Script, shared: readonly PartName[]): string {
  const sharedFrom = page.indexOf('\n# Written by kp2pcm ') + 1;
  const sharedTo = page.lastIndexOf('\n# Below this line') + 1;
  const lineNumber = page.split('\nCLUSTER_NAME=').length;
  // Shared parts are named, and everything else is text. Neighbours of the same kind share one command.
  const pieces: (string | PartName[])[] = [page.slice(sharedTo)];
  const add = (piece: string | PartName[]) => {
    const last = pieces.at(-1);
    if (typeof last === 'string' && typeof piece === 'string') pieces[pieces.length - 1] = last + piece;
    else if (Array.isArray(last) && Array.isArray(piece)) last.push(...piece);
    else pieces.push(piece);
  };
  for (const part of parts) add(shared.includes(part) ? [part] : formatPart(part));
  add(lastLines);
  const commands = [
    printText(page.slice(0, sharedFrom)),
    `  print_shared_page ${lineNumber}\n`,
    ...pieces.map((piece) => (typeof piece === 'string' ? printText(piece) : printParts(piece))),
  ];
  const body = `print_${name.replace('.sh', '')}_script() {\n${commands.join('')}}\n`;
  return formatSection(`text of ${name}`, body);
}

function printText(text: string): string {
  return `  cat <<'KP2PCM_END_OF_FILE'\n${text}KP2PCM_END_OF_FILE\n`;
}

function printParts(names: readonly PartName[]): string {
  return `  print_parts ${names.join(' ')}\n`;
}
