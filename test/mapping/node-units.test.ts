import { describe, expect, it } from 'vitest';
import { judgePlan } from '../../src/emit/report/gain-and-cost/verdict.ts';
import { listServicesThatCouldReplaceNotifyScripts } from '../../src/emit/report/service-offers.ts';
import type { TranslateInput } from '../../src/pipeline/input-and-result.ts';
import { initCompanion, translate } from '../../src/pipeline/run-stages.ts';
import { buildScriptPair, checkBlock, trackCheck } from './script-pair.ts';

const buildCheck = (script: string, yaml?: string): TranslateInput =>
  buildScriptPair({
    lines: [trackCheck],
    blocks: checkBlock,
    files: { 'main.sh': `#!/bin/sh\n${script}\n` },
    yaml,
  });

function run(input: TranslateInput, options: TranslateInput['options'] = {}) {
  const { plan, diagnostics } = translate({
    ...input,
    options: { ...input.options, manageServices: true, ...options },
  });
  if (!plan) throw new Error(JSON.stringify(diagnostics));
  const agents = plan.resources.flatMap((one) => (one.kind === 'primitive' ? one.agent : []));
  return {
    plan,
    units: agents.filter((agent) => agent.startsWith('systemd:')),
    codes: diagnostics.map(({ code }) => code).filter((code) => /^KP72[01]$/.test(code)),
  };
}

describe('a unit that the node itself needs', () => {
  const blocks = 'vrrp_script chk {\nscript "/bin/systemctl is-active corosync.service"\n}\n';
  const lines = ['notify_master "systemctl start firewalld"', 'notify_fault "systemctl stop firewalld"'];

  it.each([
    ['a script file', buildCheck('pidof sshd')],
    ['a check that tests more', buildCheck('systemctl is-active NetworkManager && test -e /run/ready')],
    ['keepalived.conf', buildScriptPair({ lines: [trackCheck], blocks, files: {} })],
    ['notify lines', buildScriptPair({ lines, files: {} })],
  ])('is not managed, offered, advised or drafted: %s', (_, input) => {
    const { plan } = run(input, { manageServices: false });
    expect(run(input)).toMatchObject({ plan: { resources: plan.resources }, codes: ['KP720'] });
    expect([plan.offers, listServicesThatCouldReplaceNotifyScripts(plan)]).toEqual([undefined, []]);
    expect(plan.advice?.options ?? []).not.toContain('--manage-services');
    expect(initCompanion(input).text).not.toContain('systemd:');
  });

  it('does not keep another service of its check from being managed', () => {
    expect(run(buildCheck('pidof sshd && pidof nginx')).units).toEqual(['systemd:nginx']);
  });

  it.each([
    'checks: { chk: { service: sshd } }',
    'services: { sshd: { agent: "systemd:sshd", clone: true } }',
  ])('stays in kp2pcm.yaml and in an earlier plan, with a warning whose advice removes it: %s', (yaml) => {
    const script = 'systemctl is-active sshd';
    const input = buildCheck(script);
    const declared = run(buildCheck(script, yaml));
    const kept = run(input, { earlierPlan: declared.plan });
    for (const result of [declared, kept])
      expect(result).toMatchObject({ units: ['systemd:sshd'], codes: ['KP721'] });
    expect(judgePlan(kept.plan)).toMatchObject({ level: 'check-first', risks: [{ code: 'KP721' }] });
    const { plan } = run(input, { earlierPlan: kept.plan, manageServices: false });
    expect(plan.offers).toBeUndefined();
    expect(run(input, { earlierPlan: plan })).toMatchObject({ units: [], codes: ['KP720'] });
  });
});
