import { expect, it } from 'vitest';
import { findNodesMissingNotifyScripts } from '../../../src/emit/report/notify.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';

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

it('the report lists the missing notify scripts for each node separately if the nodes differ', () => {
  expect(listMissingNotifyScripts('master fault', 'master backup stop', 'master backup fault stop')).toEqual([
    'VI_1 on lb1: notify_backup and notify_stop',
    'VI_1 on lb2: notify_fault',
  ]);
});

it('the report lists the missing notify scripts once if all nodes lack the same ones', () => {
  expect(listMissingNotifyScripts('master stop', 'master stop')).toEqual([
    'VI_1: notify_backup and notify_fault',
  ]);
});

it('the report names a node that has only notify_master if another node has all notify scripts', () => {
  expect(listMissingNotifyScripts('master backup fault stop', 'master')).toEqual([
    'VI_1 on lb2: notify_backup, notify_fault and notify_stop',
  ]);
});

it.each(['master', 'fault', 'master backup fault stop'])(
  'the report lists no missing notify scripts if every node has scripts for exactly these events: %s',
  (states) => {
    expect(listMissingNotifyScripts(states, states)).toEqual([]);
  },
);
