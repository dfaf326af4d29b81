import { runbookName, scriptNames } from './output-files.ts';
import { planPageName } from './scripts/plan-page.ts';

export const gitAttributesName = '.gitattributes';

const head = `# Written by kp2pcm. If you change this file, kp2pcm leaves it alone.
# GitHub and GitLab collapse the generated files in a diff. The scripts do not run with the line ends of Windows.
`;

/**
 * Renders the .gitattributes file of an output directory. The file names each generated file instead of using a
 * wildcard, because the user may keep other files in the directory.
 * @param hasOwnRunbook True if RUNBOOK.md is the user's file, which a diff must not collapse.
 */
export function renderGitAttributes(hasOwnRunbook = false): string {
  // Reviewers read the first page of migrate.sh in a file of its own.
  return [
    head,
    '/MIGRATION.md text eol=lf\n',
    ...[...scriptNames, 'plan.json', 'kp2pcm.sha256'].map(markAsGenerated),
    `/${planPageName} text eol=lf linguist-language=Shell gitlab-language=shell\n`,
    hasOwnRunbook ? '' : markAsGenerated(runbookName),
  ].join('');
}

const markAsGenerated = (name: string): string =>
  `/${name} text eol=lf linguist-generated gitlab-generated\n`;

/** True if this is one of the texts that kp2pcm writes, so that nobody has changed the file. */
export function isUnmodifiedGitAttributes(text: string): boolean {
  return [renderGitAttributes(), renderGitAttributes(true)].includes(text);
}
