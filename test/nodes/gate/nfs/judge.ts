// The rule of the gate for a shared disk. Each function lists what the cluster does wrong, and an empty list passes.
import type { Period } from '../../harness/request-log.ts';

export interface NodeState {
  readonly node: string;
  readonly hasVip: boolean;
  readonly hasDisk: boolean;
  /** True if the node runs Keepalived, or sees all nodes online in the cluster. */
  readonly isIn: boolean;
}

/** One node has the VIP, that node has mounted the disk, and no other has. */
export function judgePlacement(states: readonly NodeState[]): string[] {
  const name = (fact: 'hasVip' | 'hasDisk'): string[] =>
    states.filter((one) => one[fact]).map(({ node }) => node);
  const [holders, mounters] = [name('hasVip'), name('hasDisk')];
  return holders.length === 1 && holders.join() === mounters.join()
    ? []
    : [
        `the VIP is on ${holders.join(' and ') || 'no node'}, and the disk on ${mounters.join(' and ') || 'no node'}`,
      ];
}

export const judgeMembers = (states: readonly NodeState[]): string[] =>
  states.filter(({ isIn }) => !isIn).map(({ node }) => `${node} is out, or sees a node that is out`);

/** @param history The nodes that had the disk mounted, with one entry for each change. */
export const judgeMountHistory = (history: readonly string[]): string[] =>
  [...new Set(history)]
    .filter((nodes) => nodes.includes(' '))
    .map((nodes) => `the disk was mounted twice, on ${nodes}`);

/** Returns the longest pause of the client. Only the part after `sinceMs` counts. */
export const findLongestPauseMs = (pauses: readonly Period[], sinceMs: number): number =>
  Math.max(0, ...pauses.map(([fromMs, toMs]) => toMs - Math.max(fromMs, sinceMs)));
