import { join } from 'node:path';
import { expect } from 'vitest';
import { runsEverything } from '../all-inputs.ts';
import { createSeededRandom, toShuffled } from '../nodes/prove/random-numbers.ts';
import type { AgentSandbox } from './agent-sandbox.ts';
import { readFileOrEmpty } from './watching-process.ts';

const seed = Number(process.env['KP2PCM_SEED'] ?? 7);
const changesState = /(?<!exec.*) (?:>>?|1<>) "|^\d+ (?:rm|rmdir|mv|attrd_updater (?:-n|--private)) /;

/**
 * Plays a scene once without a kill, and then once for each point at which its action is killed. The scene runs that
 * action with `killingShell`. The points are at and after each change of state, and at some commands that KP2PCM_SEED
 * draws. With KP2PCM_ALL, they are at all commands.
 */
export function playWithKills<Sandbox extends AgentSandbox>(
  createSandbox: () => Sandbox,
  playScene: (sandbox: Sandbox, killingShell: string) => void,
): void {
  const play = (point: string) => {
    const sandbox = createSandbox();
    const trace = join(sandbox.folder, 'trace');
    const killer = join(import.meta.dirname, 'kill-at-command.sh');
    const pointFile = sandbox.writeExecutable('point', point);
    const variables = `KILL_POINT=$(cat ${pointFile}) KILL_TRACE=${trace} BASH_ENV='${killer}'`;
    try {
      playScene(
        sandbox,
        sandbox.writeExecutable('killer', `#!/bin/sh\n${variables} exec setsid bash "$@"\n`),
      );
      return readFileOrEmpty(trace).split('\n').slice(0, -1);
    } catch (cause) {
      throw new Error(point ? `The scene fails after a kill at line ${point}` : 'The scene fails.', {
        cause,
      });
    } finally {
      sandbox.close();
    }
  };
  // The commands of each process must stay together, so that a change is followed by its successor.
  const commands = play('')
    .sort((one, other) => Number.parseInt(one, 10) - Number.parseInt(other, 10))
    .map((line) => line.replace(/^\d+ /, ''));
  expect(commands).not.toEqual([]);
  const risky = commands.flatMap((command, at) =>
    changesState.test(command) ? commands.slice(at, at + 2) : [],
  );
  // Background processes write the trace in no fixed order.
  const drawn = toShuffled([...new Set(commands)].sort(), createSeededRandom(seed));
  for (const point of new Set([...risky, ...(runsEverything ? drawn : drawn.slice(0, 3))])) play(point);
}
