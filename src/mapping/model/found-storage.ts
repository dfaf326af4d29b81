import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { MountEntry, NodeStorage, NotifyScript } from '../../keepalived/node-configuration.ts';
import { findSystemdUnitCheckedByCommand } from '../../keepalived/services/script-services.ts';
import { nfsServerUnits } from '../../keepalived/services/storage-commands.ts';
import type { BoundDirective } from '../../keepalived/words/bound-directive.ts';
import type { MovingGroup } from './moving-group.ts';
import { listInstancesAndSyncGroup, listSupportedScripts } from './notify-owners.ts';
import { sharedFilesystemTypes } from './placed-service.ts';
import { listTrackedNames } from './tracking.ts';

/**
 * The storage that the Keepalived scripts of one instance or sync group manage: the disks that its scripts
 * mount, and the NFS server that its scripts start or check.
 */
export type FoundStorage = ReturnType<typeof findStorageManagedByScripts>;

export function findStorageManagedByScripts(group: MovingGroup, { configurations }: FailoverCluster) {
  const storages = configurations.flatMap(({ storage }) => storage ?? []);
  const listCommands = (script: NotifyScript) =>
    storages
      .flatMap((storage) => storage.commands.get(script) ?? [])
      .map((command) =>
        command.kind === 'mount'
          ? { ...command, ...fillInMountDetailsFromFstab(command, storages) }
          : command,
      );
  const scripts = listInstancesAndSyncGroup(group).flatMap(({ name: owner, members }) =>
    listSupportedScripts(members).map((script) => ({ owner, script, commands: listCommands(script) })),
  );
  const commands = scripts.flatMap(({ script: { from }, commands: scriptCommands }) =>
    scriptCommands.map((command) => ({ ...command, from, check: undefined })),
  );
  const checkCommands = listStorageCommandsOfChecks(group, configurations).map((command) =>
    command.kind === 'mount' ? { ...command, ...fillInMountDetailsFromFstab(command, storages) } : command,
  );
  const allCommands = [...commands, ...checkCommands];
  const mounts = allCommands.filter((command) => command.kind === 'mount');
  const disks = [
    ...groupByKey(mounts.filter(isSingleNodeFilesystem), (mount) => mount.directory ?? mount.device).values(),
  ].map((same) => same.find(({ isCertain, check }) => isCertain && !check) ?? same[0]);
  const kernelLines = commands.flatMap(({ kind, from }) =>
    kind === 'nfs-server' || kind === 'export' ? [from] : [],
  );
  const [nfsLine] = [...findHealthChecksOfNfsServer(group, configurations), ...kernelLines];
  // A test of port 2049 does not show which server listens there.
  const signs =
    nfsLine && kernelLines.length === 0 ? findSignsOfOtherServer(group, configurations) : undefined;
  const isGateway =
    signs?.hasClusterFilesystem &&
    disks.length === 0 &&
    configurations.every(({ hasAllNotifyFiles }) => hasAllNotifyFiles || scripts.length === 0);
  return {
    scripts,
    /** The disks that the scripts mount, without duplicates and without network or cluster file systems. */
    disks,
    /**
     * The first keepalived.conf line that checks, starts or configures an NFS server. Undefined for a gateway to a
     * cluster file system, which has no storage to move.
     */
    nfsLine: isGateway ? undefined : nfsLine,
    /** The key of kp2pcm.yaml for the server of `nfsLine`. */
    nfsKey: signs?.isGanesha ? ('ganesha' as const) : ('nfs' as const),
    /**
     * The exported NFS directories. The list starts with the exports that the scripts create. It continues with
     * the entries of /etc/exports, taken from the first node that has any.
     */
    exports: [
      ...allCommands.flatMap((command) => (command.kind === 'export' ? command.exports : [])),
      ...(storages.find(({ exports }) => exports.length > 0)?.exports ?? []),
    ],
    /** The DRBD resource that a script promotes or demotes. */
    drbd: allCommands.find((command) => command.kind === 'drbd')?.resource,
  };
}

