// Usage, as root on an idle host: npm run tool -- prove:machines
// Runs nfs.sh. It needs the packages qemu-system-x86 and python3-pyghmi. After a failure, the disks and consoles stay.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getCachePath } from '../../../src/cli/nodes/installed-programs.ts';
import { buildImageOnce, chooseDefaultSuite, ensureNodeImage } from '../../../src/cli/nodes/node-image.ts';
import { printLine } from '../prove/watch.ts';

const locate = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

const base = await ensureNodeImage(chooseDefaultSuite());
const image = getCachePath('machine-image', `${base}\n${readFileSync(locate('image.sh'), 'utf8')}`);
await buildImageOnce(locate('image.sh'), image, base);

const cwd = mkdtempSync(join(tmpdir(), 'kp2pcm-machines-'));
printLine(`The files of the machines are in ${cwd}.`);
const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
const { status } = spawnSync('unshare', [...namespaces, locate('nfs.sh'), image], { cwd, stdio: 'inherit' });
if (status === 0) rmSync(cwd, { recursive: true });
process.exitCode = status ?? 1;
