// The shell syntax that a script may use if resources are to replace it. The reader follows much more syntax, which is
// enough for a warning that a script may do something. But it cannot tell that a script does nothing else. So any
// syntax that is not listed here keeps the script. `services/listed-commands.ts` does the same for programs.
import type { Assignment, WordPart } from 'unbash';
import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import { getProgramName } from './script-run.ts';
import { failureStatus } from './shell-values.ts';

/** True for commands, lists, pipes, branches, functions and `for`. The reader requires a known list for `for`. */
export function isListedNode(type: string): boolean {
  return /^(?:Command|CompoundList|BraceGroup|Subshell|Redirected|AndOr|Pipeline|If|Case|For|Function|TestCommand)$/.test(
    type,
  );
}

export const loopOrCalculation = 'it has a loop or a calculation';
export const loopOverUnknownList = 'it loops over a list that is known only at run time';

/** Describes `&>` and `[[` in a script for sh. dash takes the first for a background job, and fails on the second. */
export const syntaxOfBashOnly = 'it has syntax of bash, but is run by sh';

/** True for text, patterns, ranges, variables and command substitutions. What is unknown stays visible in the word. */
export function isListedWordPart(part: WordPart): boolean {
  if (part.type === 'BraceExpansion') return /^\{\d\.\.\d+\}$/.test(part.text);
  if (part.type !== 'ParameterExpansion')
    return /^(?:Literal|SingleQuoted|DoubleQuoted|Glob|SimpleExpansion|CommandExpansion)$/.test(part.type);
  const { prefix, operation } = part;
  if (prefix) return false;
  if (operation?.type === 'Default') return operation.operator.endsWith('-');
  return !operation || operation.type === 'Remove' || operation.type === 'CaseModification';
}

/** True for the variables that a script may read without setting them. A condition on their values still keeps it. */
export function isListedEnvironmentVariable(name: string): boolean {
  return /^(?:HOSTNAME|PATH|\$)$/.test(name);
}

/** True for the variables that a script may pass to its programs. */
export function isListedExport(name: string): boolean {
  return /^(?:PATH|LANG|LC_ALL)$/.test(name);
}

/** PATH decides which program a name stands for, so it may list only the directories of the system. */
export function isListedAssignment({ name, value }: Assignment): boolean {
  if (name !== 'PATH') return true;
  const directories = value.type === 'Word' ? value.text.replaceAll('"', '').split(':') : [''];
  return directories.every((path) => /^(?:\$PATH|\$\{PATH\}|(?:\/usr(?:\/local)?)?\/s?bin)$/.test(path));
}

const anyArguments = /^/;
const optionalNumber = /^\d*$/;

/** The built-ins, each with a pattern for its arguments. Tests and messages are judged later, like programs. */
const listedBuiltins: Readonly<Record<string, RegExp>> = {
  ':': anyArguments,
  true: anyArguments,
  false: anyArguments,
  '[': anyArguments,
  test: anyArguments,
  echo: anyArguments,
  exec: anyArguments,
  printf: /^(?!-v)/,
  exit: optionalNumber,
  return: optionalNumber,
  shift: optionalNumber,
  break: optionalNumber,
  continue: optionalNumber,
  set: /^(?:[-+](?:[eux]+|[eux]*o (?:errexit|nounset|pipefail|xtrace))(?: |$))+$/,
};

export function isListedBuiltin([name = '', ...args]: readonly string[]): boolean {
  const text = args.join(' ');
  const isStatus = text === failureStatus && /^(?:exit|return)$/.test(name);
  return isStatus || getOwnProperty(listedBuiltins, name)?.test(text) === true;
}

/** True for the options of sh and bash that only set `-e`, `-u` or `-x`, or introduce the code. */
export function areListedShellOptions(options: readonly string[]): boolean {
  return options.every((option) => /^(?:-[ceux]+)?$/.test(option.trim()));
}

/** Captures the user, in one of three groups, and the command. */
const wrapperCall =
  /^(?:sudo(?: -n)?(?: -u (\S+))?|(?:su|runuser)(?: -l?)? (\S+) -c|runuser -u (\S+) --|timeout \d+s?) ([\w/][^ =]*(?: .*)?)$/s;

/**
 * True for a program that runs one command, on this host, and only limits its duration or runs it as the same user as a
 * resource would. That user is root, or postgres for the control programs of PostgreSQL. Another user may lack the
 * permission for the command, or may not exist on every node.
 */
export function isListedWrapper(words: readonly string[]): boolean {
  const [, ofSudo, ofSu, ofRunuser, command] =
    wrapperCall.exec([getProgramName(words), ...words.slice(1)].join(' ')) ?? [];
  if (command === undefined) return false;
  const user = ofSudo ?? ofSu ?? ofRunuser ?? 'root';
  return user === 'root' || (user === 'postgres' && /^[\w./-]*\bpg_ctl(?:cluster)? [\w./ -]+$/.test(command));
}
