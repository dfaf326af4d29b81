import { describe, expect, it } from 'vitest';
import { initCompanion, translate } from '../../src/pipeline/run-stages.ts';
import { parseCompanion } from '../companion/companion-of.ts';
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
  const translation = translate({ ...input, options: { ...options, companion: parseCompanion(services) } });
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

describe('a service in kp2pcm.yaml that follows an instance', () => {
  it.each([[{}], [{ manageServices: true as const }]])(
    'replaces the notify scripts from which kp2pcm init proposed it, with the options %j',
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

  it('makes notify_master approximate if no notify_backup stopped the service', () => {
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

  it('does not replace notify scripts that are unknown or control a different service', () => {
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

  it('proposed by kp2pcm init is accompanied by a service that keeps its track script', () => {
    const head = 'vrrp_script up {\nscript "killall -0 named"\n}\n';
    const input = buildTwoInstanceInput([start, stop, 'track_script {\nup\n}'], [], head);
    const result = translateWithServices(input, getProposedServicesYaml(input));
    expect(result.codes).toEqual(['KP327']);
  });
});

describe('a notify script next to a service in kp2pcm.yaml', () => {
  it.each([
    [
      'it belongs to a different instance than the service',
      buildTwoInstanceInput([], [start, stop]),
      buildFollowingServiceYaml('squid'),
    ],
    [
      'a second instance starts the service too',
      buildTwoInstanceInput([start, stop], [start]),
      buildFollowingServiceYaml('squid'),
    ],
    [
      'it starts the service in BACKUP',
      buildTwoInstanceInput(['notify_backup "systemctl start squid"']),
      buildFollowingServiceYaml('squid'),
    ],
    [
      'it restarts the service at every state change',
      buildTwoInstanceInput(['notify "systemctl restart squid"']),
      buildFollowingServiceYaml('squid'),
    ],
    ['it stops a cloned service', buildTwoInstanceInput([start, stop]), clone],
  ])('is reported as a conflict and still runs if %s', (_, input, services) => {
    const result = translateWithServices(input, services);
    expect(result.codes).toContain('KP357');
    expect(result.resources.some((id) => id.startsWith('notify-'))).toBe(true);
  });

  it('is not reported as a conflict if it only starts a cloned service', () => {
    expect(translateWithServices(buildTwoInstanceInput([start]), clone).codes).toEqual([]);
  });
});

describe('the draft from kp2pcm init', () => {
  const isStillRun = /still\s(?:## )?run/;
  it.each([
    [
      'it does more than start the service',
      buildTwoInstanceInput(['notify_master "/bin/sh -c \'systemctl start squid; logger up\'"']),
    ],
    ['several instances start the service', buildTwoInstanceInput([start], [start])],
  ])('says that a notify script still runs if %s', (_, input) => {
    expect(generateYamlDraft(input)).toMatch(isStillRun);
  });

  it('does not say that a notify script still runs if the service replaces it', () => {
    expect(generateYamlDraft(buildTwoInstanceInput([start, stop]))).not.toMatch(isStillRun);
  });
});
