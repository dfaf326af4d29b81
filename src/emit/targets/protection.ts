// The quorum device and sbd are not part of the CIB, but some cluster properties depend on them. This file has what the
// outputs for other tools say about both.

import type { Plan } from '../../plan/plan.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { buildQuorumDeviceCommands } from '../commands/quorum-device.ts';
import { buildWatchdogCommands } from '../commands/watchdog.ts';
import { quoteWord, type ScriptCommand } from '../commands/words.ts';
import type { HeaderParagraph } from './head.ts';

/** Says what must be run before configure.sh, cib.xml or configure.crm, which cannot set up the device or sbd. */
export function explainWhatProtectionNeedsFirst(plan: Plan): HeaderParagraph[] {
  return [...explainHowToAddQuorumDevice(plan), ...explainHowToStartSbd(plan)];
}

/**
 * Formats a command for a comment. cib.xml and crmsh store comments as XML, which forbids two hyphens in a row. A
 * backslash separates them, and the shell removes it again.
 */
function formatCommand({ words }: ScriptCommand): HeaderParagraph {
  const quoted = words
    .map(quoteWord)
    .map((word) => (word.includes("'") ? word : word.replace(/-(?=-)/g, '-\\')));
  return { command: quoted.join(' ') };
}

function explainHowToAddQuorumDevice(plan: Plan): HeaderParagraph[] {
  const { quorumDevice, quorumPolicy } = plan.cluster;
  if (!quorumDevice) return [];
  const risk =
    plan.nodes.length === 2
      ? 'a split brain is still possible, and a node that starts alone activates no VIP'
      : 'all VIPs stop if the cluster splits into halves';
  return [
    `QUORUM DEVICE FIRST: this file sets no-quorum-policy=${quorumPolicy}, but cannot add the device. ` +
      `Without the device, ${risk}. Prepare ${quorumDevice.host} as docs/fencing.md describes, and install ` +
      'corosync-qdevice on every node. Then run these commands on one node, while all nodes are online. ' +
      `tie_breaker must be the node ID of ${quorumDevice.tieBreaker}, which crm_node -l shows. ` +
      `The last command must show the flag Qdevice and ${plan.nodes.length + 1} total votes.`,
    ...buildQuorumDeviceCommands(plan).map(formatCommand),
    { command: 'pcs quorum status' },
  ];
}

function explainHowToStartSbd(plan: Plan): HeaderParagraph[] {
  const { watchdog, quorumDevice } = plan.cluster;
  if (!watchdog) return [];
  const names = plan.nodes.map(({ name }) => quoteText(name)).join(' ');
  return [
    `${quorumDevice ? 'THEN SBD' : 'SBD FIRST'}: this file sets stonith-watchdog-timeout. PACEMAKER ` +
      `SHUTS DOWN on a node where sbd does not run. Every node needs sbd and a working ${watchdog.device}. ` +
      'Run these commands on one node before you use this file. They stop all resources of the cluster for ' +
      'a while. Wait until the last command shows YES three times for every node.',
    { command: `pcs cluster stop ${names}` },
    ...buildWatchdogCommands(plan).map(formatCommand),
    { command: `pcs cluster start ${names}` },
    { command: 'pcs stonith sbd status' },
  ];
}

/** Says what the Ansible role needs for the quorum device and for sbd, which it sets up before the cluster properties. */
export function explainProtectionForAnsible({ cluster: { quorumDevice, watchdog } }: Plan): string[] {
  return [
    quorumDevice &&
      `QUORUM DEVICE FIRST: corosync-qnetd must already run on ${quorumDevice.host}. docs/fencing.md has ` +
        'the commands. If hacluster has another password there, set ha_cluster_hacluster_qdevice_password. ' +
        'Do not apply this file to that host. List the nodes in the play in the order below, ' +
        `because tie_breaker must be the node ID of ${quorumDevice.tieBreaker}.`,
    quorumDevice &&
      'On SLES the role does not set the timeouts, the tie breaker and the heuristics of the device. ' +
        'Write them into corosync.conf yourself. Otherwise the node that holds the VIPs may lose the ' +
        `vote${watchdog ? ', and the timeouts of sbd are too short to be safe' : ''}.`,
    watchdog &&
      `SBD: every node needs a working ${watchdog.device}. ` +
        'The role has no variable for SBD_SYNC_RESOURCE_STARTUP. ' +
        'Check that the settings of sbd on each node contain SBD_SYNC_RESOURCE_STARTUP=yes, ' +
        'because sbd may otherwise reset a node on which Pacemaker stops cleanly. The role restarts the ' +
        'cluster to start sbd, and only then sets stonith-watchdog-timeout. Never keep that property ' +
        'without ha_cluster_sbd_enabled, because Pacemaker shuts down on a node where sbd does not run.',
  ].filter((paragraph) => paragraph !== undefined);
}
