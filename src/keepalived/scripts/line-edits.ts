/** The program that puts a node on standby, in place of a command that stops Keepalived. */
export const standbyProgram = '/usr/local/sbin/kp2pcm-standby';

/** The copy of a script is beside its original, so `dirname $0` and a `grep -v` for the script's name still work. */
export const copySuffix = '.kp2pcm';

/** Replaces each occurrence of a text in one line of a script file. */
export interface LineEdit {
  readonly line: number;
  readonly old: string;
  readonly new: string;
}

/** A script file whose copy the cluster runs. */
export interface EditedFile {
  readonly path: string;
  readonly edits: readonly LineEdit[];
}

/** A command line that puts the node on standby where the original one stops Keepalived. */
export interface StandbyCommand {
  readonly argv: readonly string[];
  readonly files: readonly EditedFile[];
}

/** Must agree with node_print_script_copy in standby-copies.sh. */
export function applyLineEdits(text: string, edits: readonly LineEdit[]): string {
  const lines = text.split('\n');
  for (const edit of edits)
    lines[edit.line - 1] = (lines[edit.line - 1] ?? '').split(edit.old).join(edit.new);
  return lines.join('\n');
}

/** Returns the arguments of node_print_script_copy that follow the file. */
export function listEditWords(edits: readonly LineEdit[]): string[] {
  return edits.flatMap((edit) => [`${edit.line}`, edit.old, edit.new]);
}

/** True for the command line of a `StandbyCommand`. */
export function runsStandbyCommand(argv: readonly string[]): boolean {
  return argv.some((word) => word.includes(copySuffix) || word.includes(standbyProgram));
}
