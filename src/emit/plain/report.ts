import { contentsOf } from '../../plan/contents.ts';
import type { Plan } from '../../plan/plan.ts';
import { hasNotifyScripts } from './handover.ts';
import { estimateElectionSeconds, listNameArguments, plainStateDirectoryOf } from './scripts.ts';

/**
 * Returns the data for the sections of MIGRATION.md about the `--plain` scripts, or null if the plan uses the full
 * scripts.
 */
export function reportPlainScripts(plan: Plan) {
  if (!plan.plain) return null;
  const nameArguments = listNameArguments(plan);
  const linkLocal = contentsOf(plan).addresses.filter(({ byInterface }) => byInterface);
  return {
    state: plainStateDirectoryOf(plan),
    nameArguments,
    migrateCommand: ['bash migrate.sh', ...nameArguments.map(({ name }) => name)].join(' '),
    electionS: estimateElectionSeconds(plan),
    rollbackS: 2 * estimateElectionSeconds(plan),
    linkLocal: linkLocal.map(({ address }) => address).join(', '),
    hasNotifyScripts: hasNotifyScripts(plan),
  };
}
