import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { getCachePath } from '../../../src/cli/nodes/installed-programs.ts';
import { runCommand, runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { ensureTestImage } from '../harness/test-image.ts';
import { type DataNodes, type NodeName, nodeNames, runInNetwork, waitForExit } from './data-nodes.ts';

const locate = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** The disks of the kernels. The directory is in memory, and exists only in the namespaces of the cluster. */
export const diskDirectory = '/run/cluster/kernels';

async function ensureRootDisk(image: string): Promise<string> {
  const builder = locate('user-mode-disk.sh');
  const disk = getCachePath('user-mode-disk', `${image}\n${readFileSync(builder, 'utf8')}`);
  if (!existsSync(disk)) await runCommandOrThrow([builder, disk, image]);
  return disk;
}

/**
 * Boots two nodes that each have a kernel of their own, because DRBD knows no network namespaces. A power cut of such a
 * node also loses what it has only cached. Each node has an empty disk, /dev/ubdb.
 */
export async function bootUserModeNodes(name: string): Promise<DataNodes> {
  const image = await ensureTestImage();
  const disk = await ensureRootDisk(image);
  const network = await LiveCluster.create(name, nodeNames, image);
  const power = `${locate('user-mode-power.sh')}`;
  await runInNetwork(
    network,
    `mkdir -p ${diskDirectory}/power; cd ${diskDirectory}; : >power/request
    for node in ${nodeNames.join(' ')}; do
      ip tuntap add "port-$node" mode tap; ip link set "port-$node" master segment up; truncate -s 64M "$node.data"
    done
    setsid --fork ${power} serve "$PWD" </dev/null &>/dev/null`,
  );
  const options = [
    ...['BatchMode=yes', 'ConnectTimeout=20', `UserKnownHostsFile=${image}/etc/ssh/ssh_known_hosts`],
    ...['ControlMaster=auto', 'ControlPersist=3600', 'ControlPath=/run/ssh-%h', 'ServerAliveInterval=20'],
  ].flatMap((option) => ['-o', option]);
  const ssh = ['ssh', '-F', 'none', '-q', '-i', `${image}/root/.ssh/id_ed25519`, ...options];
  // Each node is reached from the machine that stays on its side in a network cut.
  const tryRun: DataNodes['tryRun'] = (node, script, input) => {
    const [machine, address] = node === 'db1' ? ['client', '192.0.2.1'] : ['monitor', '192.0.2.2'];
    return runCommand(network.buildMachineCommand(machine, ...ssh, `root@${address}`, script), input);
  };
  const powerOn = async (node: NodeName): Promise<void> => {
    await runInNetwork(
      network,
      `setsid --fork ${power} on ${diskDirectory} ${node} ${disk} </dev/null &>/dev/null`,
    );
    await waitUntil(`${node} is up`, 400, async () => {
      await pause(2000);
      return /^(?:running|degraded)$/m.test(
        (await tryRun(node, 'systemctl is-system-running --wait')).stdout,
      );
    });
  };
  const powerOff = async (node: NodeName): Promise<void> => {
    await runInNetwork(network, `${power} off ${diskDirectory} ${node}`);
  };
  await Promise.all(nodeNames.map(powerOn));
  return {
    network,
    tryRun,
    powerOn,
    powerOff,
    async shutDown(node) {
      await tryRun(node, 'systemctl poweroff --no-block');
      await waitForExit(network, `/run/${node}.kernel`);
      await powerOff(node);
    },
    isOn: async (node) =>
      (await runInNetwork(network, `cat ${diskDirectory}/power/${node}`)).trim() !== 'off',
  };
}
