import type { ManualStep } from '../../plan/plan.ts';

/** After such a step, Keepalived can no longer do a complete failover. */
export const editsNotifyScripts = ({ kind }: ManualStep): boolean => kind === 'edit-notify-scripts';

/** Orders the steps before the migration, and finds those that other sections must mention. */
export function arrangePreparation(steps: readonly ManualStep[]) {
  const before = steps.filter(({ when }) => when === 'before');
  return {
    steps: [...before.filter((step) => !editsNotifyScripts(step)), ...before.filter(editsNotifyScripts)],
    hasEditedScripts: before.some(editsNotifyScripts),
    missingClones: before.flatMap(({ resource }) => resource ?? []).join(', '),
  };
}
