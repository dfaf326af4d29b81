import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, it } from 'vitest';
import { buildVerificationReport, renderVerification } from '../../src/verify/report.ts';
import { buildSampleKeepalivedConf } from '../cli/cli-run.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { translateNodes } from '../memory-tree.ts';
import { parseXml } from '../xml.ts';
import { sampleScenarios, toVerificationSubject, verifyWithModel } from './play.ts';

const schema = JSON.parse(readFileSync(new URL('../../docs/verify.schema.json', import.meta.url), 'utf8'));
const validate = new Ajv2020({ allErrors: true, strict: true }).compile(schema);

const buildReportForTwoNodes = async (lb1: string, lb2: string, tested = lb1) => {
  const subject = toVerificationSubject(translateNodes({ lb1, lb2 }));
  const other = translateNodes({ lb1: tested, lb2 }).plan;
  if (!subject || !other) throw new Error('no plan');
  const report = await verifyWithModel(subject, sampleScenarios(subject, 10), other);
  return { ...report, tools: { Pacemaker: '2.1.5' } };
};

const [better, lesser] = [buildSampleKeepalivedConf(150), buildSampleKeepalivedConf(100)];

describe('the report of kp2pcm verify', () => {
  it.each([
    ['agreement', [better, lesser], 0, 0],
    ['an announced difference', [better.replaceAll('192.0.2.50', '192.0.2.51'), lesser], 1, 0],
    ['an unannounced difference', [better, lesser, buildSampleKeepalivedConf(50)], 1, 1],
  ] as const)(
    'matches docs/verify.schema.json, and has the right JUnit counts, for %s',
    async (_what, [lb1, lb2, tested], differing, failing) => {
      const report = await buildReportForTwoNodes(lb1, lb2, tested);
      validate(JSON.parse(renderVerification(report, 'json')));
      expect(validate.errors ?? []).toEqual([]);
      expect(report.agrees).toBe(failing === 0);
      expect(report.differences.length > 0).toBe(differing > 0);

      const suites = parseXml(renderVerification(report, 'junit').replace(/^<\?xml.*\?>\n/, ''));
      const [suite] = suites.children;
      const tests = suite?.children ?? [];
      const failed = tests.filter(({ children }) => children.some(({ name }) => name === 'failure'));
      // The JUnit report has one test case per difference, plus one passing test case if the verification succeeds.
      expect(tests).toHaveLength(report.differences.length + (report.agrees ? 1 : 0));
      expect(failed).toHaveLength(report.differences.filter(({ announced }) => !announced).length);
      for (const element of [suites, suite])
        expect(element?.attributes).toMatchObject({ tests: `${tests.length}`, failures: `${failed.length}` });
    },
  );

  it('announces a notify script that stops Keepalived (KP382), and does not claim equal behaviour', () => {
    const fault = 'notify_fault "systemctl disable --now keepalived"\n';
    const { diagnostics } = translateNodes({
      lb1: buildSampleKeepalivedConf(150, fault),
      lb2: buildSampleKeepalivedConf(100, fault),
    });
    const equal = { scenarios: 1, compared: 1, differences: [], leftOut: [], neverStarted: [] };
    const tools = { Pacemaker: '2.1.5' };
    const report = buildVerificationReport(equal, { seed: 1, pairsLeftOut: 0, tools, diagnostics });
    validate(JSON.parse(renderVerification(report, 'json')));
    expect(validate.errors ?? []).toEqual([]);
    const text = renderVerification(report);
    expect(text).not.toContain('on the same nodes');
    expect(text).toMatch(/announced \(KP382\): notify_fault of VI_1 stops Keepalived[\s\S]*not simulated/);
  });

  it('explains that an instance is not compared if it has no VIPs', () => {
    const result = { scenarios: 1, compared: 1, differences: [], leftOut: ['VI_DB'], neverStarted: [] };
    const report = buildVerificationReport(result, {
      seed: 1,
      pairsLeftOut: 0,
      tools: { Pacemaker: '2.1.5' },
    });
    expect(renderVerification(report)).toMatch(/^not compared, .*no VIPs of their own: VI_DB/m);
  });

  it('lists mismatched passwords (KP213) as not compared', () => {
    const lb2 = buildSampleKeepalivedConf(100).replace(/auth_pass .*/, 'auth_pass other');
    const { diagnostics } = translateNodes({ lb1: buildSampleKeepalivedConf(150), lb2 });
    const equal = { scenarios: 1, compared: 1, differences: [], leftOut: [], neverStarted: [] };
    const report = buildVerificationReport(equal, {
      seed: 1,
      pairsLeftOut: 0,
      tools: { Pacemaker: '2.1.5' },
      diagnostics,
    });
    expect(validate(JSON.parse(renderVerification(report, 'json')))).toBe(true);
    expect(renderVerification(report)).toMatch(/^not compared: .*\(KP213\)/m);
  });

  it('does not show the VIPs on a dead node that Pacemaker has not fenced yet', async () => {
    const companion = parseCompanion(
      'fencing:\n  devices:\n    pdu: { agent: fence_apc_snmp, nodes: { n1: 1, n2: 2, n3: 3 }, parameters: { ip: 192.0.2.9 } }\n',
    );
    const [n1, n2, n3] = [150, 100, 50].map((priority) => buildSampleKeepalivedConf(priority)) as [
      string,
      string,
      string,
    ];
    const subject = toVerificationSubject(translateNodes({ n1, n2, n3 }, { companion }));
    if (!subject) throw new Error('no plan');
    const { differences } = await verifyWithModel(subject, []);
    expect(differences.map(({ sentence, pacemaker }) => [sentence, pacemaker])).toEqual([
      [
        'After n1 fails, then n2 fails: Keepalived moves the VIPs to n3, Pacemaker runs the VIPs on no node (VI_1)',
        [],
      ],
    ]);
  });

  it('gives the message code, the shortest scenario and the configuration lines of an announced difference', async () => {
    const { differences } = await buildReportForTwoNodes(
      better.replaceAll('192.0.2.50', '192.0.2.51'),
      lesser,
    );
    expect(differences[0]).toMatchObject({ announced: true, codes: ['KP204'], events: [] });
    expect(differences[0]?.sentence).toMatch(
      /At the start: Keepalived runs the VIPs on lb1 and lb2 at the same time/,
    );
    expect(differences[0]?.lines.length).toBeGreaterThan(0);
  });
});
