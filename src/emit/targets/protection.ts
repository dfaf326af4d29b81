// The quorum device and sbd are not part of the CIB, but some cluster properties depend on them. This file has what the
// outputs for other tools say about both.

import type { Plan, QuorumDevice } from '../../plan/plan.ts';
import { listSbdOptions } from '../../plan/watchdog.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { buildQuorumDeviceCommands, listQuorumDeviceOptions } from '../commands/quorum-device.ts';
import { buildWatchdogCommands } from '../commands/watchdog.ts';
import { quoteWord, type ScriptCommand } from '../commands/words.ts';
import type { ClusterShell, HeaderParagraph } from './head.ts';

/** Says what must be run before configure.sh, cib.xml or configure.crm, which cannot set up the device or sbd. */
export function explainWhatProtectionNeedsFirst(plan: Plan, shell: ClusterShell = 'pcs'): HeaderParagraph[] {
  return [...explainHowToAddQuorumDevice(plan, shell), ...explainHowToStartSbd(plan, shell)];
}

/**
 * Formats a command for a comment. cib.xml and crmsh store comments as XML, which forbids two hyphens in a row. A
 * backslash separates them, and the shell removes it again.
 */
function formatCommand({ words }: Pick<ScriptCommand, 'words'>): HeaderParagraph {
  const quoted = words
    .map(quoteWord)
    .map((word) => (word.includes("'") ? word : word.replace(/-(?=-)/g, '-\\')));
  return { command: quoted.join(' ') };
}

function explainHowToAddQuorumDevice(plan: Plan, shell: ClusterShell): HeaderParagraph[] {
  const { quorumDevice, quorumPolicy } = plan.cluster;
  if (!quorumDevice) return [];
  const risk =
    plan.nodes.length === 2
      ? 'a split brain is still possible, and a node that starts alone activates no VIP'
      : 'all VIPs stop if the cluster splits into halves';
  const preparation =
    shell === 'pcs'
      ? `Prepare ${quorumDevice.host} as docs/fencing.md describes`
      : `Install corosync-qnetd on ${quorumDevice.host}, let root log in there with ssh`;
  return [
    `QUORUM DEVICE FIRST: this file sets no-quorum-policy=${quorumPolicy}, but cannot add the device. ` +
      `Without the device, ${risk}. ${preparation}, and install ` +
      'corosync-qdevice on every node. Then run these commands on one node, while all nodes are online. ' +
      `tie_breaker must be the node ID of ${quorumDevice.tieBreaker}, which crm_node -l shows. ` +
      `The last command must show the flag Qdevice and ${plan.nodes.length + 1} total votes.`,
    ...(shell === 'pcs'
      ? [...buildQuorumDeviceCommands(plan).map(formatCommand), { command: 'pcs quorum status' }]
      : listCrmshStepsForQuorumDevice(quorumDevice, plan)),
  ];
}

/** crmsh has no options for the timeouts, and splits a heuristic at each semicolon. So these are set by hand. */
function listCrmshStepsForQuorumDevice(device: QuorumDevice, { nodes }: Plan): HeaderParagraph[] {
  const { generic, model, heuristics } = listQuorumDeviceOptions(device, nodes);
  const formatSettings = (settings: Readonly<Record<string, string>>) =>
    Object.entries(settings).flatMap(([name, value]) => (name === 'host' ? [] : `${name}: ${value}`));
  const formatSection = (name: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : [`${name} {`, ...lines.map((line) => `    ${line}`), '}'];
  const section = formatSection('device', [
    ...formatSettings(generic),
    ...formatSection('net', formatSettings(model)),
    ...formatSection('heuristics', formatSettings(heuristics)),
  ]);
  return [
    formatCommand({ words: ['crm', 'cluster', 'init', 'qdevice', '--qnetd-hostname', device.host, '-y'] }),
    { command: 'crm corosync edit' },
    'In the editor, set these values in the section device of quorum, and keep its other settings:',
    ...section.map((command) => ({ command })),
    'Then continue:',
    { command: 'crm corosync push' },
    { command: 'crm corosync reload' },
    { command: "crm cluster run 'systemctl restart corosync-qdevice'" },
    { command: 'crm corosync status quorum' },
  ];
}

function explainHowToStartSbd(plan: Plan, shell: ClusterShell): HeaderParagraph[] {
  const { watchdog, quorumDevice } = plan.cluster;
  if (!watchdog) return [];
  const warning =
    `${quorumDevice ? 'THEN SBD' : 'SBD FIRST'}: this file sets stonith-watchdog-timeout. PACEMAKER ` +
    `SHUTS DOWN on a node where sbd does not run. Every node needs sbd and a working ${watchdog.device}.`;
  const explainCommands = (result: string) =>
    'Run these commands on one node before you use this file. They stop all resources of the cluster for ' +
    `a while. Wait until the last command shows ${result} for every node.`;
  const names = plan.nodes.map(({ name }) => quoteText(name)).join(' ');
  if (shell === 'pcs')
    return [
      `${warning} ${explainCommands('YES three times')}`,
      { command: `pcs cluster stop ${names}` },
      ...buildWatchdogCommands(plan).map(formatCommand),
      { command: `pcs cluster start ${names}` },
      { command: 'pcs stonith sbd status' },
    ];
  // `crm cluster init sbd` is not used, because it computes timeouts of its own.
  const settings = { SBD_WATCHDOG_DEV: watchdog.device, SBD_PACEMAKER: 'yes', ...listSbdOptions(watchdog) };
  const needsTieBreaker = !quorumDevice && plan.nodes.length % 2 === 0;
  return [
    `${warning} Set these values in /etc/sysconfig/sbd on every node, and leave SBD_DEVICE unset:`,
    ...Object.entries(settings).map(([name, value]) => ({ command: `${name}=${value}` })),
    ...(needsTieBreaker
      ? ['Also add auto_tie_breaker: 1 to the section quorum of corosync.conf on every node.']
      : []),
    explainCommands('active'),
    formatCommand({ words: ['crm', 'cluster', 'stop', '--all'] }),
    { command: "crm cluster run 'systemctl enable sbd'" },
    formatCommand({ words: ['crm', 'cluster', 'start', '--all'] }),
    { command: "crm cluster run 'systemctl is-active sbd'" },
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
