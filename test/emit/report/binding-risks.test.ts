import { describe, expect, it } from 'vitest';
import { writeScriptCommand } from '../../../src/cli/rehearse/generated-scripts.ts';
import { explainPrintedScript } from '../../../src/cli/translate/script-instructions.ts';
import {
  formatVerdictAndNextStep,
  listCodesThatStopMigration,
} from '../../../src/emit/report/gain-and-cost/verdict.ts';
import { nodeRiskFindings } from '../../../src/keepalived/node-risk-findings.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { planNodes } from '../../memory-tree.ts';
import { type InstanceOptions, renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';

type Texts = Readonly<Record<string, string>>;

const listStops = (texts: Texts, yaml?: string, options: TranslateOptions = {}): string[] =>
  listCodesThatStopMigration(
    planNodes(texts, { ...options, ...(yaml && { companion: parseCompanion(yaml) }) }).plan,
  );

const trackCheck = (command: string, weight = 0, ...lines: string[]): InstanceOptions => ({
  before: `vrrp_script chk {\nscript "${command}"\nweight ${weight}\n}\n`,
  lines: ['track_script {\nchk\n}', ...lines],
});

describe('nopreempt on only one node', () => {
  const renderPair = (weight: number, node = 'lb1'): Texts => ({
    ...renderVrrpPair(trackCheck('/bin/true', weight)),
    [node]: renderVrrpInstance({
      priority: node === 'lb1' ? 150 : 100,
      ...trackCheck('/bin/true', weight, 'nopreempt'),
    }),
  });

  it.each([-60, 60])('stops the migration if the weight %i causes a failover today', (weight) => {
    expect(listStops(renderPair(weight))).toEqual(['KP304']);
  });

  it('stops nothing without a weight, with one that is too small, or on the lower node', () => {
    expect(
      [renderPair(0), renderPair(-20), renderPair(-60, 'lb2')].flatMap((pair) => listStops(pair)),
    ).toEqual([]);
  });

  it('is accepted in a rehearsal', () => {
    expect(writeScriptCommand('migrate.sh', planNodes(renderPair(-60)).plan)).toContain(
      ' --accept-risk KP304 ',
    );
  });

  it('is announced at once, with both ways to accept it', () => {
    const { plan } = planNodes(renderPair(-60));
    for (const text of [formatVerdictAndNextStep(plan, 'MIGRATION.md'), explainPrintedScript('', plan)])
      expect(text).toMatch(/^migrate\.sh stops until .*KP304.* kp2pcm\.yaml .*--accept-risk\.$/m);
  });
});

describe('the links of Corosync', () => {
  const listLinks = (...networks: string[]): string =>
    `nodes:\n${[1, 2].map((at) => `  lb${at}: { addresses: [${networks.map((network) => `${network}.1${at}`)}] }\n`).join('')}`;

  it('do not stop the migration if one of them is on the network of VRRP', () => {
    expect(listStops(renderVrrpPair(), listLinks('192.0.2'))).toEqual([]);
    expect(listStops(renderVrrpPair(), listLinks('192.0.2', '198.51.100'))).toEqual([]);
  });

  it('stop it if the only link is elsewhere, unless the cluster is protected from a split brain', () => {
    expect(listStops(renderVrrpPair(), listLinks('198.51.100'))).toEqual(['KP224']);
    expect(listStops(renderVrrpPair(), listLinks('198.51.100'), { quorumDevice: 'qd' })).toEqual([]);
  });
});

it('a unicast peer outside the cluster stops the migration', () => {
  const renderNode = (at: number, priority: number): string =>
    renderVrrpInstance({
      priority,
      lines: `unicast_src_ip 192.0.2.1${at}\nunicast_peer {\n192.0.2.1${3 - at}\n192.0.2.13\n}`,
    });
  expect(listStops({ lb1: renderNode(1, 150), lb2: renderNode(2, 100) })).toEqual(['KP210']);
});

it('a value from the environment of Keepalived stops the migration', () => {
  const pair = renderVrrpPair({ addresses: ['192.0.2.1/24', '${_ENV MORE}'] });
  expect(listStops(pair, undefined, { keepalived: '2.4.3' })).toEqual(['KP037']);
});

it('two unrelated pairs in one cluster stop the migration', () => {
  const { lb1: web1, lb2: web2 } = renderVrrpPair({ id: 2 });
  expect(listStops({ ...renderVrrpPair(), web1, web2 })).toEqual(['KP470']);
});

it('a VIP that the cluster does not run stops the migration', () => {
  const renderNode = (priority: number, second: string): string =>
    renderVrrpInstance({ priority }) +
    renderVrrpInstance({ id: 2, priority, addresses: [`192.0.2.1/24 dev ${second}`] });
  expect(listStops({ lb1: renderNode(150, 'eth1'), lb2: renderNode(100, 'eth0') })).toEqual(['KP312']);
});

it('migrate.sh takes the code of each risk that only preflight finds', () => {
  const codes = /^risks_of_nodes='(.*)'/m.exec(getScriptPart('risks'))?.[1]?.split(' ');
  expect(codes).toEqual([
    'KP382',
    'KP730',
    'KP731',
    ...Object.values(nodeRiskFindings).map(({ code }) => code),
  ]);
});
