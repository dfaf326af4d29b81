import { expect, it } from 'vitest';
import { findNodesMissingNotifyScripts } from '../../src/emit/report/notify.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

/**
 * Returns the report's advice about missing notify scripts. Each argument lists the notify scripts that one node has,
 * for example `'master backup'`.
 */
function listMissingNotifyScripts(...nodes: readonly string[]): string[] {
  const texts = nodes.map((states, index) => {
    const lines = states.split(' ').map((state) => `notify_${state} /opt/volume-${state}`);
    return [`lb${index + 1}`, renderVrrpInstance({ priority: 150 - index, lines })];
  });
  return findNodesMissingNotifyScripts(planNodes(Object.fromEntries(texts)).plan).map(
    ({ of, lacks }) => `${of}: ${lacks}`,
  );
}

it('each node is told which of its own scripts are missing', () => {
  expect(listMissingNotifyScripts('master fault', 'master backup stop', 'master backup fault stop')).toEqual([
    'VI_1 on lb1: notify_backup and notify_stop',
    'VI_1 on lb2: notify_fault',
  ]);
});

it('nodes that lack the same scripts share one piece of advice', () => {
  expect(listMissingNotifyScripts('master stop', 'master stop')).toEqual([
    'VI_1: notify_backup and notify_fault',
  ]);
});

it('a node that undoes nothing is named if another node undoes notify_master', () => {
  expect(listMissingNotifyScripts('master backup fault stop', 'master')).toEqual([
    'VI_1 on lb2: notify_backup, notify_fault and notify_stop',
  ]);
});

it.each(['master', 'fault', 'master backup fault stop'])(
  'there is no advice if all nodes have %s',
  (states) => {
    expect(listMissingNotifyScripts(states, states)).toEqual([]);
  },
);
