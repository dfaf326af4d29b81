// This file has what kp2pcm tells a user who has not yet decided on fencing.

import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { ManualStep } from '../../plan/plan.ts';
import { listProtectionChoices } from '../../plan/protection.ts';
import { alignColumns } from '../../text/table.ts';
import { pacemakerFindings } from '../findings.ts';
import { hasReplicatedData } from '../model/replicated-data.ts';
import type { RuleContext } from '../rule.ts';
import { findQuorumDeviceHost } from './quorum-device.ts';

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
  const rows = listProtectionChoices(cluster.nodes.length, isReplicated).map(
    ({ name, how, needs, protects }) => [name, how, needs, protects],
  );
  const helpWithoutReplicas = hasDevice
    ? 'add fencing if there is data on shared disks; otherwise add --fencing none, which keeps the quorum device'
    : 'choose one (see docs/guide/fencing.md); data on shared disks needs a watchdog or a fencing device';
  return report(pacemakerFindings.fencingOff, {
    summary: 'the cluster is set up without fencing',
    detail: [
      risk,
      ...alignColumns([['CHOICE', 'SELECT WITH', 'NEEDS', 'PROTECTS'], ...rows]).map((line) => `  ${line}`),
    ].join('\n'),
    help: isReplicated
      ? 'choose a watchdog or a fencing device (see docs/guide/fencing.md); without one, two nodes can promote their copies of the data'
      : helpWithoutReplicas,
  });
}

export function askForDecisionOnFencing(context: RuleContext): ManualStep {
  const risk = findQuorumDeviceHost(context.options)
    ? 'The quorum device protects the VIPs when the nodes lose contact, but it does not stop a node that hangs.'
    : 'A node that hangs may keep the VIPs while another node takes them over (split brain).';
  return {
    title: 'Decide on fencing',
    instruction:
      `Fencing is off. ${risk} The section “Quorum and fencing” of MIGRATION.md lists the choices. ` +
      'All but the watchdog can be added to the running cluster later, as docs/guide/fencing.md describes. ' +
      (hasReplicatedData(context)
        ? 'Replicated data needs fencing. Without it, two nodes can promote their copies, and the writes of one are lost.'
        : 'Fencing is required if there is data on shared disks. If you decide against fencing, run kp2pcm with `--fencing none`.'),
    when: 'after',
    from: [],
  };
}
