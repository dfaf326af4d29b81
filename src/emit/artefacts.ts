import type { Plan } from '../plan/plan.ts';
import type { PcsDialect } from '../plan/translate-options.ts';
import { type Artefact, type ArtefactName, libraryName, scriptNames } from './output-files.ts';
import { renderPlanJson, renderReportAndRunbook } from './report/report.ts';
import { renderMigrationScripts } from './scripts/scripts.ts';

/**
 * Renders the output files of a plan, such as migrate.sh and MIGRATION.md. The same plan always gives the same bytes.
 * @param names The files to render. By default, all files are rendered. Asking for fewer can halve the run time.
 * Without kp2pcm-library.sh, migrate.sh has the code that it needs, and works alone.
 * @param pcs The pcs syntax version that the plan was made for. It must be passed because the plan does not store it.
 */
export function emitArtefacts(plan: Plan, names?: readonly ArtefactName[], pcs?: PcsDialect): Artefact[] {
  const wanted = (name: ArtefactName) => names === undefined || names.includes(name);
  const scripts = ([...scriptNames, libraryName] as const).filter(wanted);
  const documents = wanted('MIGRATION.md') || wanted('RUNBOOK.md') ? renderReportAndRunbook(plan) : undefined;
  return [
    ...(scripts.length > 0 ? renderMigrationScripts(plan, scripts, pcs) : []),
    ...(documents && wanted('MIGRATION.md') ? [documents.report] : []),
    ...(wanted('plan.json') ? [renderPlanJson(plan)] : []),
    ...(documents && wanted('RUNBOOK.md') ? [documents.runbook] : []),
  ];
}
