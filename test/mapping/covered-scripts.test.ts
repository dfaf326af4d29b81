import { describe, expect, it } from 'vitest';
import { initCompanion, translate } from '../../src/translate.ts';
import { companionOf } from '../companion/companion-of.ts';
import { memoryTree } from '../memory-tree.ts';
import { vrrpInstance } from '../vrrp-instance.ts';

const start = 'notify_master "systemctl start squid"';
const stop = 'notify_backup "systemctl stop squid"';
const ends = ['notify_fault "service squid stop"', 'notify_stop "/etc/init.d/squid stop"'];

const inputOf = (first: readonly string[], second: readonly string[] = [], head = '') => {
  const text = head + vrrpInstance({ lines: first }) + vrrpInstance({ id: 2, lines: second });
  return {
    nodes: ['lb1', 'lb2'].map((name) => ({ name, path: `${name}.conf`, named: true })),
    files: memoryTree({ 'lb1.conf': text, 'lb2.conf': text }),
  };
};

const draftOf = (input: ReturnType<typeof inputOf>) => initCompanion({ ...input, options: {} }).text ?? '';

/** Returns the `services:` section that `kp2pcm init` proposes for kp2pcm.yaml, with its lines uncommented. */
function proposed(input: ReturnType<typeof inputOf>): string {
  const text = draftOf(input);
  return text.slice(text.indexOf('# services:')).replace(/^# /gm, '');
}

function translated(
  input: ReturnType<typeof inputOf>,
  services: string,
  options: { readonly manageServices?: true } = {},
) {
  const translation = translate({ ...input, options: { ...options, companion: companionOf(services) } });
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

const follows = (unit: string, name = 'VI_1') =>
  `services:\n  web:\n    agent: "systemd:${unit}"\n    follows: ${name}\n`;
const clone = 'services:\n  web:\n    agent: "systemd:squid"\n    clone: true\n';

describe('a service of kp2pcm.yaml that follows an instance', () => {
  it.each([[{}], [{ manageServices: true as const }]])(
    'takes over the notify scripts from which init proposes it, %j',
    (options) => {
      const input = inputOf([start, stop, ...ends]);
      const made = translated(input, proposed(input), options);
      expect(made.members).toEqual([['vip-192.0.2.1', 'squid']]);
      expect(made.resources.filter((id) => /notify|master/.test(id))).toEqual([]);
      expect(new Set(made.fates.map((fate) => fate.split(' ')[1]))).toEqual(new Set(['equivalent']));
      expect(made.codes).toEqual(['KP327']);
      expect(JSON.stringify(made.plan.commands)).not.toContain('systemctl stop squid');
    },
  );

  it('says what differs where BACKUP let the service continue', () => {
    const { fates } = translated(inputOf([start, ...ends]), follows('squid'));
    expect(fates).toContain('notify_master approximate');
    expect(fates.filter((fate) => !fate.startsWith('notify_master'))).toEqual([
      ...['notify_fault equivalent', 'notify_stop equivalent'],
      ...['notify_fault equivalent', 'notify_stop equivalent'],
    ]);
  });

  it('leaves to the scripts what is about something else, or more', () => {
    const more = 'notify_fault "/etc/keepalived/fault.sh"';
    const { resources, codes } = translated(inputOf([start, stop, more]), follows('squid'));
    expect(resources).toContain('notify-VI_1');
    expect(codes).toEqual(['KP327']);
    expect(translated(inputOf([start, stop]), follows('named')).codes).toEqual([]);
  });

  it('has the check of it covered, since nobody is told any more', () => {
    const head = 'vrrp_script up {\nscript "killall -0 named"\n}\n';
    const input = inputOf([start, stop, 'track_script {\nup\n}'], [], head);
    const made = translated(input, proposed(input));
    expect(made.codes).toEqual(expect.arrayContaining(['KP327', 'KP354']));
    expect(made.codes).not.toContain('KP353');
  });
});

describe('a script that works against the service is named at its line', () => {
  it.each([
    ['an instance elsewhere', inputOf([], [start, stop]), follows('squid')],
    ['both instances', inputOf([start, stop], [start]), follows('squid')],
    ['the wrong way round', inputOf(['notify_backup "systemctl start squid"']), follows('squid')],
    ['at every change', inputOf(['notify "systemctl restart squid"']), follows('squid')],
    ['a clone that is stopped', inputOf([start, stop]), clone],
  ])('%s', (_, input, services) => {
    const made = translated(input, services);
    expect(made.codes).toContain('KP357');
    expect(made.resources.some((id) => id.startsWith('notify-'))).toBe(true);
  });

  it('but not who starts a clone', () => {
    expect(translated(inputOf([start]), clone).codes).toEqual([]);
  });
});

describe('init says whether a notify script is still run', () => {
  const isStillRun = /still\s(?:## )?run/;
  it.each([
    ['that does more', inputOf(['notify_master "/bin/sh -c \'systemctl start squid; logger up\'"'])],
    ['of several instances', inputOf([start, stop], [start, stop])],
  ])('%s', (_, input) => {
    expect(draftOf(input)).toMatch(isStillRun);
  });

  it('and nothing of one that becomes the service', () => {
    expect(draftOf(inputOf([start, stop]))).not.toMatch(isStillRun);
  });
});
