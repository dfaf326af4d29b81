// The warning that an output directory was written without an option that it had before. The terminal shows it once.
// MIGRATION.md keeps it until the plan changes again, so that the reviewer of the change sees it and `--check` passes.
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { comparePlans } from '../../diff/compare-plans.ts';
import type { Plan, PlanWarning } from '../../plan/plan.ts';
import { addWarningsToPlan } from '../../plan/warnings.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { getOptionHelp } from '../command-options.ts';
import { tryReadOrUndefined } from '../if-readable.ts';

export function reportDroppedOption(flag: string, directory: string): Diagnostic {
  return report(commandLineFindings.optionLeftOut, {
    summary: `'${directory}' was last written with ${flag}, but this time without it`,
    detail: `This changes the plan. The meaning of the option: ${getOptionHelp(flag.replace(/=.*/s, ''))}.`,
    help: `to keep the option, write the directory again with ${quoteText(flag)}`,
  });
}

/** The plan must not depend on the working directory, so its warnings do not name the output directory. */
export function addDroppedOptionsToPlan(plan: Plan, flags: readonly string[]): Plan {
  const warnings = flags.map((flag): Diagnostic => {
    const warning = reportDroppedOption(flag, '');
    return {
      ...warning,
      summary: `the previous plan was written with ${flag}, but this plan without it`,
      help: `${warning.help}. Otherwise do nothing: this warning stays only until the plan changes again`,
    };
  });
  return addWarningsToPlan(plan, warnings);
}

/** Returns the plan with the earlier plan's warnings about dropped options, unless the plan has changed since. */
export function keepWarningsAboutDroppedOptions(plan: Plan, earlierPlan: Plan | undefined): Plan {
  const kept = Array.isArray(earlierPlan?.warnings) ? earlierPlan.warnings.flatMap(readDroppedOption) : [];
  if (!earlierPlan || kept.length === 0) return plan;
  const isSame = tryReadOrUndefined(() => comparePlans(earlierPlan, plan).length === 0);
  return isSame ? addDroppedOptionsToPlan(plan, kept) : plan;
}

/** A stored plan may have been edited or damaged, so only the option is taken from its warning. */
function readDroppedOption(warning: Partial<PlanWarning> | null): string[] {
  if (warning?.code !== commandLineFindings.optionLeftOut.code) return [];
  return / with (--.*), but this plan without it$/s.exec(`${warning.summary}`)?.slice(1) ?? [];
}
