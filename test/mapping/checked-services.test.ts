import { describe, expect, it } from 'vitest';
import { upgradeStoredPlan } from '../../src/earlier-releases/stored-plans.ts';
import type { TranslateInput } from '../../src/pipeline/input-and-result.ts';
import { initCompanion, translate } from '../../src/pipeline/run-stages.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { buildScriptPair, checkBlock, type Files, trackCheck } from './script-pair.ts';

const buildPair = (script: string, files: Files = {}, lines: readonly string[] = []): TranslateInput =>
  buildScriptPair({
    lines: [trackCheck, ...lines],
    blocks: checkBlock,
    files: { 'main.sh': `#!/bin/bash\n${script}\n`, ...files },
    manageServices: true,
  });

function run(input: TranslateInput, options: TranslateInput['options'] = {}) {
  const { plan, diagnostics } = translate({ ...input, options: { ...input.options, ...options } });
  if (!plan) throw new Error(JSON.stringify(diagnostics));
  const warnings = diagnostics.filter(({ severity, code }) => severity === 'warning' && code !== 'KP303');
  return {
    plan,
    agents: plan.resources.flatMap((one) =>
      one.kind === 'primitive' && /^systemd|track-script/.test(one.agent)
        ? one.origin.rule === 'track-unit'
          ? 'track-unit'
          : one.agent.replace(/.*:/, '')
        : [],
    ),
    warnings: warnings.map(({ code }) => code),
    find: (code: string) => diagnostics.find((diagnostic) => diagnostic.code === code),
  };
}

const giveUp = (isDown: string, start = 'systemctl start nginx', stop = 'systemctl stop keepalived') =>
  `if ${isDown}; then\n${start}\nsleep 0.5\nif ${isDown}; then\n${stop}\nfi\nfi`;
const request = 'curl -fs http://127.0.0.1/healthz';

