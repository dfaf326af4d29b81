import { groupByKey } from '../../collections/group-by-key.ts';
import { rankDiagnosticBySeverity } from '../../plan/failover-faults.ts';
import { formatFileAndLine, type ManualStep, type Plan, type PlanWarning } from '../../plan/plan.ts';
import { endSentence } from '../../text/phrases.ts';
import { listRisks } from './gain-and-cost/risks.ts';
import { createPlaceFormatter } from './places.ts';

const fencingCode = 'KP303';

const isStepAboutFencing = ({ kind }: ManualStep): boolean => kind === 'fencing';

/** Returns the data for the sections "Warnings" and "Accepted warnings" of MIGRATION.md. */
export function buildWarningSections(plan: Plan) {
  const formatPlaces = createPlaceFormatter(plan);
  const graveCodes = new Set(listRisks(plan).map(({ code }) => code));
  const rank = (warning: PlanWarning): number =>
    graveCodes.has(warning.code) ? -1 : warning.isExisting ? rankDiagnosticBySeverity(warning) : 3;
  const all = [...(plan.warnings ?? [])].sort((one, other) => rank(one) - rank(other));
  const describe = ({ code, summary, from, notes = [], isExisting }: PlanWarning) => ({
    label: isExisting ? 'Existing problem' : 'Warning',
    summary: endSentence(summary),
    reference: [code, formatPlaces(from)].filter((part) => part !== '').join(', '),
    notes: notes.map((note) => ({ text: note.text, places: formatPlaces(note.from) })),
  });
  const open = all.filter(({ accepted }) => accepted === undefined);
  // A configuration often repeats a mistake in every block. The explanation then stands only at the first one.
  const alike = groupByKey(open, ({ code, detail, help }) => JSON.stringify([code, detail, help]));
  return {
    warnings: [...alike.values()].flatMap((same) =>
      same.map((warning, index) => ({
        ...describe(warning),
        explanation:
          index === 0 ? explainWarning(warning, plan) : 'The explanation and the fix are as above.',
      })),
    ),
    acceptedWarnings: all.flatMap((warning) =>
      warning.accepted === undefined ? [] : { ...describe(warning), reason: warning.accepted },
    ),
  };
}

function explainWarning({ code, detail = '', help }: PlanWarning, { manualSteps }: Plan): string {
  // The manual step about fencing says the same as the warning, and links to the choices in the runbook.
  const step = code === fencingCode ? manualSteps.find(isStepAboutFencing) : undefined;
  if (step) return `${step.title}. ${step.instruction}`;
  return `${detail} Fix: ${endSentence(help ?? suggestGeneralRemedy(code))}`.trimStart();
}

/** The codes below KP200 are about lines that Keepalived reads differently from how they were probably meant. */
function suggestGeneralRemedy(code: string): string {
  return code < 'KP200'
    ? 'correct the line, or remove it if you do not need it'
    : 'change the configuration, or list the warning under `accepted` in kp2pcm.yaml if you can live with it';
}

/**
 * Returns the manual steps without the text that the list of warnings already has. A step that only restates an open
 * warning refers to it, and the decision on fencing is part of its warning.
 */
export function removeWarningsFromSteps(plan: Plan): ManualStep[] {
  const { warnings = [] } = plan;
  const hasFencingWarning = warnings.some(({ code }) => code === fencingCode);
  const openCodesAndPlaces = new Set(
    warnings.flatMap(({ code, accepted, from }) =>
      accepted === undefined ? from.map((place) => `${code} ${formatFileAndLine(place)}`) : [],
    ),
  );
  return plan.manualSteps.flatMap((step) => {
    if (hasFencingWarning && isStepAboutFencing(step)) return [];
    const { warning, from } = step;
    const isRestated =
      warning !== undefined &&
      from.some((place) => openCodesAndPlaces.has(`${warning} ${formatFileAndLine(place)}`));
    return isRestated ? { ...step, instruction: `See ${warning} under “Warnings”.` } : step;
  });
}
