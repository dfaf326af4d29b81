import type { ExportEntry, MountEntry } from '../../keepalived/node-configuration.ts';
import { type FoundStorage, isSamePath } from '../../mapping/model/found-storage.ts';
import { bootOptions } from '../../mapping/script-services/choice/storage-scripts.ts';
import { quoteYaml } from '../escaped-text.ts';

/**
 * A disk or NFS service that `kp2pcm init` proposes for kp2pcm.yaml: its name, remarks for the user, and the YAML lines
 * of its settings.
 */
export interface StorageProposal {
  readonly name: string;
  readonly remarks: readonly string[];
  readonly lines: readonly string[];
}

/**
 * Proposes entries for the `services` section of kp2pcm.yaml. They describe the disks and the NFS server that a VRRP
 * instance or sync group uses.
 * @param hasServer True to include the NFS server. Pass true for at most one instance or sync group, because a node can
 * run only one NFS server.
 */
export function proposeDiskAndNfsServices(
  instance: string,
  storage: FoundStorage,
  hasServer: boolean,
): StorageProposal[] {
  const follows = `follows: ${quoteYaml(instance)}`;
  const exportedDisk = storage.disks.find((disk) =>
    storage.exports.some((entry) => isExportUnderMountPoint(entry, disk)),
  );
  const serverDisk = hasServer ? (exportedDisk ?? storage.disks[0]) : undefined;
  // List the disks before the NFS server, so that Pacemaker mounts them before the server starts to export them.
  const disks = storage.disks
    .filter((disk) => disk !== serverDisk)
    .map((disk) => ({
      name: 'disk',
      remarks: warnAboutExampleMountValues(disk),
      lines: [follows, ...draftFilesystemYaml(disk)],
    }));
  if (!hasServer) return disks;
  const exports = [
    ...new Map(storage.exports.map((entry) => [`${entry.directory} ${entry.clients}`, entry])).values(),
  ];
  const { directory: mountPoint = exampleMountPoint } = dropUnusableMountParameters(serverDisk ?? {});
  const example = {
    // Export a subdirectory, so that clients cannot reach the server's state directory on the same disk.
    directory: serverDisk ? `${mountPoint.replace(/\/+$/, '')}/share` : '/srv/nfs',
    clients: '192.0.2.0/24',
    options: 'rw,sync',
  };
  const remarks = [
    ...(serverDisk
      ? warnAboutExampleMountValues(serverDisk)
      : [
          'No script mounts a disk. If the data is on a shared disk, add the key filesystem. Without it, the cluster does not move the data, and a node can serve an old copy.',
          'If the server is nfs-ganesha, replace the key nfs and its exports with "ganesha: {}".',
        ]),
    ...(exports.length > 0
      ? warnAboutExportsWithoutFsid(exports)
      : [
          'The export is an example, because /etc/exports is not among the given files. Copy the real ones from exportfs -s, with their fsid.',
        ]),
  ];
  const block = [
    ...(serverDisk ? draftFilesystemYaml(serverDisk) : []),
    'exports:',
    ...indent(draftNfsExportsYaml(exports.length > 0 ? exports : [example])),
  ];
  return [...disks, { name: 'nfs', remarks, lines: [follows, 'nfs:', ...indent(block)] }];
}

export const remarkOnFurtherCommands =
  'If the script has further commands, it will still run (KP381). Then remove the commands for the disk and the service from it.';

/** Proposes the entries for the disks of an instance whose script mounts them, and then starts NFS-Ganesha. */
export function proposeGaneshaService(instance: string, storage: FoundStorage): StorageProposal[] {
  // The server gets the last disk, so that the cluster mounts them in the order of the script.
  const [serverDisk = {}, disks] = [storage.disks.at(-1), storage.disks.slice(0, -1)];
  return [
    ...proposeDiskAndNfsServices(instance, { ...storage, disks }, false),
    {
      name: 'nfs',
      remarks: [
        ...(storage.disks.length > 0
          ? warnAboutExampleMountValues(serverDisk)
          : [
              'No script mounts a disk, so this one is an example. Without a shared disk, a node can serve an old copy of the data.',
              'For a gateway to CephFS or Gluster, write "ganesha: {}".',
            ]),
        'The server records its clients on this disk. If that is read-only, name a directory on another shared disk with the key state.',
        remarkOnFurtherCommands,
      ],
      lines: [`follows: ${quoteYaml(instance)}`, 'ganesha:', ...indent(draftFilesystemYaml(serverDisk))],
    },
  ];
}

