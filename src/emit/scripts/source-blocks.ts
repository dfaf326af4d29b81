import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Place, Plan } from '../../plan/plan.ts';
import type { ScriptCommand } from '../commands/words.ts';

const maxNamedBlocks = 3;

const formatPlace = ({ file, line, column }: Place): string => `${line}:${column}:${file}`;

/**
 * Adds to the comment above each resource the blocks of keepalived.conf that it comes from, such as `vrrp_instance VI_1`.
 * Resources from the same block share one comment. Line numbers would change with every edit of the file.
 */
export function addSourceBlocks(plan: Plan, commands: readonly ScriptCommand[]): ScriptCommand[] {
  const blockAt = new Map(plan.fates.map((outcome) => [formatPlace(outcome), outcome.path.split('/')[0]]));
  const placesOfUsers = findPlacesOfUsers(plan);
  let previous = '';
  return commands.map((command) => {
    const [, , verb, id] = command.words;
    if (verb !== 'create' || typeof id !== 'string') return command;
    const places = command.from.length > 0 ? command.from : (placesOfUsers.get(id) ?? []);
    const blocks = [...new Set(places.map((place) => blockAt.get(formatPlace(place)) ?? place.file))].sort();
    const more = blocks.length > maxNamedBlocks ? ' and others' : '';
    const source = `from ${blocks.slice(0, maxNamedBlocks).join(', ')}${more}`;
    const { heading } = command;
    const isSaid =
      heading === undefined ? source === previous : blocks.every((block) => heading.includes(block));
    previous = source;
    if (blocks.length === 0 || isSaid) return command;
    return { ...command, heading: heading === undefined ? source : `${heading} (${source})` };
  });
}

/** A clone such as a link monitor has no line of its own. It comes from the groups whose constraints name it. */
function findPlacesOfUsers(plan: Plan): Map<string, Place[]> {
  const { byId, setting } = getResourceLookupTables(plan);
  const places = new Map<string, Place[]>();
  const addUser = (id: string, group: string): void => {
    places.getOrInsert(id, []).push(...(byId.get(group)?.origin.from ?? []));
  };
  for (const constraint of plan.constraints)
    if ('attribute' in constraint)
      for (const { id } of setting.get(constraint.attribute) ?? []) addUser(id, constraint.resource);
  for (const order of plan.orders ?? []) {
    const first = byId.get(order.first);
    if (first?.kind === 'clone') addUser(first.of, order.second);
  }
  return places;
}
