import { report } from '../../../grammar/source/diagnostic.ts';
import type { QuorumPolicy } from '../../companion/choices.ts';
import type { ClusterSettings, Origin } from '../../plan/plan.ts';
import { originOf } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { overruled } from './transport.ts';

const name = 'quorum';

export const quorum: Rule = {
  name,
  sentence:
    'the number of nodes and the fencing decide the quorum policy: two nodes without fencing behave as with Keepalived, more need a majority',
  apply(context) {
    const { policy, why, fidelity } = policyFor(context);
    const told = context.options.companion?.cluster.quorum;
    const chosen = context.options.quorum;
    const at = chosen === undefined ? told?.at : undefined;
    const origin = originOf(name, fidelity, why, [at]);
    return {
      cluster: { quorumPolicy: policy, origins: { quorum: origin } },
      properties: [{ name: 'no-quorum-policy', value: policy, origin }],
      diagnostics: [
        ...overruled('--quorum', chosen, told),
        ...(policy === 'ignore' && isFenced(context)
          ? [
              report(pacemakerFindings.ignoredWithFencing, {
                summary: 'no-quorum-policy=ignore, and fencing is on',
                detail: 'When the nodes lose contact, the partitions fence each other.',
                at,
                help: 'leave the quorum policy out: with fencing it is stop',
              }),
            ]
          : []),
      ],
    };
  },
};

type Choice = Pick<Origin, 'why' | 'fidelity'> & { readonly policy: ClusterSettings['quorumPolicy'] };

function isFenced({ options }: RuleContext): boolean {
  return options.companion?.fencing?.kind === 'devices' && options.fencing !== 'none';
}

const inEveryRelease = (policy: QuorumPolicy) => (policy === 'fence' ? 'suicide' : policy);

function policyFor(context: RuleContext): Choice {
  const { cluster, options } = context;
  if (options.quorum !== undefined)
    return {
      policy: inEveryRelease(options.quorum),
      why: 'as chosen with --quorum',
      fidelity: 'approximate',
    };
  const told = options.companion?.cluster.quorum;
  if (told)
    return { policy: inEveryRelease(told.value), why: `as set in ${told.at.file}`, fidelity: 'approximate' };
  const areTwo = cluster.nodes.length <= 2;
  if (areTwo && !isFenced(context)) {
    const why = 'two nodes without fencing: one alone runs the addresses, at boot too, as with Keepalived';
    return { policy: 'ignore', why, fidelity: 'equivalent' };
  }
  const why = areTwo
    ? 'two nodes with fencing: the one that fences the other continues (two_node); after an outage of both, nothing starts until both are in contact (wait_for_all)'
    : 'a majority is needed: nodes without quorum stop the addresses, where each VRRP node would have taken them';
  return { policy: 'stop', why, fidelity: 'approximate' };
}
