import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parametersForNewerIpAddr2 } from '../../../src/emit/commands/release-parameters.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { samplePlans } from '../sample-plans.ts';
import { normaliseCib } from '../targets/cib-content.ts';
import { Machine } from '../targets/machine.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const ready = ['pcs', 'cibadmin', 'crm_verify'].every(requireTool) && requireRoot('pcs must find the agents');
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-links-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

interface Primitive {
  readonly id: string;
  readonly agent?: string;
  readonly attributes?: Readonly<Record<string, string>>;
}

describe.skipIf(!ready)('migrate.sh, with an older IPaddr2 that lacks check_link_status,', () => {
  const machine = new Machine(folder);

  /**
   * Runs migrate.sh's `add_parameters_for_newer_ipaddr2` on the plan's CIB, and returns the resulting resources. `agent` is
   * the content of the stub IPaddr2 file on the node.
   */
  function runDisableLinkStatusCheck(plan: Plan, agent: string): Primitive[] {
    const world = new StubWorld(plan);
    try {
      mkdirSync(join(world.folder, 'resource.d/heartbeat'), { recursive: true });
      world.writeFile('resource.d/heartbeat/IPaddr2', agent);
      const file = join(folder, 'changed.xml');
      writeFileSync(file, machine.buildCibWithPcs(plan).cib);
      const commands = `OCF_ROOT='${world.folder}'; add_parameters_for_newer_ipaddr2 '${file}'`;
      expect(world.callScriptFunctions('migrate.sh', commands).status).toBe(0);
      return normaliseCib(machine.verifyCibText(readFileSync(file, 'utf8'))).resources as Primitive[];
    } finally {
      world.remove();
    }
  }

  it.each([[['ocf:heartbeat:IPaddr2', 'ocf:kp2pcm:vip'], samplePlans['same address elsewhere'] as Plan]])(
    'adds the parameters for newer versions to the IPaddr2 resources only, in a plan with the agents %j',
    (agents, plan) => {
      const before = normaliseCib(machine.buildCibWithPcs(plan).cib).resources as Primitive[];
      expect(before.map(({ agent }) => agent)).toEqual(expect.arrayContaining(agents));
      expect(runDisableLinkStatusCheck(plan, '<parameter name="nic">')).toEqual(
        before.map((resource) =>
          resource.agent === 'ocf:heartbeat:IPaddr2'
            ? { ...resource, attributes: { ...resource.attributes, ...parametersForNewerIpAddr2 } }
            : resource,
        ),
      );
    },
  );
});
