import { describe, expect, it } from 'vitest';
import { translate } from '../../src/translate.ts';
import { vrrpInstance } from '../vrrp-instance.ts';
import {
  buildTwoInstanceConfiguration,
  formatTrackScript,
  inputOf,
  readSuggestedServices,
  scripts,
  translateWithServices,
} from './checked-pair.ts';
import { companionOf } from './companion-of.ts';

const withScore = ({ plan }: ReturnType<typeof translateWithServices>) =>
  plan.colocations.map(({ resource, with: other, score }) => `${resource} ${other} ${score}`);
const checksIn = ({ plan }: ReturnType<typeof translateWithServices>) =>
  plan.resources.flatMap(({ id }) => (/^(?:check|process)-[^.]*(?<!-clone)$/.test(id) ? [id] : []));
const codes = ({ diagnostics }: ReturnType<typeof translateWithServices>) =>
  diagnostics
    .map(({ code }) => code)
    .filter((code) => /^KP35|^KP44/.test(code))
    .sort();

describe('init proposes one service for each unit', () => {
  it('which all instances need by their own weights, and no check counts besides', () => {
    const input = inputOf((priorities) => buildTwoInstanceConfiguration(priorities));
    const services = readSuggestedServices(input);
    expect(services).toMatch(
      /haproxy:\n {4}agent: "systemd:haproxy"\n {4}clone: true\n {4}needed-by:\n {6}"VI_1": 20\n {6}"VI_2": INFINITY\n/,
    );
    expect(services).not.toContain('haproxy-2');
    const made = translateWithServices(input, services);
    expect(withScore(made)).toEqual([
      'VI_1 haproxy-clone 20',
      'VI_2 haproxy-clone INFINITY',
      'VI_1 nginx-clone 60',
      'VI_2 nginx-clone 60',
    ]);
    expect(checksIn(made)).toEqual([]);
    expect(made.plan.constraints.filter(({ id }) => /check/.test(id))).toEqual([]);
    expect(codes(made)).toEqual(['KP354', 'KP354']);
  });

  it('and keeps a check that tests more', () => {
    const more = (priority: number) =>
      `vrrp_script more {\nscript "/bin/sh -c 'pidof nginx && test -e /run/ready'"\nweight 5\n}\n${vrrpInstance({ priority, lines: formatTrackScript('more') })}`;
    const input = inputOf(([priority]) => more(priority));
    const services = readSuggestedServices(input);
    expect(services).not.toContain('needed-by:\n');
    expect(services).toContain('tests more than this');
    expect(checksIn(translateWithServices(input, services))).toEqual(['check-more']);
  });

  it('of which a sync group is named once', () => {
    const synced = ([priority]: readonly [number, number]) =>
      `${scripts}vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n${vrrpInstance({ priority, lines: formatTrackScript('ha weight 0') })}${vrrpInstance({ id: 2, priority, lines: formatTrackScript('ha weight 0') })}`;
    const input = inputOf(synced);
    expect(withScore(translateWithServices(input, readSuggestedServices(input)))).toEqual([
      'G haproxy-clone INFINITY',
    ]);
  });
});

const clone = (neededBy: string) =>
  `services:\n  web:\n    agent: systemd:haproxy\n    clone: true\n    needed-by: ${neededBy}\n`;

