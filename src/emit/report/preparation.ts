import type { ManualStep } from '../../plan/plan.ts';

/** After such a step, Keepalived can no longer do a complete failover. */
export const editsNotifyScripts = ({ title }: ManualStep): boolean =>
  /^Remove .* from the notify scripts /.test(title);

/** Orders the steps before the migration, and finds those that other sections must mention. */
export function arrangePreparation(steps: readonly ManualStep[]) {
  const before = steps.filter(({ when }) => when === 'before');
  return {
    steps: [...before.filter((step) => !editsNotifyScripts(step)), ...before.filter(editsNotifyScripts)],
    hasEditedScripts: before.some(editsNotifyScripts),
    missingClones: before
      .flatMap(({ title }) => /^Create (\S+) in the cluster$/.exec(title)?.[1] ?? [])
      .join(', '),
  };
}
