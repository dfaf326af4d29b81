import { expect, it } from 'vitest';
import { buildScriptHeaderTemplateData } from '../../src/emit/script-page.ts';
import { translateAlone, translateNodes } from '../memory-tree.ts';
import { vrrpInstance, vrrpPair } from '../vrrp-instance.ts';

/** Returns the decisions that the header comment of migrate.sh asks the administrator to make. */
function decisionsOf({ plan }: ReturnType<typeof translateNodes>): string[] {
  if (!plan) throw new Error('no plan');
  return buildScriptHeaderTemplateData(plan, 'portable').decisions.map((lines) => lines.join(' '));
}

it('the first page begins with a group that migrate.sh cannot leave where it is', () => {
  const scripts = 'notify_master /usr/local/bin/attach\nnotify_backup /usr/local/bin/detach';
  const translation = translateNodes(vrrpPair({ lines: scripts, addresses: [] }));
  expect(decisionsOf(translation)[0]).toContain('Choose a quiet time for VI_1');
});

it('the first page begins with a node that would balance nothing, as its file is not given', () => {
  const server =
    'virtual_server 192.0.2.10 80 {\nlb_algo rr\nlb_kind DR\nprotocol TCP\nreal_server 192.0.2.21 80 {\nTCP_CHECK {\n}\n}\n}\n';
  const translation = translateAlone(vrrpInstance({ addresses: ['192.0.2.10/24'] }) + server);
  expect(decisionsOf(translation)[0]).toContain('virtual servers of node2');
});
