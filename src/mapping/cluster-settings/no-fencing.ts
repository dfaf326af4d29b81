// This file has what kp2pcm tells a user who has not yet decided on fencing.

import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { ManualStep } from '../../plan/plan.ts';
import { listProtectionChoices } from '../../plan/protection.ts';
import { pacemakerFindings } from '../findings.ts';
import { hasReplicatedData } from '../model/replicated-data.ts';
import type { RuleContext } from '../rule.ts';
import { findQuorumDeviceHost } from '../rule.ts';

export function warnOfMissingFencing(context: RuleContext): Diagnostic {
  const { options, cluster } = context;
  const isReplicated = hasReplicatedData(context);
  const hasDevice = findQuorumDeviceHost(options) !== undefined;
  const today = cluster.configurations.some(({ fencingScripts = [] }) => fencingScripts.length > 0)
    ? 'A script fences today, but Pacemaker does not wait for it.'
    : 'Keepalived had no fencing either.';
  const risk = hasDevice
    ? 'The quorum device protects the VIPs when the nodes lose contact. It does not stop a node that hangs.'
    : `${today} An isolated node may still hold the VIPs after another node has taken them over (split brain).`;
  const protections = listProtectionChoices(cluster.nodes.length).flatMap(({ name }) =>
    name === 'nothing' || (name === 'quorum device' && (hasDevice || isReplicated)) ? [] : `a ${name}`,
  );
  const choice = `choose ${protections.slice(0, -1).join(', ')} or ${protections.at(-1)} (see docs/guide/fencing.md)`;
  return report(pacemakerFindings.fencingOff, {
    summary: 'the cluster is set up without fencing',
    detail: risk,
    help: isReplicated
      ? `${choice}; without one, two nodes can promote their copies of the data`
      : `${choice}. Without shared data, accept this warning in kp2pcm.yaml: accepted: [{message: KP303, reason: WHY}]`,
    advisesAcceptance: !isReplicated,
  });
}

export function askForDecisionOnFencing(context: RuleContext): ManualStep {
  const risk = findQuorumDeviceHost(context.options)
    ? 'The quorum device does not stop a node that hangs.'
    : 'A node that hangs may keep the VIPs while another node takes them over (split brain).';
  return {
    kind: 'fencing',
    title: 'Decide on fencing',
    instruction:
      `${risk} “Protection from split brain” in RUNBOOK.md lists the choices. ` +
      (hasReplicatedData(context)
        ? 'Replicated data needs fencing. Without it, two nodes can promote their copies, and the writes of one are lost.'
        : 'Data on shared disks needs fencing. Without such data, you can accept KP303 with your reason in kp2pcm.yaml.'),
    when: 'after',
    from: [],
  };
}
