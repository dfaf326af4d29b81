// A client that asks the services for as long as the cluster exists, and records their outages.
import type { LiveCluster } from './live-cluster.ts';
import { getTestProgramPath } from './test-programs.ts';

export async function startRequestLog(
  cluster: LiveCluster,
  services: readonly { readonly vip: string; readonly port: number }[],
): Promise<void> {
  const targets = services.map(({ vip, port }) => `${vip}:${port}`).join(' ');
  const client = `program=$(cat); setsid -f python3 "$program" ${targets} </dev/null &>/run/cluster/requests`;
  await cluster.run('client', client, getTestProgramPath('request-log.py'));
}

export type Period = readonly [fromMs: number, toMs: number];

/** Returns the periods in which each VIP has not answered. One that still lasts ends at infinity. */
export async function readOutages(cluster: LiveCluster): Promise<(vip: string) => Period[]> {
  const lines = (await cluster.run('client', 'cat /run/cluster/requests'))
    .split('\n')
    .map((line) => line.split(' '));
  return (vip) => {
    const changes = lines.filter(([, address]) => address === vip);
    if (changes.length === 0) return [[0, Infinity]];
    return changes.flatMap(([timeMs, , state], index): Period[] =>
      state === 'down' ? [[Number(timeMs), Number(changes[index + 1]?.[0] ?? Infinity)]] : [],
    );
  };
}

/** Returns for how long since a moment all of these lists have had a period under way. */
export function measureOverlapMs(sinceMs: number, ...lists: readonly (readonly Period[])[]): number {
  const moments = Array.from({ length: (Date.now() - sinceMs) / 50 }, (_, index) => sinceMs + 50 * index);
  return (
    50 *
    moments.filter((at) => lists.every((list) => list.some(([from, to]) => from <= at && at < to))).length
  );
}
