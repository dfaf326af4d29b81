import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { MountedFilesystem } from '../../companion/services.ts';
import { groupByKey } from '../../group-by-key.ts';
import type { NotifyScript, StorageCommand } from '../../keepalived/node-configuration.ts';
import { assignFsidsToNfsExports, normaliseFsid } from './export-fsids.ts';
import { findStorageManagedByScripts, isSamePath } from './found-storage.ts';
import type { MovingGroup } from './moving-group.ts';
import type { PlacedService } from './placed-service.ts';

/** A notify script that only manages disks or NFS. It no longer runs, because Pacemaker resources now do that work. */
export interface StorageScript {
  readonly script: NotifyScript;
  readonly group: MovingGroup;
  /** The names of the services in kp2pcm.yaml that now do the work of this notify script. */
  readonly services: readonly string[];
}

export function getFilesystemThatServiceMounts({ what }: PlacedService): MountedFilesystem | undefined {
  if (what.kind === 'filesystem') return what.filesystem;
  if (what.kind === 'nfs') return what.nfs.filesystem;
  return what.kind === 'ganesha' ? what.ganesha.filesystem : undefined;
}

/**
 * Finds the notify scripts that only mount disks or control NFS, and that are redundant because kp2pcm.yaml defines an
 * `nfs` or `filesystem` service for the same job. A script that also has any other command is not redundant.
 */
export function findRedundantMountAndNfsScripts(
  cluster: FailoverCluster,
  groups: readonly MovingGroup[],
  services: readonly PlacedService[],
): StorageScript[] {
  return groups.flatMap((group) => {
    const members = services.filter(
      (service) =>
        service.home === group && (service.what.kind === 'nfs' || getFilesystemThatServiceMounts(service)),
    );
    if (members.length === 0) return [];
    const names = members.map(({ name }) => name.value);
    const { scripts } = findStorageManagedByScripts(group, cluster);
    const isRedundant = ({ commands }: (typeof scripts)[number]) =>
      commands.some(({ kind }) => kind !== 'test') &&
      commands.every((command) => isStorageCommandRedundant(command, group, members));
    // A script is left out on all nodes or on none, so that the nodes behave alike at a failover.
    return [...groupByKey(scripts, ({ owner, script }) => `${owner} ${script.event}`).values()]
      .filter((copies) => copies.every(isRedundant))
      .flatMap((copies) => copies.map(({ script }) => ({ script, group, services: names })));
  });
}

/** The mount options that have a meaning only in /etc/fstab. */
export const bootOptions = /^(?:defaults|auto|noauto|nofail|_netdev|x-.*)$/;

/**
 * True if a resource has every option of mount or exportfs that the script gives. An fsid has a key of its own.
 * @param isWritable True if `rw` applies to the resource without being named. That is the default only for a mount.
 */
function includesOptions(planned: string, scripted: string | undefined, isWritable: boolean): boolean {
  const plannedOptions = [...planned.split(','), ...(isWritable ? ['rw'] : [])];
  return (scripted ?? '')
    .split(',')
    .every(
      (option) =>
        /^(?:|fsid=.*)$/.test(option) || bootOptions.test(option) || plannedOptions.includes(option),
    );
}

/** True if the options of exportfs name no other fsid than the planned one. Clients identify an export by its fsid. */
function keepsFsid(planned: string, options: string): boolean {
  return [...options.matchAll(/(?:^|,)fsid=([^,]*)/g)].every(
    ([, fsid = '']) => normaliseFsid(fsid === 'root' ? '0' : fsid) === normaliseFsid(planned),
  );
}

/**
 * Returns the DRBD resource that the ID of a promotable clone names, such as r0 for `drbd-r0-clone` or `ms_drbd_r0`.
 * The administrator creates that clone, so its ID is all that kp2pcm knows about it.
 */
function getDrbdResourceOfClone(id: string): string {
  return id.replace(/-(?:clone|master)$/, '').replace(/^(?:ms[-_])?(?:drbd[-_])?/, '');
}

function isStorageCommandRedundant(
  command: StorageCommand,
  group: MovingGroup,
  members: readonly PlacedService[],
): boolean {
  const disks = members.flatMap((member) => getFilesystemThatServiceMounts(member) ?? []);
  const planned = members.flatMap(({ what }) => {
    const exports = what.kind === 'nfs' ? what.nfs.exports : [];
    const fsids = assignFsidsToNfsExports(exports);
    return exports.map((entry, index) => ({ ...entry, fsid: fsids[index] ?? '' }));
  });
  const isManaged = (target: string | undefined) =>
    disks.some(({ device, directory }) => target === device || isSamePath(target, directory));
  switch (command.kind) {
    case 'mount':
      return disks.some(
        ({ device, directory, type, options }) =>
          [undefined, 'auto', type].includes(command.type) &&
          (command.device === undefined || command.device === device) &&
          (command.directory === undefined
            ? command.device !== undefined
            : isSamePath(command.directory, directory)) &&
          includesOptions(options ?? '', command.options, !options?.split(',').includes('ro')),
      );
    case 'unmount':
      return isManaged(command.target);
    case 'test':
      return (
        isManaged(command.target) || planned.some(({ directory }) => isSamePath(command.target, directory))
      );
    case 'nfs-server':
      return members.some(({ what }) => what.kind === 'nfs');
    case 'export': {
      const isPlanned = ({ directory, clients, options }: (typeof command.exports)[number]) =>
        planned.some(
          (plannedExport) =>
            plannedExport.clients === clients &&
            isSamePath(plannedExport.directory, directory) &&
            keepsFsid(plannedExport.fsid, options) &&
            includesOptions(plannedExport.options ?? '', options, false),
        );
      return planned.length > 0 && [...command.exports, ...command.alsoChanged].every(isPlanned);
    }
    case 'drbd':
      return (
        group.following !== undefined &&
        getDrbdResourceOfClone(group.following.follows.value) === command.resource
      );
    case 'other':
      return false;
  }
}
