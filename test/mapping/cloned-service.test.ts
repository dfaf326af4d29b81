import { describe, expect, it } from 'vitest';
import { listStepsAfterMerge } from '../../src/diff/after-merge.ts';
import { comparePlans } from '../../src/diff/compare-plans.ts';
import { listInterruptions } from '../../src/diff/interruptions.ts';
import { summarizeChanges } from '../../src/diff/summary.ts';
import { upgradeStoredPlan } from '../../src/earlier-releases/stored-plans.ts';
import { buildOrderedPcsCommands } from '../../src/emit/commands/commands.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import { listServicesThatDelayMoves } from '../../src/plan/downtime-by-event.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { isPartOfServiceReadiness } from '../../src/plan/ready-service.ts';
import { deriveStandInUnits } from '../../src/rehearsal/services.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { buildScriptPair, checkBlock, trackCheck, translateScriptPair } from './script-pair.ts';

const pair = renderVrrpPair({
  before: 'vrrp_script chk {\nscript "pidof nginx"\n}\n',
  lines: 'track_script {\nchk\n}',
});

const readStopTimeout = (plan: Plan | undefined, id: string): string | undefined =>
  plan &&
  getResourceLookupTables(plan)
    .primitive(id)
    ?.operations.find(({ name }) => name === 'stop')?.options['timeout'];

it('a plan without options gets no resource, constraint or file for a service', () => {
  const { resources, constraints, colocations, orders, files } = planNodes(pair).plan;
  expect([...resources, ...constraints, ...colocations, ...orders].filter(isPartOfServiceReadiness)).toEqual(
    [],
  );
  expect(files.filter(({ path }) => path.includes('nginx'))).toEqual([]);
});

it.each([
  [undefined, '100s'],
  [5000, '100s'],
  [900_000, '910s'],
])('a cloned unit whose TimeoutStopSec is %s ms gets %s to stop', (stopTimeoutMs, timeout) => {
  const facts = {
    ...{ format: 'kp2pcm-facts/1', keepalived: { configuration: '/etc/keepalived/keepalived.conf' } },
    ...{ addresses: [], servers: [], programs: [], missing: [] },
  };
  const describeNode = (name: string, unit: object) => ({
    'main.sh': '#!/bin/sh\npidof nginx\n',
    '/kp2pcm-facts.json': JSON.stringify({
      ...facts,
      name,
      units: [{ name: 'nginx', unit: 'nginx', ...unit }],
    }),
  });
  const input = buildScriptPair({
    ...{ lines: [trackCheck], blocks: checkBlock, manageServices: true },
    files: describeNode('n1', {}),
    filesOfSecondNode: describeNode('n2', { stopTimeoutMs }),
  });
  expect(readStopTimeout(translate(input).plan, 'nginx')).toBe(timeout);
});

it('--manage-services adds two pcs commands, and changes only failure-timeout and two properties in the others', () => {
  const weighted = renderVrrpPair({
    before: 'vrrp_script chk {\nscript "pidof nginx"\nrise 5\nweight -60\n}\n',
    lines: 'track_script {\nchk\n}',
  });
  const [kept = [], managed = []] = [false, true].map((manageServices) =>
    buildOrderedPcsCommands(planNodes(weighted, { manageServices, quorumDevice: 'q' }).plan).map(
      ({ words }) => words.join(' ').replace(/failure-timeout=\S+| cluster-delay=5s load-threshold=400%/, ''),
    ),
  );
  expect(managed).toEqual(expect.arrayContaining(kept));
  expect(managed.filter((command) => !kept.includes(command))).toEqual([
    expect.stringMatching(/resource create nginx systemd:nginx .* clone$/),
    expect.stringContaining('order start VI_1 then stop nginx-clone'),
  ]);
});

