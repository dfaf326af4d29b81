import type { Plan } from '../../plan/plan.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { buildGainAndCostSection } from './gain-and-cost/assessment.ts';
import { buildProcedure, listDecisionsForAdministrator } from './report.ts';

/** A check box of MIGRATION.md that is not a warning. */
export interface OpenTask {
  readonly title: string;
  readonly instruction: string;
}

/** Lists the tasks of the report for a pull request comment, beginning with those that come before the migration. */
export function listOpenTasks(plan: Plan): OpenTask[] {
  const { stepForData } = buildGainAndCostSection(plan);
  const { rehearsalObstacle, secretSources, stepsBefore } = buildProcedure(plan, stepForData !== '');
  const { manual, minority, unstopped, stepsAfter, offers } = listDecisionsForAdministrator(plan);
  const taskIf = (condition: string, title: string, instruction: string) =>
    condition === '' ? [] : [{ title, instruction }];
  const services = offers.map(({ what, id }) => `${what} would replace ${id}`).join(', ');
  return [
    ...taskIf(
      rehearsalObstacle,
      'Try the migration on virtual machines',
      `kp2pcm rehearse cannot do that: ${rehearsalObstacle}.`,
    ),
    ...taskIf(stepForData, 'Protect the data', `Before the migration, ${stepForData}.`),
    ...taskIf(secretSources, 'Provide the secrets', `migrate.sh reads them from ${secretSources}.`),
    ...stepsBefore,
    ...manual.map(({ directives, reason, wayOut }) => ({
      title: `Translate ${directives.map(({ path }) => path).join(', ')} by hand`,
      instruction: `${reason} ${wayOut}`.trim(),
    })),
    ...taskIf(minority, 'The cluster needs a majority of its nodes', minority),
    ...unstopped.map(({ of, lacks }) => ({
      title: `${of} lacks ${lacks}`,
      instruction: `A service or disk could stay active on two nodes. Add the command that undoes notify_master to ${lacks}.`,
    })),
    ...stepsAfter,
    ...taskIf(
      services,
      'Decide whether Pacemaker should manage the services',
      `With --manage-services, ${services}.`,
    ),
  ].map(({ title, instruction }) => ({
    title: escapeToSingleLine(title),
    instruction: escapeToSingleLine(instruction),
  }));
}
