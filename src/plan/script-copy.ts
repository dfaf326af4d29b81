/** A check or notify script of which the translation has read a copy. */
export interface ScriptCopy {
  readonly node: string;
  readonly path: string;
  /** The beginning of the SHA-256 sum of the file without its secrets. */
  readonly checksum: string;
  /** `LINE:BEFORE:AFTER` for each line with secrets. Only its first BEFORE and its last AFTER characters count. */
  readonly gaps: readonly string[];
  /** True if a task tells the user to edit the notify scripts on the nodes, so that preflight must not compare them. */
  readonly isEditedOnNode?: true;
}
