import { existsSync, readFileSync } from 'node:fs';
import { tryReadOrUndefined } from '../if-readable.ts';
import { getCachePath, getHarnessFilePath, harnessPrograms } from './installed-programs.ts';
import { runCommand } from './run-command.ts';

/** The Debian releases that the nodes can have. */
export const debianSuites = { '12': 'bookworm', '13': 'trixie' } as const;

/** Returns $KP2PCM_SUITE, or else the host's release if the nodes can have it, or else Debian 12. */
export function chooseDefaultSuite(): string {
  const release = tryReadOrUndefined(() => readFileSync('/etc/os-release', 'utf8')) ?? '';
  const hostSuite = Object.values(debianSuites).find((suite) =>
    release.includes(`\nVERSION_CODENAME=${suite}\n`),
  );
  return process.env['KP2PCM_SUITE'] ?? hostSuite ?? debianSuites['12'];
}

/** Returns the directory of the root file system that the nodes share. A change of its scripts leads to a new one. */
export const getNodeImagePath = (suite: string): string =>
  getCachePath(`node-image-${suite}`, harnessPrograms['image.sh'] + harnessPrograms['install-packages.sh']);

/**
 * Returns the directory of the node image, and builds the image if it is missing.
 * @param onOutput Is called with the output of the build, as it arrives.
 */
export async function ensureNodeImage(
  suite = chooseDefaultSuite(),
  onOutput?: (text: string) => void,
): Promise<string> {
  const image = getNodeImagePath(suite);
  await buildImageOnce(getHarnessFilePath('image.sh'), image, suite, onOutput);
  return image;
}

/** Runs `BUILDER IMAGE SOURCE`, unless the image exists or another process builds it. */
export async function buildImageOnce(
  builder: string,
  image: string,
  source: string,
  onOutput?: (text: string) => void,
): Promise<void> {
  if (existsSync(image)) return;
  // Check again whether the image exists after getting the lock, because another process may have built it meanwhile.
  const build = ['bash', '-c', '[[ -e $1 ]] || exec "$0" "$@" 2>&1', builder, image, source];
  const { status, stdout } = await runCommand(['flock', `${image}.lock`, ...build], '', onOutput);
  if (status !== 0)
    throw new Error(
      `The node image could not be built:\n${stdout.trimEnd().split('\n').slice(-8).join('\n')}`,
    );
}
