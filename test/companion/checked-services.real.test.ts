import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { translate } from '../../src/translate.ts';
import { chooseScenarios } from '../../src/verify/scenarios.ts';
import { requireTool } from '../require-tool.ts';
import { describeUnannouncedDifferences, subjectOf, verifyWithCrmSimulate } from '../verify/play.ts';
import { vrrpInstance } from '../vrrp-instance.ts';
import {
  buildTwoInstanceConfiguration,
  formatTrackScript,
  inputOf,
  readSuggestedServices,
  translateWithServices,
} from './checked-pair.ts';
import { companionOf } from './companion-of.ts';

const agents = '/usr/lib/ocf/resource.d/heartbeat';

const checksIn = ({ plan }: ReturnType<typeof translateWithServices>) =>
  plan.resources.flatMap(({ id }) => (/^(?:check|process)-[^.]*(?<!-clone)$/.test(id) ? [id] : []));
const clone = (neededBy: string) =>
  `services:\n  web:\n    agent: systemd:haproxy\n    clone: true\n    needed-by: ${neededBy}\n`;

describe.skipIf(!['crm_simulate', 'cibadmin'].every(requireTool))('a service in place of its checks', () => {
  it('with which Pacemaker holds the addresses where Keepalived did', async () => {
    const input = inputOf((priorities) => buildTwoInstanceConfiguration(priorities));
    const subject = subjectOf(translateWithServices(input, readSuggestedServices(input)));
    if (!subject) throw new Error('no subject');
    const { scenarios } = chooseScenarios(subject.elections, { count: 20, most: 40, seed: 3 });
    expect(scenarios.length).toBeGreaterThan(20);
    expect(describeUnannouncedDifferences(await verifyWithCrmSimulate(subject, scenarios))).toBe('');
  });

  it.each(['[VI_1, VI_2]', '{ VI_1: 5, VI_2: 100 }'])(
    'explains all that is different by its own weights: %s',
    async (neededBy) => {
      const input = inputOf((priorities) => buildTwoInstanceConfiguration(priorities));
      const subject = subjectOf(translateWithServices(input, clone(neededBy)));
      if (!subject) throw new Error('no subject');
      const { scenarios } = chooseScenarios(subject.elections, { count: 20, most: 40, seed: 3 });
      const report = await verifyWithCrmSimulate(subject, scenarios);
      expect(describeUnannouncedDifferences(report)).toBe('');
      expect(new Set(report.differences.flatMap(({ codes }) => codes))).toEqual(new Set(['KP354']));
    },
  );

  it.each([
    // With weight 0, expect a difference when nginx fails on both nodes: Pacemaker then runs the VIPs without nginx.
    [0, 'without their service'],
    [-20, 'Keepalived keeps the VIPs on lb1, Pacemaker moves the VIPs to lb2'],
  ])(
    'that follows the instance runs on the other node when its holder dies, whatever its check weighs: %i',
    async (weight, difference) => {
      const script = `vrrp_script ng {\nscript "pidof nginx"\nweight ${weight}\n}\n`;
      const input = inputOf(
        ([priority]) => script + vrrpInstance({ priority, lines: formatTrackScript('ng') }),
      );
      const made = translateWithServices(input, 'services:\n  web:\n    follows: VI_1\n    nginx: {}\n');
      expect(checksIn(made)).toEqual([]);
      const subject = subjectOf(made);
      if (!subject) throw new Error('no subject');
      const fails = (node: string) =>
        ({ kind: 'fails', node, object: { kind: 'script', name: 'ng' } }) as const;
      const report = await verifyWithCrmSimulate(subject, [
        [{ kind: 'dies', node: 'lb1' }],
        [fails('lb1')],
        [fails('lb2'), { kind: 'dies', node: 'lb1' }],
        [fails('lb1'), fails('lb2')],
      ]);
      expect(describeUnannouncedDifferences(report)).toBe('');
      expect(report.differences.map(({ sentence }) => sentence).join()).toContain(difference);
    },
  );
});

describe.skipIf(!requireTool('/usr/lib/ocf/resource.d/heartbeat/IPaddr2'))(
  'an agent that needs promotion',
  () => {
    const findingsOf = (lines: string) => {
      const companion = companionOf(`fencing: none\nservices:\n  one:\n${lines}`);
      const made = translate({
        ...inputOf((priorities) => buildTwoInstanceConfiguration(priorities)),
        options: { companion },
      });
      return made.diagnostics.filter(({ code }) => code.startsWith('KP44'));
    };

    it('is known by the action promote of its own metadata', () => {
      const alone = ['db2', 'mysql', 'pgsql', 'SAPInstance'];
      const promoting = readdirSync(agents).filter(
        (name) =>
          !name.startsWith('.') &&
          /<action[^>]*name="promote"/.test(readFileSync(join(agents, name), 'utf8')),
      );
      expect(promoting.length).toBeGreaterThan(5);
      for (const name of promoting.filter((agent) => !alone.includes(agent)))
        expect([name, findingsOf(`    clone: true\n    agent: ocf:heartbeat:${name}\n`)]).toMatchObject([
          name,
          [{ code: 'KP443' }],
        ]);
    });
  },
);
