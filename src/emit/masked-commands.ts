// The commands of checks and notify scripts keep their arguments in the plan, because the cluster must run them. This
// file hides those that may be a secret wherever such a command is shown to a reviewer.

import { maskedSecret, maskPasswordsInArguments, maskWordsInCommand } from '../keepalived/secrets.ts';
import { hideArguments, hideFalseUser } from '../keepalived/shown-arguments.ts';
import { readShellWord, shellWord } from '../mapping/script-arguments.ts';
import { isCommandParameter } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import { quoteText } from '../shell/quote-text.ts';

/**
 * Returns a function that hides the arguments of a command of the plan. The plan has quoted the command for a shell,
 * which can hide an option or split its value. So the passwords are searched in the words that the program gets.
 */
export function createCommandMasker(plan: Pick<Plan, 'maskedWords'>): (command: string) => string {
  const maskedWords = new Set(plan.maskedWords);
  return (command) => {
    const text = maskWordsInCommand(command, maskedWords);
    const argv = (text.match(shellWord) ?? []).map(readShellWord);
    const masked = maskPasswordsInArguments(argv);
    let index = -1;
    return hideArguments(
      text.replace(shellWord, (quoted) => {
        index++;
        return masked[index] === argv[index] ? quoted : quoteMaskedWord(masked[index] ?? maskedSecret);
      }),
    );
  };
}

/** The asterisks alone are no reason for quotes. */
function quoteMaskedWord(word: string): string {
  const withoutAsterisks = word.replaceAll(maskedSecret, 'x');
  return quoteText(withoutAsterisks) === withoutAsterisks ? word : quoteText(word);
}

/** Returns a function that does the same in an argument of pcs, such as `command=mysqladmin -pSECRET ping`. */
export function createPcsArgumentMasker(plan: Pick<Plan, 'maskedWords'>): (argument: string) => string {
  const maskCommand = createCommandMasker(plan);
  return (argument) =>
    argument.replace(/^(\w+)=(.*)$/s, (whole, name: string, value: string) => {
      if (/(?:^|_)user$/.test(name)) return `${name}=${hideFalseUser(value)}`;
      if (!isCommandParameter(name) && !/^(?:script|process)$/.test(name)) return whole;
      // The command of a node that differs from the others follows @NODE.
      const parts = name.startsWith('notify') ? value.split(/((?:^| )@[\w.-]+(?: |$))(?=[/'@]|$)/) : [value];
      return `${name}=${parts.map((part, index) => (index % 2 === 0 ? maskCommand(part) : part)).join('')}`;
    });
}
