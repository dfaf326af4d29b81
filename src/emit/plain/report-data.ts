import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Plan } from '../../plan/plan.ts';
import { hasNotifyScripts } from './handover.ts';
import { estimateElectionSeconds, getStateDirectoryPath, listHostNameArguments } from './scripts.ts';

/**
 * Returns the values for the sections of the report and the runbook that describe the scripts of the `--plain` option.
 * Returns null if that option was not used.
 */
export function buildReportDataForPlainMode(plan: Plan) {
  if (!plan.plain) return null;
  const nameArguments = listHostNameArguments(plan);
  const linkLocal = getResourceLookupTables(plan).addresses.filter(({ byInterface }) => byInterface);
  return {
    state: getStateDirectoryPath(plan),
    nameArguments,
    migrateCommand: ['bash migrate.sh', ...nameArguments.map(({ name }) => name)].join(' '),
    electionS: estimateElectionSeconds(plan),
    rollbackS: 2 * estimateElectionSeconds(plan),
    linkLocal: linkLocal.map(({ address }) => address).join(', '),
    hasNotifyScripts: hasNotifyScripts(plan),
  };
}
