import type { Plan } from '../plan/plan.ts';
import type { Artefact, ArtefactName, PcsDialect } from '../translation.ts';
import { emitPlainScripts } from './plain/scripts.ts';
import { renderMigrationReport, renderPlanJson } from './report.ts';
import { scriptNames } from './script-parts.ts';
import { emitScripts } from './scripts.ts';

/**
 * Renders the requested output files of a plan, or all of them if `names` is absent. The same plan always gives the
 * same bytes. Skipping the other files halves the time of a small run.
 * @param pcs Pass the pcs syntax version that the plan was made for, because the plan does not store it.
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
