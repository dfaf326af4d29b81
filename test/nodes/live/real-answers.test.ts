import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  attributeCalls,
  buildScriptOfCalls,
  clusterCalls,
  formatAnswers,
  otherCalls,
  unitCalls,
} from '../../real-answers.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';
import { makeEmptyCluster } from '../harness/empty-cluster.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

describe.skipIf(!canRunClusterTests())('the programs of a live pair', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`answers-${process.pid}`, ['lb1', 'lb2']);
    await cluster.writeFile('lb1', '/etc/keepalived/keepalived.conf', renderVrrpInstance({ id: 50 }));
    await makeEmptyCluster(cluster);
  });
  afterAll(() => cluster?.destroy());

  // The last table stops the cluster.
  it.each([
    ['node attributes', attributeCalls],
    ['systemd units', unitCalls],
    ['resources, nodes and broken units', otherCalls],
    ['the cluster', clusterCalls],
  ])('give the recorded answers about %s', async (_, calls) => {
    const release = await cluster.tryRun('lb1', 'cat /etc/debian_version');
    const { stdout } = await cluster.tryRun('lb1', buildScriptOfCalls(calls));
    expect(stdout).toBe(formatAnswers(calls, release.stdout.startsWith('13')));
  });
});
