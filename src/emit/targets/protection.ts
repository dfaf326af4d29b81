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
  return [
    ...explainHowToAddQuorumDevice(plan, shell),
    ...explainHowToStartSbd(plan, shell),
    ...explainReleaseForDemote(plan),
  ];
}

const explainReleaseForDemote = ({ cluster }: Plan): string[] =>
  cluster.quorumPolicy === 'demote'
    ? ['no-quorum-policy=demote needs Pacemaker 2.0.5. For an older release, translate with --quorum stop.']
    : [];

/**
 * Adapts the options of the commands to cib.xml and crmsh, which store comments as XML. XML forbids two hyphens in a row
 * there. A backslash separates them, and the shell removes it again.
 */
export function escapeOptionsForXmlComment(paragraphs: readonly HeaderParagraph[]): HeaderParagraph[] {
  return paragraphs.map((paragraph) =>
    typeof paragraph === 'string'
      ? paragraph
      : { command: paragraph.command.replace(/'[^']*'|-(?=-)/g, (text) => (text === '-' ? '-\\' : text)) },
  );
}

function formatCommand({ words }: Pick<ScriptCommand, 'words'>): HeaderParagraph {
  return { command: words.map(quoteWord).join(' ') };
}

const qnetdRelease =
  'corosync-qnetd must be 3.0.1 or later, because older releases notice a dead node too late.';

function explainTieBreaker(device: QuorumDevice, { nodes }: Plan): string {
  const value = listQuorumDeviceOptions(device, nodes).model['tie_breaker'];
  const id = value === 'lowest' || value === 'highest' ? `the ${value} node ID` : `the node ID ${value}`;
  return `tie_breaker assumes that ${device.tieBreaker} has ${id}`;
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
      ? `Prepare ${quorumDevice.host} as docs/guide/fencing.md describes`
      : `Install corosync-qnetd on ${quorumDevice.host}, let root log in there with ssh`;
  return [
    `QUORUM DEVICE FIRST: this file sets no-quorum-policy=${quorumPolicy}, but cannot add the device. ` +
      `Without the device, ${risk}. ${preparation}, and install ` +
      `corosync-qdevice on every node. ${qnetdRelease} ` +
      'Then run these commands on one node, while all nodes are online. ' +
      `${explainTieBreaker(quorumDevice, plan)}, which crm_node -l shows. ` +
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

/** Describes the systemd drop-ins that migrate.sh installs for sbd. */
function explainDropInsForSbd({ cluster: { watchdog, quorumDevice } }: Plan): HeaderParagraph[] {
  if (!watchdog) return [];
  const toCommands = (...lines: readonly string[]) => lines.map((command) => ({ command }));
  return [
    'On every node, run systemctl edit sbd and enter these lines. Without them, systemd may give up while sbd ' +
      'waits for SBD_DELAY_START, and Ubuntu loads no watchdog driver at boot. Replace DRIVER with the ' +
      'kernel module of the watchdog, such as iTCO_wdt.',
    ...toCommands(
      '[Service]',
      `TimeoutStartSec=${watchdog.startDelayS + defaultStartTimeoutS}`,
      'ExecStartPre=-/sbin/modprobe DRIVER',
    ),
    ...(quorumDevice
      ? [
          'Also run systemctl edit corosync-qdevice and enter these lines. Without them, the last node may ' +
            'lose quorum during a shutdown, and be reset.',
          ...toCommands('[Unit]', 'Before=pacemaker.service'),
        ]
      : []),
  ];
}

/** `sbd.watchdog_timeout` of the default profile in crmsh's profiles.yml. */
const shortestTimeoutOfCrmshS = 15;

/** The time that systemd allows for the start of a unit by default. */
const defaultStartTimeoutS = 90;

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
      warning,
      ...explainDropInsForSbd(plan),
      explainCommands('YES three times'),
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
    ...explainDropInsForSbd(plan),
    ...(watchdog.timeoutS < shortestTimeoutOfCrmshS
      ? [
          `crm cluster health sbd reports an SBD_WATCHDOG_TIMEOUT below ${shortestTimeoutOfCrmshS} s as an error. ` +
            'Do not let it change the timeouts, which depend on each other. For longer timeouts, raise the ' +
            'token in kp2pcm.yaml and translate again.',
        ]
      : []),
    explainCommands('active'),
    formatCommand({ words: ['crm', 'cluster', 'stop', '--all'] }),
    { command: "crm cluster run 'systemctl enable sbd'" },
    formatCommand({ words: ['crm', 'cluster', 'start', '--all'] }),
    { command: "crm cluster run 'systemctl is-active sbd'" },
  ];
}

/** Says what the Ansible role needs for the quorum device and for sbd, which it sets up before the cluster properties. */
export function explainProtectionForAnsible(plan: Plan): HeaderParagraph[] {
  const { quorumDevice, watchdog } = plan.cluster;
  return [
    quorumDevice &&
      `QUORUM DEVICE FIRST: corosync-qnetd must already run on ${quorumDevice.host}. docs/guide/fencing.md has ` +
        `the commands. ${qnetdRelease} ` +
        'If hacluster has another password there, set ha_cluster_hacluster_qdevice_password. ' +
        'Do not apply this file to that host. List the nodes in the play in the order below, ' +
        `because ${explainTieBreaker(quorumDevice, plan)}.`,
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
    ...explainDropInsForSbd(plan),
    ...explainReleaseForDemote(plan),
  ].filter((paragraph) => paragraph !== undefined);
}
