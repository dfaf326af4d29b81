import { spawnSync } from 'node:child_process';
import { isReleaseAtLeast, type Release, releaseNamed } from '../../grammar/source/release.ts';
import { requireRoot, requireTool } from '../require-tool.ts';

/** A real Keepalived binary that the tests compare kp2pcm with. */
export interface ReferenceKeepalived {
  /** The directory into which Keepalived and its libraries were unpacked. Absent for the installed Keepalived. */
  readonly root?: string;
  /** The version that `keepalived --version` prints. kp2pcm parses the configurations as this version would. */
  readonly release: Release;
}

/**
 * Returns the installed Keepalived if the tests can run it and its version is 2.2.x. The tests need 2.2.x because
 * kp2pcm imitates that version by default.
 */
export function findInstalledKeepalived(): ReferenceKeepalived | undefined {
  const judge = findKeepalivedBinary();
  if (!judge || isSupportedKeepalivedRelease(judge)) return judge;
  process.stderr.write(
    `\n*** keepalived ${judge.release} is not a 2.2, whose reading is the one to compare with: SKIPPED ***\n\n`,
  );
  return undefined;
}

function isSupportedKeepalivedRelease({ release }: ReferenceKeepalived): boolean {
  return isReleaseAtLeast(release, '2.2.0') && !isReleaseAtLeast(release, '2.3.0');
}

/**
 * Finds the Keepalived that is unpacked in `root`, or else the installed one, and reads its version. Returns undefined
 * if a required tool is missing or the tests do not run as root.
 */
export function findKeepalivedBinary(root?: string): ReferenceKeepalived | undefined {
  const tools = [
    'unshare',
    'timeout',
    'ip',
    'chroot',
    'mknod',
    'ldd',
    'gcc',
    ...(root === undefined ? ['keepalived'] : []),
  ];
  if (!tools.map(requireTool).every(Boolean)) return undefined;
  if (!requireRoot('Keepalived runs in namespaces of its own')) return undefined;
  const [command, ...words] = root === undefined ? ['keepalived'] : ['chroot', root, '/usr/sbin/keepalived'];
  const { stdout, stderr } = spawnSync(command ?? '', [...words, '--version'], { encoding: 'utf8' });
  const release = releaseNamed(/Keepalived v(\d+\.\d+\.\d+)/.exec(stdout + stderr)?.[1] ?? '');
  if (!release) return undefined;
  return { release, ...(root !== undefined && { root }) };
}
