import { expect, it } from 'vitest';
import { askForUnits } from '../../src/collect/named-units.ts';
import { describeDelaysByUnits } from '../../src/emit/report/unit-delays.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import { buildScriptPair, checkBlock, trackCheck } from './script-pair.ts';

it.each([
  ['always', '5s', '10s', '5', true],
  ['on-failure', '1min 30s', '5min', '5', true],
  ['always', '100ms', '0', '5', true],
  ['always', '100ms', '10s', '0', true],
  ['always', '100ms', '10s', '5', undefined],
  ['always', '5s', 'infinity', '5', undefined],
  ['on-abort', '5s', '10s', '5', undefined],
  ['no', '5s', '0', '5', undefined],
])(
  'for Restart=%s after %s, and a limit for %s of %s starts, collect records %s',
  async (restart, pause, interval, burst, recorded) => {
    const line = `unit web running;Restart=${restart};RestartUSec=${pause};StartLimitIntervalUSec=${interval};StartLimitBurst=${burst};`;
    const [unit] = await askForUnits([{ unit: 'web' }], async () => [line]);
    expect(unit.restartsWithoutEnd).toBe(recorded);
  },
);

function translatePair(check: string, first?: boolean, second?: boolean) {
  const describeNode = (name: string, restartsWithoutEnd?: boolean) => ({
    'main.sh': `#!/bin/sh\n${check}\n`,
    '/kp2pcm-facts.json': JSON.stringify({
      ...{ format: 'kp2pcm-facts/1', name, keepalived: { configuration: '/etc/keepalived/keepalived.conf' } },
      ...{ addresses: [], servers: [], programs: [], missing: [] },
      units: [{ name: 'nginx', unit: 'nginx', restartsWithoutEnd }],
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

it.each(['pidof nginx', 'pidof nginx || systemctl start nginx'])(
  'the unit of `%s` stays with systemd if one node restarts it without end',
  (check) => {
    const { plan, diagnostics } = translatePair(check, undefined, true);
    expect(getResourceLookupTables(plan).services).toEqual([]);
    expect(JSON.stringify(plan.resources)).toContain('main.sh');
    expect(JSON.stringify(diagnostics)).toContain('systemd restarts nginx without end');
  },
);

it('any other unit becomes a clone, and the report has its delays', () => {
  expect(describeDelaysByUnits(translatePair('pidof nginx').plan)).toMatchObject({
    action: '100 s',
    units: 'nginx',
    crashLoop: '25 s',
  });
});
