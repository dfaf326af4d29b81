import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { renderCibXml } from '../../src/emit/targets/cib.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { getFixturePlans } from '../docs/fixture-plans.ts';
import { usePreloadedPcs } from '../preloaded-pcs.ts';
import { requireRoot, requireTool } from '../require-tool.ts';

const ready = ['pcs', 'bash'].every(requireTool) && requireRoot('pcs must find the agents that a plan ships');
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-ways-out-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Matches the pcs commands that are not tested here, because they cannot be tried on a CIB file. */
const untestableCommandPattern = /^pcs (?:status|resource (?:cleanup|describe|move|clear))/;

/**
 * The pcs commands to test, one list for each kind of workaround in the fixtures' plans. Workarounds of default
 * outcomes are left out, because they use example names. commands.real.test.ts tests those.
 */
const workaroundCommands = new Map<
  string,
  { readonly name: string; readonly plan: Plan; readonly lines: readonly string[] }
>();
for (const [name, plan] of getFixturePlans()) {
  const elements = [...plan.resources.map(({ id }) => id), ...plan.instances.map(({ group }) => group)];
  for (const { wayOut = '', rule } of plan.fates) {
    const lines = [...wayOut.matchAll(/`(pcs [^`]+)`/g)]
      .map(([, line = '']) => line)
      .filter((line) => !untestableCommandPattern.test(line));
    if (lines.length === 0 || rule === 'disposition') continue;
    // Replace resource IDs with a placeholder to build the map key. Workarounds that differ only in an ID are then
    // tested only once.
    const shape = lines
      .join(' ')
      .split(' ')
      .map((word) => (elements.includes(word) ? 'ID' : word));
    workaroundCommands.set(shape.slice(0, 6).join(' '), { name, plan, lines });
  }
}

describe.skipIf(!ready)('the pcs commands in the workarounds of the fixtures', () => {
  usePreloadedPcs();

  it('include more than four different kinds', () => {
    expect(workaroundCommands.size).toBeGreaterThan(4);
  });

  it.each([...workaroundCommands.values()])(
    'succeed and change the CIB of $name: $lines.0',
    ({ plan, lines }) => {
      const file = join(folder, 'cib.xml');
      writeFileSync(file, renderCibXml(plan));
      for (const line of lines) {
        const before = readFileSync(file, 'utf8');
        const { status, stderr } = spawnSync('bash', ['-c', line.replace(/^pcs /, `pcs -f '${file}' `)], {
          encoding: 'utf8',
        });
        expect(status, `${line}\n${stderr}`).toBe(0);
        expect(readFileSync(file, 'utf8'), line).not.toBe(before);
      }
    },
  );
});
