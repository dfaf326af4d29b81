import { expect, it } from 'vitest';
import { listOpenTasks } from '../../../src/emit/report/open-tasks.ts';
import { renderReportAndRunbook } from '../../../src/emit/report/report.ts';
import { translate } from '../../../src/pipeline/run-stages.ts';
import { buildTranslateInputForFixture, translatedCases } from '../../fixtures.ts';

it('a comment has one task for each check box of the report that is not a warning', () => {
  for (const fixture of translatedCases) {
    const { plan } = translate(buildTranslateInputForFixture(fixture));
    const boxes =
      plan &&
      renderReportAndRunbook(plan).report.text.match(/^- \[ \] (?!\*\*(?:Warning|Existing problem): )/gm);
    expect(plan && listOpenTasks(plan).length, fixture.name).toBe(boxes?.length ?? 0);
  }
});
