import { describe, expect, it } from 'vitest';
import { initCompanion, translate } from '../../src/translate.ts';
import { parseKp2pcmYaml } from '../companion/companion-of.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const start = 'notify_master "systemctl start squid"';
const stop = 'notify_backup "systemctl stop squid"';
const faultAndStopScripts = ['notify_fault "service squid stop"', 'notify_stop "/etc/init.d/squid stop"'];

const buildTwoInstanceInput = (first: readonly string[], second: readonly string[] = [], head = '') => {
  const text = head + renderVrrpInstance({ lines: first }) + renderVrrpInstance({ id: 2, lines: second });
  return {
    nodes: ['lb1', 'lb2'].map((name) => ({ name, path: `${name}.conf`, named: true })),
    files: createMemoryTree({ 'lb1.conf': text, 'lb2.conf': text }),
  };
};

const generateYamlDraft = (input: ReturnType<typeof buildTwoInstanceInput>) =>
  initCompanion({ ...input, options: {} }).text ?? '';

/** Returns the `services:` section that `kp2pcm init` proposes for kp2pcm.yaml, with its lines uncommented. */
function getProposedServicesYaml(input: ReturnType<typeof buildTwoInstanceInput>): string {
  const text = generateYamlDraft(input);
  return text.slice(text.indexOf('# services:')).replace(/^# /gm, '');
}

function translateWithServices(
  input: ReturnType<typeof buildTwoInstanceInput>,
  services: string,
  options: { readonly manageServices?: true } = {},
) {
  const translation = translate({ ...input, options: { ...options, companion: parseKp2pcmYaml(services) } });
  if (!translation.plan) throw new Error(JSON.stringify(translation.diagnostics));
  const { plan } = translation;
  return {
    plan,
    resources: plan.resources.map(({ id }) => id),
    members: plan.resources.flatMap((resource) =>
      resource.kind === 'group' && resource.id === 'VI_1' ? [resource.members] : [],
    ),
    fates: plan.fates
      .filter(({ path }) => path.includes('notify'))
      .map(({ path, fate }) => `${path.replace(/.*\//, '')} ${fate}`),
    codes: translation.diagnostics.map(({ code }) => code).filter((code) => /^KP(?:32[78]|35)/.test(code)),
  };
}

const buildFollowingServiceYaml = (unit: string, name = 'VI_1') =>
  `services:\n  web:\n    agent: "systemd:${unit}"\n    follows: ${name}\n`;
const clone = 'services:\n  web:\n    agent: "systemd:squid"\n    clone: true\n';

describe('a service of kp2pcm.yaml that follows an instance', () => {
  it.each([[{}], [{ manageServices: true as const }]])(
    'takes over the notify scripts from which init proposes it, %j',
    (options) => {
      const input = buildTwoInstanceInput([start, stop, ...faultAndStopScripts]);
      const result = translateWithServices(input, getProposedServicesYaml(input), options);
      expect(result.members).toEqual([['vip-192.0.2.1', 'squid']]);
      expect(result.resources.filter((id) => /notify|master/.test(id))).toEqual([]);
      expect(new Set(result.fates.map((fate) => fate.split(' ')[1]))).toEqual(new Set(['equivalent']));
      expect(result.codes).toEqual(['KP327']);
      expect(JSON.stringify(result.plan.commands)).not.toContain('systemctl stop squid');
    },
  );

  it('says what differs where BACKUP let the service continue', () => {
    const { fates } = translateWithServices(
      buildTwoInstanceInput([start, ...faultAndStopScripts]),
      buildFollowingServiceYaml('squid'),
    );
    expect(fates).toContain('notify_master approximate');
    expect(fates.filter((fate) => !fate.startsWith('notify_master'))).toEqual([
      ...['notify_fault equivalent', 'notify_stop equivalent'],
      ...['notify_fault equivalent', 'notify_stop equivalent'],
    ]);
  });

  it('leaves to the scripts what is about something else, or more', () => {
    const more = 'notify_fault "/etc/keepalived/fault.sh"';
    const { resources, codes } = translateWithServices(
      buildTwoInstanceInput([start, stop, more]),
      buildFollowingServiceYaml('squid'),
    );
    expect(resources).toContain('notify-VI_1');
    expect(codes).toEqual(['KP327']);
    expect(
      translateWithServices(buildTwoInstanceInput([start, stop]), buildFollowingServiceYaml('named')).codes,
    ).toEqual([]);
  });

  it('has the check of it covered, since nobody is told any more', () => {
    const head = 'vrrp_script up {\nscript "killall -0 named"\n}\n';
    const input = buildTwoInstanceInput([start, stop, 'track_script {\nup\n}'], [], head);
    const result = translateWithServices(input, getProposedServicesYaml(input));
    expect(result.codes).toEqual(expect.arrayContaining(['KP327', 'KP354']));
    expect(result.codes).not.toContain('KP353');
  });
});

describe('a script that works against the service is named at its line', () => {
  it.each([
    ['an instance elsewhere', buildTwoInstanceInput([], [start, stop]), buildFollowingServiceYaml('squid')],
    ['both instances', buildTwoInstanceInput([start, stop], [start]), buildFollowingServiceYaml('squid')],
    [
      'the wrong way round',
      buildTwoInstanceInput(['notify_backup "systemctl start squid"']),
      buildFollowingServiceYaml('squid'),
    ],
    [
      'at every change',
      buildTwoInstanceInput(['notify "systemctl restart squid"']),
      buildFollowingServiceYaml('squid'),
    ],
    ['a clone that is stopped', buildTwoInstanceInput([start, stop]), clone],
  ])('%s', (_, input, services) => {
    const result = translateWithServices(input, services);
    expect(result.codes).toContain('KP357');
    expect(result.resources.some((id) => id.startsWith('notify-'))).toBe(true);
  });

  it('but not who starts a clone', () => {
    expect(translateWithServices(buildTwoInstanceInput([start]), clone).codes).toEqual([]);
  });
});

describe('init says whether a notify script is still run', () => {
  const isStillRun = /still\s(?:## )?run/;
  it.each([
    [
      'that does more',
      buildTwoInstanceInput(['notify_master "/bin/sh -c \'systemctl start squid; logger up\'"']),
    ],
    ['of several instances', buildTwoInstanceInput([start, stop], [start, stop])],
  ])('%s', (_, input) => {
    expect(generateYamlDraft(input)).toMatch(isStillRun);
  });

  it('and nothing of one that becomes the service', () => {
    expect(generateYamlDraft(buildTwoInstanceInput([start, stop]))).not.toMatch(isStillRun);
  });
});