const exampleMountPoint = '/srv/data';

const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

function isExportUnderMountPoint(
  { directory }: ExportEntry,
  { directory: mountPoint }: Partial<MountEntry>,
): boolean {
  return isSamePath(directory, mountPoint) || directory.startsWith(`${mountPoint?.replace(/\/+$/, '')}/`);
}

/**
 * Returns the settings of a mount that can be copied into kp2pcm.yaml. An unusable setting is returned as undefined.
 * Unexpanded variables, relative directories and the file system type `auto` are unusable.
 */
function dropUnusableMountParameters({ device, directory, type }: Partial<MountEntry>) {
  const keep = (value: string | undefined) => (value === 'auto' || value?.includes('$') ? undefined : value);
  return {
    device: keep(device),
    directory: directory?.startsWith('/') ? keep(directory) : undefined,
    type: keep(type),
  };
}

function warnAboutExampleMountValues(disk: Partial<MountEntry>): string[] {
  const missingKeys = Object.entries(dropUnusableMountParameters(disk)).flatMap(([key, value]) =>
    value === undefined ? key : [],
  );
  if (missingKeys.length === 0) return [];
  const isUnknown = disk.device === undefined && disk.directory === undefined;
  return [
    ...(isUnknown ? ['A script mounts a disk, for example with mount -a, but the disk is unknown.'] : []),
    `These values are examples: ${missingKeys.join(', ')}. findmnt on the active node shows the real ones.`,
  ];
}

function draftFilesystemYaml(disk: Partial<MountEntry>): string[] {
  const {
    device = '/dev/vg0/data',
    directory = exampleMountPoint,
    type = 'ext4',
  } = dropUnusableMountParameters(disk);
  const options = (disk.options?.split(',') ?? []).filter((option) => !bootOptions.test(option)).join(',');
  const values = Object.entries({ device, directory, type, options }).filter(([, value]) => value !== '');
  return ['filesystem:', ...indent(values.map(([key, value]) => `${key}: ${quoteYaml(value)}`))];
}

/**
 * Returns a warning for each exported directory that has no fsid option yet. kp2pcm gives such a directory a new fsid,
 * and connected NFS clients may then have to mount it again.
 */
function warnAboutExportsWithoutFsid(exports: readonly ExportEntry[]): string[] {
  const directories = new Set(exports.map(({ directory }) => directory));
  for (const { directory, options } of exports)
    if (/(?:^|,)fsid=/.test(options)) directories.delete(directory);
  return [...directories].map(
    (directory) =>
      `The fsid of ${directory} is new. Connected clients may have to mount the export again, ` +
      'so add the fsid to /etc/exports in a maintenance window before the migration.',
  );
}

/**
 * Returns the NFS exports as lines for kp2pcm.yaml. Each directory needs an fsid. It is taken from the existing export
 * options if they have one, and otherwise a free number is chosen.
 */
function draftNfsExportsYaml(exports: readonly ExportEntry[]): string[] {
  const fsids = new Map<string, string>();
  for (const { directory, options } of exports) {
    const [, configuredFsid] = /(?:^|,)fsid=([^,]+)/.exec(options) ?? [];
    if (configuredFsid !== undefined) fsids.set(directory, configuredFsid === 'root' ? '0' : configuredFsid);
  }
  const usedFsids = new Set(fsids.values());
  let number = 0;
  return exports.flatMap(({ directory, clients, options }) => {
    while (!fsids.has(directory)) if (!usedFsids.has(`${++number}`)) fsids.set(directory, `${number}`);
    const others = options.split(',').filter((option) => option !== '' && !option.startsWith('fsid='));
    return [
      `- directory: ${quoteYaml(directory)}`,
      `  clients: ${quoteYaml(clients)}`,
      ...(others.length > 0 ? [`  options: ${quoteYaml(others.join(','))}`] : []),
      `  fsid: ${quoteYaml(fsids.get(directory) ?? '')}`,
    ];
  });
}
