import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, it } from 'vitest';
import type { VerificationSubject } from '../../src/plan/pacemaker-state.ts';
import { PlacementModel } from '../../src/plan/placement-model.ts';
import { simulateNetworkFailures } from '../../src/verify/network-failures.ts';
import { buildVerificationReport, renderVerification } from '../../src/verify/report.ts';
import { simulate } from '../../src/verify/simulate.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import {
  activeActivePair,
  renderNodes,
  translateCluster,
  withFencingDevices,
  withQuorumDevice,
  withWatchdog,
} from './protected-clusters.ts';

const listFailures = (subject: VerificationSubject) =>
  simulateNetworkFailures(subject, new PlacementModel(subject));

/** Returns for each scenario the holders of each group, as `KEEPALIVED / PACEMAKER`. */
async function listHolders(...cluster: Parameters<typeof translateCluster>): Promise<Record<string, string>> {
  const format = (nodes: readonly string[]) => nodes.join('+') || 'none';
  return Object.fromEntries(
    (await listFailures(translateCluster(...cluster))).map(({ events, groups }) => [
      events.join(', '),
      groups.map(({ keepalived, pacemaker }) => `${format(keepalived)} / ${format(pacemaker)}`).join('; '),
    ]),
  );
}

describe('the network failures that verify simulates show that Pacemaker', () => {
  it('has the same split brain as Keepalived in a pair without fencing or a quorum device', async () => {
    expect(await listHolders(renderNodes(2))).toEqual({
      'the nodes lose contact': 'lb1+lb2 / lb1+lb2',
      'web fails on lb1, the nodes lose contact': 'lb1+lb2 / lb1+lb2',
    });
  });

  it.each([
    ['a quorum device', withQuorumDevice],
    ['a watchdog', withWatchdog],
  ])(
    'keeps the VIP on one node with %s, and stops it if two of the three votes are lost',
    async (_, options) => {
      expect(await listHolders(renderNodes(2), options)).toEqual({
        'the nodes lose contact': 'lb1+lb2 / lb1',
        'web fails on lb1, the nodes lose contact': 'lb1+lb2 / lb2',
        'lb1 loses contact with the other node and the quorum device': 'lb1+lb2 / lb2',
        'the quorum device is unreachable': 'lb1 / lb1',
        'the quorum device is unreachable, the nodes lose contact': 'lb1+lb2 / none',
        'the quorum device is unreachable, lb1 fails': 'lb2 / none',
        'the quorum device is unreachable, lb2 fails': 'lb1 / none',
      });
    },
  );

  it('lets the node with the fencing delay win, and does not fail over if the fencing device is unreachable', async () => {
    expect(await listHolders(renderNodes(2), withFencingDevices(2))).toEqual({
      'the nodes lose contact': 'lb1+lb2 / lb1',
      'web fails on lb1, the nodes lose contact': 'lb1+lb2 / lb1',
      'the fencing device is unreachable': 'lb1 / lb1',
      'the fencing device is unreachable, the nodes lose contact': 'lb1+lb2 / lb1',
      'the fencing device is unreachable, lb1 fails': 'lb2 / none',
      'the fencing device is unreachable, lb2 fails': 'lb1 / lb1',
    });
    expect(await listHolders(renderNodes(2), withFencingDevices(2, 'lb2'))).toMatchObject({
      'the nodes lose contact': 'lb1+lb2 / lb2',
    });
  });

  it('gives all VIPs of a split active/active pair to the tie breaker, whatever the number of VIPs', async () => {
    expect(await listHolders(activeActivePair, withQuorumDevice)).toMatchObject({
      'the nodes lose contact': 'lb1+lb2 / lb2; lb1+lb2 / lb2',
    });
  });

  it.each([
    ['stop', 'lb2'],
    ['freeze', 'lb1+lb2'],
    ['ignore', 'lb1+lb2'],
  ] as const)('follows the quorum policy %s if one of three nodes is cut off', async (quorum, holders) => {
    expect(await listHolders(renderNodes(3), { quorum })).toEqual({
      'lb1 loses contact with the other nodes': `lb1+lb2 / ${holders}`,
    });
  });

  it.each([
    ['no tiebreaker', {}, 'none'],
    ['a quorum device', withQuorumDevice, 'lb1'],
    ['a watchdog', { fencing: 'watchdog' }, 'lb1'],
  ] as const)(
    'runs the VIP in at most one half of a split cluster of four nodes with %s',
    async (_, options, holders) => {
      expect(await listHolders(renderNodes(4), options)).toMatchObject({
        'lb1 and lb2 lose contact with the other nodes': `lb1+lb3 / ${holders}`,
      });
    },
  );

  it('has the losing node reset by its watchdog, in a valid kp2pcm.verify/1 report that lists no difference', async () => {
    const networkFailures = await listFailures(translateCluster(renderNodes(2), withWatchdog));
    const report = buildVerificationReport(
      { scenarios: 1, compared: 1, differences: [], leftOut: [], neverStarted: [] },
      { seed: 1, tools: { Pacemaker: '2.1.5' }, pairsLeftOut: 0, networkFailures },
    );
    const schema = JSON.parse(
      readFileSync(new URL('../../docs/verify.schema.json', import.meta.url), 'utf8'),
    );
    const validate = new Ajv2020({ allErrors: true, strict: true }).compile(schema);
    const document = JSON.parse(renderVerification(report, 'json'));
    validate(document);
    expect(validate.errors ?? []).toEqual([]);
    expect(document).toMatchObject({ agrees: true, differences: [], networkFailures });
    expect(renderVerification(report)).toContain(
      'Pacemaker keeps the VIPs on lb1.\n   The quorum device votes for lb1, where the VIPs are. lb2 has no quorum and is reset by its watchdog.',
    );
  });
});

describe('the failure simulation of the web page', () => {
  const split = { kind: 'splits', nodes: ['lb1'], losesQuorumDevice: true } as const;
  const listPacemakerHolders = (...simulated: Parameters<typeof simulate>) =>
    simulate(...simulated).map(({ groups }) => groups[0]?.pacemaker.nodes.join('+'));

  it('ends a split brain on the preferred node when contact is restored', () => {
    const events = [{ kind: 'splits', nodes: ['lb1'] }, { kind: 'joins' }] as const;
    expect(listPacemakerHolders(translateCluster(renderNodes(2)), events)).toEqual(['lb1', 'lb1+lb2', 'lb1']);
  });

  it('leaves the VIP on the winner of a split if the instance has nopreempt', () => {
    const subject = translateCluster(renderVrrpPair({ lines: 'nopreempt' }), withQuorumDevice);
    expect(listPacemakerHolders(subject, [split, { kind: 'joins' }])).toEqual(['lb1', 'lb2', 'lb2']);
  });

  it.each([
    ['quorum', withQuorumDevice],
    ['fencing', withFencingDevices(2)],
  ] as const)('completes a failover when the %s device is reachable again', (device, options) => {
    const events = [
      { kind: 'loses-device', device },
      { kind: 'dies', node: 'lb1' },
      { kind: 'regains-device', device },
    ] as const;
    const subject = translateCluster(renderNodes(2), options);
    expect(listPacemakerHolders(subject, events)).toEqual(['lb1', 'lb1', '', 'lb2']);
  });
});
