import type { Plan } from '../../src/plan/plan.ts';
import { judgeEvent } from '../../src/rehearsal/judge.ts';
import type { Observation, ObservedEvent, VipHistory } from '../../src/rehearsal/result.ts';

/** What happens to one VIP. By default, 10.1.0.2 moves from `a` to `b` without any loss. */
export interface MadeUpVip extends Partial<VipHistory> {
  /** The nodes that hold the VIP in between. */
  readonly via?: readonly string[];
  readonly failsAtEnd?: boolean;
}

function makeUpVip({ via = [], failsAtEnd = false, ...given }: MadeUpVip): VipHistory {
  const { before = ['a'], after = ['b'], downtimeMs = 0 } = given;
  const phases = [before, ...via.map((node) => [node]), after].map((holders, at, all) => ({
    atMs: 100 * at,
    holders,
    answersPing: holders.length > 0,
    answersRequest: holders.length > 0 && !(failsAtEnd && at === all.length - 1),
  }));
  return {
    address: '10.1.0.2',
    before,
    after,
    isPinged: true,
    phases,
    downtimeMs,
    failedRequestsMs: downtimeMs,
    twoOwnersMs: 0,
    ...given,
  };
}

/** Makes up an observation. Each call is a node, a state and optionally an instance, 100 ms after the one before. */
export function makeUp(
  vips: MadeUpVip | readonly MadeUpVip[] = {},
  calls: readonly string[] = [],
): Observation {
  const histories = [vips].flat().map(makeUpVip);
  return {
    node: 'a',
    durationMs: 70_000,
    downtimeMs: Math.max(...histories.map(({ downtimeMs }) => downtimeMs)),
    failedRequestsMs: Math.max(...histories.map(({ failedRequestsMs = 0 }) => failedRequestsMs)),
    twoOwnersMs: Math.max(...histories.map(({ twoOwnersMs }) => twoOwnersMs)),
    vips: histories,
    notifyCalls: calls.map((call, at) => {
      const [node = '', state = '', owner = 'VI_1'] = call.split(' ');
      return { atMs: 100 * at, node, owner, state };
    }),
  };
}

/** Returns the verdict of an event and its reasons in one line. */
export function judgeInWords(plan: Plan, kind: ObservedEvent['kind'], event: Partial<ObservedEvent>): string {
  const { verdict, reasons } = judgeEvent({ kind, title: '', isRepair: false, ...event }, plan);
  return [`${verdict}:`, ...reasons].join(' ');
}
