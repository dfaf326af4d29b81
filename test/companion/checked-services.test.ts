import { describe, expect, it } from 'vitest';
import { translate } from '../../src/pipeline/run-stages.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import {
  buildTwoInstanceConfiguration,
  buildTwoNodeInput,
  formatTrackScript,
  readSuggestedServices,
  scripts,
  translateWithServices,
} from './checked-pair.ts';
import { parseCompanion } from './companion-of.ts';

const describeColocations = ({ plan }: ReturnType<typeof translateWithServices>) =>
  plan.colocations.map(({ resource, with: other, score }) => `${resource} ${other} ${score}`);
const listCheckResourceIds = ({ plan }: ReturnType<typeof translateWithServices>) =>
  plan.resources.flatMap(({ id }) => (/^(?:check|process)-[^.]*(?<!-clone)$/.test(id) ? [id] : []));
const listServiceDiagnosticCodes = ({ diagnostics }: ReturnType<typeof translateWithServices>) =>
  diagnostics
    .map(({ code }) => code)
    .filter((code) => /^KP35|^KP44/.test(code))
    .sort();

describe('kp2pcm init', () => {
  it('proposes one clone per checked unit, and keeps the checks', () => {
    const input = buildTwoNodeInput((priorities) => buildTwoInstanceConfiguration(priorities));
    const services = readSuggestedServices(input);
    expect(services).toMatch(/haproxy:\n {4}agent: "systemd:haproxy"\n {4}clone: true\n/);
    expect(services).not.toContain('haproxy-2');
    const translation = translateWithServices(input, services);
    expect(describeColocations(translation)).toEqual([]);
    expect(listCheckResourceIds(translation)).toHaveLength(2);
    expect(listServiceDiagnosticCodes(translation)).toEqual([]);
  });

  it('keeps a check that tests more than the service', () => {
    const buildConfigWithCompoundCheck = (priority: number) =>
      `vrrp_script more {\nscript "/bin/sh -c 'pidof nginx && test -e /run/ready'"\nweight 5\n}\n${renderVrrpInstance({ priority, lines: formatTrackScript('more') })}`;
    const input = buildTwoNodeInput(([priority]) => buildConfigWithCompoundCheck(priority));
    const services = readSuggestedServices(input);
    expect(services).not.toContain('needed-by:');
    expect(services).toContain('tests more than whether this');
    expect(listCheckResourceIds(translateWithServices(input, services))).toEqual(['check-more']);
  });

  it('proposes a service that gets only one colocation for a sync group', () => {
    const buildSyncGroupConfiguration = ([priority]: readonly [number, number]) =>
      `vrrp_script ha {\nscript "/bin/sh -c 'pidof haproxy || systemctl start haproxy'"\n}\nvrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n${renderVrrpInstance({ priority, lines: formatTrackScript('ha weight 0') })}${renderVrrpInstance({ id: 2, priority, lines: formatTrackScript('ha weight 0') })}`;
    const input = buildTwoNodeInput(buildSyncGroupConfiguration);
    expect(describeColocations(translateWithServices(input, readSuggestedServices(input)))).toEqual([
      'G haproxy-clone INFINITY',
    ]);
  });
});

const buildClonedServiceYaml = (neededBy: string) =>
  `services:\n  web:\n    agent: systemd:haproxy\n    clone: true\n    needed-by: ${neededBy}\n`;