it.each([
  ['pidof nginx || systemctl restart nginx', '3', -60],
  ['pidof nginx || systemctl stop keepalived', '1', '-INFINITY'],
  ['pidof nginx || systemctl stop keepalived\ncurl -f http://127.0.0.1/', '1', '-INFINITY'],
])('the script %j gets a test of its unit with fall %s and the score %s', (script, fall, score) => {
  const { plan } = translateScriptPair({
    ...{ lines: [trackCheck], files: { 'main.sh': `#!/bin/sh\n${script}\n` }, manageServices: true },
    blocks: checkBlock.replace('}', 'interval 4\nrise 7\nfall 3\nweight -60\n}'),
  });
  const test = getResourceLookupTables(plan).primitives.find(({ origin }) => origin.rule === 'track-unit');
  expect(test?.attributes).toMatchObject({ command: '/bin/systemctl is-active nginx', rise: '7', fall });
  expect(test?.operations[0]?.options['interval']).toBe('4s');
  expect(plan.constraints).toContainEqual(
    expect.objectContaining({ attribute: test?.attributes['name'], score }),
  );
});

it.each([
  [1, '', ['60s']],
  [100, '', ['180s']],
  [1, 'follows: VI_1', ['120s']],
  [1, 'clone: true, needed-by: VI_1', ['120s', '300s']],
  [1, 'clone: true, operations: { start: { timeout: 600s } }', ['720s']],
  [1, 'clone: true, meta: { failure-timeout: 9s }', ['180s', '9s']],
])('with %i VIPs and the service %j, failures expire after %j', (count, service, timeouts) => {
  const addresses = Array.from({ length: count }, (_, index) => `192.0.2.${index + 10}/24`);
  const options = service
    ? { companion: parseCompanion(`services: { web: { agent: systemd:web, ${service} } }`) }
    : {};
  const { resources } = planNodes(renderVrrpPair({ addresses }), options).plan;
  expect([...new Set(resources.flatMap(({ meta }) => meta['failure-timeout'] ?? []))]).toEqual(timeouts);
});

it.each([
  ['9s', ['remove failure-timeout, or set it to 180s or more']],
  ['3min', []],
  ['0', []],
])('a failure-timeout of %s in kp2pcm.yaml gets the advice %j', (timeout, advice) => {
  const companion = parseCompanion(
    `services: { web: { agent: systemd:web, clone: true, meta: { failure-timeout: ${timeout} } } }`,
  );
  const { diagnostics } = planNodes(renderVrrpPair(), { companion });
  expect(diagnostics.filter(({ code }) => code === 'KP727').map(({ help }) => help)).toEqual(advice);
});

describe('the comment on an update', () => {
  const planService = (lines: string): Plan =>
    planNodes(pair, {
      companion: parseCompanion(`services: { web: { agent: systemd:nginx, clone: true${lines} } }`),
    }).plan;
  const after = planService('');

  it('names the checks that run again', () => {
    const before = planService(', needed-by: VI_1');
    expect(summarizeChanges(before, after, comparePlans(before, after))[0]).toMatch(
      /^vrrp_script chk runs again/,
    );
  });

  it('announces no restart if a unit only loses its suffix', () => {
    const before = JSON.parse(JSON.stringify(after).replaceAll('"systemd:nginx"', '"systemd:nginx.service"'));
    expect(listInterruptions(upgradeStoredPlan(before), after)).toEqual([]);
  });

  it('says that the archived rollback.sh leaves a new drop-in', () => {
    const files = [
      { path: '/etc/systemd/system/a.service.d/b.conf', mode: '0644', content: '', why: '' },
    ] as const;
    const old = { plan: after, artefacts: [], build: { version: '0.8.0' } };
    const steps = listStepsAfterMerge(
      old,
      { plan: { ...after, files }, artefacts: [] },
      { code: ['changed'] },
    );
    expect(steps.at(-1)).toContain('leaves the new systemd drop-ins');
  });
});

it('a notify line that restarts a managed service gets a task', () => {
  const { plan } = translateScriptPair({
    lines: [trackCheck, 'notify_master "/bin/systemctl restart nginx"'],
    ...{ blocks: checkBlock, files: { 'main.sh': '#!/bin/sh\npidof nginx\n' }, manageServices: true },
  });
  expect(plan.manualSteps.map(({ title }) => title)).toContain(
    'Remove nginx from the notify scripts of VI_1',
  );
});