describe('with --manage-services, a check script', () => {
  it.each([
    'killall -0 nginx',
    'systemctl is-active --quiet nginx || exit 1',
    '[ "$(systemctl is-active nginx)" = active ]',
    'service nginx status | grep -q "active (running)"',
    'pids=$(pidof nginx)\nif [ $? -ne 0 ]; then exit 1; fi',
    '[ -n "$(pgrep -f nginx)" ]',
    '[ "$(ps aux | grep nginx | wc -l)" -gt 1 ]',
    'for try in 1 2 3; do ss -lntp | grep -q nginx && exit 0; sleep 1; done; exit 1',
  ])('that only tests its service still runs: %s', (script) => {
    expect(run(buildPair(script))).toMatchObject({ agents: ['track-script', 'nginx'], warnings: [] });
  });

  it.each([
    'pidof nginx || systemctl restart nginx',
    giveUp('! pgrep -x nginx >/dev/null'),
    giveUp(
      '[ $(pgrep -c nginx) -lt 1 ]',
      'echo "$(date -d now) down" >>/var/log/web.log; service nginx start',
    ),
    giveUp('[ `ps -C nginx --no-header | wc -l` -eq 0 ]', '/etc/init.d/nginx start', 'killall keepalived'),
    giveUp('[[ $(ps -ef | grep -c "[n]ginx: master") == 0 ]]', undefined, 'kill $(pidof keepalived)'),
  ])('is replaced by a test of its unit, without a warning: %s', (script) => {
    expect(run(buildPair(script))).toMatchObject({ agents: ['track-unit', 'nginx'], warnings: [] });
  });

  it.each([
    `systemctl is-active nginx || exit 1\n${request}`,
    '[ "$(pgrep -c nginx)" -ge 3 ]',
    'ps -C nginx | grep -q defunct && exit 1\npidof nginx',
    '[ "$(ps -C nginx | grep defunct | wc -l)" -eq 0 ] && pidof nginx',
    '[ -e /etc/maintenance ] && exit 1\npidof nginx',
    'pidof nginx && exit 0\nmail -s down root </dev/null\nexit 1',
    `${giveUp('! pidof nginx')}\n${request}`,
    `${request} || { systemctl restart nginx; exit 1; }`,
  ])('stays beside its service, without a warning: %s', (script) => {
    const { agents, warnings, plan } = run(buildPair(script));
    expect({ agents: agents.sort().slice(0, 2), warnings }).toEqual({
      agents: ['nginx', 'track-script'],
      warnings: [],
    });
    expect(plan.colocations).toEqual([]);
  });

  it.each([
    'pidof nginx\nexit 0',
    '! pidof nginx',
    'systemctl status nginx | grep -q Active',
    '[ "$(ps -C nginx | wc -l)" -gt 0 ]',
    'pidof nginx || pidof apache2',
    'ip address | grep -q 192.0.2.1/ || exit 0\npidof nginx',
    `${request} || { pkill nginx; exit 1; }\npidof nginx`,
    'ssh peer pidof nginx',
    'pgrep -x haproxy || docker start haproxy',
    'pidof mysqld && mysql -e "select 1"',
    request,
  ])('gives no service: %s', (script) => {
    expect(run(buildPair(script)).agents).toEqual(['track-script']);
  });

  it('that only sends requests gets the service in its name, with a question', () => {
    const script = `${request} || exit 1\nif ip a | grep -q 192.0.2.1/; then curl -f http://192.0.2.1/; fi`;
    const input = buildScriptPair({
      ...{ lines: [trackCheck], blocks: checkBlock.replace('main.sh', 'haproxy.sh'), manageServices: true },
      files: { 'haproxy.sh': `#!/bin/sh\n${script}\n` },
    });
    expect(run(input)).toMatchObject({ agents: ['track-script', 'haproxy'], warnings: ['KP352'] });
  });

  it('still causes a warning if it disables Keepalived because of a hang', () => {
    const { agents, find } = run(
      buildPair(giveUp(`! ${request}`, undefined, 'systemctl disable --now keepalived')),
    );
    expect(agents).toContain('nginx');
    expect(find('KP382')?.effect).toBe('failover-is-lost');
  });

  it('that stops Keepalived counts as a check with weight 0, also in the draft of init', () => {
    const input = buildScriptPair({
      ...{ lines: [trackCheck], blocks: checkBlock.replace('}', 'weight 2\n}'), manageServices: true },
      files: { 'main.sh': `#!/bin/sh\n${giveUp('! pidof nginx')}\n` },
    });
    const { plan, warnings } = run(input);
    expect([plan.constraints.find(({ id }) => id === 'VI_1-check-chk'), warnings]).toMatchObject([
      { score: '-INFINITY' },
      [],
    ]);
    expect(initCompanion(input).text).toContain('"VI_1": INFINITY');
  });

  it.each(['', request])(
    'that stops Keepalived causes a warning until all instances need the service: %j',
    (more) => {
      const findWarning = (lines: string, yaml?: string) => {
        const blocks = checkBlock + renderVrrpInstance({ id: 2, lines });
        const files = { 'main.sh': `#!/bin/sh\n${giveUp('! pidof nginx')}\n${more}\n` };
        const { plan } = run(
          buildScriptPair({ lines: [trackCheck], blocks, files, yaml, manageServices: true }),
        );
        return plan.warnings?.find(({ code }) => code === 'KP382');
      };
      expect(findWarning('')).toMatchObject({
        effect: 'failover-is-lost',
        help: expect.stringContaining('track chk in VI_2 too'),
      });
      expect(findWarning(trackCheck)).toBeUndefined();
      const yaml =
        'services: { web: { agent: "systemd:nginx", clone: true, needed-by: { VI_1: INFINITY, VI_2: INFINITY } } }';
      expect(findWarning('', yaml)).toBeUndefined();
    },
  );

  it('stays if its copy on another node tests more', () => {
    const files = (script: string) => ({ 'main.sh': `#!/bin/sh\n${script}\n` });
    const pair = {
      lines: [trackCheck],
      blocks: checkBlock,
      manageServices: true,
      files: files('pidof nginx'),
    };
    const input = buildScriptPair({ ...pair, filesOfSecondNode: files(`pidof nginx && ${request}`) });
    expect(run(input).agents).toContain('track-script');
  });

  it('gives no clone of a service that a notify script stops', () => {
    const files = { 'role.sh': '#!/bin/sh\nlogger backup\nsystemctl stop nginx\n' };
    const input = buildPair(giveUp('! pidof nginx'), files, ['notify_backup /etc/keepalived/role.sh']);
    expect(run(input).agents).toEqual(['track-script']);
  });
});

