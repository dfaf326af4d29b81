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
export function renderGitAttributes(isPlain: boolean, hasOwnRunbook = false): string {
  // Reviewers read the first page of migrate.sh in a file of its own. The plain scripts are meant to be read in full.
  const text = isPlain
    ? renderForReviewedScripts(scriptNames)
    : `${renderForReviewedScripts([])}/${planPageName} text eol=lf linguist-language=Shell gitlab-language=shell\n`;
  return hasOwnRunbook ? text : text + markAsGenerated(runbookName);
}

const markAsGenerated = (name: string): string =>
  `/${name} text eol=lf linguist-generated gitlab-generated\n`;

/** Marks the other scripts as generated, so that GitHub and GitLab collapse their long diffs. */
function renderForReviewedScripts(reviewedScripts: readonly string[]): string {
  const reviewed = ['MIGRATION.md', ...reviewedScripts];
  const generated = [...scriptNames.filter((name) => !reviewed.includes(name)), 'plan.json', 'kp2pcm.sha256'];
  return [head, ...reviewed.map((name) => `/${name} text eol=lf\n`), ...generated.map(markAsGenerated)].join(
    '',
  );
}

/** True if this is one of the texts that kp2pcm writes, so that nobody has changed the file. */
export function isUnmodifiedGitAttributes(text: string): boolean {
  return [true, false]
    .flatMap((isPlain) => [renderGitAttributes(isPlain), renderGitAttributes(isPlain, true)])
    .includes(text);
}
