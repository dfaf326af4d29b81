import { readFileSync } from 'node:fs';
import { getCachePath } from '../../../src/cli/nodes/installed-programs.ts';
import { buildImageOnce, chooseDefaultSuite, ensureNodeImage } from '../../../src/cli/nodes/node-image.ts';
import { getTestProgramPath } from './test-programs.ts';

/** Returns the directory of the image for test nodes, and builds it if it is missing. test-image.sh lists its packages. */
export async function ensureTestImage(suite = chooseDefaultSuite()): Promise<string> {
  const [base, builder] = [await ensureNodeImage(suite), getTestProgramPath('test-image.sh')];
  const image = getCachePath(`test-image-${suite}`, `${base}\n${readFileSync(builder, 'utf8')}`);
  await buildImageOnce(builder, image, base);
  return image;
}