describe('a command that is dropped with its script', () => {
  it('is named in a warning, without its arguments', () => {
    const stop =
      'curl -u ops:hunter2 https://pager.example\necho down >/run/state\nsystemctl stop keepalived';
    const { agents, find } = run(buildPair(giveUp('! pidof nginx', undefined, stop)));
    expect(agents).toEqual(['track-unit', 'nginx']);
    expect(find('KP579')?.summary).toMatch(/no resource covers curl and a write to \/run\/state$/);
  });

  it.each([
    ['/usr/sbin/nginx -c /srv/edge.conf', undefined, 'the arguments of nginx'],
    ['systemctl --user start nginx', undefined, 'the arguments of systemctl'],
    ['systemctl start nginx php8.2-fpm', undefined, 'systemctl start php8.2-fpm'],
    [undefined, 'systemctl stop keepalived bird', 'systemctl stop bird'],
    [undefined, 'killall keepalived bird', 'killall'],
    ['/usr/sbin/nginx', 'killall -s TERM keepalived', undefined],
    ['systemctl restart nginx.service', 'systemctl stop keepalived.service', undefined],
  ])('is named if it is a part of the start (%s) or of the stop (%s)', (start, stop, dropped) => {
    const { agents, find } = run(buildPair(giveUp('! pidof nginx', start, stop)));
    expect([agents, find('KP579')?.summary.split(' covers ')[1]]).toEqual([['track-unit', 'nginx'], dropped]);
  });

  it('is no longer named when the script starts the unit that has the arguments, as advised', () => {
    const { find } = run(buildPair(giveUp('! pidof nginx', 'nginx -c /srv/edge.conf')));
    expect(find('KP579')?.help).toMatch(/^give the systemd unit .* systemctl start$/);
    expect(run(buildPair(giveUp('! pidof nginx', 'systemctl start nginx@edge')))).toMatchObject({
      agents: ['track-unit', 'nginx@edge'],
      warnings: [],
    });
  });

  it('is named if an entry under checks replaces the script', () => {
    const companion = parseCompanion('checks:\n  chk:\n    service: nginx\n');
    expect(run(buildPair(request), { companion }).find('KP578')?.summary).toMatch(/covers curl$/);
    expect(run(buildPair('pidof nginx'), { companion }).warnings).toEqual([]);
  });

  it('is named if replaced-scripts lists the script, unless a resource covers it', () => {
    const role = `#!/bin/sh
if [ "$3" = MASTER ]; then
drbdadm primary r0
mount /dev/drbd0 /data
docker compose up -d
fi
`;
    const yaml = `fencing: none
replicated:
  store: { agent: "ocf:linbit:drbd", parameters: { drbd_resource: r0 } }
services:
  disk: { follows: VI_1, filesystem: { device: /dev/drbd0, directory: /data, type: ext4 } }
instances:
  VI_1: { follows: store, replaced-scripts: [notify] }
`;
    const input = buildScriptPair({
      lines: ['notify /etc/keepalived/role.sh'],
      files: { 'role.sh': role },
      yaml,
    });
    expect(run(input).find('KP578')?.summary).toMatch(/no resource covers docker compose$/);
  });
});

describe('the facts of the nodes', () => {
  const withUnits = (units: unknown) => {
    const facts = {
      ...{ format: 'kp2pcm-facts/1', keepalived: { configuration: '/etc/keepalived/keepalived.conf' } },
      ...{ addresses: [], servers: [], programs: [], missing: [], units },
    };
    const [files, filesOfSecondNode] = ['n1', 'n2'].map((name) => ({
      'main.sh': '#!/bin/sh\npidof httpd\n',
      '/kp2pcm-facts.json': JSON.stringify({ ...facts, name }),
    }));
    const pair = { lines: [trackCheck], blocks: checkBlock, manageServices: true };
    return run(buildScriptPair({ ...pair, files: files ?? {}, filesOfSecondNode }));
  };

  it('leave the question about the unit open if they are those of 0.6.0', () => {
    expect(withUnits(undefined)).toMatchObject({ agents: ['track-script', 'httpd'], warnings: ['KP352'] });
  });

  it.each(['httpd', 'apache2'])('answer it with the unit %s', (unit) => {
    const result = withUnits([{ name: 'httpd', unit }]);
    expect(result.agents).toEqual(['track-script', unit]);
    expect(result.find('KP352')).toBeUndefined();
  });

  it('keep the check if the process runs outside any unit', () => {
    const result = withUnits([{ name: 'httpd' }]);
    expect(result.agents).toEqual(['track-script']);
    expect(result.find('KP353')?.detail).toContain('According to the facts');
  });
});

it('a kept check that restarts a managed service gets a task until the command is removed', () => {
  const listTasks = (script: string, manageServices = true) =>
    run(buildPair(script), { manageServices }).plan.manualSteps.filter(({ instruction }) =>
      instruction.includes('still runs `systemctl restart nginx`'),
    );
  const script = `${request} || systemctl restart nginx`;
  expect(listTasks(script)).toHaveLength(1);
  expect(run(buildPair(script)).warnings).toEqual([]);
  expect(listTasks(script, false)).toEqual([]);
  expect(listTasks('pidof nginx || systemctl restart nginx')).toEqual([]);
  const edited = `systemctl is-active nginx || exit 1\n${request} || exit 1`;
  expect([listTasks(edited), run(buildPair(edited)).agents]).toEqual([[], run(buildPair(script)).agents]);
});

it('the advised command causes a warning until its placeholder is replaced', () => {
  const input = buildPair('pidof nginx');
  expect(run(input, { manageServices: false }).plan.advice?.options).toContain('HOST');
  expect(run(input, { quorumDevice: 'HOST' }).warnings).toEqual(['KP722']);
  expect(run(input, { quorumDevice: 'host' }).warnings).toEqual([]);
});

