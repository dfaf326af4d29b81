import { describe, expect, it } from 'vitest';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import { planNodes } from '../memory-tree.ts';
import { type InstanceOptions, renderVrrpInstance } from '../vrrp-instance.ts';

function translateWithGlobalDefs(globals: string, ...instances: InstanceOptions[]) {
  const buildNodeConfig = (priority: number) =>
    `global_defs {\n${globals}\n}\n${instances.map((one) => renderVrrpInstance({ ...one, priority })).join('')}`;
  return planNodes({ lb1: buildNodeConfig(150), lb2: buildNodeConfig(100) }, { agents: 'standard' });
}
const instanceWithoutVips = { id: 2, addresses: [] };

describe.each(['notify_fifo', 'vrrp_notify_fifo'])(
  '%s receives the state changes of an instance without VIPs',
  (keyword) => {
    it.each([
      ['if it is the only instance', [instanceWithoutVips]],
      ['if there is also an instance with VIPs', [{ id: 1 }, instanceWithoutVips]],
    ])('%s', (_, instances) => {
      const { plan, diagnostics } = translateWithGlobalDefs(`${keyword} /run/states`, ...instances);
      const writer = getResourceLookupTables(plan).notifiers.find(({ group }) => group === 'VI_2');
      expect(writer?.agent.attributes['fifo']).toBe('/run/states');
      expect(diagnostics.map(({ code }) => code)).not.toContain('KP115');
    });
  },
);

it.each([
  ['enable_traps', 'SNMP traps'],
  ['enable_dbus', 'D-Bus signals'],
  ['smtp_alert true', 'mail'],
])('with %s, the message about an instance without VIPs names the state changes sent by %s', (line, lost) => {
  const { diagnostics } = translateWithGlobalDefs(line, { id: 1 }, instanceWithoutVips);
  expect(diagnostics.find(({ code }) => code === 'KP115')?.detail).toContain(
    `state changes of the instance by ${lost}.`,
  );
});

it('an instance whose VIP belongs to another group is reported as no longer written to the FIFO', () => {
  const { diagnostics } = translateWithGlobalDefs(
    'notify_fifo /run/states',
    { id: 1 },
    { id: 2, addresses: ['192.0.2.1/24'] },
  );
  expect(diagnostics.map(({ summary }) => summary)).toContain(
    'the state changes of VI_2 are no longer written to the FIFO',
  );
});

it('the plan starts a reader only for a FIFO with a script, and has a manual step for the other FIFO', () => {
  const { plan } = translateWithGlobalDefs(
    'notify_fifo /run/all\nnotify_fifo_script /opt/reader\nvrrp_notify_fifo /run/vrrp',
    { id: 1 },
  );
  const fifos = getResourceLookupTables(plan).primitives.filter(({ agent }) => agent === 'ocf:kp2pcm:fifo');
  expect(fifos.map(({ origin }) => origin.why)).toEqual([
    'creates the FIFO /run/all and starts its reader',
    'creates the FIFO /run/vrrp',
  ]);
  const outcome = plan.fates.find(({ path }) => path === 'global_defs/vrrp_notify_fifo');
  expect(outcome?.reason).toContain('the cluster starts none');
  expect(plan.manualSteps.map(({ title }) => title).filter((title) => title.includes('reader'))).toEqual([
    'Keep the reader of /run/vrrp running',
  ]);
});

it('vrrp_notify_fifo_script without vrrp_notify_fifo has the outcome not-needed', () => {
  const { plan } = translateWithGlobalDefs('notify_fifo /run/all\nvrrp_notify_fifo_script /opt/reader', {
    id: 1,
  });
  expect(plan.fates.find(({ path }) => path.endsWith('_script'))?.fate).toBe('not-needed');
});
