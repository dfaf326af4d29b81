import { expect, it } from 'vitest';
import { askForUnits } from '../../src/collect/named-units.ts';
import { comparePlans } from '../../src/diff/compare-plans.ts';
import { summarizeChanges } from '../../src/diff/summary.ts';
import { describeDelaysByUnits } from '../../src/emit/report/unit-delays.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import { buildScriptPair, checkBlock, trackCheck } from './script-pair.ts';

it.each([
  ['always', '5s', '10s', '5', 'always'],
  ['on-failure', '1min 30s', '5min', '5', 'on-failure'],
  ['always', '100ms', '0', '5', 'always'],
  ['always', '100ms', '10s', '0', 'always'],
  ['always', '100ms', '10s', '5', undefined],
  ['always', '5s', 'infinity', '5', undefined],
  ['on-abort', '5s', '10s', '5', undefined],
  ['no', '5s', '0', '5', undefined],
])(
  'for Restart=%s after %s, and a limit for %s of %s starts, collect records %s',
  async (restart, pause, interval, burst, recorded) => {
    const line = `unit web running;Restart=${restart};RestartUSec=${pause};StartLimitIntervalUSec=${interval};StartLimitBurst=${burst};`;
    const [unit] = await askForUnits([{ unit: 'web' }], async () => [line]);
    expect(unit.endlessRestart).toBe(recorded);
  },
);

function translatePair(check: string, first?: string, second?: string) {
  const describeNode = (name: string, endlessRestart?: string) => ({
    'main.sh': `#!/bin/sh\n${check}\n`,
    '/kp2pcm-facts.json': JSON.stringify({
      ...{ format: 'kp2pcm-facts/1', name, keepalived: { configuration: '/etc/keepalived/keepalived.conf' } },
      ...{ addresses: [], servers: [], programs: [], missing: [] },
      units: [{ name: 'nginx', unit: 'nginx', endlessRestart }],
    }),
  });
  return translate(
    buildScriptPair({
      ...{ lines: [trackCheck], blocks: checkBlock, manageServices: true },
      files: describeNode('n1', first),
      filesOfSecondNode: describeNode('n2', second),
    }),
  );
}

const readMonitor = (plan) => getResourceLookupTables(plan).primitive('nginx').operations[0].options;

it('a clone that systemd restarts without end has no monitor, and keeps its Restart= in every output', () => {
  const { plan } = translatePair('pidof nginx', 'always', 'always');
  expect(readMonitor(plan).enabled).toBe('false');
  expect(plan.files.find(({ path }) => path.includes('nginx.service.d')).content).toMatch(
    /^Restart=always$/m,
  );
  expect(describeDelaysByUnits(plan).monitored).toBe('');
});

it('diff says that a service loses its monitor', () => {
  const [before, after] = [
    translatePair('pidof nginx').plan,
    translatePair('pidof nginx', 'always', 'always').plan,
  ];
  expect(summarizeChanges(before, after, comparePlans(before, after))[0]).toMatch(/^nginx loses its monitor/);
});

it.each([
  ['the facts do not say that', 'pidof nginx', undefined, undefined],
  ['one node differs', 'pidof nginx', 'always', undefined],
  ['the check has started the service', 'pidof nginx || systemctl start nginx', 'always', 'always'],
])('the monitor stays, and the report has its delay, if %s', (_, check, first, second) => {
  const { plan } = translatePair(check, first, second);
  expect(readMonitor(plan).enabled).toBeUndefined();
  expect(describeDelaysByUnits(plan)).toMatchObject({
    action: '100 s',
    monitored: 'nginx',
    crashLoop: '80 s',
  });
});

it('facts with another value than those of Restart= are refused', () => {
  const { diagnostics } = translatePair('pidof nginx', 'always\nUser=root', 'always');
  expect(JSON.stringify(diagnostics)).toContain('units[0].endlessRestart is missing or not valid');
});
