import { describe, expect, it } from 'vitest';
import { PlacementModel } from '../../src/plan/placement-model.ts';
import { chooseNetworkScenarios, simulateNetworkFailures } from '../../src/verify/network-failures.ts';
import { simulate } from '../../src/verify/simulate.ts';
import { requireTool } from '../require-tool.ts';
import { useCrmSimulate } from './play.ts';
import {
  activeActivePair,
  renderNodes,
  translateCluster,
  withFencingDevices,
  withQuorumDevice,
  withWatchdog,
} from './protected-clusters.ts';

describe.skipIf(!requireTool('crm_simulate'))(
  'after network failures, crm_simulate places the VIPs as the Pacemaker model and the web page do',
  () => {
    it.each([
      ['a pair without protection', renderNodes(2), {}],
      ['a pair with a quorum device', renderNodes(2), withQuorumDevice],
      ['a pair with a watchdog', renderNodes(2), withWatchdog],
      ['a pair with fencing devices', renderNodes(2), withFencingDevices(2)],
      ['a pair with both kinds of device', renderNodes(2), { ...withFencingDevices(2), ...withQuorumDevice }],
      ['an active/active pair with a quorum device', activeActivePair, withQuorumDevice],
      ['three nodes with the policy freeze', renderNodes(3), { quorum: 'freeze' }],
      ['three nodes with fencing devices', renderNodes(3), withFencingDevices(3)],
      ['four nodes with a quorum device', renderNodes(4), withQuorumDevice],
      ['four nodes with a watchdog', renderNodes(4), { fencing: 'watchdog' }],
    ] as const)('for %s', async (_, texts, options) => {
      const subject = translateCluster(texts, options);
      const real = await useCrmSimulate(subject, subject.plan, (scheduler) =>
        simulateNetworkFailures(subject, scheduler),
      );
      expect(real.length).toBeGreaterThan(0);
      expect(real).toEqual(await simulateNetworkFailures(subject, new PlacementModel(subject)));
      const onPage = chooseNetworkScenarios(subject).map((scenario) =>
        simulate(subject, scenario)
          .at(-1)
          ?.groups.map(({ pacemaker }) => pacemaker.nodes),
      );
      expect(onPage).toEqual(real.map(({ groups }) => groups.map(({ pacemaker }) => pacemaker)));
    });
  },
);
