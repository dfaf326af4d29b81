import { describe, expect, it } from 'vitest';
import { quorumPolicies } from '../../src/companion/choices.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { translateNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { toVerificationSubject, verifyWithCrmSimulate } from './play.ts';

const ready = ['crm_simulate', 'cibadmin'].every(requireTool);

const texts = Object.fromEntries(
  [150, 100, 50].map((priority, index) => [
    `n${index + 1}`,
    renderVrrpInstance({ priority }) + renderVrrpInstance({ id: 2, priority: 201 - priority }),
  ]),
);
const devices = `fencing:
  devices:
    switch: { agent: fence_apc_snmp, nodes: { n1: 1, n2: 2, n3: 3 }, parameters: { ip: 192.0.2.9 } }
`;

// These tests need few assertions, because verifyWithCrmSimulate always simulates a loss of quorum. It throws if
// kp2pcm's model of Pacemaker disagrees with crm_simulate.
describe.skipIf(!ready)('without quorum, the Pacemaker model places the groups as crm_simulate does', () => {
  const policies = quorumPolicies.filter((policy) => policy !== 'ignore');
  it.each(
    policies.flatMap(
      (quorum) =>
        [
          [quorum, 'without fencing', ''],
          [quorum, 'with fencing', devices],
        ] as const,
    ),
  )('with the policy %s, %s', async (quorum, _, yaml) => {
    const companion = parseCompanion(yaml);
    const subject = toVerificationSubject(translateNodes(texts, { quorum, companion }));
    if (!subject) throw new Error('not translated');
    expect((await verifyWithCrmSimulate(subject, [])).compared).toBeGreaterThan(0);
  });
});
