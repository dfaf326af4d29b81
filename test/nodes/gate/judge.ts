// The rule of the gate. Each function lists what a pair does wrong, and an empty list passes.

export interface PairState {
  /** `server` is the node that has answered the client, or empty. */
  readonly vips: readonly { vip: string; holders: readonly string[]; server: string }[];
  /** The nodes that have the virtual route, if the form has one. */
  readonly routers?: readonly string[];
  /** The role that the notify scripts have left on each node. It is empty if the node is off. */
  readonly roles: Readonly<Record<string, string>>;
  /** The nodes on which Keepalived is stopped, or which do not see all nodes online in the cluster. */
  readonly nodesOut: readonly string[];
}

/** A failover or a shutdown fails the gate if it takes this much longer than with Keepalived. */
const marginMs = 10_000;
/** The gate waits this long for a reaction, before it goes on. The downtime is judged separately. */
export const patienceMs = 30_000;

export const getActiveNode = ({ vips }: PairState): string => vips[0]?.holders[0] ?? 'lb1';

export const judgeServer = ({ vips }: PairState, node: string): string[] =>
  vips
    .filter(({ server }) => server !== node)
    .map(({ vip, server }) => `${server || 'no node'} answers on ${vip}, instead of ${node}`);

export const judgeRole = ({ roles }: PairState, node: string, role = ''): string[] =>
  roles[node] === role ? [] : [`the notify scripts have left ${roles[node]} on ${node}, instead of ${role}`];

export const judgeRoute = (state: PairState): string[] =>
  state.routers && state.routers.join() !== getActiveNode(state)
    ? [`the route is on ${state.routers.join(' and ') || 'no node'}`]
    : [];

/** Judges a pair whose faults are all repaired. The witness must pass too, so these are Keepalived's own results. */
export function judgeRecovery(state: PairState, preempts: boolean): string[] {
  const active = preempts ? 'lb1' : getActiveNode(state);
  return [
    ...judgeServer(state, active),
    ...state.vips
      .filter(({ holders }) => holders.join() !== active)
      .map(({ vip, holders }) => `${vip} is on ${holders.join(' and ') || 'no node'}`),
    ...state.nodesOut.map((node) => `${node} is out, or sees a node that is out`),
    ...Object.keys(state.roles).flatMap((node) =>
      judgeRole(state, node, node === active ? 'MASTER' : 'BACKUP'),
    ),
  ];
}

export const describeTimes = (subject: string, keepalivedMs: number, clusterMs: number): string =>
  `${subject} ${(clusterMs / 1000).toFixed(1)} s (Keepalived ${(keepalivedMs / 1000).toFixed(1)} s)`;

/** @param ceilingMs Replaces the margin over Keepalived. */
export const judgeTimes = (
  subject: string,
  keepalivedMs: number,
  clusterMs: number,
  ceilingMs = keepalivedMs + marginMs,
): string[] => (clusterMs < ceilingMs ? [] : [describeTimes(subject, keepalivedMs, clusterMs)]);
