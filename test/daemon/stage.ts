import { execFileSync, spawn } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isReleaseAtLeast } from '../../grammar/source/release.ts';
import type { ReferenceKeepalived } from './judge.ts';
import { firstUserId, type HostRequirements } from './named-things.ts';

const launcherScript = fileURLToPath(new URL('stage.sh', import.meta.url));
const ipvsStubSource = fileURLToPath(new URL('ipvs-stand-in.c', import.meta.url));
const configurationFolder = '/etc/keepalived';
/** The time after which a Keepalived run is killed. If it is still parsing by then, it counts as an endless loop. */
const runTimeoutMs = 8000;

/**
 * Keepalived's configuration dump counts as complete after this long without new output. The wait is needed because the
 * dump arrives in pieces on a busy machine.
 */
const defaultQuietMs = 300;

/** If Keepalived never stops logging, its dump is considered complete after this time. */
const maxDumpMs = 5000;

export interface DaemonRun {
  /** Keepalived's exit status, or undefined if a signal or the time limit stopped it. */
  readonly status: number | undefined;
  readonly signal: string | undefined;
  /** True if Keepalived was killed because it reached the time limit. */
  readonly timedOut: boolean;
  readonly output: string;
}

/**
 * A chroot sandbox in which tests run the real Keepalived. It needs root. The sandbox has a stub for every program,
 * user and interface that a configuration names. Without the stubs, Keepalived would drop parts of the configuration.
 */
export class KeepalivedSandbox {
  readonly judge: ReferenceKeepalived;
  private readonly root = mkdtempSync(join(tmpdir(), 'compare-daemon-'));
  private readonly added: string[] = [];
  /** How long Keepalived must print nothing before its output counts as complete. */
  quietMs = defaultQuietMs;

  constructor(judge: ReferenceKeepalived) {
    this.judge = judge;
    // Make the chroot directory readable for all users, because some scripts do not run as root.
    chmodSync(this.root, 0o755);
    for (const folder of ['run', 'tmp', 'proc', 'dev', 'etc', 'usr/bin', 'usr/sbin']) {
      mkdirSync(join(this.root, folder), { recursive: true });
    }
    // Create /var/run, because Keepalived 1.x and 2.0 write their PID files there.
    mkdirSync(join(this.root, 'var'));
    symlinkSync('/run', join(this.root, 'var/run'));
    execFileSync('mknod', [join(this.root, 'dev/null'), 'c', '1', '3']);
    const { daemon, libraries } =
      judge.root === undefined ? locateInstalledKeepalivedFiles() : locateUnpackedKeepalivedFiles(judge.root);
    this.copyExecutableIntoSandbox(daemon, '/usr/sbin/keepalived');
    // Install a shell for Keepalived 2.4 and later. They run `ip` through /bin/sh to get its version, and crash if
    // there is no shell.
    if (isReleaseAtLeast(judge.release, '2.4.0'))
      this.copyExecutableIntoSandbox(resolvePathInChroot(judge.root ?? '/', '/usr/bin/dash'), '/bin/sh');
    for (const library of libraries)
      this.copyExecutableIntoSandbox(resolvePathInChroot(judge.root ?? '/', library), library);
    // Preload the IPVS stub only for the installed Keepalived, because the stub is compiled for this machine's
    // libraries.
    if (judge.root === undefined) this.compileAndPreloadLibrary(ipvsStubSource);
  }

  /** Compiles a C file into a shared library, and makes every program in the sandbox preload it. */
  private compileAndPreloadLibrary(source: string): void {
    const library = `/usr/lib/${basename(source, '.c')}.so`;
    mkdirSync(join(this.root, dirname(library)), { recursive: true });
    execFileSync('gcc', ['-shared', '-fPIC', '-nostdlib', '-o', join(this.root, library), source]);
    writeFileSync(join(this.root, 'etc/ld.so.preload'), `${library}\n`);
  }

  private copyExecutableIntoSandbox(from: string, to: string): void {
    mkdirSync(dirname(join(this.root, to)), { recursive: true });
    copyFileSync(from, join(this.root, to));
    chmodSync(join(this.root, to), 0o755);
  }

