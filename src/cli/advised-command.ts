import type { Advice } from '../plan/advice.ts';
import type { Plan } from '../plan/plan.ts';
import { quoteText } from '../shell/quote-text.ts';
import { formatCommandLineArguments } from './output-directory-origin.ts';
import type { Session } from './session.ts';

/**
 * Returns the user's own command with the advised options. The command in the plan cannot name the output directory,
 * because the plan must not depend on the working directory.
 */
export function formatAdvisedCommand({ options: advised }: Advice, { words, options, io }: Session): string {
  const isReplaced = (argument: string): boolean => advised.includes(argument.replace(/=.*/s, ''));
  const given = formatCommandLineArguments([], options, io.cwd).filter((argument) => !isReplaced(argument));
  // Like every other message, the command names the files of the working directory without their absolute path.
  const names = words.map((word) => (word.startsWith(`${io.cwd}/`) ? word.slice(io.cwd.length + 1) : word));
  const files = names.some((name) => /^-./.test(name)) ? ['--', ...names] : names;
  return ['kp2pcm', ...given, ...advised, '-o', options.output ?? 'migration', ...files]
    .map(quoteText)
    .join(' ');
}

export function adaptAdviceToCommandLine(plan: Plan, session: Session): Plan {
  const { advice } = plan;
  return advice ? { ...plan, advice: { ...advice, command: formatAdvisedCommand(advice, session) } } : plan;
}
