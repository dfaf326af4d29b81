import { groupByKey } from '../collections/group-by-key.ts';
import type { Plan } from '../plan/plan.ts';
import { joinWithAnd } from '../text/phrases.ts';

interface RealServer {
  readonly virtual: string;
  readonly real: string;
  /** The nodes that have this real server, or the included or shared files that do. */
  readonly sources: readonly string[];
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
  return [...other].flatMap(([path, { virtual, real, sources }]) => {
    const known = base.get(path)?.sources ?? [];
    // Nodes or files that were only renamed are no change.
    if (sources.length <= known.length) return [];
    return {
      virtual,
      clause: `${verb} ${real} (${sources.filter((source) => !known.includes(source)).join(', ')})`,
    };
  });
}

function indexRealServers({ fates, nodes }: Plan): Map<string, RealServer> {
  const nameSource = (file: string): string => {
    const [node, ...others] = nodes.filter((candidate) => candidate.file === file);
    return node && others.length === 0 ? node.name : file;
  };
  const lines = fates.filter(
    ({ path, fate }) => fate !== 'ignored' && /^virtual_server [^/]+\/real_server [^/]+$/.test(path),
  );
  return new Map(
    [...groupByKey(lines, ({ path }) => path)].map(([path, same]) => {
      const [virtual = '', real = ''] = path.split('/');
      return [path, { virtual, real, sources: [...new Set(same.map(({ file }) => nameSource(file)))] }];
    }),
  );
}
