import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, vi } from 'vitest';

const program = fileURLToPath(new URL('preloaded-pcs.py', import.meta.url));

/**
 * Lets the tests of the current suite share one import of pcs, which takes about a second. pcs then runs outside the
 * namespaces of its caller, so this suits only commands that work on files.
 */
export function usePreloadedPcs(): void {
  beforeAll(async () => {
    const pcs = execFileSync('sh', ['-c', 'command -v pcs'], { encoding: 'utf8' }).trim();
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-pcs-'));
    symlinkSync(program, join(folder, 'pcs'));
    vi.stubEnv('KP2PCM_PCS_SOCKET', join(folder, 'socket'));
    const server = spawn('/usr/bin/python3', ['-I', program, '--serve', pcs], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    // If the server exits instead, each call of pcs fails.
    await Promise.race([once(server.stdout, 'data'), once(server, 'exit')]);
    vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
    return () => {
      vi.unstubAllEnvs();
      server.kill();
      rmSync(folder, { recursive: true });
    };
  });
}
