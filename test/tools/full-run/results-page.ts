// The page with the latest result of each part. It is committed, so a run can continue from it on another machine.

export const resultsPage = 'docs/design/test-results.md';

export interface Result {
  /** The third outcome means that an earlier run with the same inputs has failed. */
  readonly outcome: 'passed' | 'FAILED' | 'passed, but also FAILED';
  readonly seconds: number;
  /** It ends with a plus sign if there were uncommitted changes. */
  readonly commit: string;
  /** The checksum of the inputs with which the part has run. */
  readonly inputs: string;
}

export interface Row {
  readonly name: string;
  readonly isWeekly: boolean;
  readonly result: Result | undefined;
  /** True if there is a result, and its inputs are unchanged. */
  readonly isValid: boolean;
}

export const hasPassed = ({ result, isValid }: Row): boolean => isValid && result?.outcome === 'passed';

export function parseResultsPage(text: string): Map<string, Result> {
  const rows = text.matchAll(
    /^\| (\S+) \| (?:outdated: )?(passed|FAILED|passed, but also FAILED) \| (\d+) s \| (\S+) \| (.+) \|\r?$/gm,
  );
  return new Map(
    [...rows].map(([, name = '', outcome, seconds, commit = '', inputs = '']) => [
      name,
      { outcome: outcome as Result['outcome'], seconds: Number(seconds), commit, inputs },
    ]),
  );
}

export const describeOutcome = ({ result, isValid }: Row): string =>
  result ? `${isValid ? '' : 'outdated: '}${result.outcome}` : 'not run';

const sumHours = (rows: readonly Row[]): string =>
  (rows.reduce((sum, { result }) => sum + (result?.seconds ?? 0), 0) / 3600).toFixed(1);

/** Returns the count and the durations, which the page and `--list` share. */
export function summarize(rows: readonly Row[]): string {
  const forRelease = rows.filter(({ isWeekly }) => !isWeekly);
  const open = forRelease.filter((row) => !hasPassed(row));
  const groups = Map.groupBy(forRelease, ({ name }) => name.split('/')[0]);
  const hoursOfGroups = [...groups].map(([group, members]) => `${group} ${sumHours(members)}`).join(', ');
  const unmeasured = forRelease.filter(({ result }) => !result).length;
  return [
    `${rows.filter(hasPassed).length} of ${rows.length} parts have passed with their present inputs.`,
    `A release needs ${forRelease.length} of the parts, and ${open.length} of these are open.`,
    `By the recorded durations, a release takes ${sumHours(forRelease)} hours (${hoursOfGroups}).`,
    `The open parts take ${sumHours(open)} hours.`,
    ...(unmeasured > 0 ? [`Parts without a recorded duration: ${unmeasured}.`] : []),
  ].join(' ');
}

function renderTable(rows: readonly Row[]): string {
  const lines = rows.map((row) => {
    const { name, result } = row;
    const details = result ? ` ${result.seconds} s | ${result.commit} | ${result.inputs} ` : '||';
    return `| ${name} | ${describeOutcome(row)} |${details}|`;
  });
  return ['| Part | Outcome | Duration | Commit | Inputs |', '|---|---|---|---|---|', ...lines].join('\n');
}

/** Returns the commit for which a page counts, unless that had uncommitted changes. */
export const findCleanCommit = (page: string): string | undefined => /^At commit (\w+), /m.exec(page)?.[1];

export const renderResultsPage = (
  rows: readonly Row[],
  commit: string,
): string => `# Results of the long tests

At commit ${commit}, ${summarize(rows)}

A later commit can outdate results. [\`npm run test:all -- --list\`](../../CONTRIBUTING.md#what-ci-leaves-out) counts them again, and updates this page.

Each row has the latest run of a part. A result is outdated if the checksum of its inputs has changed. A part that has both failed and passed with the same inputs does not count as passed, because its fault is not fixed. A plus sign marks uncommitted changes.

## Parts for a release

${renderTable(rows.filter(({ isWeekly }) => !isWeekly))}

## Weekly parts

${renderTable(rows.filter(({ isWeekly }) => isWeekly))}
`;
