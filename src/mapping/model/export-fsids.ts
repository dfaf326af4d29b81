import type { NfsExport } from '../../companion/services.ts';

/**
 * The amount added to the default fsid of an NFS export if that fsid is already taken, so that 2 becomes 10002. The
 * default fsids are 1, 2, 3 and so on. Adding only 1 would therefore give the fsid of the next export.
 */
const fsidStep = 10_000;

/**
 * Returns the fsid of each NFS export. An export without a configured fsid gets its position in the list, starting at
 * 1. If another export has configured that number, 10000 is added until the number is free.
 */
export function assignFsidsToNfsExports(exports: readonly Pick<NfsExport, 'fsid'>[]): string[] {
  const configuredFsids = new Set(exports.flatMap(({ fsid }) => (fsid ? [normaliseFsid(fsid.value)] : [])));
  return exports.map(({ fsid }, index) => {
    if (fsid) return fsid.value;
    let number = index + 1;
    while (configuredFsids.has(`${number}`)) number += fsidStep;
    return `${number}`;
  });
}

/** Normalises an fsid, which is a number or a UUID, so that equal values compare as equal. */
export function normaliseFsid(fsid: string): string {
  return fsid
    .replaceAll('-', '')
    .toLowerCase()
    .replace(/^0+(?=.)/, '');
}
