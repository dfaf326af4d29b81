export const gitAttributesName = '.gitattributes';

const head = `# Written by kp2pcm. If you change this file, kp2pcm leaves it alone.
# GitHub and GitLab collapse the generated files in a diff. The scripts do not run with the line ends of Windows.
`;

/**
 * Returns the .gitattributes of an output directory. It names each file, because the directory may also have files of the
 * user. In the full form the other scripts repeat the plan of migrate.sh above thousands of fixed lines, so a reviewer reads
 * only migrate.sh and the report. Plain scripts are all meant to be read.
 */
export function renderGitAttributes(isPlain: boolean): string {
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
export function isOwnGitAttributes(text: string): boolean {
  return [true, false].some((isPlain) => renderGitAttributes(isPlain) === text);
}
