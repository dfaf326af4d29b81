import { formatAdvisedCommand } from '../../pipeline/advice.ts';
import type { Advice } from '../../plan/advice.ts';
import type { Plan } from '../../plan/plan.ts';
import { formatCommandLineArguments } from '../output-directory/output-directory-origin.ts';
import type { Session } from '../session.ts';

/**
 * Returns the user's own command with the advised options. The command in the plan cannot name the output directory,
 * because the plan must not depend on the working directory.
 */
export function formatOwnAdvisedCommand(advice: Advice, { words, options, io }: Session): string {
  // Like every other message, the command names the files of the working directory without their absolute path.
  const files = words.map((word) => (word.startsWith(`${io.cwd}/`) ? word.slice(io.cwd.length + 1) : word));
  return formatAdvisedCommand(
    formatCommandLineArguments([], options, io.cwd),
    advice.options,
    files,
    options.output,
  );
}

export function adaptAdviceToCommandLine(plan: Plan, session: Session): Plan {
  const { advice } = plan;
  return advice
    ? { ...plan, advice: { ...advice, command: formatOwnAdvisedCommand(advice, session) } }
    : plan;
}
