import * as fc from 'fast-check';
import { chooseFailureScenarios } from '../../src/verify/scenarios.ts';
import { renderClusterConfigs, type SmallCluster } from '../laws/random-cluster.ts';
import { describeUnannouncedDifferences, translateRandomCluster, verifyWithCrmSimulate } from './play.ts';

/**
 * Verifies random clusters with crm_simulate. Throws if Pacemaker behaves differently from Keepalived and kp2pcm did
 * not warn about it. The error includes the configurations of the cluster.
 */
export async function expectNoUnannouncedDifferences(
  clusters: fc.Arbitrary<SmallCluster>,
  options: { readonly numRuns: number; readonly seed: number },
): Promise<void> {
  const property = fc.property(clusters, fc.nat(1000), async (small, seed) => {
    const subject = translateRandomCluster(small);
    const { scenarios } = chooseFailureScenarios(subject.elections, { count: 30, seed, changes: 4 });
    const differences = describeUnannouncedDifferences(await verifyWithCrmSimulate(subject, scenarios));
    const texts = Object.entries(renderClusterConfigs(small)).map(
      ([node, text]) => `# ${node}.conf\n${text}`,
    );
    if (differences !== '') throw new Error([differences, ...texts].join('\n'));
  });
  // fast-check reports the smallest failing cluster that it finds within the time limit.
  const plugins = [fc.interruptAfterTimeLimit(240_000, { failOnInterrupt: true })];
  await fc.assert(property, { ...options, plugins });
}
