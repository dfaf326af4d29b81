// The page with the latest result of each part. It is committed, so a run can continue from it on another machine.

export const resultsPage = 'docs/design/test-results.md';

export interface Result {
  readonly hasPassed: boolean;
  /** True if the part has passed, but an earlier run with the same sources has failed. */
  readonly hasAlsoFailed: boolean;
  readonly seconds: number;
  /** It ends with a plus sign if there were uncommitted changes. */
  readonly commit: string;
  /** A checksum of what the result depends on. */
  readonly sources: string;
}

const bothOutcomes = 'passed, but also FAILED';

export function parseResultsPage(text: string): Map<string, Result> {
  const rows = text.matchAll(/^\| (\S+) \| (passed[^|]*|FAILED) \| (\d+) s \| (\S+) \| (.+) \|\r?$/gm);
  return new Map(
    [...rows].map(([, name = '', outcome, seconds, commit = '', sources = '']) => [
      name,
      {
        hasPassed: outcome !== 'FAILED',
        hasAlsoFailed: outcome === bothOutcomes,
        seconds: Number(seconds),
        commit,
        sources,
      },
    ]),
  );
}

export function renderResultsPage(names: readonly string[], results: ReadonlyMap<string, Result>): string {
  const rows = names.map((name) => {
    const result = results.get(name);
    if (!result) return `| ${name} | not run ||||`;
    const { hasPassed, hasAlsoFailed, seconds, commit, sources } = result;
    const outcome = hasPassed ? 'passed' : 'FAILED';
    return `| ${name} | ${hasAlsoFailed ? bothOutcomes : outcome} | ${seconds} s | ${commit} | ${sources} |`;
  });
  const passed = names.filter((name) => results.get(name)?.hasPassed);
  return `# Results of the long tests

[\`npm run test:all\`](../../CONTRIBUTING.md#what-ci-leaves-out) writes this page, with the latest run of each part. It repeats a part when the checksum of its sources has changed. A plus sign marks uncommitted changes. A part that has failed and then passed with the same sources says so, because its fault is not fixed.

${passed.length} of ${names.length} parts have passed.

| Part | Outcome | Duration | Commit | Sources |
|---|---|---|---|---|
${rows.join('\n')}
`;
}
