import type { Located } from '../../companion/shape.ts';

/**
 * Circles of names that wait for each other, each with its steps from one name back to it. A name is in one circle at most:
 * the next one is found when the first is fixed.
 *
 * @param waits each name with those that it waits for, and the places that say so
 */
export function circlesIn(waits: ReadonlyMap<string, readonly Located<string>[]>): Located<string>[][] {
  const circles: Located<string>[][] = [];
  const told = new Set<string>();
  const done = new Set<string>();
  const visit = (name: string, names: readonly string[], way: readonly Located<string>[]) => {
    if (names.includes(name)) {
      const circle = way.slice(names.indexOf(name));
      if (!circle.some(({ value }) => told.has(value))) circles.push(circle);
      for (const { value } of circle) told.add(value);
    } else if (!done.has(name)) {
      for (const step of waits.get(name) ?? []) visit(step.value, [...names, name], [...way, step]);
      done.add(name);
    }
  };
  for (const name of waits.keys()) visit(name, [], []);
  return circles;
}
