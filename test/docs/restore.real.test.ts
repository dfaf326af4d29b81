import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { StubWorld } from '../emit/worlds/stub-world.ts';
import { planNodes } from '../memory-tree.ts';
import { readManualBlock } from '../nodes/data/manual.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const pair = renderVrrpPair();
const configPath = 'etc/keepalived/keepalived.conf';

/** Runs the restore command of the manual below a node's root directory: after an edit, and after a loss of all files. */
function expectCommandToRestore(nodeRoot: string): void {
  const command = readManualBlock('rollback.md', 'Restore keepalived.conf', 'sh', 0).replaceAll(' /', ' ./');
  const file = join(nodeRoot, configPath);
  const restore = (): string => {
    execFileSync('bash', ['-ec', command], { cwd: nodeRoot });
    return readFileSync(file, 'utf8');
  };
  writeFileSync(file, 'edited\n');
  expect(restore()).toBe(pair['lb2']);
  expect(readFileSync(`${file}.~1~`, 'utf8')).toBe('edited\n');
  rmSync(join(nodeRoot, 'etc/keepalived'), { recursive: true });
  expect(restore()).toBe(pair['lb2']);
}

it('the command of the manual restores keepalived.conf from the backup', () => {
  const world = new StubWorld(planNodes(pair).plan);
  onTestFinished(() => world.remove());
  const nodeRoot = join(world.folder, 'root');
  const stateDirectory = '/var/lib/kp2pcm/cluster';
  world.writeFile(`root/${configPath}`, pair['lb2'] ?? '');
  world.editScript('backup.sh', /^ {2}cd \/$/m, '  cd "$STUB_WORLD/root"');
  const { status, output } = world.runScript('backup.sh', [], {
    KP_WORK_DIR: join(nodeRoot, stateDirectory),
  });
  expect(status, output).toBe(0);
  expectCommandToRestore(nodeRoot);
});
