import { nodeRiskFindings } from '../../keepalived/node-risk-findings.ts';
import type { Plan } from '../../plan/plan.ts';
import { findWarnings } from '../../plan/warnings.ts';
import { forbidsMigration, getCodeOfRisk, listRisks } from '../report/gain-and-cost/risks.ts';
import { listCodesThatStopMigration, listOpenRisks } from '../report/gain-and-cost/verdict.ts';
import { wrapAfterLabel } from './labelled-comment.ts';

/** The part `risks` reads the text of a risk from the comment, after a label of this width. */
const labelWidth = 10;

export interface DeclaredRisks {
  /** The comment that describes the open risks. */
  readonly lines: readonly string[];
  /** The codes, with spaces between them. */
  readonly open: string;
  readonly accepted: string;
}

/** Returns the risks for the first page of migrate.sh, or null if none is open or accepted. */
export function declareRisks(plan: Plan): DeclaredRisks | null {
  const open = listCodesThatStopMigration(plan);
  const accepted = new Set([
    ...listRisks(plan).filter(forbidsMigration).map(getCodeOfRisk),
    ...findWarnings(plan, ...Object.values(nodeRiskFindings).map(({ code }) => code)).map(({ code }) => code),
  ]);
  for (const risk of listOpenRisks(plan).filter(forbidsMigration)) accepted.delete(getCodeOfRisk(risk));
  if (open.length + accepted.size === 0) return null;
  return {
    lines: open.flatMap((code) => wrapAfterLabel(code.padEnd(labelWidth), describeOpenRisk(plan, code))),
    open: open.join(' '),
    accepted: [...accepted].join(' '),
  };
}

function describeOpenRisk(plan: Plan, code: string): string {
  const risk = listOpenRisks(plan).find((one) => forbidsMigration(one) && getCodeOfRisk(one) === code);
  const warning = findWarnings(plan, code).find(({ accepted }) => accepted === undefined);
  const remedy = (warning?.help ?? risk?.firstStep ?? '').replace(/\.$/, '');
  // A remedy of several lines quotes a file, and does not fit into a comment.
  const advice = remedy === '' || remedy.includes('\n') ? `see kp2pcm explain ${code}` : remedy;
  return `${risk?.brief ?? risk?.text} Remedy: ${advice}.`;
}