describe('a service in kp2pcm.yaml', () => {
  it('does not replace the check of an instance that needed-by omits', () => {
    const input = buildTwoNodeInput((priorities) => buildTwoInstanceConfiguration(priorities));
    const translation = translateWithServices(input, buildClonedServiceYaml('{ VI_1: 20 }'));
    expect(listCheckResourceIds(translation)).toEqual(['check-ha', 'check-ng']);
    expect(translation.plan.constraints.flatMap(({ id }) => (/check-ha/.test(id) ? [id] : []))).toEqual([
      'VI_2-check-ha',
    ]);
  });

  it('is reported if its needed-by score differs from the weight of the check', () => {
    const translation = translateWithServices(
      buildTwoNodeInput((priorities) => buildTwoInstanceConfiguration(priorities)),
      buildClonedServiceYaml('[VI_1, VI_2]'),
    );
    const [diagnostic] = translation.diagnostics.filter(({ code }) => code === 'KP354');
    expect(diagnostic?.detail).toContain('For VI_1, kp2pcm.yaml has INFINITY, but keepalived.conf has 20.');
    const entry = translation.plan.fates.filter(
      ({ rule, path }) => rule === 'covered-check' && /track_script/.test(path),
    );
    expect(new Set(entry.map(({ fate }) => fate))).toEqual(new Set(['approximate', 'equivalent']));
  });

  it.each([
    ['{ VI_1: 30, VI_2: INFINITY }', 'service stopped -30'],
    ['[VI_1, VI_2]', 'service stopped -INFINITY'],
  ])('passes its needed-by score to the rules of the notify agent: %s', (neededBy, rule) => {
    const input = buildTwoNodeInput((priorities) =>
      buildTwoInstanceConfiguration(priorities, 'notify_fault /etc/keepalived/fault.sh'),
    );
    const translation = translateWithServices(input, buildClonedServiceYaml(neededBy));
    expect(listServiceDiagnosticCodes(translation)).toEqual(['KP354']);
    const notifyResource = translation.plan.resources.find(({ id }) => id === 'notify-VI_1');
    expect(notifyResource?.kind === 'primitive' && notifyResource.attributes['rules']).toContain(rule);
    expect(translation.plan.resources.map(({ id }) => id)).not.toContain('check-ha');
  });

  it('that follows one instance replaces its check, and attracts another instance with the same check', () => {
    const input = buildTwoNodeInput((priorities) => buildTwoInstanceConfiguration(priorities));
    const translation = translateWithServices(
      input,
      'services:\n  web:\n    agent: systemd:haproxy\n    follows: VI_2\n',
    );
    expect(listServiceDiagnosticCodes(translation)).toEqual(['KP354', 'KP356']);
    expect(translation.plan.constraints.flatMap(({ id }) => (/check-ha/.test(id) ? [id] : []))).toEqual([
      'VI_1-check-ha',
    ]);
    const entries = translation.plan.fates.filter(({ path }) => path.endsWith('/track_script/ha'));
    expect(new Set(entries.map(({ fate }) => fate))).toEqual(new Set(['approximate']));
    expect(entries.find(({ path }) => path.includes('VI_1'))?.reason).toContain(
      'VI_1 prefers to run there too',
    );
  });

  it('that follows an instance gets a warning if a remaining check script is named after it', () => {
    const script = 'vrrp_script chk {\nscript "/etc/keepalived/check_haproxy.sh"\n}\n';
    const input = buildTwoNodeInput(
      ([priority]) => script + renderVrrpInstance({ priority, lines: formatTrackScript('chk') }),
    );
    const translation = translateWithServices(
      input,
      'services:\n  web:\n    agent: systemd:haproxy\n    follows: VI_1\n',
    );
    expect(listServiceDiagnosticCodes(translation)).toEqual(['KP356']);
    expect(translation.diagnostics.find(({ code }) => code === 'KP356')?.detail).toContain(
      'Neither can therefore move',
    );
  });

  it('is refused if two instances wait for each other’s services', () => {
    const text =
      'services:\n  one: { agent: systemd:haproxy, follows: VI_1 }\n  two: { agent: systemd:nginx, follows: VI_2 }\n';
    const buildConfigWithUnweightedChecks = ([priority]: readonly [number, number]) =>
      scripts +
      renderVrrpInstance({ priority, lines: formatTrackScript('ng weight 0') }) +
      renderVrrpInstance({ id: 2, priority, lines: formatTrackScript('ha weight 0') });
    const companion = parseCompanion(text);
    const { plan, diagnostics } = translate({
      ...buildTwoNodeInput(buildConfigWithUnweightedChecks),
      options: { companion },
    });
    expect(plan).toBeUndefined();
    expect(diagnostics.filter(({ code }) => code === 'KP451')).toMatchObject([
      { summary: 'VI_2 and VI_1 wait for each other’s services' },
    ]);
  });

  it('gets one colocation for a sync group, and is refused if the members have different scores', () => {
    const buildSyncGroupConfiguration = ([priority]: readonly [number, number]) =>
      `vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n${renderVrrpInstance({ priority })}${renderVrrpInstance({ id: 2, priority })}`;
    expect(
      describeColocations(
        translateWithServices(
          buildTwoNodeInput(buildSyncGroupConfiguration),
          buildClonedServiceYaml('{ VI_1: 20, VI_2: 20 }'),
        ),
      ),
    ).toEqual(['G web-clone 20']);
    const companion = parseCompanion(buildClonedServiceYaml('{ VI_1: 20, VI_2: 30 }'));
    const { plan, diagnostics } = translate({
      ...buildTwoNodeInput(buildSyncGroupConfiguration),
      options: { companion },
    });
    expect(plan).toBeUndefined();
    expect(diagnostics.filter(({ code }) => code === 'KP445')).toMatchObject([
      {
        summary:
          'VI_2 needs this service with score 30, but VI_1, which moves with it, needs it with score 20',
      },
    ]);
  });

  it.each([
    ['', ''],
    [' and the same instance needs the clone', '    needed-by: VI_1\n'],
    [' and another instance needs the clone', '    needed-by: VI_2\n'],
  ])('is refused if a clone uses the same systemd unit%s', (_, neededBy) => {
    const services = `services:\n  two:\n    agent: systemd:haproxy.service\n    follows: VI_1\n  one:\n    agent: systemd:haproxy\n    clone: true\n${neededBy}`;
    const companion = parseCompanion(services);
    const { diagnostics } = translate({
      ...buildTwoNodeInput((priorities) => buildTwoInstanceConfiguration(priorities)),
      options: { companion },
    });
    const [duplicateUnitError] = diagnostics.filter(({ code }) => code === 'KP442');
    expect(duplicateUnitError).toMatchObject({
      severity: 'error',
      at: { line: 6 },
      notes: [{ at: { line: 3 } }],
    });
  });
});

