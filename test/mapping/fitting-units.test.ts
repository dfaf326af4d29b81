// These tests show that --manage-services hands over only the units that fit, and gives no false task.
import { describe, expect, it } from 'vitest';
import { decodeText } from '../../grammar/source/file-tree.ts';
import { judgePlan } from '../../src/emit/report/gain-and-cost/verdict.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import { estimateFailoverByChecks } from '../../src/plan/service-checks.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { buildScriptPair, checkBlock, trackCheck, translateScriptPair } from './script-pair.ts';

interface Pair {
  readonly check?: string;
  readonly notify?: string;
  readonly lines?: readonly string[];
  /** The facts of n1, and those of n2 if they differ. */
  readonly facts?: readonly object[];
  readonly yaml?: string;
}

function run({ check, notify, lines = [], facts = [], yaml }: Pair, options: TranslateOptions = {}) {
  const [files = {}, filesOfSecondNode] = ['n1', 'n2'].map((name, index) => ({
    'main.sh': `#!/bin/bash\n${check}\n`,
    'role.sh': `#!/bin/bash\n${notify}\n`,
    ...(facts.length > 0 && {
      '/kp2pcm-facts.json': JSON.stringify({
        ...{ format: 'kp2pcm-facts/1', keepalived: { configuration: '/etc/keepalived/keepalived.conf' } },
        ...{ name, addresses: [], servers: [], programs: [], missing: [], ...(facts[index] ?? facts[0]) },
      }),
    }),
  }));
  const input = buildScriptPair({
    lines: [...(check ? [trackCheck] : []), ...(notify ? ['notify /etc/keepalived/role.sh'] : []), ...lines],
    ...{ blocks: check ? checkBlock : '', files, filesOfSecondNode, yaml, manageServices: true },
  });
  const { plan, diagnostics } = translate({ ...input, options: { ...input.options, ...options } });
  if (!plan) throw new Error(JSON.stringify(diagnostics));
  return {
    plan,
    agents: [
      ...new Set(
        plan.resources
          .flatMap((one) => (one.kind === 'primitive' ? one.agent : []))
          .flatMap((agent) => /^systemd:(.*)|:(track-script|notify)$/.exec(agent)?.slice(1).join('') ?? []),
      ),
    ].sort(),
    tasks: plan.manualSteps.map(({ title }) => title).filter((title) => title.startsWith('Remove')),
    find: (code: string) => diagnostics.find((diagnostic) => diagnostic.code === code),
  };
}

const describeUnit = (unit: string, state?: string) => ({ units: [{ name: unit, unit, state }] });

describe('a check stays without a clone', () => {
  it.each([
    [['running', 'idle'], 'does not run on every node'],
    [['idle', 'idle'], 'does not run on every node'],
    [['never-fails', 'never-fails'], 'monitors no process'],
  ])('if the facts show its unit as %j, unless the cluster runs it already', (states, reason) => {
    const pair = { check: 'pidof nginx', facts: states.map((state) => describeUnit('nginx', state)) };
    const { agents, find } = run(pair);
    expect([agents, find('KP353')?.detail]).toEqual([['track-script'], expect.stringContaining(reason)]);
    const earlierPlan = run({ ...pair, facts: [describeUnit('nginx', 'running')] }).plan;
    expect(run(pair, { earlierPlan }).agents).toContain('nginx');
  });

  it.each(['pgrep dockerd', 'systemctl is-active containerd', 'systemctl is-active k3s', 'pidof libvirtd'])(
    'if a standby would stop other workloads with the unit: %s',
    (check) => {
      const { agents, find } = run({ check });
      expect([agents, find('KP353')?.detail]).toEqual([
        ['track-script'],
        expect.stringContaining('container'),
      ]);
    },
  );

  it.each([
    'pidof nginx || systemctl restart nginx\nexit 0',
    'pidof nginx || { systemctl start nginx; logger restarted; }',
    'pidof nginx || { systemctl start nginx; mail -s restarted root </dev/null; }',
    'curl -f http://127.0.0.1/ || systemctl restart nginx\nexit 0',
    'pidof nginx || systemctl restart nginx\nping -c1 192.0.2.254',
    'pidof nginx || logger nginx-down\ntest ! -f /etc/keepalived/down',
  ])('if it only restarts the service, and never moved the VIPs: %s', (check) => {
    const { agents, plan } = run({ check });
    expect([agents, plan.colocations]).toEqual([['track-script'], []]);
  });
});

