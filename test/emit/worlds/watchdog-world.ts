import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { Plan } from '../../../src/plan/plan.ts';
import { ReactingWorld } from './reacting-world.ts';

const rules = readFileSync(new URL('watchdog-rules.sh', import.meta.url), 'utf8');

/**
 * Returns simulated nodes with Keepalived, sbd and a hardware watchdog. watchdog-rules.sh writes the file `resets` if a
 * command would make sbd reset a node. No real sbd and no real watchdog is involved.
 */
export function simulateNodesWithWatchdog(plan: Plan): ReactingWorld {
  const world = new ReactingWorld(plan);
  symlinkSync('../program', join(world.folder, 'bin/sbd'));
  world.writeFile('stand-ins', `${world.readFile('stand-ins')}\n${rules}`);
  world.writeFile('hook', 'simulate_sbd "$@"\nanswer_call "$@"\n');
  mkdirSync(join(world.folder, 'proc'));
  for (const { name } of plan.nodes) {
    // Debian enables sbd when it is installed.
    world.writeFile(`boot/${name}-sbd`, 'yes\n');
    world.writeFile(`etc/${name}/default/sbd`, 'as installed\n');
    world.writeFile(`sys/${name}/class/watchdog/watchdog0/identity`, 'iTCO_wdt\n');
    world.writeFile(`sys/${name}/class/watchdog/watchdog0/nowayout`, '0\n');
    world.writeFile(`dev/${name}/watchdog`, '');
  }
  return world;
}
