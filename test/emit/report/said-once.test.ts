import { expect, test } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { renderPage } from '../script-text/page-of-plan.ts';
import { renderReportText, renderRunbookText } from './sample-reports.ts';

const { plan: unprotected } = planNodes(renderVrrpPair());
const { plan: withDevice } = planNodes(renderVrrpPair(), { quorumDevice: 'qnetd' });

test.each(['A node that starts alone', 'If no side has a working VIP', 'by name.'])(
  'with a quorum device, only the runbook has the detail "%s"',
  (detail) => {
    expect(renderRunbookText(withDevice)).toContain(detail);
    expect(renderReportText(withDevice)).not.toContain(detail);
  },
);

test('the report says once that both nodes held the VIPs with Keepalived', () => {
  expect(renderReportText(withDevice).match(/With Keepalived, both/g)).toHaveLength(1);
});

test('events with equal figures share a row', () => {
  expect(renderReportText(withDevice)).toContain(
    '| The active node loses its link<br> The active node dies |',
  );
});

test('the first page promises one active side only if quorum decides', () => {
  const readPage = (plan: typeof withDevice) => renderPage(plan).replaceAll(/\n# +/g, ' ');
  expect(readPage(withDevice)).toContain('only the side with quorum keeps the VIPs');
  expect(readPage(unprotected)).toContain('activates all VIPs (split brain)');
});
