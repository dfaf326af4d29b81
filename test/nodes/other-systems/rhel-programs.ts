import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { getCachePath } from '../../../src/cli/nodes/installed-programs.ts';
import { buildImageOnce } from '../../../src/cli/nodes/node-image.ts';

/** Returns the directory that rhel-programs.sh describes. The first call installs it, and needs micromamba. */
export async function ensureRhelPrograms(): Promise<string> {
  const installer = fileURLToPath(new URL('rhel-programs.sh', import.meta.url));
  const folder = getCachePath('rhel-programs', readFileSync(installer, 'utf8'));
  await buildImageOnce(installer, folder, '');
  return folder;
}