it('the VIPs do not depend on a service that a check only restarts, while it fails for another', () => {
  const { plan } = run({ check: 'pidof nginx || systemctl start nginx\npidof haproxy' });
  expect(plan.serviceChecks?.map(({ service }) => service)).toEqual(['haproxy']);
});

it('a container runtime is handed over if kp2pcm.yaml asks for it', () => {
  expect(run({ check: 'pgrep dockerd', yaml: 'checks: { chk: { service: docker } }' }).agents).toEqual([
    'docker',
    'track-script',
  ]);
});

it.each([
  'n=$(pgrep -c nginx); if [ $n -eq 0 ] || [ $n -gt 200 ]; then exit 1; fi',
  'n=$(ps -C nginx --no-header | wc -l); [[ $n -gt 0 && 5000 -ge $n ]]',
  'n=$(pidof nginx | wc -w); [ "$n" != 0 ] && [ "$n" != 7 ]',
  'case $(pgrep -c nginx) in 0 | 9) exit 1 ;; esac',
])('a check with a limit on the number of processes stays beside its service: %s', (check) => {
  expect(run({ check }).agents).toEqual(['nginx', 'track-script']);
});

it.each([
  'for try in $(seq 3); do pgrep haproxy && exit 0; sleep 1; done\nsystemctl stop keepalived',
  'for try in {1..5}; do pidof haproxy && exit 0; done\nexit 1',
  `failures=0
for try in $(seq 1 3); do
  if [[ $(pgrep haproxy) == "" ]]; then failures=$(expr $failures + 1); sleep 1; else failures=0; break; fi
done
if [[ $failures != 0 ]]; then systemctl stop keepalived; exit 1; fi`,
])('a check that only repeats its test gets its service, and loses no command: %s', (check) => {
  const { agents, find } = run({ check });
  expect([agents, find('KP579')]).toEqual([['haproxy', 'track-script'], undefined]);
});

it.each(['#!/bin/sh\rpidof nginx\r', '#!/bin/sh\n# Check\rpidof nginx\r'])(
  'a script whose lines end with a carriage return alone is reported, and replaces nothing: %j',
  (text) => {
    expect(decodeText(Buffer.from(text))).toMatchObject({ kind: 'text', text });
    const files = { 'main.sh': text };
    const input = buildScriptPair({ lines: [trackCheck], blocks: checkBlock, files, manageServices: true });
    const { plan, diagnostics } = translate(input);
    expect(diagnostics.find(({ code }) => code === 'KP571')?.detail).toContain('carriage return');
    expect(plan?.replacedScripts).toBeUndefined();
  },
);

it.each([
  [{ distribution: 'rocky 9.4' }, false],
  [{ distribution: 'debian 13', ...describeUnit('postfix', 'running') }, false],
  [{ distribution: 'debian 12', ...describeUnit('postfix') }, true],
])('with the facts %j, postfix is said to never fail: %s', (facts, isWarned) => {
  expect(run({ check: 'systemctl is-active postfix', facts: [facts] }).find('KP380') !== undefined).toBe(
    isWarned,
  );
});

it('the verdict on a Proxmox VE host names it, and advises no option', () => {
  const { plan, find } = run(
    { check: 'pidof nginx', facts: [{ isProxmox: true }] },
    { manageServices: false },
  );
  expect(judgePlan(plan)).toMatchObject({
    level: 'do-not-migrate-yet',
    text: expect.stringContaining('Proxmox VE'),
  });
  expect([plan.advice, find('KP692')?.help]).toEqual([
    undefined,
    expect.stringMatching(/^stay with Keepalived/),
  ]);
});

