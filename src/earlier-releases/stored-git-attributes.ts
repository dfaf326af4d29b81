const head = `# Written by kp2pcm. If you change this file, kp2pcm leaves it alone.
# GitHub and GitLab collapse the generated files in a diff. The scripts do not run with the line ends of Windows.
`;

const expand = (...names: readonly string[]): string =>
  names.map((name) => `/${name} text eol=lf\n`).join('');
const collapse = (...names: readonly string[]): string =>
  expand(...names).replaceAll('\n', ' linguist-generated gitlab-generated\n');

const firstLines = head + expand('MIGRATION.md', 'migrate.sh');
const otherScripts = ['backup.sh', 'rollback.sh', 'check.sh'];
const records = collapse('plan.json', 'kp2pcm.sha256');
const withPlainScripts = firstLines + expand(...otherScripts) + records;
const withPlanPage = `${head}${expand('MIGRATION.md')}${collapse('migrate.sh', ...otherScripts)}${records}/migrate-plan.txt text eol=lf linguist-language=Shell gitlab-language=shell\n`;

/** The texts of .gitattributes that earlier releases wrote. kp2pcm replaces a file with one of these texts. */
export const earlierGitAttributes: readonly string[] = [
  // 0.3.0 to 0.5.0
  firstLines + collapse(...otherScripts) + records,
  // Up to 1.0.0
  withPlanPage,
  withPlanPage + collapse('RUNBOOK.md'),
  // With --plain, up to 1.0.0
  withPlainScripts,
  withPlainScripts + collapse('RUNBOOK.md'),
];
