import { contentsOf } from '../../plan/contents.ts';
import type { Plan } from '../../plan/plan.ts';
import { hasNotifyScripts } from './handover.ts';
import { electionSeconds, listNameArguments, plainStateDirectory } from './scripts.ts';

/** What MIGRATION.md says about the plain scripts. Null for a plan with the full scripts. */
export function reportPlainScripts(plan: Plan) {
  if (!plan.plain) return null;
  const nameArguments = listNameArguments(plan);
  const linkLocal = contentsOf(plan).addresses.filter(({ byInterface }) => byInterface);
  return {
    state: plainStateDirectory(plan),
    nameArguments,
    migrateCommand: ['bash migrate.sh', ...nameArguments.map(({ name }) => name)].join(' '),
    electionS: electionSeconds(plan),
    rollbackS: 2 * electionSeconds(plan),
    linkLocal: linkLocal.map(({ address }) => address).join(', '),
    hasNotifyScripts: hasNotifyScripts(plan),
  };
}