function findSignsOfOtherServer(group: MovingGroup, configurations: FailoverCluster['configurations']) {
  const [scripts, processes] = [listTrackedNames([group], 'script'), listTrackedNames([group], 'process')];
  const notifyScripts = new Set(
    listInstancesAndSyncGroup(group).flatMap(({ members }) => listSupportedScripts(members)),
  );
  const checks = configurations.flatMap(({ storage }) =>
    scripts.flatMap((name) => storage?.checks.get(name) ?? []),
  );
  const units = configurations.flatMap(({ notifiedUnits = [], trackProcesses }) => [
    ...notifiedUnits.flatMap(({ script, unit }) => (notifyScripts.has(script) ? unit : [])),
    ...trackProcesses.flatMap(({ name, argv }) => (processes.includes(name) ? argv : [])),
  ]);
  // A ganesha.conf beside a check of the kernel's server may be a leftover.
  const fsals = checks.some(({ namesKernelServer }) => namesKernelServer)
    ? []
    : configurations.flatMap(({ storage }) => storage?.fsals ?? []);
  return {
    isGanesha:
      fsals.length > 0 ||
      checks.some(({ namesGanesha }) => namesGanesha) ||
      units.some((unit) => unit.includes('ganesha')),
    // Ganesha alone is no sign, because it also exports local disks.
    hasClusterFilesystem:
      checks.some(({ namesClusterFilesystem }) => namesClusterFilesystem) ||
      (fsals.length > 0 && fsals.every((name) => name === 'CEPH' || name === 'GLUSTER')),
  };
}

function listStorageCommandsOfChecks(group: MovingGroup, configurations: FailoverCluster['configurations']) {
  const tracked = new Set(listTrackedNames([group], 'script'));
  return configurations.flatMap(({ scripts, storage }) =>
    scripts
      .filter(({ name }) => tracked.has(name))
      .flatMap(({ name: check, directive: from }) =>
        (storage?.checks.get(check)?.commands ?? []).map((command) => ({ ...command, from, check })),
      ),
  );
}

/** True if only one node may mount this file system. `host:/path` and `//host/share` are network file systems. */
export function isSingleNodeFilesystem({ device = '', type = '' }: Partial<MountEntry>): boolean {
  return !sharedFilesystemTypes.test(type) && !/^\/\/|:\//.test(device);
}

export function fillInMountDetailsFromFstab(
  mount: Partial<MountEntry>,
  storages: readonly NodeStorage[],
): Partial<MountEntry> {
  const entry = storages
    .flatMap(({ fstab }) => fstab)
    .find(({ device, directory }) =>
      mount.directory === undefined ? device === mount.device : isSamePath(directory, mount.directory),
    );
  // If a mount command names both the device and the directory, mount(8) does not read the options in /etc/fstab.
  const readsFstab = mount.device === undefined || mount.directory === undefined;
  return {
    device: mount.device ?? entry?.device,
    directory: mount.directory ?? entry?.directory,
    type: mount.type ?? entry?.type,
    options: [readsFstab && entry?.options, mount.options].filter(Boolean).join(',') || undefined,
  };
}

export function isSamePath(one: string | undefined, other: string | undefined): boolean {
  return one !== undefined && one.replace(/\/+$/, '') === other?.replace(/\/+$/, '');
}

function findHealthChecksOfNfsServer(
  group: MovingGroup,
  configurations: FailoverCluster['configurations'],
): BoundDirective[] {
  const trackedScripts = new Set(listTrackedNames([group], 'script'));
  const trackedProcesses = new Set(listTrackedNames([group], 'process'));
  return configurations.flatMap(({ scripts, trackProcesses, storage, scriptServices = [] }) => {
    const unitsByScript = new Map(scriptServices.map(({ script, unit }) => [script, unit]));
    const checks = [
      ...scripts.filter(({ name }) => trackedScripts.has(name)),
      ...trackProcesses.filter(({ name }) => trackedProcesses.has(name)),
    ];
    return checks
      .filter(
        (check) =>
          storage?.checks.get(check.name)?.usesNfsServer ||
          nfsServerUnits.includes(
            findSystemdUnitCheckedByCommand(check) ?? unitsByScript.get(check.name) ?? '',
          ),
      )
      .map(({ directive }) => directive);
  });
}
