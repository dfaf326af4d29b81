// Runs the commands that the first lines of migrate.sh print, for a user who has only that script.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';

const { write, kp2pcm } = useTemporaryDirectory();
const pair = renderVrrpPair();

/** Returns each command, and each option that stands alone, in the order of the text. */
function listPrintedCommands(script = ''): string[] {
  const [firstLines = ''] = script.split(/^# (?:It asks first|Written by)/m);
  const option = /--[\w-]+(?: (?!\(|or )\w+)?/.source;
  return firstLines.match(new RegExp(`(?:bash \\S+|kp2pcm(?= -))(?: ${option})*|${option}`, 'g')) ?? [];
}

it('the printed option gets MIGRATION.md from the command', async () => {
  write({ 'keepalived.conf': pair.lb1 });
  const [option = ''] = listPrintedCommands((await kp2pcm(['keepalived.conf'])).stdout);
  const { exitCode, stdout } = await kp2pcm(['keepalived.conf', ...option.split(' ')]);
  expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/^# From Keepalived to Pacemaker\n/)]);
});

it('the printed commands check the nodes, migrate and roll back', () => {
  const world = new ReactingWorld(planNodes(pair).plan);
  onTestFinished(() => world.remove());
  for (const name of ['backup.sh', 'rollback.sh', 'check.sh']) rmSync(join(world.folder, 'scripts', name));
  const [, undo = '', migrate = '', ...harmless] = listPrintedCommands(world.readFile('scripts/migrate.sh'));
  const type = (command: string): void => {
    const [, script = '', ...words] = command.split(' ');
    const { status, output } = world.answerScript(script, words, 'yes');
    expect(status, `${command}\n${output}`).toBe(0);
  };
  expect(harmless).toHaveLength(2);
  for (const option of harmless) type(`${migrate} ${option}`);
  expect(world.listChangingCommands()).toEqual([]);
  type(migrate);
  expect(world.readFile('masked/lb2-keepalived')).toBe('yes\n');
  type(undo);
  expect(world.listChangingCommands()).toContain('lb2: systemctl start keepalived.service');
});
