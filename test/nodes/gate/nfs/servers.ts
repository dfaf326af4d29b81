// The nodes of a form with a shared disk. Each has nfs-ganesha and a fence agent, and a client writes files.
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { getHarnessFilePath } from '../../../../src/cli/nodes/installed-programs.ts';
import { waitForVipOnNode } from '../../harness/keepalived-nodes.ts';
import { waitUntil } from '../../harness/live-cluster.ts';
import type { Period } from '../../harness/request-log.ts';
import { watchMounts } from '../../nfs/example-cluster.ts';
import { startLineProcess } from '../../nfs/line-process.ts';
import { sharedDisk, web } from '../forms.ts';
import { Pair } from '../pair.ts';
import type { NodeState } from './judge.ts';

export const ganeshaFile = '/etc/ganesha/ganesha.conf';
/** This file creates the disk's device at each boot. */
export const diskFile = '/etc/tmpfiles.d/disk.conf';
/** While this file exists, the fencing device does not answer any node. */
export const deviceDownFile = '/exchange/device-down';

export const writeExport = (id: number, name: string): string => `EXPORT {
  Export_Id = ${id}; Path = ${sharedDisk.directory}/${name}; Pseudo = /${name}; Access_Type = RW;
  Squash = no_root_squash; SecType = sys; Protocols = 4; Transports = TCP; FSAL { Name = VFS; }
}\n`;

/** Version 6 of nfs-ganesha needs allow_set_io_flusher_fail, because a test node may not set PR_SET_IO_FLUSHER. */
const ganeshaSettings = `NFS_CORE_PARAM {
  allow_set_io_flusher_fail = true; Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false;
}
NFSv4 { Lease_Lifetime = 10; Minor_Versions = 0, 1, 2; }\n`;

const fenceAgent = `#!/bin/bash
options=$(cat)
if [[ -e ${deviceDownFile} && $options != *action=meta* ]]; then exit 1; fi
exec /usr/local/sbin/fence_switch <<<"$options"\n`;

/** The answer of file_writer.py to the request `read`. */
export interface ClientReport {
  readonly files: number;
  readonly damaged: readonly string[];
  readonly pauses: readonly Period[];
  readonly lostLocks: number;
}

type LineProcess = ReturnType<typeof startLineProcess>;

export class NfsServers extends Pair {
  #writer?: LineProcess;
  #mounts?: LineProcess;
  #disk = '';

  override async startKeepalived(): Promise<void> {
    const { cluster, nodes } = this;
    this.#disk = await cluster.addDisk('share');
    // As with IPMI, a fenced node boots again.
    await cluster.runNetworkScript('touch /run/cluster/power/boots');
    await Promise.all(nodes.map((node) => this.#installServer(node)));
    this.#mounts = watchMounts(cluster, nodes, this.#disk);
    for (const node of nodes) {
      await cluster.run(node, 'systemctl enable --now keepalived');
      await waitForVipOnNode(cluster, web.vip, 'lb1');
    }
    const program = fileURLToPath(new URL('file_writer.py', import.meta.url));
    this.#writer = startLineProcess(
      cluster.buildMachineCommand('client', 'python3', '-B', program, web.vip, '/share'),
    );
    await this.askClient('write');
  }

  async #installServer(node: string): Promise<void> {
    const { cluster } = this;
    await this.installFilesOfForm(node);
    await cluster.writeFile(node, diskFile, `b ${sharedDisk.device} 600 root root - ${this.#disk}\n`);
    await cluster.writeFile(node, ganeshaFile, ganeshaSettings + writeExport(1, 'share'));
    const powerSwitch = readFileSync(getHarnessFilePath('fence_switch'), 'utf8');
    await cluster.writeFile(node, '/usr/local/sbin/fence_switch', powerSwitch, '755');
    await cluster.writeFile(node, '/usr/sbin/fence_switch', fenceAgent, '755');
    // NFS 4 needs neither rpcbind nor the lock service.
    await cluster.run(
      node,
      `mkdir ${sharedDisk.directory}; systemd-tmpfiles --create ${diskFile}
      systemctl --quiet mask rpcbind.service rpcbind.socket nfs-ganesha-lock.service`,
    );
  }

  /** Sends a request to file_writer.py. Throws if no write succeeds within the time. */
  async askClient(request: string, limitMs = 120_000): Promise<string> {
    this.#writer?.writeLine(request);
    const answer = await Promise.race([
      this.#writer?.readLine(),
      setTimeout(limitMs, undefined, { ref: false }),
    ]);
    if (answer === undefined) throw new Error(`The client has not written for ${limitMs / 1000} s.`);
    return answer;
  }

  /** Returns the nodes that have had the disk mounted since the last call, with one entry for each change. */
  async readMountHistory(): Promise<string[]> {
    const earlier = this.#mounts;
    this.#mounts = watchMounts(this.cluster, this.nodes, this.#disk);
    return (await earlier?.stop()) ?? [];
  }

  /** Waits for a node that may have been fenced. Nothing here switches it on. */
  waitForBoot(node: string): Promise<void> {
    return waitUntil(`${node} is on`, 90, async () =>
      /^(?:running|degraded)$/m.test((await this.cluster.tryRun(node, 'systemctl is-system-running')).stdout),
    );
  }

  readNodeStates(): Promise<NodeState[]> {
    const script = `ip -br address | grep -qF ' ${web.vip}/' && echo vip
      cut -d ' ' -f 3 /proc/1/mountinfo | grep -qx ${this.#disk} && echo disk
      ${this.writeTestOfMembership()} && echo in`;
    return Promise.all(
      this.nodes.map(async (node) => {
        const words = (await this.cluster.tryRun(node, script)).stdout.split('\n');
        return {
          node,
          hasVip: words.includes('vip'),
          hasDisk: words.includes('disk'),
          isIn: words.includes('in'),
        };
      }),
    );
  }

  async findActiveNode(): Promise<string> {
    return (await this.cluster.findNodesWithAddress(web.vip))[0] ?? 'lb1';
  }
}
