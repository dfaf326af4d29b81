import { expect, test } from 'vitest';
import { listDiagnosticCodes, planNodes } from '../memory-tree.ts';
import { type InstanceOptions, renderVrrpInstance } from '../vrrp-instance.ts';

const renderSyncGroup = (names: string, lines = '') =>
  `vrrp_sync_group G {\ngroup {\n${names.replaceAll(' ', '\n')}\n}\n${lines}}\n`;
const renderInstances = (options: InstanceOptions) =>
  [1, 2].map((id) => renderVrrpInstance({ ...options, id, interface: `eth${id}` })).join('');

test.each([
  ['lb1', 'lb2'],
  ['lb2', 'lb1'],
])('a sync group that only %s has is reported, and its outcome is approximate', (grouped, other) => {
  const texts = { lb1: renderInstances({ priority: 150 }), lb2: renderInstances({ priority: 100 }) };
  const { diagnostics, plan } = planNodes({
    ...texts,
    [grouped]: renderSyncGroup('VI_1 VI_2') + texts[grouped as 'lb1'],
  });
  expect(diagnostics.filter(({ code }) => code === 'KP211')).toMatchObject([
    { summary: `vrrp_sync_group G of ${grouped} is missing on ${other}` },
  ]);
  expect(plan.fates.find(({ path }) => path.startsWith('vrrp_sync_group'))?.fate).toBe('approximate');
});

test('a sync group with a single instance is not reported if only one node has it', () => {
  const translation = planNodes({
    lb1: renderSyncGroup('VI_1') + renderInstances({ priority: 150 }),
    lb2: renderInstances({ priority: 100 }),
  });
  expect(listDiagnosticCodes(translation)).not.toContain('KP211');
});

test.each([
  [200, false],
  [55, true],
])(
  'with priorities %i and 50 in a sync group, the warning that two nodes can both drop to priority 1 (KP313) is given: %s',
  (priority, warns) => {
    const before = `vrrp_script c {\nscript /usr/bin/c\nweight -60\n}\n${renderSyncGroup('VI_1 VI_2', 'sync_group_tracking_weight\n')}`;
    const lines = 'track_script {\nc\n}';
    const translation = planNodes({
      lb1: before + renderInstances({ priority, lines }),
      lb2: before + renderInstances({ priority: 50, lines }),
    });
    expect(listDiagnosticCodes(translation).includes('KP313')).toBe(warns);
  },
);

test.each(['eth9', 'names0'])(
  'an instance on %s that matches two other instances equally well is merged with neither',
  (link) => {
    const render = (name: string, host: number, on = link) =>
      renderVrrpInstance({ name, interface: on, addresses: [`192.0.2.${host}/24`] });
    const { plan } = planNodes({
      lb1: render('A', 1, 'eth0') + render('B', 2, 'eth1'),
      lb2: render('A', 1),
      lb3: render('B', 2),
      lb4: render('C', 3),
    });
    expect(plan.instances.map(({ group }) => group)).toEqual(['A', 'B', 'C']);
  },
);
