import type { FailoverCluster } from '../../../cluster/failover-cluster.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import type { MountedFilesystem } from '../../../companion/services.ts';
import type { NotifyScript, StorageCommand } from '../../../keepalived/node-configuration.ts';
import type { Obstacle } from '../../../keepalived/scripts/script-run.ts';
import { selectFirstObstacle } from '../../../keepalived/services/listed-commands.ts';
import { parseSingleServiceAction } from '../../../keepalived/services/service-idioms.ts';
import { findReplicationProduct } from '../../../plan/replication.ts';
import { assignFsidsToNfsExports, normaliseFsid } from '../../model/export-fsids.ts';
import { findStorageManagedByScripts, isSamePath } from '../../model/found-storage.ts';
import type { FollowedClone, MovingGroup } from '../../model/moving-group.ts';
import type { PlacedService } from '../../model/placed-service.ts';
import { describeCopyWithoutStorage } from './differing-copies.ts';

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

/** A notify script that manages disks or NFS, and still runs because it does more than the resources. */
export interface KeptStorageScript extends StorageScript {
  /** The name of the instance or sync group that has the script. */
  readonly owner: string;
  readonly obstacle: Obstacle;
}

/**
 * Finds the notify scripts that mount disks or control NFS while kp2pcm.yaml defines an `nfs` or `filesystem` service,
 * or that promote or demote a replicated resource. Such a script is replaced only if the group's resources cover
 * each of its commands and conditions.
 */
export function judgeMountAndNfsScripts(
  cluster: FailoverCluster,
  groups: readonly MovingGroup[],
  services: readonly PlacedService[],
): { storageScripts: StorageScript[]; keptStorageScripts: KeptStorageScript[] } {
  const judged = groups.flatMap((group) => {
    const members = services.filter(({ home }) => home === group);
    const storage = members.filter(
      (service) => service.what.kind === 'nfs' || getFilesystemThatServiceMounts(service),
    );
    const names = [group.following?.replicated ?? [], storage].flat().map(({ name }) => name.value);
    if (names.length === 0) return [];
    const { scripts } = findStorageManagedByScripts(group, cluster);
    // A script is left out on all nodes or on none, so that the nodes behave alike at a failover.
    return [...groupByKey(scripts, ({ owner, script }) => `${owner} ${script.event}`).values()].map(
      (copies) => {
        const active = copies.find(({ commands }) => commands.some(changesStorage));
        if (!active) return [];
        return copies.map(({ owner, script, commands }) => ({
          ...{ owner, script, group, services: names },
          obstacle: commands.some(changesStorage)
            ? findObstacleInStorageScript(commands, group, members)
            : describeCopyWithoutStorage(script, active.script, cluster),
        }));
      },
    );
  });
  // A single command such as `systemctl start nfs-server` is judged together with those of other services.
  const isJudgedHere = ({ script }: StorageScript) => !parseSingleServiceAction(script.argv);
  return {
    storageScripts: judged
      .filter((copies) => copies.every(({ obstacle }) => !obstacle))
      .flat()
      .filter(isJudgedHere),
    keptStorageScripts: judged
      .flat()
      .filter(isJudgedHere)
      .flatMap(({ obstacle, ...script }) => (obstacle ? { ...script, obstacle } : [])),
  };
}

const changesStorage = ({ kind }: StorageCommand): boolean => !['test', 'unit', 'other'].includes(kind);

function findObstacleInStorageScript(
  commands: readonly StorageCommand[],
  group: MovingGroup,
  members: readonly PlacedService[],
): Obstacle | undefined {
  const describe = (command: StorageCommand): string => {
    if (command.kind === 'other' && command.reason !== undefined) return command.reason;
    if (command.kind === 'unit')
      return `it starts or stops ${command.unit}, which is not a service of the instance`;
    return command.kind === 'test'
      ? 'it tests a path that no resource manages'
      : 'it has a command that differs from the resources in kp2pcm.yaml';
  };
  return selectFirstObstacle(
    commands
      .filter((command) => !isStorageCommandRedundant(command, group, members))
      .map((command) => ({ reason: describe(command), at: command.at })),
  );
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

function changesRoleOfClone(
  command: Extract<StorageCommand, { kind: 'drbd' | 'role' }>,
  { follows, replicated }: FollowedClone,
): boolean {
  if (!replicated)
    return command.kind === 'drbd' && getDrbdResourceOfClone(follows.value) === command.resource;
  const getParameter = (wanted: string, otherwise?: string): string | undefined => {
    const value = replicated.parameters.find(({ name }) => name === wanted)?.value ?? otherwise;
    return typeof value === 'string' ? value : undefined;
  };
  const product = findReplicationProduct(replicated.agent.value);
  if (command.kind === 'drbd')
    return product === 'DRBD' && getParameter('drbd_resource') === command.resource;
  if (command.product !== product) return false;
  return product === 'Redis'
    ? getParameter('port', '6379') === command.server
    : [getParameter('pgdata', '/var/lib/pgsql/data'), getParameter('datadir')].some((directory) =>
        isSamePath(directory, command.server),
      );
}

export function isStorageCommandRedundant(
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
      // An export that is only a directory on a disk is never mounted itself.
      return (
        isManaged(command.target) ||
        (!command.asksForMount && planned.some(({ directory }) => isSamePath(command.target, directory)))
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
    case 'role':
      return group.following !== undefined && changesRoleOfClone(command, group.following);
    case 'unit':
      // The agent of DRBD brings its resource up, in place of that unit.
      if (
        command.unit === 'drbd' &&
        findReplicationProduct(group.following?.replicated?.agent.value ?? '') === 'DRBD'
      )
        return true;
      return members.some(({ units }) => units.includes(command.unit));
    case 'other':
      return false;
  }
}
