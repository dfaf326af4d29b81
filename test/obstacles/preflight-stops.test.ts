import { describe, expect, it } from 'vitest';
import { declareRisks } from '../../src/emit/scripts/declared-risks.ts';
import type { NodeFacts, PreflightFacts } from '../../src/keepalived/node-facts.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { judgeNodes, type Setup, trackScript } from './judged-nodes.ts';

const buildFacts = (number: number, preflight: Partial<PreflightFacts>): Partial<NodeFacts> => ({
  addresses: [{ interface: 'eth0', address: `192.0.2.10${number}`, prefixLength: 24 }],
  preflight: { stops: [], ...preflight },
});

function judge(both: readonly Partial<PreflightFacts>[], setup: Setup = {}, options: TranslateOptions = {}) {
  const facts = [1, 2].map((number) => buildFacts(number, both[number - 1] ?? {}));
  const judged = judgeNodes({ ...setup, facts }, options);
  const stops = judged.verdict.risks.filter(({ kind }) => kind === 'refused-by-preflight');
  return { ...judged, codes: stops.map(({ code }) => code) };
}

const stopAt = (kind: string, subject?: string): Partial<PreflightFacts> => ({
  stops: [{ kind, subject, text: 'it is wrong. Fix it.' }],
});

const nginx = {
  companion: parseCompanion('services: { web: { agent: systemd:nginx, clone: true, needed-by: VI_1 } }'),
};

describe('a finding of collect', () => {
  it.each<[string, string | undefined, string, Setup, TranslateOptions]>([
    ['file', '/opt/run.sh', 'KP695', trackScript('/opt/run.sh'), {}],
    ['unit', 'nginx', 'KP695', {}, nginx],
    ['watchdog', '/dev/watchdog', 'KP695', {}, { fencing: 'watchdog', quorumDevice: 'qd' }],
    ['KP774', undefined, 'KP774', trackScript('/opt/run.sh'), {}],
  ])('of the kind %s counts only if the plan needs it', (kind, subject, code, setup, options) => {
    expect(judge([stopAt(kind, subject)]).codes).toEqual([]);
    const { codes, verdict } = judge([stopAt(kind, subject)], setup, options);
    expect([codes, verdict.text]).toEqual([[code], 'do not migrate yet: preflight will refuse the nodes']);
  });

  it('does not count for a unit that the cluster starts, an unused address, or an existing cluster', () => {
    expect(judge([stopAt('KP773', 'nginx.service')]).codes).toEqual(['KP773']);
    expect(judge([stopAt('KP773', 'nginx.service')], {}, nginx).codes).toEqual([]);
    expect(judge([stopAt('KP771', '192.0.2.101')]).codes).toEqual(['KP771']);
    expect(judge([stopAt('KP771', '198.51.100.1')]).codes).toEqual([]);
    expect(judge([{ ...stopAt('KP771', '192.0.2.101'), cluster: 'web' }]).codes).toEqual([]);
    expect(judge([stopAt('name', 'lb1'), stopAt('constructor')]).codes).toEqual([]);
  });

  it('counts on a node that joins a migrated cluster only if an update checks it', () => {
    const listCodes = (kind: string, first: Partial<NodeFacts>) =>
      judgeNodes({ facts: [first, buildFacts(2, stopAt(kind, vip))] })
        .verdict.risks.filter(({ kind }) => kind === 'refused-by-preflight')
        .map(({ code }) => code);
    const vip = judge([]).plan.instances[0]?.addresses[0]?.address;
    const migrated = { ...buildFacts(1, {}), preflight: undefined };
    expect(listCodes('vip', buildFacts(1, {}))).toEqual(['KP695']);
    expect(listCodes('vip', migrated)).toEqual([]);
    expect(listCodes('KP772', migrated)).toEqual(['KP772']);
  });

  it('is neither open nor accepted in migrate.sh, whose preflight checks the node again', () => {
    expect(declareRisks(judge([stopAt('KP772'), stopAt('host')]).plan)).toBeNull();
  });

  it('no longer decides the verdict once kp2pcm.yaml accepts it', () => {
    const companion = parseCompanion('accepted: [{ message: KP771, reason: It is reserved. }]');
    const { plan, verdict, diagnostics } = judge([stopAt('KP771', '192.0.2.101')], {}, { companion });
    expect(verdict.level).toBe(judge([]).verdict.level);
    expect(declareRisks(plan)).toMatchObject({ open: '', accepted: 'KP771' });
    expect(diagnostics.filter(({ code }) => code === 'KP771')).toHaveLength(1);
  });
});

describe('the releases of the nodes', () => {
  const withPcs = (version: string) => ({ releases: `pcs ${version}, Pacemaker 3.0.3, Corosync 3.2.0` });

  it.each<[string, TranslateOptions]>([
    ['1.0.0', {}],
    ['0.11.5', { pcs: '0.12' }],
  ])('pcs %s refuses the options %j, and accepts the advised one', (version, options) => {
    const both = [withPcs(version), withPcs(version)];
    const [warning] = judge(both, {}, options).obstacles;
    const pcs = /--pcs (\S+)$/.exec(warning?.help ?? '')?.[1] as NonNullable<TranslateOptions['pcs']>;
    expect([warning?.code, pcs]).toEqual(['KP695', options.pcs ? 'portable' : '0.12']);
    expect(judge(both, {}, { pcs }).codes).toEqual([]);
  });

  it('must be recent enough, and equal unless the cluster exists', () => {
    const different = [withPcs('0.11.5'), withPcs('0.12.0')];
    expect(judge([withPcs('0.10.4')]).codes).toEqual(['KP695']);
    expect(judge(different).codes).toEqual(['KP695']);
    expect(judge(different.map((one) => ({ ...one, cluster: 'web' }))).codes).toEqual([]);
    expect(judge([{ cluster: 'web' }, { cluster: 'mail' }]).codes).toEqual(['KP695']);
  });
});

it.each([
  ['with different addresses', (number: number) => buildFacts(number, {}).addresses ?? [], ['KP695']],
  ['without addresses', () => [], ['KP695']],
  ['with the same address are copies, and', () => buildFacts(1, {}).addresses ?? [], []],
])('facts with one host name %s give these warnings', (_, listAddresses, codes) => {
  const facts = [1, 2].map((number) => ({
    ...buildFacts(number, stopAt('host')),
    name: 'files',
    addresses: listAddresses(number),
  }));
  expect(judgeNodes({ facts }).obstacles.map(({ code }) => code)).toEqual(codes);
});
