import { type Diagnostic, report } from '../../../../grammar/source/diagnostic.ts';
import { riskFindings } from '../../../diagnostics/risk-findings.ts';
import type { Plan } from '../../../plan/plan.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import { forbidsMigration, getCodeOfRisk, isAboutData, type Risk } from './risks.ts';
import { judgeRisks, listOpenRisks } from './verdict.ts';

/** Returns a warning for each risk that no warning of the translation stands for. */
export function warnOfRisks(risks: readonly Risk[]): Diagnostic[] {
  return risks.flatMap(({ finding, text }) =>
    finding ? report(finding, { summary: finding.title, detail: text }) : [],
  );
}

/** Returns the messages with which `--fail-on-risk` fails. The list is empty if the plan passes. */
export function reportUnacceptedRisks(plan: Plan): Diagnostic[] {
  const risks = listOpenRisks(plan).filter((risk) => forbidsMigration(risk) || isAboutData(risk));
  const verdict = judgeRisks(risks);
  if (!verdict) return [];
  const codes = [...new Set(risks.map(getCodeOfRisk))];
  const entries = codes.map((code) => `{message: ${code}, reason: WHY}`);
  return [
    ...warnOfRisks(risks),
    report(riskFindings.riskNotAccepted, {
      summary: `${verdict.text} (${joinWithAnd(codes)})`,
      help: `remove the cause, or accept the risk with your reason in kp2pcm.yaml: accepted: [${entries.join(', ')}]`,
    }),
  ];
}
