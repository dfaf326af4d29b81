import { groupByKey } from '../group-by-key.ts';
import type { Plan } from '../plan/plan.ts';
import { joinWithAnd } from '../text/phrases.ts';

interface RealServer {
  readonly virtual: string;
  readonly real: string;
  /** The configuration files that have this real server. */
  readonly files: readonly string[];
}

/** Returns one sentence for each virtual server that gains or loses real servers. */
export function describeChangedRealServers(before: Plan, after: Plan): string[] {
  const [oldServers, servers] = [indexRealServers(before), indexRealServers(after)];
  const changes = [
    ...listAdditions(servers, oldServers, 'loses'),
    ...listAdditions(oldServers, servers, 'gets'),
  ];
  return [...groupByKey(changes, ({ virtual }) => virtual)].map(
    ([virtual, own]) => `${virtual} ${joinWithAnd(own.map(({ clause }) => clause))}.`,
  );
}

function listAdditions(
  base: ReadonlyMap<string, RealServer>,
  other: ReadonlyMap<string, RealServer>,
  verb: string,
): { virtual: string; clause: string }[] {
  return [...other].flatMap(([path, { virtual, real, files }]) => {
    const known = base.get(path)?.files ?? [];
    // Files that were only renamed are no change.
    if (files.length <= known.length) return [];
    return {
      virtual,
      clause: `${verb} ${real} (${files.filter((file) => !known.includes(file)).join(', ')})`,
    };
  });
}

function indexRealServers({ fates }: Plan): Map<string, RealServer> {
  const lines = fates.filter(
    ({ path, fate }) => fate !== 'ignored' && /^virtual_server [^/]+\/real_server [^/]+$/.test(path),
  );
  return new Map(
    [...groupByKey(lines, ({ path }) => path)].map(([path, same]) => {
      const [virtual = '', real = ''] = path.split('/');
      return [path, { virtual, real, files: [...new Set(same.map(({ file }) => file))] }];
    }),
  );
}
