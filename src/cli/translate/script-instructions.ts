import type { Diagnostic } from '../../../grammar/source/diagnostic.ts';
import { nameUnseenInput } from '../../emit/report/gain-and-cost/unseen-input.ts';
import {
  announceStopOfMigration,
  chooseFirstStep,
  judgePlan,
  listOpenRisks,
} from '../../emit/report/gain-and-cost/verdict.ts';
import { isMissingInclude } from '../../emit/report/outcomes.ts';
import { formatRequiredOption } from '../../plan/contents.ts';
import type { Plan } from '../../plan/plan.ts';
import type { CommandResult } from '../session.ts';

/**
 * Returns the lines that follow a migrate.sh on standard output. A new user reads them first, so they have only the
 * verdict, the way to the rollback and one next step. The report has the reasons.
 */
export function explainPrintedScript(script: string, plan: Plan): string {
  const { level, text, provisional, advice } = judgePlan(plan);
  const advised = advice ? `, and advises ${advice.options.join(' ')}` : '';
  return [
    '',
    `Verdict: ${text}.`,
    ...(provisional ? [`This is provisional: kp2pcm has not read ${nameUnseenInput(plan)}.`] : []),
    ...announceStopOfMigration(plan),
    `The report (--emit report) has the gains and costs${advised}.`,
    ...(level === 'stay' ? [] : ['To archive the rollback script, use --emit rollback.']),
    `Next: ${level === 'stay' ? 'read the report. Do not run the script.' : chooseNextStep(script, plan)}`,
    '',
  ].join('\n');
}

/** Almost every first translation gets these two warnings: about the missing files of the peers, and about fencing. */
const routineCodes = ['KP202', 'KP303'];

const maxWords = 200;

/**
 * Renders the messages between the opening and the remark. If that is too much to read, the routine warnings and the
 * notes keep only their first line, so that the other warnings stand out.
 */
export function renderMessagesOfPrintedScript(
  { opening, diagnostics = [], remark }: CommandResult,
  render: (messages: readonly Diagnostic[]) => string,
): string {
  const full = render(diagnostics);
  if (`${opening} ${full} ${remark}`.trim().split(/\s+/).length <= maxWords) return full;
  const shorten = ({ severity, code, summary }: Diagnostic): Diagnostic => ({
    severity,
    code,
    summary,
    notes: [],
  });
  return render(
    diagnostics.map((one) =>
      one.severity === 'note' || routineCodes.includes(one.code) ? shorten(one) : one,
    ),
  );
}

function chooseNextStep(script: string, plan: Plan): string {
  if (listOpenRisks(plan).length > 0 || plan.fates.some(isMissingInclude))
    return `${chooseFirstStep(plan)}. Do not run the script yet.`;
  const files = plan.nodes.map((_, index) => `lb${index + 1}=lb${index + 1}.conf`).join(' ');
  if (plan.unknownAboutPeers !== undefined)
    return `give the files of all nodes, because one does not show ${plan.unknownAboutPeers}: kp2pcm ${files} > migrate.sh`;
  const pageLength = script.split('\n').findIndex((line) => line.startsWith('# Below this line'));
  const run = `read the script’s first ${pageLength} lines, and run it as root on a node: bash migrate.sh --install${formatRequiredOption(plan)}`;
  return plan.assumesHigherPeer
    ? `if the peer has no higher priority, give both files (kp2pcm ${files} > migrate.sh). Otherwise ${run}`
    : run;
}