it.each([
  ['', true],
  [', after: [VI_1]', false],
])(
  'with a quorum device and a service with %j, the link monitor stops after the group: %s',
  (after, isLater) => {
    const companion = parseCompanion(`services: { web: { agent: systemd:nginx, clone: true${after} } }`);
    const { orders } = planNodes(pair, { companion, quorumDevice: 'q' }).plan;
    expect(orders.find(({ first }) => first === 'interface-eth0-clone').symmetrical).toBe(isLater);
  },
);

describe('the drop-in of a unit', () => {
  const listDropIns = (yaml: string) =>
    planNodes(pair, { companion: parseCompanion(yaml) }).plan.files.filter(({ path }) =>
      path.includes('.service.d/'),
    );

  it.each([
    ['clone: true', ['Wants']],
    ['clone: true, needed-by: VI_1', ['Wants', 'StartLimitBurst', 'ExecStopPost']],
    ['follows: VI_1', ['StartLimitBurst', 'ExecStopPost']],
  ])('with %s has the settings %s', (place, settings) => {
    const [{ path, content }] = listDropIns(`services: { web: { agent: systemd:nginx, ${place} } }`);
    expect(path).toBe('/etc/systemd/system/nginx.service.d/kp2pcm-start.conf');
    expect(content.match(/^(Wants|StartLimitBurst|ExecStopPost|Restart)(?==)/gm)).toEqual(settings);
  });

  it('is not written for a replicated server or a socket', () => {
    const yaml = `fencing: { devices: { hv: { kind: xvm, nodes: [lb1, lb2] } } }
replicated: { db: { agent: "ocf:heartbeat:redis" } }
instances: { VI_1: { follows: db } }
services: { tftp: { agent: systemd:tftp.socket, clone: true } }`;
    expect(listDropIns(yaml)).toEqual([]);
  });
});

describe('among several services', () => {
  const companion = parseCompanion(`services:
  web: { clone: true, agent: systemd:nginx, needed-by: [VI_1] }
  logs: { clone: true, agent: systemd:vector }
  cache: { clone: true, agent: systemd:varnish, needed-by: [VI_1] }
  proxy: { clone: true, agent: systemd:haproxy, after: [cache] }
  app: { follows: VI_1, agent: systemd:app }
`);
  const { plan } = planNodes(pair, { companion });

  it('only the clones without `after` and `needed-by` stop after the VIPs, and get a long stop', () => {
    const ordered = plan.orders.filter(
      ({ first, secondAction }) => first === 'VI_1' && secondAction === 'stop',
    );
    expect(ordered.map(({ second }) => second)).toEqual(['logs-clone']);
    const timeouts = ['web', 'logs', 'cache', 'proxy'].map((id) => readStopTimeout(plan, id));
    expect(timeouts).toEqual(['5s', '100s', '5s', '5s']);
  });

  it('the report names the others, and their stand-ins stop at once', () => {
    expect(
      listServicesThatDelayMoves(plan)
        .map(({ id }) => id)
        .sort(),
    ).toEqual(['app', 'cache', 'proxy', 'web']);
    const slow = deriveStandInUnits(plan, []).filter(({ stopS }) => stopS > 0);
    expect(slow.map(({ name }) => name)).toEqual(['vector']);
  });
});

it.each([
  ['a quorum device', { quorumDevice: 'q' }, '', 'nothing'],
  ['no quorum to lose', {}, '', undefined],
  ['fencing', { quorumDevice: 'q', fencing: 'watchdog' }, '', undefined],
  ['a choice of the user', { quorumDevice: 'q' }, ', meta: { requires: quorum }', 'quorum'],
] as const)('a cloned unit gets the fitting value of requires with %s', (_, options, meta, requires) => {
  const companion = parseCompanion(`services:\n  web: { clone: true, agent: systemd:nginx${meta} }\n`);
  const { plan } = planNodes(pair, { ...options, companion });
  expect(getResourceLookupTables(plan).primitive('web')?.meta['requires']).toBe(requires);
});
