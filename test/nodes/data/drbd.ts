import assert from 'node:assert/strict';
import { waitUntil } from '../harness/live-cluster.ts';
import {
  type DataNodes,
  nodeNames,
  peerOf,
  run,
  runInNetwork,
  runOnBoth,
  succeeds,
  writeFile,
} from './data-nodes.ts';
import { readManualBlock } from './manual.ts';
import type { Product } from './product.ts';
import { bootUserModeNodes, diskDirectory } from './user-mode-nodes.ts';

const readBlock = (heading: string, language: string): string => readManualBlock('nfs.md', heading, language);
const isInSync = "grep 'cs:Connected .* ds:UpToDate/UpToDate' /proc/drbd";

async function writeResource(nodes: DataNodes, moreLines = ''): Promise<void> {
  // The kernels are slow, and need more than the usual half second to answer a ping of DRBD.
  const text = `resource r0 {
    protocol C; device /dev/drbd0; disk /dev/ubdb; meta-disk internal;
    net { ping-timeout 30; }
    on db1 { address 192.0.2.1:7788; }
    on db2 { address 192.0.2.2:7788; }
    ${moreLines}
  }\n`;
  for (const node of nodeNames) await writeFile(nodes, node, '/etc/drbd.d/r0.res', text);
}

const waitForSync = (nodes: DataNodes): Promise<void> =>
  waitUntil('DRBD is in sync', 300, () => succeeds(nodes, 'db1', `sleep 1; ${isInSync}`));

export const nfsOnDrbd: Product = {
  fixture: 'drbd-nfs',
  // Corosync would declare a busy user-mode kernel dead within the usual token timeout.
  yaml: `cluster: { token: 10s }\n${readBlock('DRBD instead of a shared disk', 'yaml')}`,
  moveCommand: readBlock('Move DRBD', 'sh'),
  clone: 'drbd-r0-clone',
  unit: 'drbd',
  replicationPort: 7788,
  // DRBD closes a silent connection by itself.
  closeReplication: 'while grep -q cs:Connected /proc/drbd; do sleep 1; done',
  pace: { protocol: 'nfs', timeoutS: 10, pauseS: 0.5 },
  slowness: 5,
  bootNodes: bootUserModeNodes,
  async install(nodes) {
    await writeResource(nodes);
    await runOnBoth(
      nodes,
      `echo 'global { usage-count no; }' >/etc/drbd.d/global_common.conf
      drbdadm create-md r0 </dev/null; drbdadm up r0; systemctl enable drbd; drbdadm wait-connect r0`,
    );
    await run(
      nodes,
      'db1',
      `drbdadm new-current-uuid --clear-bitmap r0/0; drbdadm primary r0; mkfs.ext4 -q -E nodiscard /dev/drbd0
      mount /dev/drbd0 /data; mkdir /data/share; touch /data/share/records; umount /data; drbdadm secondary r0`,
    );
  },
  async resetReplication(nodes, primary) {
    await runOnBoth(nodes, '/etc/keepalived/release.sh; drbdadm disconnect r0 || true');
    await run(nodes, peerOf(primary), 'drbdadm invalidate r0; drbdadm connect --discard-my-data r0');
    await run(nodes, primary, 'drbdadm connect r0');
    await waitForSync(nodes);
  },
  async prepare(nodes) {
    await writeResource(nodes, readBlock('Prepare DRBD', 'text'));
    await runOnBoth(nodes, `${readBlock('Prepare DRBD', 'sh')}sync`);
  },
  traps: [/db1: DRBD has no fencing policy of its own/, /db2: systemd starts drbd.service at boot/],
  // A Keepalived that only stops leaves the disk in use on these slow nodes, and the other node cannot become Primary.
  keepalivedMove: '/etc/keepalived/release.sh; systemctl restart keepalived',
  listRecords: "tr -d '\\0' </data/share/records",
  identifyServer: 'pgrep -x nfsd || true; pgrep drbd_w_r0',
  isPrimary: 'grep ro:Primary/ /proc/drbd',
  isFollowing: isInSync,
  // A Secondary cannot be mounted, so this compares the disks below DRBD, without its own data at their end.
  async haveSameData({ network }) {
    const compare = `cd ${diskDirectory}; cmp -s -n 63M db1.data db2.data && echo same || true`;
    return (await runInNetwork(network, compare)) === 'same\n';
  },
  async afterRollback(nodes) {
    for (const settings of await runOnBoth(nodes, 'drbdsetup show r0'))
      assert.doesNotMatch(settings, /fencing/);
    await writeResource(nodes);
    await runOnBoth(nodes, readBlock('Roll back DRBD', 'sh'));
    await waitForSync(nodes);
  },
};