describe('the agent of a service in kp2pcm.yaml', () => {
  const listServiceDiagnostics = (lines: string) => {
    const companion = parseCompanion(`fencing: none\nservices:\n  one:\n${lines}`);
    const translation = translate({
      ...buildTwoNodeInput((priorities) => buildTwoInstanceConfiguration(priorities)),
      options: { companion },
    });
    return translation.diagnostics.filter(({ code }) => /^KP(?:44|700)/.test(code));
  };

  it('is refused if it has the provider kp2pcm, and kp2pcm has no such agent', () => {
    expect(listServiceDiagnostics('    clone: true\n    agent: ocf:kp2pcm:haproxy\n')).toMatchObject([
      { code: 'KP700', severity: 'error', at: { line: 5 } },
    ]);
  });

  it.each([
    '    follows: VI_1\n    agent: ocf:linbit:drbd\n    parameters: { drbd_resource: r0 }\n',
    '    clone: true\n    agent: ocf:heartbeat:galera\n',
    '    follows: VI_1\n    agent: ocf:heartbeat:pgsql\n    parameters: { rep_mode: sync }\n',
    '    clone: true\n    agent: ocf:heartbeat:mysql\n    parameters: { replication_user: rep }\n',
  ])('is refused if it needs a promotable clone: %j', (lines) => {
    expect(listServiceDiagnostics(lines)).toMatchObject([
      { code: 'KP443', severity: 'error', at: { line: 5 } },
    ]);
  });

  it('is refused if it is a systemd unit with parameters', () => {
    const lines = '    follows: VI_1\n    agent: systemd:httpd\n    parameters: { configfile: /etc/x }\n';
    expect(listServiceDiagnostics(lines)).toMatchObject([
      { code: 'KP444', severity: 'error', at: { line: 6 } },
    ]);
  });

  it.each([
    '    follows: VI_1\n    agent: ocf:heartbeat:pgsql\n    parameters: { rep_mode: none }\n',
    '    follows: VI_1\n    agent: ocf:heartbeat:apache\n    parameters: { configfile: /etc/x }\n',
    '    follows: VI_1\n    agent: systemd:httpd\n',
  ])('is accepted if it needs no promotion and can take its parameters: %j', (lines) => {
    expect(listServiceDiagnostics(lines)).toEqual([]);
  });
});
