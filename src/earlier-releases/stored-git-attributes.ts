/** The .gitattributes of 0.3.0 to 0.5.0, which left migrate.sh expanded. kp2pcm replaces a file with this text. */
export const earlierGitAttributes = `# Written by kp2pcm. If you change this file, kp2pcm leaves it alone.
# GitHub and GitLab collapse the generated files in a diff. The scripts do not run with the line ends of Windows.
/MIGRATION.md text eol=lf
/migrate.sh text eol=lf
/backup.sh text eol=lf linguist-generated gitlab-generated
/rollback.sh text eol=lf linguist-generated gitlab-generated
/check.sh text eol=lf linguist-generated gitlab-generated
/plan.json text eol=lf linguist-generated gitlab-generated
/kp2pcm.sha256 text eol=lf linguist-generated gitlab-generated
`;
