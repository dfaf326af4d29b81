export const gitAttributesName = '.gitattributes';

const head = `# Written by kp2pcm. If you change this file, kp2pcm leaves it alone.
# GitHub and GitLab collapse the generated files in a diff. The scripts do not run with the line ends of Windows.
`;

/**
 * Renders the .gitattributes file of an output directory. The file names each generated file instead of using a
 * wildcard, because the user may keep other files in the directory.
 */
export function renderGitAttributes(isPlain: boolean): string {
  // Mark backup.sh, rollback.sh and check.sh as generated, so that GitHub and GitLab collapse their long diffs.
  // Reviewers see the same changes in migrate.sh. With `--plain`, these scripts are short and are therefore not marked.
  const otherScripts = ['backup.sh', 'rollback.sh', 'check.sh'];
  const reviewed = ['MIGRATION.md', 'migrate.sh', ...(isPlain ? otherScripts : [])];
  const generated = [...(isPlain ? [] : otherScripts), 'plan.json', 'kp2pcm.sha256'];
  return [
    head,
    ...reviewed.map((name) => `/${name} text eol=lf\n`),
    ...generated.map((name) => `/${name} text eol=lf linguist-generated gitlab-generated\n`),
  ].join('');
}

/** True if kp2pcm wrote this .gitattributes and nobody has changed it. */
export function isUnmodifiedGitAttributes(text: string): boolean {
  return [true, false].some((isPlain) => renderGitAttributes(isPlain) === text);
}
