import { expect, it } from 'vitest';
import { translate } from '../../../src/pipeline/run-stages.ts';
import { buildTranslateInputForFixture, cases } from '../../fixtures.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { runIsolatedScript, splitOutput } from '../isolated-script.ts';

const canRun = ['pcs', 'cibadmin'].every(requireTool) && requireRoot('a mount hides the agents');

it.skipIf(!canRun)(
  'the preview of an update builds the same clones before their agents are installed',
  () => {
    const fixture = cases.find(({ name }) => name === 'replicated/redis');
    const { plan } = translate(buildTranslateInputForFixture(fixture));
    const [installed, missing] = splitOutput(
      runIsolatedScript(
        plan,
        'migrate.sh',
        `read_plan; changing=yes
      print_clones() {
        cibadmin --empty >"$NEW_CIB"; queued=()
        for_each_pcs_or_cibadmin_command plan queue_plan_command
        run_queued_commands
        sed -n '/<clone /,/<\\/clone>/p' "$NEW_CIB" | grep -E '<(clone|primitive|nvpair) '
      }
      print_clones; echo ---
      mount -t tmpfs none /usr/lib/ocf/resource.d/kp2pcm
      awaits_agents=yes print_clones`,
      ),
    );
    expect(installed).toMatch(/type="redis" provider="kp2pcm".*name="promotable"/s);
    expect(missing).toBe(installed);
  },
);
