// With KP2PCM_RELEASE, that release migrates the pair, and these sources update it.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Form, forms, web } from '../gate/forms.ts';
import { bootMigratedPair, listLastingFaults } from '../gate/migrated-pair.ts';
import type { Pair } from '../gate/pair.ts';
import { translateForm } from '../gate/scripts.ts';
import { copyOutputToNode, requireExitStatus } from '../harness/bundle.ts';
import { buildConfigBlock } from '../harness/keepalived-nodes.ts';
import { pause, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

/** The client is the gateway. */
const form: Form = {
  ...forms.default,
  options: ['--manage-services'],
  check: 'true',
  globalLines: buildConfigBlock(
    'vrrp_script gateway',
    'script "/usr/bin/ping -c 1 -W 1 192.0.2.100"',
    'interval 5',
    'fall 3',
  ),
  listInstanceLines: (node) =>
    forms.default
      .listInstanceLines(node)
      .map((lines) => [...lines, ...buildConfigBlock('track_script', 'gateway')]),
};

describe.skipIf(!canRunClusterTests())('a pair with --manage-services and a ping check', () => {
  let pair: Pair;

  beforeAll(async () => {
    pair = await bootMigratedPair(form);
  });
  afterAll(() => pair?.cluster.destroy());

  const setGateway = (state: 'silent' | 'answering') =>
    pair.cluster.run('client', `echo ${Number(state === 'silent')} >/proc/sys/net/ipv4/icmp_echo_ignore_all`);

  async function expectVipToStay(label: string, run: () => Promise<unknown>): Promise<void> {
    const pings = await pingDuring(pair.cluster, label, [web.vip], () => run().then(() => pause(8000)));
    expect(pings.map(summarizePings)).toEqual([buildNoLossSummary(web.vip, 'lb1')]);
    expect(await listLastingFaults(pair)).toEqual([]);
  }

  it('keeps its VIP during an update', async () => {
    await copyOutputToNode(pair.cluster, 'lb1', translateForm(form));
    await expectVipToStay('the update', async () => requireExitStatus(0, await pair.migrate()));
  });

  it('keeps its VIP while the gateway is silent for fewer runs than `fall`', () =>
    expectVipToStay('a pause of the gateway', async () => {
      await setGateway('silent');
      await pause(7000);
      await setGateway('answering');
    }));

  it('stops its VIP while the gateway stays silent', async () => {
    await setGateway('silent');
    await waitUntil(
      'the VIP is down',
      40,
      async () => (await pair.cluster.findNodesWithAddress(web.vip)).length === 0,
    );
    await setGateway('answering');
    expect(await listLastingFaults(pair)).toEqual([]);
  });
});
