import type { Plan } from '../plan/plan.ts';
import type { Artefact, ArtefactName, PcsDialect } from '../translation.ts';
import { emitPlainScripts } from './plain/scripts.ts';
import { renderMigrationReport, renderPlanJson } from './report.ts';
import { scriptNames } from './script-parts.ts';
import { emitScripts } from './scripts.ts';

/**
 * Renders the requested output files of a plan, or all of them if `names` is absent. The same plan always gives the
 * same bytes. Files that are not requested are not rendered, which halves the time of a small run.
 * @param pcs the pcs dialect that the plan was made with, which the plan itself does not store
 */
export function emitArtefacts(plan: Plan, names?: readonly ArtefactName[], pcs?: PcsDialect): Artefact[] {
  const wanted = (name: ArtefactName) => names === undefined || names.includes(name);
  const scripts = scriptNames.filter(wanted);
  const emit = plan.plain ? emitPlainScripts : emitScripts;
  return [
    ...(scripts.length > 0 ? emit(plan, scripts, pcs) : []),
    ...(wanted('MIGRATION.md') ? [renderMigrationReport(plan)] : []),
    ...(wanted('plan.json') ? [renderPlanJson(plan)] : []),
  ];
}
