import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { NamespaceCluster } from './namespace-cluster.ts';
import { compareDaemonsWithModel, type ElectionScenario } from './play-story.ts';
import { electionScenarios } from './stories.ts';

const canRunDaemons =
  ['keepalived', 'ip', 'nsenter', 'unshare'].every(requireTool) &&
  requireRoot('only root makes network namespaces');

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-election-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const scenarioResults = new Map<ElectionScenario, Promise<readonly string[]>>();

/**
 * Runs every event sequence of a scenario on real Keepalived daemons. Returns a message for each sequence in which the
 * daemons behave differently from kp2pcm's model of the VRRP election.
 */
async function runElectionScenario(story: ElectionScenario): Promise<string[]> {
  const cluster = await NamespaceCluster.open(
    join(folder, `cluster-${electionScenarios.indexOf(story)}`),
    story.nodes,
  );
  try {
    const differences: string[] = [];
    for (const sequence of story.sequences) {
      const difference = await compareDaemonsWithModel(story, cluster, sequence);
      if (difference !== undefined) differences.push(difference);
    }
    return differences;
  } finally {
    cluster.close();
  }
}

describe.skipIf(!canRunDaemons)('Keepalived holds the address where the model says', () => {
  // Start all scenarios in parallel. They mostly wait for timers, so together they take as long as the slowest one.
  beforeAll(() => {
    for (const story of electionScenarios) scenarioResults.set(story, runElectionScenario(story));
  });

  it.each(electionScenarios.map((story) => [story.name, story] as const))('%s', async (_name, story) => {
    expect(await scenarioResults.get(story)).toEqual([]);
  });
});
