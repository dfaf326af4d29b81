import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Plan } from '../../plan/plan.ts';

/** Lists the resources whose failed stop does not fence the node, by what Pacemaker does instead. */
export function listStopsThatDoNotFence(plan: Plan): { readonly ids: string; readonly reaction: string }[] {
  const reactions = {
    ignore: 'Pacemaker ignores the failure',
    restart: 'Pacemaker repeats the stop until it succeeds',
    block: 'the resource stays blocked on its node',
    stop: 'the resource stays stopped',
    standby: 'the node goes on standby',
  };
  return Object.entries(reactions).flatMap(([onFail, reaction]) => {
    const ids = getResourceLookupTables(plan)
      .primitives.filter(({ operations }) =>
        operations.some(({ name, options }) => name === 'stop' && options['on-fail'] === onFail),
      )
      .map(({ id }) => id);
    return ids.length > 0 ? [{ ids: ids.join(', '), reaction }] : [];
  });
}
