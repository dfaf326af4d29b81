import { describe, expect, it } from 'vitest';
import { translate } from '../../../src/pipeline/run-stages.ts';
import { buildTranslateInputForFixture, cases } from '../../fixtures.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { runIsolatedScript, splitOutput } from '../isolated-script.ts';

const canRun = ['pcs', 'cibadmin'].every(requireTool) && requireRoot('a mount hides the agents');
const agents = '/usr/lib/ocf/resource.d';

function runWithPlan(fixture: string, code: string): string {
  const { plan } = translate(buildTranslateInputForFixture(cases.find(({ name }) => name === fixture)));
  return runIsolatedScript(plan, 'migrate.sh', `read_plan; changing=yes\n${code}`);
}

describe.skipIf(!canRun)('the preview of an update', () => {
  it('builds the same clones before their agents are installed', () => {
    const output = runWithPlan(
      'replicated/redis',
      `print_clones() {
        cibadmin --empty >"$NEW_CIB"; queued=()
        for_each_pcs_or_cibadmin_command plan queue_plan_command
        run_queued_commands
        sed -n '/<clone /,/<\\/clone>/p' "$NEW_CIB" | grep -E '<(clone|primitive|nvpair) '
      }
      print_clones; echo ---
      mount -t tmpfs none ${agents}/kp2pcm
      awaits_agents=yes print_clones`,
    );
    const [installed, missing] = splitOutput(output);
    expect(installed).toMatch(/type="redis" provider="kp2pcm".*name="promotable"/s);
    expect(missing).toBe(installed);
  });

  it('accepts an NFS server whose agent --install will bring', () => {
    const output = runWithPlan(
      'companion/nfs',
      `mount -t tmpfs none ${agents}/heartbeat
      option[install]=yes awaits_agents=yes; cibadmin --empty >"$NEW_CIB"
      queue_plan_command pcs resource create server ocf:heartbeat:nfsserver
      run_queued_commands; cat "$NEW_CIB"`,
    );
    expect(output).toContain('type="nfsserver"');
  });
});
