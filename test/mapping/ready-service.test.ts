import { describe, expect, it } from 'vitest';
import { buildOrderedPcsCommands } from '../../src/emit/commands/commands.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import { listServicesThatDelayMoves } from '../../src/plan/downtime-by-event.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { isPartOfServiceReadiness } from '../../src/plan/ready-service.ts';
import { deriveStandInUnits } from '../../src/rehearsal/services.ts';
import { parseKp2pcmYaml } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { buildScriptPair, checkBlock, trackCheck } from './script-pair.ts';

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

it('the advised pair has one order between its group and its service, and explains each computed score', () => {
  const weighted = renderVrrpPair({
    before: 'vrrp_script chk {\nscript "pidof nginx"\nweight -60\n}\n',
    lines: 'track_script {\nchk\n}',
  });
  const { plan } = planNodes(weighted, { manageServices: true, quorumDevice: 'q' });
  expect(plan.orders.filter(({ first }) => first === 'VI_1').map(({ id }) => id)).toEqual([
    'nginx-stops-after-move-of-VI_1',
  ]);
  const scored = buildOrderedPcsCommands(plan).filter(({ words }) => /score=-?\d/.test(words.join(' ')));
  expect(scored.map(({ heading }) => heading)).toEqual([
    expect.stringContaining('the highest minus the lowest priority'),
    expect.stringContaining('a constant above'),
    expect.stringContaining('score = weight + the next multiple of 10000'),
  ]);
});

it.each<[boolean, number, number, string | undefined, string]>([
  [true, 2, 0, '2', '1s'],
  [true, 1, 0, '1', '500ms'],
  [true, 2, -60, '2', '2s'],
  [false, 2, 0, undefined, '2s'],
])(
  'with manageServices %s, a script with interval %d and weight %d is repeated after %s s, and monitored every %s',
  (manageServices, interval, weight, repeat, monitor) => {
    const files = renderVrrpPair({
      before: `vrrp_script chk {\nscript "pidof nginx"\n}\nvrrp_script site {\nscript "/bin/site"\ninterval ${interval}\nweight ${weight}\n}\n`,
      lines: 'track_script {\nchk\nsite\n}',
    });
    const check = planNodes(files, { manageServices }).plan.resources.find(({ id }) => id === 'check-site');
    expect([check.attributes.interval, check.operations[0].options.interval]).toEqual([repeat, monitor]);
  },
);

it.each([
  ['', true],
  [', after: [VI_1]', false],
])(
  'with a quorum device and a service with %j, the link monitor stops after the group: %s',
  (after, isLater) => {
    const companion = parseKp2pcmYaml(`services: { web: { agent: systemd:nginx, clone: true${after} } }`);
    const { orders } = planNodes(pair, { companion, quorumDevice: 'q' }).plan;
    expect(orders.find(({ first }) => first === 'interface-eth0-clone').symmetrical).toBe(isLater);
  },
);

describe('the drop-in that lets systemd restart a unit', () => {
  const listDropIns = (yaml: string) =>
    planNodes(pair, { companion: parseKp2pcmYaml(yaml) }).plan.files.filter(({ path }) =>
      path.includes('/zzzz-'),
    );

  it.each(['clone: true', 'follows: VI_1'])('repeats no failed start of a service with %s', (place) => {
    const [file] = listDropIns(`services: { web: { agent: systemd:nginx, ${place} } }`);
    expect(file?.path).toBe('/etc/systemd/system/nginx.service.d/zzzz-kp2pcm.conf');
    expect(file?.content).toContain('\nRestart=on-abort\nRestartSec=0\nRestartForceExitStatus=\n');
    // systemd would refuse a unit of Type=oneshot with such a list.
    expect(file?.content).not.toMatch(/RestartForceExitStatus=\d/);
  });

  it('counts the crash of a worker of haproxy', () => {
    const [file] = listDropIns('services: { lb: { agent: systemd:haproxy, clone: true } }');
    expect(file?.content).toMatch(/^RestartForceExitStatus=.* 139$/m);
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
  const companion = parseKp2pcmYaml(`services:
  web: { clone: true, agent: systemd:nginx, needed-by: [VI_1] }
  logs: { clone: true, agent: systemd:vector }
  cache: { clone: true, agent: systemd:varnish, needed-by: [VI_1] }
  proxy: { clone: true, agent: systemd:haproxy, after: [cache] }
  app: { follows: VI_1, agent: systemd:app }
`);
  const { plan } = planNodes(pair, { companion });

  it('only the clones without `after` stop after the VIPs, and get a long stop', () => {
    const ordered = plan.orders.filter(
      ({ first, secondAction }) => first === 'VI_1' && secondAction === 'stop',
    );
    expect(ordered.map(({ second }) => second)).toEqual(['web-ready-clone', 'logs-clone']);
    const timeouts = ['web', 'logs', 'cache', 'proxy'].map((id) => readStopTimeout(plan, id));
    expect(timeouts).toEqual(['100s', '100s', '5s', '5s']);
  });

  it('the report names the others, and their stand-ins stop at once', () => {
    expect(
      listServicesThatDelayMoves(plan)
        .map(({ id }) => id)
        .sort(),
    ).toEqual(['app', 'cache', 'proxy']);
    const slow = deriveStandInUnits(plan, []).filter(({ stopS }) => stopS > 0);
    expect(slow.map(({ name }) => name)).toEqual(['nginx', 'vector']);
  });
});

it.each([
  ['a quorum device', { quorumDevice: 'q' }, '', 'nothing'],
  ['no quorum to lose', {}, '', undefined],
  ['fencing', { quorumDevice: 'q', fencing: 'watchdog' }, '', undefined],
  ['a choice of the user', { quorumDevice: 'q' }, ', meta: { requires: quorum }', 'quorum'],
] as const)('a cloned unit gets the fitting value of requires with %s', (_, options, meta, requires) => {
  const companion = parseKp2pcmYaml(`services:\n  web: { clone: true, agent: systemd:nginx${meta} }\n`);
  const { plan } = planNodes(pair, { ...options, companion });
  expect(getResourceLookupTables(plan).primitive('web')?.meta['requires']).toBe(requires);
});
