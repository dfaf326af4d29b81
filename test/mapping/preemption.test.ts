import { describe, expect, it } from 'vitest';
import { renderReportAndRunbook } from '../../src/emit/report/report.ts';
import { listDiagnosticCodes, translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

describe('nopreempt', () => {
  it.each([
    [150, 100, /Pacemaker moves the group back/],
    [100, 150, /Pacemaker does not move them back either/],
  ])(
    'on one member of a sync group gets a warning that names the instances (priority %i without it, %i with it)',
    (other, nopreemptPriority, example) => {
      const buildSyncGroupConfig = (priorityReduction: number) =>
        'vrrp_sync_group G1 {\ngroup {\nVI_1\nVI_2\n}\n}\n' +
        renderVrrpInstance({ id: 1, priority: nopreemptPriority - priorityReduction, lines: 'nopreempt' }) +
        renderVrrpInstance({ id: 2, priority: other - priorityReduction });
      const { diagnostics, plan } = translateNodes({
        n1: buildSyncGroupConfig(0),
        n2: buildSyncGroupConfig(20),
      });
      const found = diagnostics.find(({ code }) => code === 'KP304');
      expect(found?.summary).toBe('in G1, VI_1 has nopreempt and VI_2 does not');
      expect(found?.detail).toMatch(example);
      const reason = plan?.fates.find(({ path }) => path === 'vrrp_instance VI_1/nopreempt')?.reason;
      expect(reason).toMatch(example);
      expect(`${found?.detail}${reason}`).not.toContain('node without nopreempt');
    },
  );

  // The cases with equal priorities follow an experiment with two Keepalived 2.2.7 daemons at priority 100. The node
  // that came back stayed BACKUP, whether its IP address was the lower or the higher one.
  it.each([
    [
      'state MASTER\nnopreempt',
      100,
      100,
      false,
      'fails over between nodes of equal priority, and prefers none of them',
    ],
    ['state MASTER\nnopreempt', 90, 100, false, 'fails back when n2 recovers'],
    ['state MASTER\nnopreempt', 150, 100, true, 'fails back when n1 recovers'],
    ['nopreempt', 100, 100, false, 'does not fail back after a failover'],
    ['nopreempt', 150, 100, false, 'does not fail back after a failover'],
  ])(
    'in %j with priority %i against %i gets a warning: %s',
    (lines, firstPriority, other, expectsWarning, failbackText) => {
      const translation = translateNodes({
        n1: renderVrrpInstance({ priority: firstPriority, lines }),
        n2: renderVrrpInstance({ priority: other }),
      });
      const codes = listDiagnosticCodes(translation).filter((code) => code === 'KP109' || code === 'KP304');
      expect(codes.length > 0).toBe(expectsWarning);
      expect(translation.plan && renderReportAndRunbook(translation.plan).report.text).toContain(
        `. It ${failbackText}.`,
      );
    },
  );
});
