// `npm run package [-- x64|arm64]` writes the Linux packages into packages/. Each processor type gets a .deb and an
// archive with an executable that needs no Node. kp2pcm-VERSION.tgz is the npm package.
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { version } from '../../src/version.ts';
import { renderBashCompletion, renderFishCompletion, renderZshCompletion } from './completions.ts';
import { renderManPage } from './man-page.ts';
import { type Processor, writeStandaloneExecutable } from './node-program.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const packages = join(root, 'packages');
const debianNames = { x64: 'amd64', arm64: 'arm64' };
/** All packaged files get the fixed date that npm uses, so that the same sources give the same bytes. */
const epoch = '499162500';
/** A Debian package requires a maintainer's e-mail address. This one is a placeholder. */
const contact = 'kp2pcm contributors <noreply@example.org>';

const debianChangelog = `kp2pcm (${version}) unstable; urgency=medium

  * See CHANGELOG.md.

 -- ${contact}  Sat, 26 Oct 1985 08:15:00 +0000
`;

const lintianOverrides = `# Node is one program with its libraries, and is taken as it is published.
kp2pcm: embedded-library
`;

/**
 * Fills a directory with the files that a Linux package installs under /usr. They come from the unpacked npm package.
 */
function populateUsrDirectory(
  usr: string,
  npmPackage: string,
  architecture: Processor,
  scratch: string,
): void {
  const write = (path: string, text: string | Uint8Array) => {
    mkdirSync(dirname(join(usr, path)), { recursive: true });
    writeFileSync(join(usr, path), text);
  };
  const documents = join(usr, 'share/doc/kp2pcm');
  cpSync(npmPackage, documents, { recursive: true });
  const read = (path: string) => readFileSync(join(npmPackage, path), 'utf8');
  for (const path of ['dist', 'LICENSE', 'package.json']) rmSync(join(documents, path), { recursive: true });
  write('share/man/man1/kp2pcm.1.gz', gzipSync(renderManPage(), { level: 9 }));
  write('share/bash-completion/completions/kp2pcm', renderBashCompletion());
  write('share/zsh/vendor-completions/_kp2pcm', renderZshCompletion());
  write('share/fish/vendor_completions.d/kp2pcm.fish', renderFishCompletion());
  mkdirSync(join(usr, 'bin'));
  const nodeLicence = writeStandaloneExecutable(
    join(usr, 'bin/kp2pcm'),
    join(npmPackage, 'dist'),
    architecture,
    scratch,
  );
  write('share/doc/kp2pcm/third-party.txt', [read('dist/LICENSES.txt'), nodeLicence].join('\n'));
  write(
    'share/doc/kp2pcm/copyright',
    `${read('LICENSE')}\nWhat is from others has its terms in third-party.txt.\n`,
  );
  write('share/doc/kp2pcm/changelog.gz', gzipSync(debianChangelog, { level: 9 }));
  write('share/lintian/overrides/kp2pcm', lintianOverrides);
}

function buildDebianPackage(packageRoot: string, architecture: Processor): void {
  const control = `Package: kp2pcm
Version: ${version}
Architecture: ${debianNames[architecture]}
Maintainer: ${contact}
Installed-Size: ${Math.ceil(statSync(join(packageRoot, 'usr/bin/kp2pcm')).size / 1024)}
Depends: libatomic1, libc6 (>= 2.28), libgcc-s1, libstdc++6
Suggests: pacemaker-cli-utils, debootstrap, iproute2, nftables, openssl, procps, python3
Section: admin
Priority: optional
Description: translate keepalived.conf into a Pacemaker migration
 Reads the configuration of every node as Keepalived does, and writes scripts
 that migrate to Pacemaker, check and roll back, with a report.
`;
  mkdirSync(join(packageRoot, 'DEBIAN'));
  writeFileSync(join(packageRoot, 'DEBIAN/control'), control);
  // Use xz level 3. The highest level would make the .deb a tenth smaller, but take twice as long.
  const words = ['--root-owner-group', '-Zxz', '-z3', '--build', packageRoot, packages];
  execFileSync('dpkg-deb', words, { env: { ...process.env, SOURCE_DATE_EPOCH: epoch }, stdio: 'pipe' });
}

/** Writes a tar archive that can be unpacked into /usr/local. */
function writeArchive(tree: string, architecture: Processor): void {
  const name = `kp2pcm-${version}-linux-${architecture}`;
  const reproducibleOptions = [
    '--sort=name',
    `--mtime=@${epoch}`,
    '--owner=0',
    '--group=0',
    '--numeric-owner',
  ];
  const pathRewrites = `s,^usr,${name},;s,zsh/vendor-completions,zsh/site-functions,`;
  const target = join(packages, `${name}.tar.gz`);
  execFileSync('tar', [
    '-C',
    tree,
    ...reproducibleOptions,
    '--transform',
    pathRewrites,
    '-czf',
    target,
    'usr',
  ]);
}

const scratch = mkdtempSync(join(tmpdir(), 'kp2pcm-package-'));
try {
  process.umask(0o022);
  rmSync(packages, { recursive: true, force: true });
  mkdirSync(packages);
  execFileSync('npm', ['pack', '--silent', '--pack-destination', packages], { cwd: root, stdio: 'inherit' });
  execFileSync('tar', ['-xzf', join(packages, `kp2pcm-${version}.tgz`), '-C', scratch]);
  const chosen = process.argv.slice(2);
  for (const architecture of ['x64', 'arm64'] as const) {
    if (chosen.length > 0 && !chosen.includes(architecture)) continue;
    const tree = join(scratch, `tree-${architecture}`);
    populateUsrDirectory(join(tree, 'usr'), join(scratch, 'package'), architecture, scratch);
    writeArchive(tree, architecture);
    buildDebianPackage(tree, architecture);
  }
} finally {
  rmSync(scratch, { recursive: true });
}
