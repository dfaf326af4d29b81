import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach } from 'vitest';

import { runCli } from '../../src/cli/dispatch-command.ts';
import type { CliIo } from '../../src/cli/session.ts';

interface CliRun {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface CliEnvironment {
  /** The text or the chunks on standard input, or an error that is thrown when standard input is read. */
  readonly stdin?: string | Error | AsyncIterable<Uint8Array>;
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  readonly terminal?: boolean;
  readonly askPassword?: CliIo['askPassword'];
}

/** Runs kp2pcm inside the test process, with captured output streams. */
async function runInProcess(
  argv: readonly string[],
  environment: CliEnvironment & { cwd: string },
): Promise<CliRun> {
  const written = { stdout: '', stderr: '' };
  const createCapturingStream = (name: keyof typeof written) => ({
    write: (text: string) => {
      written[name] += text;
    },
    isTTY: environment.terminal ?? false,
  });
  async function* generateStdinChunks() {
    if (environment.stdin instanceof Error) throw environment.stdin;
    yield* typeof environment.stdin === 'object' ? environment.stdin : [Buffer.from(environment.stdin ?? '')];
  }
  const io: CliIo = {
    stdout: createCapturingStream('stdout'),
    stderr: createCapturingStream('stderr'),
    stdin: generateStdinChunks(),
    ...(environment.askPassword && { askPassword: environment.askPassword }),
    cwd: environment.cwd,
    env: environment.env ?? {},
    page: () => '<script id="given"></script>',
  };
  const exitCode = await runCli(argv, io);
  return { exitCode, ...written };
}

export interface TestDirectory {
  /** Returns the absolute path of a file in the test's temporary directory. */
  path(...names: string[]): string;
  /** Writes files into the test directory, creating subdirectories as needed. */
  write(files: Readonly<Record<string, string>>): void;
  /** Runs kp2pcm in the test directory. */
  kp2pcm(argv: readonly string[], environment?: CliEnvironment): Promise<CliRun>;
}

/** Gives each test in a file its own temporary directory. */
export function useTemporaryDirectory(): TestDirectory {
  let root = '';
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'kp2pcm-cli-'));
  });
  afterEach(() => rmSync(root, { recursive: true }));
  const path = (...names: string[]) => join(root, ...names);
  return {
    path,
    write(files) {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(path(name)), { recursive: true });
        writeFileSync(path(name), text);
      }
    },
    kp2pcm: (argv, environment = {}) => runInProcess(argv, { cwd: root, ...environment }),
  };
}

/** Returns a small keepalived.conf for one node. */
export function buildSampleKeepalivedConf(priority: number, extraLines = ''): string {
  return `vrrp_instance VI_1 {
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority ${priority}
    advert_int 1
    authentication {
        auth_type PASS
        auth_pass s3cr3t77
    }
    virtual_ipaddress {
        192.0.2.50/24
    }
${extraLines}}
`;
}
