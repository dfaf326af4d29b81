import { expect, it } from 'vitest';
import { listRisks } from '../../../src/emit/report/gain-and-cost/risks.ts';
import { translateScriptPair } from '../../mapping/script-pair.ts';

const checks = ['chk_web', 'chk_mail'];

/** Both checks give up the VIPs by stopping Keepalived, so each has a warning with the same code. */
function findReasonsOfRisk(accepted: readonly string[]): string | undefined {
  const { plan } = translateScriptPair({
    blocks: checks.map((name) => `vrrp_script ${name} {\nscript /etc/keepalived/${name}.sh\n}\n`).join(''),
    lines: ['track_script {', ...checks, '}'],
    files: Object.fromEntries(
      checks.map((name) => [`${name}.sh`, `#!/bin/sh\n/opt/${name} || systemctl disable --now keepalived\n`]),
    ),
    yaml: `accepted:\n${accepted.map((name) => `  - { message: KP382, about: ${name}, reason: ${name} pages us }\n`).join('')}`,
  });
  const risks = listRisks(plan).filter(({ code }) => code === 'KP382');
  expect(risks).toHaveLength(1);
  return risks[0]?.accepted;
}

it('a risk is accepted only if each of its warnings is', () => {
  expect(findReasonsOfRisk(['chk_web'])).toBeUndefined();
  expect(findReasonsOfRisk(checks)).toMatch(/chk_\w+ pages us chk_\w+ pages us/);
});