  /**
   * Copies a keepalived.conf into the sandbox, and creates stubs for the programs, users and interfaces that it names.
   * If it includes other files, its whole directory and the included files are copied too. The paths in `included` are
   * relative to that directory.
   */
  installConfiguration(file: string, requirements: HostRequirements, included: readonly string[]): void {
    this.removePreviousConfiguration();
    const folder = join(this.root, configurationFolder);
    mkdirSync(folder, { recursive: true });
    // Copy keepalived.config-opts if it exists, because Debian's Keepalived 2.3 does not start without it.
    const build = join(this.judge.root ?? '/', configurationFolder, 'keepalived.config-opts');
    if (existsSync(build)) copyFileSync(build, join(folder, basename(build)));
    if (included.length > 0) cpSync(dirname(file), folder, { recursive: true });
    for (const path of [basename(file), ...included]) {
      const place = join(this.root, resolve(configurationFolder, path));
      this.createTemporaryDirectory(dirname(place));
      copyFileSync(resolve(dirname(file), path), place);
    }
    this.removeExecutePermissions(folder);
    for (const program of requirements.programs) this.createStubProgram(program);
    for (const path of requirements.folders) this.tryToCreateDirectory(path);
    for (const [path, text] of requirements.files) {
      mkdirSync(dirname(join(this.root, path)), { recursive: true });
      writeFileSync(join(this.root, path), text);
    }
    const ids = requirements.users.map((name, index) => ({ name, id: firstUserId + index }));
    const passwd = ids.map(({ name, id }) => `${name}:x:${id}:${id}::/:/bin/sh\n`);
    const group = ids.map(({ name, id }) => `${name}:x:${id}:\n`);
    writeFileSync(join(this.root, 'etc/passwd'), `root:x:0:0::/:/bin/sh\n${passwd.join('')}`);
    writeFileSync(join(this.root, 'etc/group'), `root:x:0:\n${group.join('')}`);
    this.setInterfaces(requirements.interfaces);
  }

  /**
   * Writes the `ip` commands that create the sandbox's interfaces. Each interface is one end of a veth pair. It gets an
   * IPv4 and an IPv6 address that no test configuration uses.
   */
  setInterfaces(names: readonly string[]): void {
    const lines = names.flatMap((name, index) => [
      `link add name "${name}" type veth peer name cable-${index}`,
      `link set dev "${name}" up`,
      `link set dev cable-${index} up`,
      `addr add 198.18.${index % 250}.1/24 dev "${name}"`,
      `addr add fd00:${(index + 1).toString(16)}::1/64 dev "${name}" nodad`,
    ]);
    writeFileSync(join(this.root, 'interfaces'), lines.map((line) => `${line}\n`).join(''));
  }

