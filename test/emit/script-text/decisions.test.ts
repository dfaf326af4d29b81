import { expect, it } from 'vitest';
import { collectValuesForScriptHeader } from '../../../src/emit/scripts/page.ts';
import { translateNodes, translateSingleFile } from '../../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';

function readSummary({ plan }: ReturnType<typeof translateNodes>): string {
  if (!plan) throw new Error('no plan');
  return collectValuesForScriptHeader(plan, 'portable').summary.migration.join(' ');
}

it('the first decision in the header of migrate.sh is to choose a quiet time, if an instance has notify scripts but no VIP', () => {
  const scripts = 'notify_master /usr/local/bin/attach\nnotify_backup /usr/local/bin/detach';
  const translation = translateNodes(renderVrrpPair({ lines: scripts, addresses: [] }));
  expect(readSummary(translation)).toContain('Do first  Choose a quiet time for VI_1');
});

it('the header of migrate.sh asks for no decision about the virtual servers of a peer, which gets the same checker', () => {
  const server =
    'virtual_server 192.0.2.10 80 {\nlb_algo rr\nlb_kind DR\nprotocol TCP\nreal_server 192.0.2.21 80 {\nTCP_CHECK {\n}\n}\n}\n';
  const translation = translateSingleFile(renderVrrpInstance({ addresses: ['192.0.2.10/24'] }) + server);
  expect(translation.plan?.balancers?.map(({ node }) => node)).toContain('node2');
  expect(readSummary(translation)).not.toContain('virtual servers');
});
