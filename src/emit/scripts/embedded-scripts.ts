import { getScriptPart, type PartName } from '../../../templates/scripts/index.ts';
import type { ScriptName } from '../output-files.ts';

/** A generated shell script, such as rollback.sh. It has a header with values from the plan, then fixed code. */
export interface Script {
  readonly name: ScriptName;
  /** The first part of a generated script such as rollback.sh. It holds the values of the plan, such as node names. */
  readonly header: string;
  /** The names of the files in templates/scripts from which the rest of the script is assembled. */
  readonly parts: readonly PartName[];
  /**
   * The main part of a generated script such as rollback.sh. This shell code comes from templates/scripts. The plan
   * decides which of those files are included, but no values are inserted into them.
   */
  readonly fixed: string;
}

const lineWidth = 119;

export const lastLines = 'cache_shell_functions_for_nodes\nmain "$@"\n';

/**
 * Puts a `# === title ===` heading above a part of a generated script. templates/scripts/migrate/write-scripts.sh finds the
 * parts by these headings.
 */
export function formatScriptPart(title: string, text: string): string {
  return `${`# === ${title} `.padEnd(lineWidth, '=')}\n${text}`;
}

export function renderScriptPart(name: PartName): string {
  return formatScriptPart(name, getScriptPart(name));
}

/**
 * Embeds a helper script, such as rollback.sh, in migrate.sh. Returns a shell function that prints the helper script.
 * @param partsInMigrateScript The names of the files from templates/scripts that are included in migrate.sh.
 */
export function renderHelperScriptForEmbedding(
  { name, header, parts }: Script,
  partsInMigrateScript: readonly PartName[],
): string {
  const sharedFrom = header.indexOf('\n# Written by kp2pcm ') + 1;
  const sharedTo = header.lastIndexOf('\n# Below this line') + 1;
  const lineNumber = header.split('\nCLUSTER_NAME=').length;
  const pieces: (string | PartName[])[] = [header.slice(sharedTo)];
  // migrate.sh creates rollback.sh and other helper scripts by printing them piece by piece. A piece is either literal
  // text or a list of parts to copy from migrate.sh itself. Each piece costs one shell command. So merge
  // neighbouring pieces of the same kind, to keep migrate.sh short.
  const appendPiece = (piece: string | PartName[]) => {
    const last = pieces.at(-1);
    if (typeof last === 'string' && typeof piece === 'string') pieces[pieces.length - 1] = last + piece;
    else if (Array.isArray(last) && Array.isArray(piece)) last.push(...piece);
    else pieces.push(piece);
  };
  // Store only the name of a part that migrate.sh already contains, so that the code is not embedded twice.
  for (const part of parts)
    appendPiece(partsInMigrateScript.includes(part) ? [part] : renderScriptPart(part));
  appendPiece(lastLines);
  // The lines about the VIPs depend on the plan, so they are copied from the first page of migrate.sh.
  const aroundVips = header.slice(0, sharedFrom).split(/^# VIPs [\s\S]*?^#\n/m);
  const commands = [
    aroundVips.map(renderHereDocumentCommand).join(`  sed -n '/^#/!d; /^# VIPs /,/^#$/p; /^#$/q' "$0"\n`),
    `  print_shared_script_header ${lineNumber}\n`,
    ...pieces.map((piece) =>
      typeof piece === 'string' ? renderHereDocumentCommand(piece) : buildCommandToPrintParts(piece),
    ),
  ];
  const body = `print_${name.replace('.sh', '')}_script() {\n${commands.join('')}}\n`;
  return formatScriptPart(`text of ${name}`, body);
}

function renderHereDocumentCommand(text: string): string {
  return `  cat <<'KP2PCM_END_OF_FILE'\n${text}KP2PCM_END_OF_FILE\n`;
}

/**
 * migrate.sh writes helper scripts, such as rollback.sh, that need some of the same shell code as migrate.sh. Returns a
 * shell command that copies the named parts of code from migrate.sh into a helper script. migrate.sh then needs no
 * second copy of that code.
 */
function buildCommandToPrintParts(partNames: readonly PartName[]): string {
  return `  print_script_sections ${partNames.join(' ')}\n`;
}
