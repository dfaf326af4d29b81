import { type Diagnostic, report } from '../../../../grammar/source/diagnostic.ts';
import { riskFindings } from '../../../diagnostics/risk-findings.ts';
import { nodeRiskFindings } from '../../../keepalived/node-risk-findings.ts';
import type { Plan } from '../../../plan/plan.ts';
import { findWarnings } from '../../../plan/warnings.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import { quoteYaml } from '../../escaped-text.ts';
import { createCommandMasker } from '../../masked-commands.ts';
import { forbidsMigration, getCodeOfRisk, isAboutData, type Risk } from './risks.ts';
import { judgeRisks, listOpenRisks } from './verdict.ts';

/** Returns a warning for each risk that no warning of the translation stands for. */
export function warnOfRisks(risks: readonly Risk[]): Diagnostic[] {
  return risks.flatMap(({ finding, text }) =>
    finding ? report(finding, { summary: finding.title, detail: text }) : [],
  );
}

/** Returns a warning for each risk of a node that the facts do not show, so that kp2pcm.yaml can accept it. */
export function warnOfRisksOfNodes(plan: Plan): Diagnostic[] {
  return Object.values(nodeRiskFindings)
    .filter(({ code }) => findWarnings(plan, code).length === 0)
    .map((finding) => report(finding, { summary: finding.title }));
}

const listUnreadScripts = (plan: Plan): string[] => (plan.unreadScripts ?? []).map(createCommandMasker(plan));

const warnOfUnreadScript = (path: string): Diagnostic =>
  report(riskFindings.unreadScript, { summary: `kp2pcm has not read ${path}`, subject: path });

export function warnOfUnreadScripts(plan: Plan): Diagnostic[] {
  return listUnreadScripts(plan).map(warnOfUnreadScript);
}

/**
 * Returns the messages with which `--fail-on-risk` fails. The list is empty if the plan passes.
 * @param diagnostics The messages of the translation that has made the plan.
 */
export function reportUnacceptedRisks(plan: Plan, diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const risks = listOpenRisks(plan).filter((risk) => forbidsMigration(risk) || isAboutData(risk));
  const accepted = diagnostics.flatMap(({ code, isAccepted, subject }) =>
    isAccepted && code === riskFindings.unreadScript.code ? [subject] : [],
  );
  const paths = listUnreadScripts(plan).filter((path) => !accepted.includes(path));
  const unread = paths.map(warnOfUnreadScript);
  const codes = [...new Set([...risks.map(getCodeOfRisk), ...unread.map(({ code }) => code)])];
  if (codes.length === 0) return [];
  // Without `about`, an entry would also accept every script that is added later.
  const entries = [
    ...new Set(risks.map(getCodeOfRisk)),
    ...paths.map((path) => `${riskFindings.unreadScript.code}, about: ${quoteYaml(path)}`),
  ].map((message) => `{message: ${message}, reason: WHY}`);
  return [
    ...warnOfRisks(risks),
    ...unread,
    report(riskFindings.riskNotAccepted, {
      summary: `${judgeRisks(risks)?.text ?? 'the verdict is provisional'} (${joinWithAnd(codes)})`,
      help: `remove the cause, or accept the risk with your reason in kp2pcm.yaml: accepted: [${entries.join(', ')}]`,
    }),
  ];
}
