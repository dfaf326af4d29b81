import { fileURLToPath } from 'node:url';
import { getCachePath } from '../../../src/cli/nodes/installed-programs.ts';
import { buildImageOnce } from '../../../src/cli/nodes/node-image.ts';

/** Returns a directory with the files of Debian packages whose installation would disturb the host. */
export async function unpackPackages(names: string): Promise<string> {
  const folder = getCachePath('unpacked-packages', names);
  await buildImageOnce(fileURLToPath(new URL('unpack-packages.sh', import.meta.url)), folder, names);
  return folder;
}