describe('a service of kp2pcm.yaml', () => {
  it('leaves the check to an instance that needed-by does not name', () => {
    const input = inputOf((priorities) => buildTwoInstanceConfiguration(priorities));
    const made = translateWithServices(input, clone('{ VI_1: 20 }'));
    expect(checksIn(made)).toEqual(['check-ha', 'check-ng']);
    expect(made.plan.constraints.flatMap(({ id }) => (/check-ha/.test(id) ? [id] : []))).toEqual([
      'VI_2-check-ha',
    ]);
  });

  it('says where its weight is another than that of the check', () => {
    const made = translateWithServices(
      inputOf((priorities) => buildTwoInstanceConfiguration(priorities)),
      clone('[VI_1, VI_2]'),
    );
    const [said] = made.diagnostics.filter(({ code }) => code === 'KP354');
    expect(said?.detail).toContain('For VI_1, kp2pcm.yaml has INFINITY, but keepalived.conf has 20.');
    const entry = made.plan.fates.filter(
      ({ rule, path }) => rule === 'covered-check' && /track_script/.test(path),
    );
    expect(new Set(entry.map(({ fate }) => fate))).toEqual(new Set(['approximate', 'equivalent']));
  });

  it.each([
    ['{ VI_1: 30, VI_2: INFINITY }', 'service stopped -30'],
    ['[VI_1, VI_2]', 'service stopped -INFINITY'],
  ])('notifies the scripts with the score of needed-by: %s', (neededBy, rule) => {
    const input = inputOf((priorities) =>
      buildTwoInstanceConfiguration(priorities, 'notify_fault /etc/keepalived/fault.sh'),
    );
    const made = translateWithServices(input, clone(neededBy));
    expect(codes(made)).toEqual(['KP354']);
    const told = made.plan.resources.find(({ id }) => id === 'notify-VI_1');
    expect(told?.kind === 'primitive' && told.attributes['rules']).toContain(rule);
    expect(made.plan.resources.map(({ id }) => id)).not.toContain('check-ha');
  });

  it('that follows an instance counts in place of its check there, and takes another one along', () => {
    const input = inputOf((priorities) => buildTwoInstanceConfiguration(priorities));
    const made = translateWithServices(
      input,
      'services:\n  web:\n    agent: systemd:haproxy\n    follows: VI_2\n',
    );
    expect(codes(made)).toEqual(['KP354', 'KP356']);
    expect(made.plan.constraints.flatMap(({ id }) => (/check-ha/.test(id) ? [id] : []))).toEqual([
      'VI_1-check-ha',
    ]);
    const entries = made.plan.fates.filter(({ path }) => path.endsWith('/track_script/ha'));
    expect(new Set(entries.map(({ fate }) => fate))).toEqual(new Set(['approximate']));
    expect(entries.find(({ path }) => path.includes('VI_1'))?.reason).toContain(
      'VI_1 prefers to run there too',
    );
  });

  it('that has its name in a check which asks for more is warned of, since no other node could take over', () => {
    const script = 'vrrp_script chk {\nscript "/etc/keepalived/check_haproxy.sh"\n}\n';
    const input = inputOf(
      ([priority]) => script + vrrpInstance({ priority, lines: formatTrackScript('chk') }),
    );
    const made = translateWithServices(
      input,
      'services:\n  web:\n    agent: systemd:haproxy\n    follows: VI_1\n',
    );
    expect(codes(made)).toEqual(['KP356']);
    expect(made.diagnostics.find(({ code }) => code === 'KP356')?.detail).toContain(
      'Neither can therefore move',
    );
  });

  it('is refused where two instances wait for each other’s services', () => {
    const text =
      'services:\n  one: { agent: systemd:haproxy, follows: VI_1 }\n  two: { agent: systemd:nginx, follows: VI_2 }\n';
    const hard = ([priority]: readonly [number, number]) =>
      scripts +
      vrrpInstance({ priority, lines: formatTrackScript('ng weight 0') }) +
      vrrpInstance({ id: 2, priority, lines: formatTrackScript('ha weight 0') });
    const companion = companionOf(text);
    const { plan, diagnostics } = translate({ ...inputOf(hard), options: { companion } });
    expect(plan).toBeUndefined();
    expect(diagnostics.filter(({ code }) => code === 'KP451')).toMatchObject([
      { summary: 'VI_2 and VI_1 wait for each other’s services' },
    ]);
  });

  it('is needed once by instances that move together, and refused where they say it differently', () => {
    const synced = ([priority]: readonly [number, number]) =>
      `vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n${vrrpInstance({ priority })}${vrrpInstance({ id: 2, priority })}`;
    expect(withScore(translateWithServices(inputOf(synced), clone('{ VI_1: 20, VI_2: 20 }')))).toEqual([
      'G web-clone 20',
    ]);
    const companion = companionOf(clone('{ VI_1: 20, VI_2: 30 }'));
    const { plan, diagnostics } = translate({ ...inputOf(synced), options: { companion } });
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
    [', which an instance needs that has the other one itself', '    needed-by: VI_1\n'],
    [', which another instance needs', '    needed-by: VI_2\n'],
  ])('is refused next to another one with the same unit%s', (_, neededBy) => {
    const services = `services:\n  two:\n    agent: systemd:haproxy.service\n    follows: VI_1\n  one:\n    agent: systemd:haproxy\n    clone: true\n${neededBy}`;
    const companion = companionOf(services);
    const { diagnostics } = translate({
      ...inputOf((priorities) => buildTwoInstanceConfiguration(priorities)),
      options: { companion },
    });
    const [twice] = diagnostics.filter(({ code }) => code === 'KP442');
    expect(twice).toMatchObject({ severity: 'error', at: { line: 6 }, notes: [{ at: { line: 3 } }] });
  });
});

describe('an agent that could not be run as it stands', () => {
  const findingsOf = (lines: string) => {
    const companion = companionOf(`fencing: none\nservices:\n  one:\n${lines}`);
    const made = translate({
      ...inputOf((priorities) => buildTwoInstanceConfiguration(priorities)),
      options: { companion },
    });
    return made.diagnostics.filter(({ code }) => code.startsWith('KP44'));
  };

  it.each([
    '    follows: VI_1\n    agent: ocf:linbit:drbd\n    parameters: { drbd_resource: r0 }\n',
    '    clone: true\n    agent: ocf:heartbeat:galera\n',
    '    follows: VI_1\n    agent: ocf:heartbeat:pgsql\n    parameters: { rep_mode: sync }\n',
    '    clone: true\n    agent: ocf:heartbeat:mysql\n    parameters: { replication_user: rep }\n',
  ])('is refused where it needs promotion: %j', (lines) => {
    expect(findingsOf(lines)).toMatchObject([{ code: 'KP443', severity: 'error', at: { line: 5 } }]);
  });

  it('is refused where a unit is given parameters', () => {
    const lines = '    follows: VI_1\n    agent: systemd:httpd\n    parameters: { configfile: /etc/x }\n';
    expect(findingsOf(lines)).toMatchObject([{ code: 'KP444', severity: 'error', at: { line: 6 } }]);
  });

  it.each([
    '    follows: VI_1\n    agent: ocf:heartbeat:pgsql\n    parameters: { rep_mode: none }\n',
    '    follows: VI_1\n    agent: ocf:heartbeat:apache\n    parameters: { configfile: /etc/x }\n',
    '    follows: VI_1\n    agent: systemd:httpd\n',
  ])('and otherwise taken: %j', (lines) => {
    expect(findingsOf(lines)).toEqual([]);
  });
});
