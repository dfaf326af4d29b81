import { expect, it } from 'vitest';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';
import { renderReportText } from './sample-reports.ts';

interface Cluster {
  /** The further lines of the instance on eth0, and of the instance on eth1. */
  readonly lines?: readonly [string, string];
  readonly blocks?: string;
  readonly nodeCount?: number;
  readonly options?: TranslateOptions;
}

function renderReportOfTwoNetworks({
  lines = ['', ''],
  blocks = '',
  nodeCount = 2,
  options,
}: Cluster): string {
  const renderNode = (priority: number): string =>
    lines
      .map((own, at) =>
        renderVrrpInstance({
          id: at + 1,
          interface: `eth${at}`,
          priority,
          lines: own,
          addresses: [`10.0.${at}.100/24`],
        }),
      )
      .join('');
  const files = Array.from({ length: nodeCount }, (_, at) => [`lb${at + 1}`, blocks + renderNode(150 - at)]);
  return renderReportText(planNodes(Object.fromEntries(files), options).plan);
}

function linkCorosyncOn(...subnets: readonly number[]): TranslateOptions {
  const describeNode = (host: number) =>
    `lb${host}: {addresses: [${subnets.map((at) => `10.0.${at}.${host}`)}]}`;
  return { companion: parseCompanion(`nodes: {${describeNode(1)}, ${describeNode(2)}}`) };
}

const trackEth0 = (weight = ''): readonly [string, string] => ['', `track_interface {\neth0 ${weight}\n}`];

it.each<[string, Cluster]>([
  ['each group needs only its own link', {}],
  ['Corosync may be on a link that one group does not track', { lines: trackEth0() }],
  ['Corosync’s link only changes a score', { lines: trackEth0('weight -10'), options: linkCorosyncOn(0) }],
  ['three nodes ignore quorum', { nodeCount: 3, options: { quorum: 'ignore' } }],
])('the verdict and the downtime name the lasting split brain after a lost link if %s', (_name, cluster) => {
  const report = renderReportOfTwoNetworks(cluster);
  expect(report).toContain('**Do not migrate yet: a lost link can cause a split brain.**');
  expect(report).toMatch(
    /If a group needs that link and it fails, .* 3 s.* on two nodes until the link is back/,
  );
});

it.each<[string, Cluster]>([
  ['a sync group needs both links', { blocks: 'vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n' }],
  ['each group tracks Corosync’s link', { lines: trackEth0(), options: linkCorosyncOn(0) }],
  ['Corosync has both links', { options: linkCorosyncOn(0, 1) }],
  ['there is a quorum device', { options: { quorumDevice: 'qnetd' } }],
  ['there are three nodes', { nodeCount: 3 }],
])('the report names no lasting split brain after a lost link if %s', (_name, cluster) => {
  expect(renderReportOfTwoNetworks(cluster)).not.toMatch(/lost link can cause|until the link is back/);
});
