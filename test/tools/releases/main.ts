// Usage: npm run tool -- releases DIRECTORY [--only TEXT] [RELEASE…]
// Checks that the generated Pacemaker configurations work on several Debian releases. Creates a chroot for each release
// in DIRECTORY, which needs root, debootstrap and about 600 MB each. In each chroot, it loads every fixture's
// configuration with pcs, with crmsh and as cib.xml. --only selects the fixtures whose name contains TEXT.
import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Machine } from '../../emit/targets/machine.ts';
import { type Release, releases } from './releases.ts';
import { testFixturesOnRelease } from './replay-release.ts';

const makeRoot = fileURLToPath(new URL('make-root.sh', import.meta.url));

function testDebianReleases(words: readonly string[]): number {
  const { values, positionals } = parseArgs({
    args: [...words],
    allowPositionals: true,
    options: { only: { type: 'string', default: '' } },
  });
  const [folder, ...names] = positionals;
  if (folder === undefined || process.getuid?.() !== 0) {
    process.stderr.write('As root: npm run tool -- releases DIRECTORY [--only TEXT] [RELEASE…]\n');
    return 2;
  }
  const chosen = releases.filter(({ name }) => names.length === 0 || names.includes(name));
  const problems = chosen.map((release) =>
    testReleaseInChroot(resolve(folder, release.name), release, values.only),
  );
  return problems.some((count) => count > 0) ? 1 : 0;
}

function testReleaseInChroot(root: string, release: Release, only: string): number {
  execFileSync('bash', [makeRoot, release.name, root], { stdio: ['ignore', 2, 2] });
  execFileSync('mount', ['-t', 'proc', 'proc', join(root, 'proc')]);
  try {
    return testFixturesOnRelease(new Machine('/tmp/kp2pcm', root), release, only, (line) =>
      process.stdout.write(`${line}\n`),
    );
  } finally {
    execFileSync('umount', [join(root, 'proc')]);
  }
}

process.exitCode = testDebianReleases(process.argv.slice(2));
