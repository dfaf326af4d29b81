import { expect, it } from 'vitest';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { checkBlock, trackCheck, translateScriptPair } from './script-pair.ts';

const restart = 'pidof nginx || systemctl start nginx';

function planCheck(script: string, weight = 0, lines: readonly string[] = []): Plan {
  const blocks = checkBlock.replace('}', `interval 2\nweight ${weight}\n}`);
  const files = { 'main.sh': `#!/bin/sh\n${script}\n` };
  return translateScriptPair({ lines: [trackCheck, ...lines], blocks, files, manageServices: true }).plan;
}

it.each([
  ['pidof nginx', 2, [], '15s'],
  [restart, 0, [], '15s'],
  [restart, -51, [], '15s'],
  [`${restart} || systemctl stop keepalived`, 2, [], '15s'],
  // With these weights, the VIPs stay with the failed service.
  [restart, -50, [], '2s'],
  [restart, -51, ['nopreempt'], '2s'],
])(
  'the unit of `%s`, with the weight %i and the lines %j, is monitored every %s',
  (script, weight, lines, interval) => {
    const { operations = [] } =
      getResourceLookupTables(planCheck(script, weight, lines)).primitive('nginx') ?? {};
    expect(operations.find(({ name }) => name === 'monitor')?.options['interval']).toBe(interval);
  },
);

it.each([
  ['pidof nginx', false],
  [restart, true],
])('systemd restarts the crashed unit of `%s`: %s', (script, isRestarted) => {
  const dropIn = planCheck(script).files.find(({ path }) => path.includes('nginx.service.d/'));
  expect(dropIn?.content.includes('RestartForceExitStatus=')).toBe(isRestarted);
});

it.each([
  ['systemd:nginx', 'none', ['5s', '400%']],
  ['ocf:heartbeat:nginx', 'none', []],
  ['systemd:nginx', '{ devices: { hv: { kind: xvm, nodes: [n1, n2] } } }', []],
])(
  'a plan with %s and the fencing %s sets cluster-delay and load-threshold to %j',
  (agent, fencing, values) => {
    const yaml = `fencing: ${fencing}\nservices: { web: { agent: "${agent}", clone: true } }`;
    const { plan } = translateScriptPair({ lines: [], files: {}, yaml });
    const properties = plan.properties.filter(({ name }) =>
      ['cluster-delay', 'load-threshold'].includes(name),
    );
    expect(properties.map(({ value }) => value)).toEqual(values);
  },
);
