// What an event of the gate consists of, and the steps that several events share.
import { getOwnAddress, getPeer } from './forms.ts';
import type { Pair } from './pair.ts';

/** With three nodes, `both` hits all of them. */
export type Target = 'active' | 'other' | 'both';
export const allTargets: readonly Target[] = ['active', 'other', 'both'];
export type Step = (pair: Pair, node: string) => Promise<unknown>;

export interface GateEvent {
  readonly cause: Step;
  /** An event without this step ends by itself. */
  readonly repair?: Step;
  /** True if the node cannot serve until the repair, so that its peer must. */
  readonly disablesNode?: true;
  /** The peer must serve this VIP before the repair, even if it does not with Keepalived. */
  readonly movedVip?: string;
  /** True if the node must get the same role as with Keepalived, also before the repair. */
  readonly comparesRole?: true;
  /** True if each VIP must be on exactly one node, also before the repair. */
  readonly forbidsSplitBrain?: true;
  /** True if the client keeps its neighbour entries for minutes, like a router, and so depends on announcements. */
  readonly hasLongNeighbourCache?: true;
  /** What the first fault of check.sh must say on that node before the repair. */
  readonly finding?: RegExp;
  /** Lists further faults of a pair before the repair. Keepalived must have none either. */
  readonly listFaults?: (pair: Pair, node: string) => Promise<string[]>;
  /** A command that prints further faults on that node after the recovery. */
  readonly inspection?: string;
  /** A fixed limit of the downtime, in place of the margin over Keepalived. A comment gives its reason. */
  readonly ceilingMs?: number;
  /** By default, an event hits each target in each form. */
  readonly only?: { readonly target?: Target; readonly forms: readonly string[] };
}

export const run =
  (underKeepalived: string, underPacemaker = underKeepalived): Step =>
  ({ cluster, isMigrated }, node) =>
    cluster.run(
      node,
      `own=${getOwnAddress(node)}/24 peer=${getOwnAddress(getPeer(node))}
      ${isMigrated ? underPacemaker : underKeepalived}`,
    );

export const onPeer =
  (step: Step): Step =>
  (pair, node) =>
    step(pair, getPeer(node));

export const inTurn =
  (...steps: readonly Step[]): Step =>
  async (pair, node) => {
    for (const step of steps) await step(pair, node);
  };

export const crash = 'pkill -KILL -x nginx';
export const breakService = `echo typo >/etc/nginx/conf.d/typo.conf; ${crash}`;
// A check or Pacemaker may start or stop the unit at the same moment, which cancels this start.
const repairService =
  'rm /etc/nginx/conf.d/typo.conf; systemctl reset-failed nginx; systemctl start nginx || :';

export const brokenService = {
  cause: run(breakService),
  repair: run(repairService),
  disablesNode: true,
  comparesRole: true,
} as const;

export const killDaemons = run('pkill -KILL --newest -x keepalived', "pkill -KILL '^(corosync|pacemaker)'");

/** The repair is that of any node on which Keepalived has stopped. */
export const takeNodeOut = run('systemctl stop keepalived', 'crm_standby --update on');
