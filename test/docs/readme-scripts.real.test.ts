import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { ReactingWorld } from '../emit/worlds/reacting-world.ts';
import { planNodes } from '../memory-tree.ts';
import { root } from '../project-files.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

it('the bash commands of the README change nothing, migrate and roll back, in this order', () => {
  const readme = readFileSync(new URL('README.md', root), 'utf8');
  const commands = readme.match(/(?<=^bash |`bash )[^#`\n]+/gm) ?? [];
  const world = new ReactingWorld(planNodes(renderVrrpPair()).plan);
  onTestFinished(() => world.remove());
  const [dryRun, migration, rollback, ...others] = commands.map((command) => {
    const [script = '', ...options] = command.trim().split(' ');
    // The simulated nodes have no terminal for the confirmation.
    const { status, output } = world.runScript(script, [...options, '--yes']);
    expect(status, output).toBe(0);
    return { output, changes: world.listChangingCommands() };
  });
  expect(dryRun?.changes).toEqual([]);
  expect(migration?.output).toMatch(/^Done\.$/m);
  expect(rollback?.output).toMatch(/^Keepalived holds the VIPs\.$/m);
  expect(others).toEqual([]);
});
