import { libraryName } from '../../../src/emit/output-files.ts';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';

/** Returns the migrate.sh of an output directory, which is only the first page. */
export const renderPage = (plan: Plan): string =>
  renderMigrationScripts(plan, ['migrate.sh', libraryName])[0]?.text ?? '';
