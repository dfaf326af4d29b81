import { expect, it } from 'vitest';
import { createProgressReporter } from '../../src/cli/verify/verify-command.ts';

it('the progress line of verify appears only on a terminal, and estimates the remaining time after a tenth', () => {
  const captureProgressLines = (isTTY: boolean) => {
    const lines: string[] = [];
    let seconds = 0;
    const reportProgress = createProgressReporter(
      { isTTY, write: (line) => lines.push(line) },
      400,
      () => seconds * 1000,
    );
    for (const count of [10, 100, 390]) {
      seconds = count / 20;
      reportProgress(count);
    }
    return lines.map((line) => line.replace('\r\u001b[K', ''));
  };
  expect(captureProgressLines(true)).toEqual([
    'crm_simulate: scenario 10 of 400',
    'crm_simulate: scenario 100 of 400, at most 15 s left',
    'crm_simulate: scenario 390 of 400',
  ]);
  expect(captureProgressLines(false)).toEqual([]);
});
