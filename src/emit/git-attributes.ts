import { libraryName, runbookName, scriptNames } from './output-files.ts';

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
  const reviewed = ['MIGRATION.md', 'migrate.sh'];
  const others = [...scriptNames, libraryName, 'plan.json', 'kp2pcm.sha256'].filter(
    (name) => !reviewed.includes(name),
  );
  return [
    head,
    ...reviewed.map((name) => `/${name} text eol=lf\n`),
    ...others.map(markAsGenerated),
    hasOwnRunbook ? '' : markAsGenerated(runbookName),
  ].join('');
}

const markAsGenerated = (name: string): string =>
  `/${name} text eol=lf linguist-generated gitlab-generated\n`;

/** True if this is one of the texts that kp2pcm writes, so that nobody has changed the file. */
export function isUnmodifiedGitAttributes(text: string): boolean {
  return [renderGitAttributes(), renderGitAttributes(true)].includes(text);
}
