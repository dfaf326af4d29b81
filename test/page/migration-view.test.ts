import { expect, it } from 'vitest';
import { simulate } from '../../src/index.ts';
import { example } from '../../src/page/example.ts';
import { buildMigrationAndRollbackTimelines, type Timeline } from '../../src/page/migration-view.tsx';
import { translateFiles } from '../../src/page/translated.ts';

/**
 * Returns one row per phase of a migration timeline: the name of the phase, then the labels of the bars shown in it.
 */
function listBarLabelsByPhase({ phases: moments, rows: lanes }: Timeline) {
  return moments.map((moment, index) => [
    moment,
    ...lanes
      .map((lane) => lane.flatMap((bar) => Array(bar.phaseCount).fill(bar.text))[index])
      .filter((text) => text !== ''),
  ]);
}

it('the timelines show who holds the VIPs and what runs in each phase of the migration and the rollback', () => {
  const { subject } = translateFiles(example, {});
  const [start] = subject ? simulate(subject, []) : [];
  if (!subject || !start) throw new Error('the example has no cluster');
  const addresses = 'lb1: 192.0.2.10 and 10.20.0.10';
  expect(buildMigrationAndRollbackTimelines(subject.plan, start).map(listBarLabelsByPhase)).toEqual([
    [
      ['Before', addresses, 'Keepalived on lb1 and lb2'],
      ['Prepared', addresses, 'Keepalived on lb1 and lb2', 'Pacemaker in maintenance mode'],
      ['Cutover', addresses, 'no failover for about 0.1 s', 'Pacemaker in maintenance mode'],
      ['After', addresses, 'Pacemaker'],
    ],
    [
      ['Migrated', addresses, 'Pacemaker'],
      ['Paused', addresses, 'Pacemaker in maintenance mode', 'no failover'],
      ['Handover', addresses, 'Pacemaker in maintenance mode', 'Keepalived on lb1', 'no failover'],
      ['Rolled back', addresses, 'Keepalived on lb1', 'Keepalived on lb2'],
    ],
  ]);
});
