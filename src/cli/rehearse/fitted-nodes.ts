import type { Layout, RehearsalNode } from '../../rehearsal/layout.ts';
import { notifyLog, writeCheckSwitch, writeStandInScript } from '../../rehearsal/stand-ins.ts';
import {
  listMachines,
  quorumDeviceMachine,
  writeDeviceWiringScript,
  writeHostsFile,
  writeIsolationTest,
  writeNodeWiringScript,
  writeSegmentScript,
} from '../../rehearsal/wiring.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { harnessPrograms } from '../nodes/installed-programs.ts';
import type { NodeCluster } from '../nodes/node-cluster.ts';
import { runCommand } from '../nodes/run-command.ts';

/** Runs a script in the namespace of the bridges, outside of all nodes, and returns its output. */
export async function runOutsideNodes(cluster: NodeCluster, script: string, input = ''): Promise<string> {
  const { status, stdout, stderr } = await runCommand(
    cluster.buildNamespaceCommand('bash', '-ec', script),
    input,
  );
  if (status !== 0) throw new Error(`a command that builds or controls the nodes has failed\n${stderr}`);
  return stdout;
}

/** Runs functions of stand-ins.sh on a node. */
export const runStandInFunctions = (
  cluster: NodeCluster,
  { machine }: RehearsalNode,
  script: string,
): Promise<string> => cluster.run(machine, `. /opt/rehearsal/stand-ins.sh\n${script}`);

/** Stubs in /run or /tmp are lost in a power cut, so this unit installs all stubs again at each boot. */
const standInUnit = `[Unit]
Before=keepalived.service pacemaker.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/opt/rehearsal/bash -e /opt/rehearsal/install
[Install]
WantedBy=multi-user.target
`;

/** Boots the machines of a layout with their interfaces, stubs and configuration files. Keepalived is not started. */
export async function bootAndFitNodes(cluster: NodeCluster, layout: Layout): Promise<void> {
  for (const [at, { machine }] of layout.nodes.entries())
    await runOutsideNodes(cluster, `cat >/run/cluster/wiring/${machine}`, writeNodeWiringScript(layout, at));
  await runOutsideNodes(
    cluster,
    `cat >/run/cluster/wiring/${quorumDeviceMachine}`,
    writeDeviceWiringScript(layout),
  );
  await runOutsideNodes(
    cluster,
    `${writeSegmentScript(layout)}
    install -m 666 /dev/null /run/cluster${notifyLog}
    mkdir -m 777 /run/cluster/exchange/checks
    mkdir /run/cluster/power/hosts
    ${layout.nodes.map(({ name, machine }) => `echo ${machine} >/run/cluster/power/hosts/${quoteText(name)}`).join('\n')}`,
  );
  await Promise.all(listMachines(layout).map((machine) => cluster.powerOn(machine)));
  // The configuration contains production addresses, so nothing of it starts before the isolation is certain.
  await runOutsideNodes(cluster, writeIsolationTest(layout)).catch(() => {
    throw new Error('The nodes are not isolated from the network of this machine.');
  });
  await Promise.all([
    ...layout.nodes.map((node) => fitNode(cluster, layout, node)),
    layout.plan.cluster.quorumDevice && prepareQuorumDevice(cluster, layout),
  ]);
}

async function fitNode(cluster: NodeCluster, layout: Layout, node: RehearsalNode): Promise<void> {
  const { machine, name, files } = node;
  const { facts } = node.configuration;
  const configId = facts?.keepalived.configId ?? facts?.name ?? name;
  const ownFiles = {
    ...(configId !== name && {
      '/etc/default/keepalived': `DAEMON_ARGS=${quoteText(`--config-id=${configId}`)}\n`,
    }),
    '/etc/hosts': writeHostsFile(layout),
    '/etc/hostname': `${name}\n`,
    '/etc/systemd/system/rehearsal-stand-ins.service': standInUnit,
    '/opt/rehearsal/stand-ins.sh': harnessPrograms['stand-ins.sh'],
    '/opt/rehearsal/stub-actions.sh': harnessPrograms['stub-actions.sh'],
    '/opt/rehearsal/service.py': harnessPrograms['service.py'],
    '/opt/rehearsal/fence_switch': harnessPrograms.fence_switch,
    '/opt/rehearsal/install': `. /opt/rehearsal/stand-ins.sh\n${writeStandInScript(layout, node)}\n`,
  };
  await Promise.all(
    [...files, ...Object.entries(ownFiles)].map(([path, text]) => cluster.writeFile(machine, path, text)),
  );
  await cluster.run(
    machine,
    `hostname ${quoteText(name)}
    install /bin/bash /opt/rehearsal/bash
    chmod +x /opt/rehearsal/fence_switch
    mkdir /var/lib/rehearsal
    systemctl --quiet enable rehearsal-stand-ins.service
    /opt/rehearsal/bash -e /opt/rehearsal/install`,
  );
  const switches = node.configured.scripts.map(({ name: check }) =>
    writeCheckSwitch(node, { kind: 'script', name: check }, false),
  );
  await runStandInFunctions(cluster, node, switches.join('\n'));
}

/** Prepares the third machine as docs/guide/fencing.md tells the administrator to. */
async function prepareQuorumDevice(cluster: NodeCluster, layout: Layout): Promise<void> {
  await cluster.writeFile(quorumDeviceMachine, '/etc/hosts', writeHostsFile(layout));
  await cluster.run(
    quorumDeviceMachine,
    'systemctl --quiet enable --now pcsd.service corosync-qnetd.service',
  );
}

/** Returns the releases of Debian, Keepalived and Pacemaker on the nodes. */
export async function readSoftwareReleases(cluster: NodeCluster): Promise<Record<string, string>> {
  const query = "dpkg-query --show --showformat='${source:Upstream-Version}\\n' keepalived pacemaker";
  const [Debian = '', Keepalived = '', Pacemaker = ''] = (
    await cluster.run('lb1', `cut -d . -f 1 /etc/debian_version; ${query}`)
  ).split('\n');
  return { Debian, Keepalived, Pacemaker };
}
