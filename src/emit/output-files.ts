export const runbookName = 'RUNBOOK.md';

/** The first line of the runbook. It tells the generated file from one that the user keeps under the same name. */
export const runbookMark = '<!-- Written by kp2pcm, which never replaces a RUNBOOK.md without this line. -->';

export const scriptNames = ['migrate.sh', 'backup.sh', 'rollback.sh', 'check.sh'] as const;
export type ScriptName = (typeof scriptNames)[number];

/** In an output directory, migrate.sh takes its fixed code from this file. */
export const libraryName = 'kp2pcm-library.sh';

/** The files that kp2pcm generates for every plan. */
export const generatedFileNames = [
  ...scriptNames,
  libraryName,
  'MIGRATION.md',
  'plan.json',
  runbookName,
] as const;

/** The directories of 1.0.0 have the first page of migrate.sh in this file. Writing such a directory removes it. */
export const formerPageName = 'migrate-plan.txt';

export type ArtefactName = (typeof generatedFileNames)[number] | typeof formerPageName;

/**
 * The export formats of a migration plan, for tools such as crmsh and Ansible. `--emit` prints them, but they are not
 * written to the output directory.
 */
export const targets = {
  pcs: 'configure.sh',
  cib: 'cib.xml',
  crmsh: 'configure.crm',
  ansible: 'ha_cluster.yml',
  files: 'install-files.sh',
} as const;
export type TargetName = (typeof targets)[keyof typeof targets];
export const targetNames: readonly TargetName[] = Object.values(targets);

/** One generated file of an output directory. */
export interface Artefact {
  readonly name: ArtefactName;
  readonly text: string;
  readonly executable: boolean;
}
