import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ElectionGroup } from '../../../src/keepalived/election.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { NamespaceCluster } from './namespace-cluster.ts';
import { buildElectionGroups, compareDaemonsWithModel, type ElectionScenario } from './play-story.ts';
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
async function runElectionScenario(
  story: ElectionScenario,
  groups: readonly ElectionGroup[],
  cluster: NamespaceCluster,
): Promise<string[]> {
  try {
    const differences: string[] = [];
    for (const sequence of story.sequences) {
      const difference = await compareDaemonsWithModel(story, groups, cluster, sequence);
      if (difference !== undefined) differences.push(difference);
    }
    return differences;
  } finally {
    cluster.close();
  }
}

describe.skipIf(!canRunDaemons)('real Keepalived daemons agree with the election model:', () => {
  // The scenarios run in parallel, because they mostly wait for timers. They start one after the other, and after all
  // translations. Otherwise the burst of work would delay the daemons' timers on a slow machine.
  beforeAll(async () => {
    const translated = electionScenarios.map((story) => ({ story, groups: buildElectionGroups(story) }));
    for (const [index, { story, groups }] of translated.entries()) {
      const cluster = await NamespaceCluster.open(join(folder, `cluster-${index}`), story.nodes);
      scenarioResults.set(story, runElectionScenario(story, groups, cluster));
    }
  });

  it.each(electionScenarios.map((story) => [story.name, story] as const))('%s', async (_name, story) => {
    expect(await scenarioResults.get(story)).toEqual([]);
  });
});
