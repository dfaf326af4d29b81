// MIGRATION.md is reviewed as a diff. If its places were line numbers, one new comment in keepalived.conf would change
// every warning, and hide a new warning among them. So a place is the path of a directive. It gets a line number only
// if the path does not lead to exactly one line.

import { groupByKey } from '../../collections/group-by-key.ts';
import { formatFileAndLine, type Place, type Plan } from '../../plan/plan.ts';

/**
 * Returns a function that formats places as `vrrp_script chk/fail in lb1.conf, lb2.conf`. It leaves none out, because a
 * reviewer may have only the report.
 */
export function createPlaceFormatter({ fates }: Plan): (places: readonly Place[]) => string {
  const directivesByLine = groupByKey(fates, formatFileAndLine);
  const findPath = (place: Place): string | undefined => {
    const onLine = directivesByLine.get(formatFileAndLine(place));
    return (onLine?.findLast(({ column }) => column <= place.column) ?? onLine?.[0])?.path;
  };
  const getKey = (file: string, path: string): string => JSON.stringify([file, path]);
  const repeatedPaths = new Set(
    [...groupByKey(fates, ({ file, path }) => getKey(file, path))].flatMap(([key, same]) =>
      same.some(({ line }) => line !== same[0].line) ? key : [],
    ),
  );
  return (places) => {
    const texts = [...groupByKey(places, findPath)].flatMap(([path, same]) => {
      if (path === undefined) return [...new Set(same.map(formatFileAndLine))];
      const files = same.map((place) =>
        repeatedPaths.has(getKey(place.file, path)) ? formatFileAndLine(place) : place.file,
      );
      return `${path} in ${[...new Set(files)].join(', ')}`;
    });
    return texts.join('; ');
  };
}
