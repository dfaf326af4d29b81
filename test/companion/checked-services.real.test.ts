import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { translate } from '../../src/pipeline/run-stages.ts';
import { chooseFailureScenarios } from '../../src/verify/scenarios.ts';
import { listVariants } from '../all-inputs.ts';
import { requireTool } from '../require-tool.ts';
import {
  describeUnannouncedDifferences,
  toVerificationSubject,
  verifyWithCrmSimulate,
} from '../verify/play.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import {
  buildTwoInstanceConfiguration,
  buildTwoNodeInput,
  formatTrackScript,
  readSuggestedServices,
  translateWithServices,
} from './checked-pair.ts';
import { parseCompanion } from './companion-of.ts';

const agents = '/usr/lib/ocf/resource.d/heartbeat';

const listCheckResourceIds = ({ plan }: ReturnType<typeof translateWithServices>) =>
  plan.resources.flatMap(({ id }) => (/^(?:check|process)-[^.]*(?<!-clone)$/.test(id) ? [id] : []));
const buildClonedServiceYaml = (neededBy: string) =>
  `services:\n  web:\n    agent: systemd:haproxy\n    clone: true\n    needed-by: ${neededBy}\n`;

describe.skipIf(!['crm_simulate', 'cibadmin'].every(requireTool))(
  'in crm_simulate, a service that replaces track scripts',
  () => {
    it('as kp2pcm init proposes it causes no unannounced difference from Keepalived', async () => {
      const input = buildTwoNodeInput((priorities) => buildTwoInstanceConfiguration(priorities));
      const subject = toVerificationSubject(translateWithServices(input, readSuggestedServices(input)));
      if (!subject) throw new Error('no subject');
      const { scenarios } = chooseFailureScenarios(subject.elections, { count: 20, most: 40, seed: 3 });
      expect(scenarios.length).toBeGreaterThan(20);
      expect(describeUnannouncedDifferences(await verifyWithCrmSimulate(subject, scenarios))).toBe('');
    });

    it.each([...listVariants(['[VI_1, VI_2]', ['KP354']]), ['{ VI_1: 5, VI_2: 100 }', ['KP354']]])(
      'with needed-by %s differs from Keepalived only as the messages %j announce',
      async (neededBy, expectedCodes) => {
        const input = buildTwoNodeInput((priorities) => buildTwoInstanceConfiguration(priorities));
        const subject = toVerificationSubject(translateWithServices(input, buildClonedServiceYaml(neededBy)));
        if (!subject) throw new Error('no subject');
        const { scenarios } = chooseFailureScenarios(subject.elections, { count: 20, most: 40, seed: 3 });
        const report = await verifyWithCrmSimulate(subject, scenarios);
        expect(describeUnannouncedDifferences(report)).toBe('');
        expect(new Set(report.differences.flatMap(({ codes }) => codes))).toEqual(new Set(expectedCodes));
      },
    );

    it.each([
      // With weight 0, expect a difference when nginx fails on both nodes: Pacemaker then runs the VIPs without nginx.
      [0, 'without their service'],
      [-20, 'Keepalived keeps the VIPs on lb1, Pacemaker moves the VIPs to lb2'],
    ])(
      'and follows the instance causes only announced differences from Keepalived, with check weight %i',
      async (weight, difference) => {
        const script = `vrrp_script ng {\nscript "pidof nginx"\nweight ${weight}\n}\n`;
        const input = buildTwoNodeInput(
          ([priority]) => script + renderVrrpInstance({ priority, lines: formatTrackScript('ng') }),
        );
        const translation = translateWithServices(
          input,
          'services:\n  web:\n    follows: VI_1\n    nginx: {}\n',
        );
        expect(listCheckResourceIds(translation)).toEqual([]);
        const subject = toVerificationSubject(translation);
        if (!subject) throw new Error('no subject');
        const createScriptFailureEvent = (node: string) =>
          ({ kind: 'fails', node, object: { kind: 'script', name: 'ng' } }) as const;
        const report = await verifyWithCrmSimulate(subject, [
          [{ kind: 'dies', node: 'lb1' }],
          [createScriptFailureEvent('lb1')],
          [createScriptFailureEvent('lb2'), { kind: 'dies', node: 'lb1' }],
          [createScriptFailureEvent('lb1'), createScriptFailureEvent('lb2')],
        ]);
        expect(describeUnannouncedDifferences(report)).toBe('');
        expect(report.differences.map(({ sentence }) => sentence).join()).toContain(difference);
      },
    );
  },
);

describe.skipIf(!requireTool('/usr/lib/ocf/resource.d/heartbeat/IPaddr2'))(
  'an installed resource agent with a promote action',
  () => {
    const listServiceDiagnostics = (lines: string) => {
      const companion = parseCompanion(`fencing: none\nservices:\n  one:\n${lines}`);
      const translation = translate({
        ...buildTwoNodeInput((priorities) => buildTwoInstanceConfiguration(priorities)),
        options: { companion },
      });
      return translation.diagnostics.filter(({ code }) => code.startsWith('KP44'));
    };

    it('is refused as a plain clone, unless it can also run without promotion', () => {
      const alone = ['db2', 'mysql', 'pgsql', 'SAPInstance'];
      const promoting = readdirSync(agents).filter(
        (name) =>
          !name.startsWith('.') &&
          /<action[^>]*name="promote"/.test(readFileSync(join(agents, name), 'utf8')),
      );
      expect(promoting.length).toBeGreaterThan(5);
      for (const name of promoting.filter((agent) => !alone.includes(agent)))
        expect([
          name,
          listServiceDiagnostics(`    clone: true\n    agent: ocf:heartbeat:${name}\n`),
        ]).toMatchObject([name, [{ code: 'KP443' }]]);
    });
  },
);
