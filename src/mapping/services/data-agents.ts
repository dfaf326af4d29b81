import type { Service } from '../../companion/service-shape.ts';

/**
 * Agents that open data which only one node may write at a time, by the last part of their names. A node that only seems
 * to have failed may continue to write: without fencing that destroys the data.
 */
export const dataAgents =
  /(?:^|:)(?:Filesystem|nfsserver|exportfs|LVM|LVM-activate|clvm|drbd|ZFS|Raid1|mdraid|crypt|iscsi|iSCSITarget|iSCSILogicalUnit|VirtualDomain|mysql|mariadb|pgsql|oracle|db2)$/;

/** File systems that several nodes may mount: from a server, which coordinates the writers itself, or in memory. */
export const sharedTypes = /^(?:nfs4?|cifs|smb3|glusterfs|ceph|fuse\..*|lustre|gfs2|ocfs2|tmpfs)$/;

/** Whether data may be destroyed if two nodes run the service. */
export function holdsData({ what, parameters, place }: Service): boolean {
  switch (what.kind) {
    case 'nginx':
      return false;
    case 'filesystem':
      return !sharedTypes.test(what.filesystem.type);
    case 'nfs':
    case 'ganesha': {
      const { filesystem } = what.kind === 'nfs' ? what.nfs : what.ganesha;
      return filesystem !== undefined && !sharedTypes.test(filesystem.type);
    }
    case 'agent': {
      const type = parameters.find(({ name }) => name === 'fstype')?.value;
      const shared = typeof type === 'string' && sharedTypes.test(type);
      return place.kind === 'follows' && dataAgents.test(what.agent.value) && !shared;
    }
  }
}
