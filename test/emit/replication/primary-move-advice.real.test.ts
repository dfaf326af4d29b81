// KP2PCM_PCS names the pcs of another release.

import { describe, expect, it } from 'vitest';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { readManualBlock } from '../../nodes/data/manual.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { runIsolatedScript } from '../isolated-script.ts';

const plan = getFixturePlan('replicated/drbd-nfs');

describe.skipIf(!requireTool('pcs') || !requireRoot('namespaces'))('the command that moves a primary', () => {
  it.each([
    ['0.10.18', 1],
    ['0.11.5', 0],
    ['0.12.3', 0],
  ])('is the same in rollback.sh and in the manual for pcs %s', (release, index) => {
    const code = `pcs() { echo ${release}; }; print_command_that_moves_primary drbd-r0-clone`;
    expect(runIsolatedScript(plan, 'rollback.sh', code)).toBe(
      readManualBlock('nfs.md', 'Move DRBD', 'sh', index),
    );
  });

  // Only a running cluster can carry the move out. pcs checks the options before it looks for one.
  it('has options that the installed pcs accepts', () => {
    const code = `pcs() { command ${process.env['KP2PCM_PCS'] ?? 'pcs'} "$@" 2>&1 || true; }
      eval "$(print_command_that_moves_primary drbd-r0-clone)"`;
    const output = runIsolatedScript(plan, 'rollback.sh', code);
    expect(output).toMatch(/unable to get cib|cluster is not/i);
    expect(output).not.toMatch(/option|usage/i);
  });
});
