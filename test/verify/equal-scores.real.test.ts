import { expect, it } from 'vitest';
import { PlacementModel } from '../../src/plan/placement-model.ts';
import { translateNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { sampleScenarios, toVerificationSubject, verifyWithCrmSimulate } from './play.ts';

it.skipIf(!requireTool('crm_simulate'))(
  'the model spreads groups with equal scores by their number of resources, as crm_simulate does',
  async () => {
    const text = ['192.0.2.10\n192.0.2.11', '192.0.2.12', '192.0.2.13']
      .map(
        (addresses, index) =>
          `vrrp_instance VI_${index} {\ninterface eth0\nvirtual_router_id ${index + 1}\npriority 100\nvirtual_ipaddress {\n${addresses}\n}\n}\n`,
      )
      .join('');
    const subject = toVerificationSubject(translateNodes({ a: text, b: text }));
    const { placements } = new PlacementModel(subject).start();
    expect([...placements.values()].flatMap(({ nodes }) => nodes)).toEqual(['a', 'b', 'b']);
    const report = await verifyWithCrmSimulate(subject, sampleScenarios(subject, 8));
    expect(report.compared).toBeGreaterThan(8);
  },
);
