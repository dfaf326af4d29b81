import { getPlanResourceIndex } from '../../plan/contents.ts';
import type { Plan } from '../../plan/plan.ts';
import { hasNotifyScripts } from './handover.ts';
import { estimateElectionSeconds, getPlainScriptsStateDirectory, listHostNameArguments } from './scripts.ts';

/**
 * Returns the data for the sections of MIGRATION.md about the `--plain` scripts, or null if the plan uses the full
 * scripts.
 */
export function buildPlainScriptsReportData(plan: Plan) {
  if (!plan.plain) return null;
  const nameArguments = listHostNameArguments(plan);
  const linkLocal = getPlanResourceIndex(plan).addresses.filter(({ byInterface }) => byInterface);
  return {
    state: getPlainScriptsStateDirectory(plan),
    nameArguments,
    migrateCommand: ['bash migrate.sh', ...nameArguments.map(({ name }) => name)].join(' '),
    electionS: estimateElectionSeconds(plan),
    rollbackS: 2 * estimateElectionSeconds(plan),
    linkLocal: linkLocal.map(({ address }) => address).join(', '),
    hasNotifyScripts: hasNotifyScripts(plan),
  };
}