describe('a notify script in a file', () => {
  const notify = 'case $3 in\nMASTER) systemctl start dovecot ;;\n*) systemctl stop dovecot ;;\nesac';

  it('that only starts and stops a unit becomes a member of the group', () => {
    const { agents, plan } = run({ notify: `logger "now $3"\n${notify}` });
    expect(agents).toEqual(['dovecot']);
    expect(plan.resources.find(({ kind }) => kind === 'group')).toMatchObject({
      members: ['vip-192.0.2.1', 'dovecot'],
    });
    expect(plan.replacedScripts).toMatchObject([{ by: ['dovecot'] }]);
  });

  it.each([
    `${notify}\nmail -s $3 root`,
    `[ -e /etc/hold ] && exit\n${notify}`,
    notify.replaceAll('dovecot', 'dovecot postfix'),
    notify.replace('systemctl stop', 'systemctl restart'),
  ])('that does anything else stays, with a note: %s', (script) => {
    const { agents, find } = run({ notify: script });
    expect([agents, find('KP328')?.summary]).toEqual([['notify'], 'notify still starts dovecot']);
  });

  it('is said to have had no failover only if the instance has no check that may test its service', () => {
    expect(estimateFailoverByChecks(run({ notify }).plan)?.requestsMs).toBe(Infinity);
    const yaml = 'services: { mail: { follows: VI_1, agent: "systemd:dovecot" } }';
    expect(estimateFailoverByChecks(run({ check: '/opt/probe', yaml }).plan)).toBeUndefined();
  });

  it('stays in an existing output directory until the user asks for the service', () => {
    const earlierPlan = run({ notify }, { manageServices: false }).plan;
    expect(run({ notify }, { earlierPlan }).find('KP328')?.help).toContain('--upgrade-services');
    const upgraded = run({ notify }, { earlierPlan, upgradeServices: true });
    expect([upgraded.agents, run({ notify }, { earlierPlan: upgraded.plan }).agents]).toEqual([
      ['dovecot'],
      ['dovecot'],
    ]);
  });
});

describe('the task to remove a service from the notify scripts', () => {
  const check = 'pidof haproxy';

  it.each([
    [{ lines: ['notify_master "systemctl restart haproxy"'] }, 1],
    [{ lines: ['notify_master "systemctl start haproxy"'] }, 0],
    [{ lines: ['notify_master /opt/not-given.sh'] }, 1],
    [{ lines: [`notify_master "/bin/sh -c 'logger up && /opt/tell.sh'"`] }, 0],
    [{ notify: 'kill -HUP $(cat /run/haproxy.pid)' }, 1],
    [{ notify: 'systemctl restart $(cat /etc/units)' }, 1],
    [{ notify: 'echo "$(date) haproxy is $3" >>/tmp/haproxy-state' }, 0],
    [{ notify: 'mkdir -p /var/log/haproxy; date | tee -a /var/log/haproxy/state' }, 0],
    [{ notify: 'systemctl status haproxy | mail -s "haproxy is $3" root' }, 0],
  ])('is given for %j: %i', (pair, count) => {
    const { tasks, find } = run({ check, ...pair });
    expect([tasks.length, find('KP328')]).toEqual([count, undefined]);
  });
});

it.each([
  ['echo down >>/opt/ha/check.log', 'note'],
  ['date | tee -a /srv/logs/check', 'note'],
  ['echo down >/run/state', 'warning'],
])('a replaced script with `%s` gets a %s', (line, severity) => {
  const { find, plan } = run({
    check: `pidof nginx && exit\n${line}\nexit 1`,
    yaml: 'checks: { chk: { service: nginx } }',
  });
  expect([find('KP578')?.severity, judgePlan(plan).risks.length]).toEqual([
    severity,
    severity === 'note' ? 0 : 1,
  ]);
});

it('a node whose checks have not reported ranks below every other node, whatever services it runs', () => {
  const { plan } = translateScriptPair({
    ...{ lines: [trackCheck], blocks: checkBlock.replace('}', 'weight 2\n}'), manageServices: true },
    files: { 'main.sh': '#!/bin/sh\npidof haproxy\n' },
  });
  const listScores = (kind: string) =>
    plan.constraints.flatMap((one) => (one.kind === kind && 'score' in one ? Number(one.score) : []));
  const [preferences, [penalty = 0]] = [listScores('prefers'), listScores('unreported')];
  const gains = [...listScores('rule'), ...plan.colocations.map(({ score }) => Number(score))].filter(
    (score) => score > 0,
  );
  expect(gains.reduce((sum, score) => sum + score, Math.max(...preferences) + penalty)).toBeLessThan(
    Math.min(...preferences),
  );
  expect(Math.min(...preferences) + penalty).toBeGreaterThanOrEqual(0);
});