describe('the advice for a check that also sends mail', () => {
  const start = 'mail -s down root; systemctl start nginx';
  const advise = (script: string) => run(buildPair(script), { manageServices: false }).plan.advice;

  it('names the mail as a cost if the service removes a risk', () => {
    // No standby can replace this stop.
    const script = giveUp('! pidof nginx', start, 'systemctl disable --now keepalived');
    expect(advise(script)?.options).toContain('--manage-services');
    expect(advise(script)?.costs[0]).toMatch(/no resource covers mail \(KP579\)\.$/);
    expect(run(buildPair(script)).warnings).toEqual(['KP579']);
  });

  it('keeps the script if there is no risk', () => {
    expect(advise(`pidof nginx || { ${start}; }`)?.options).toEqual(['--quorum-device', 'HOST']);
  });
});

describe('the draft of init', () => {
  const enableServices = (input: TranslateInput) => {
    const text = initCompanion({ ...input, options: {} }).text ?? '';
    expect(text).not.toContain('# checks:');
    return text.slice(text.indexOf('# services:')).replace(/^# /gm, '');
  };
  const describeCluster = ({ resources, colocations }: Plan) => ({
    resources: resources.map(({ id }) => id).sort(),
    colocations: colocations.map(({ resource, with: other, score }) => [resource, other, score]).sort(),
  });

  it.each(['pidof nginx', `pidof nginx && ${request}`])(
    'gives the resources of --manage-services with its one block: %s',
    (script) => {
      const input = buildPair(script);
      const drafted = run(input, {
        manageServices: false,
        companion: parseCompanion(enableServices(input)),
      });
      expect(describeCluster(drafted.plan)).toEqual(describeCluster(run(input).plan));
      expect(drafted.warnings).toEqual([]);
    },
  );

  it('keeps a tested service on every node if notify_master only restarts it', () => {
    const input = buildPair('pidof nginx', {}, ['notify_master "/bin/systemctl restart nginx"']);
    const runWith = (yaml: string) => run(input, { manageServices: false, companion: parseCompanion(yaml) });
    expect(describeCluster(runWith(enableServices(input)).plan)).toEqual(describeCluster(run(input).plan));
    const following = runWith('services: { web: { agent: "systemd:nginx", follows: VI_1 } }');
    expect(following.find('KP327')?.summary).toContain('that start nginx');
  });

  const role = '#!/bin/sh\nif [ "$3" = MASTER ]; then systemctl start sip; else systemctl stop sip; fi\n';
  const oneNode = buildPair(
    'ip a | grep -q 192.0.2.1/ || exit 0\nsystemctl is-active sip',
    { 'role.sh': role },
    ['notify /etc/keepalived/role.sh'],
  );

  it('lets a service follow the VIPs if a notify script runs it only there', () => {
    expect(enableServices(oneNode)).toMatch(/systemd:sip"?\n {4}follows: "VI_1"\n/);
  });

  it('gets a warning if the user makes that service a clone', () => {
    const companion = parseCompanion('services:\n  sip: { agent: "systemd:sip", clone: true }\n');
    expect(run(oneNode, { companion }).find('KP357')?.summary).toContain('stops sip');
  });
});

describe('a plan of 0.6.0', () => {
  const input = buildPair(giveUp('! pidof nginx'));
  const { heldBackChecks: _, ...stored } = run(input, { manageServices: false }).plan;
  const earlierPlan = upgradeStoredPlan(stored);

  it('keeps its resources through any number of translations', () => {
    const first = run(input, { earlierPlan });
    const second = run(input, { earlierPlan: first.plan });
    expect(second.plan).toEqual(first.plan);
    expect(second.plan.resources).toEqual(earlierPlan.resources);
    expect(second.find('KP574')?.help).toContain('--upgrade-services');
  });

  it('gets the service with --upgrade-services, and keeps it without that option', () => {
    const upgraded = run(input, { earlierPlan, upgradeServices: true });
    expect(upgraded.agents).toEqual(['track-unit', 'nginx']);
    expect(run(input, { earlierPlan: upgraded.plan }).plan).toEqual(upgraded.plan);
  });

  it('loses its check to a service of kp2pcm.yaml only if that service is new', () => {
    const companion = parseCompanion(
      'services:\n  web: { agent: "systemd:nginx", clone: true, needed-by: VI_1 }\n',
    );
    const options = { companion, manageServices: false };
    const added = run(input, { ...options, earlierPlan });
    expect(added.agents).toEqual(['nginx']);
    const withBoth = { ...earlierPlan, resources: [...earlierPlan.resources, ...added.plan.resources] };
    expect(run(input, { ...options, earlierPlan: withBoth }).agents).toContain('track-script');
  });
});