  /** Sets all files in the directory tree to mode 644, because Keepalived refuses executable configuration files. */
  private removeExecutePermissions(folder: string): void {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) this.removeExecutePermissions(path);
      else chmodSync(path, 0o644);
    }
  }

  private tryToCreateDirectory(path: string): void {
    try {
      this.createTemporaryDirectory(join(this.root, path));
    } catch {
      // Ignore a path that cannot be a directory. It could not exist on a real host either.
    }
  }

  private createStubProgram(path: string): void {
    const place = join(this.root, path);
    if (existsSync(place)) return;
    try {
      this.createTemporaryDirectory(dirname(place));
      writeFileSync(place, '#!/bin/sh\n', { mode: 0o755 });
      chmodSync(place, 0o755);
      this.added.push(place);
    } catch {
      // Ignore a path that cannot be created, for example because it is too long. It could not exist on a real host
      // either.
    }
  }

  /** Creates a directory with its parents. Records the topmost new directory, so that it can be removed later. */
  private createTemporaryDirectory(folder: string): void {
    const first = mkdirSync(folder, { recursive: true });
    if (first !== undefined) this.added.push(first);
  }

  private removePreviousConfiguration(): void {
    for (const path of [...this.added.splice(0), join(this.root, configurationFolder)]) {
      rmSync(path, { recursive: true, force: true });
    }
  }

  /**
   * Runs Keepalived in the sandbox with the given configuration file. The run ends when Keepalived exits, when the time
   * limit is reached, or shortly after `isEnough` returns true for the output.
   */
  runKeepalived(
    file: string,
    options: readonly string[],
    isEnough = (_output: string) => false,
    limitMs = runTimeoutMs,
  ): Promise<DaemonRun> {
    const namespaceOptions = ['--net', '--pid', '--mount', '--uts', '--ipc', '--fork', '--kill-child'];
    const configuration = `${configurationFolder}/${basename(file)}`;
    const namespace = isReleaseAtLeast(this.judge.release, '1.2.24') ? ['-s', 'own'] : [];
    const daemon = [launcherScript, this.root, '-f', configuration, ...namespace, ...options];
    // Also wrap the command in `timeout`, so that Keepalived is stopped even if the test process is killed.
    const words = [
      '--signal=KILL',
      String((2 * limitMs) / 1000),
      'unshare',
      ...namespaceOptions,
      '/bin/sh',
      ...daemon,
    ];
    return new Promise((resolve, reject) => {
      const child = spawn('timeout', words, { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
      let output = '';
      let timedOut = false;
      const killProcessGroup = () => {
        if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
          process.kill(-child.pid, 'SIGKILL');
      };
      const timer = setTimeout(() => {
        timedOut = true;
        killProcessGroup();
      }, limitMs);
      let quietTimer: NodeJS.Timeout | undefined;
      let dumpTimer: NodeJS.Timeout | undefined;
      const collectOutput = (chunk: string) => {
        output += chunk;
        clearTimeout(quietTimer);
        if (!isEnough(output)) return;
        quietTimer = setTimeout(killProcessGroup, this.quietMs);
        dumpTimer ??= setTimeout(killProcessGroup, maxDumpMs);
      };
      child.stdout.setEncoding('utf8').on('data', collectOutput);
      child.stderr.setEncoding('utf8').on('data', collectOutput);
      child.on('error', reject);
      child.on('close', (code, signal) => {
        for (const one of [timer, quietTimer, dumpTimer]) clearTimeout(one);
        resolve({ status: code ?? undefined, signal: signal ?? undefined, timedOut, output });
      });
    });
  }

  close(): void {
    rmSync(this.root, { recursive: true, force: true });
  }
}

/** The paths of a Keepalived binary and of the shared libraries that it loads. */
interface BinaryWithLibraries {
  readonly daemon: string;
  readonly libraries: readonly string[];
}

function locateInstalledKeepalivedFiles(): BinaryWithLibraries {
  const daemon = execFileSync('/bin/sh', ['-c', 'command -v keepalived'], { encoding: 'utf8' }).trim();
  return { daemon, libraries: parseLibraryPathsFromLdd(execFileSync('ldd', [daemon], { encoding: 'utf8' })) };
}

/**
 * Finds the Keepalived binary and its libraries in an unpacked release. Uses the dynamic loader of that release,
 * because `ldd` would list this machine's libraries.
 */
function locateUnpackedKeepalivedFiles(root: string): BinaryWithLibraries {
  const program = '/usr/sbin/keepalived';
  const loader = ['/lib64/ld-linux-x86-64.so.2', '/lib/ld-linux-aarch64.so.1'].find((path) =>
    existsSync(resolvePathInChroot(root, path)),
  );
  if (loader === undefined) throw new Error(`${root} holds no loader of programs`);
  const linked = parseLibraryPathsFromLdd(
    execFileSync('chroot', [root, loader, '--list', program], { encoding: 'utf8' }),
  );
  // Add libnss_files, which the loader does not list. glibc up to 2.33 loads it at run time to look up users.
  const accounts = linked
    .filter((path) => path.includes('/libc.so'))
    .map((path) => join(dirname(path), 'libnss_files.so.2'))
    .filter((path) => existsSync(resolvePathInChroot(root, path)));
  return { daemon: join(root, program), libraries: [loader, ...linked, ...accounts] };
}

/**
 * Resolves a path inside a chroot directory. Follows symbolic links, and treats absolute targets as relative to `root`.
 */
function resolvePathInChroot(root: string, path: string): string {
  const place = join(root, path);
  const target = lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink()
    ? readlinkSync(place)
    : undefined;
  return target === undefined ? place : resolvePathInChroot(root, resolve(dirname(path), target));
}

function parseLibraryPathsFromLdd(listing: string): string[] {
  return listing.match(/(?<=\s)\/\S+/g) ?? [];
}
