import type { NodeText } from '../../grammar/reader/read-node.ts';
import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import type { NodeConfiguration } from './node-configuration.ts';
import {
  listVariablesUsedAsPasswords,
  maskCommandPasswords,
  maskedSecret,
  maskPasswordsInLine,
  maskWordsInCommand,
  splitCommandAtSpacesAndQuotes,
} from './secrets.ts';
import { createArgumentHider } from './shown-arguments.ts';

/** A source file that messages can quote. Secrets in its lines are already masked. */
export interface ShownSource {
  readonly name: string;
  readonly lines: readonly string[];
}

/**
 * The maximum length of a configuration line that is quoted in a message. Longer lines are cut, because searching a
 * line of several megabytes for passwords to mask would take minutes.
 */
export const shownCharacters = 2000;

/**
 * Returns the lines of the configuration files with all passwords masked, so that messages can quote the lines safely.
 * This covers passwords after keywords such as auth_pass, in variable definitions, and in commands. Other
 * arguments of commands are hidden too, unless they are known to be harmless.
 */
export function maskPasswordsInSources(
  texts: readonly NodeText[],
  configurations: readonly NodeConfiguration[],
): ShownSource[] {
  const sources = new Map(texts.flatMap(({ sources: read }) => [...read]));
  const mask = createSecretMasker(configurations);
  const files = [...sources].map(([name, text]) => ({
    name,
    lines: text.split(/\r?\n/).map((line) => line.slice(0, shownCharacters)),
  }));
  const variables = new Set(files.flatMap(({ lines }) => lines.flatMap(listVariablesUsedAsPasswords)));
  const hideArguments = createArgumentHider(files.flatMap(({ lines }) => lines));
  const maskDefinition = (line: string): string =>
    line.replace(/^(\s*(?:@\S+\s+)?\$(\w+)\s*=\s*)\S.*/, (whole, start: string, variable: string) =>
      variables.has(variable) ? start + maskedSecret : whole,
    );
  return files.map(({ name, lines }) => ({
    name,
    lines: lines.map((line) => hideArguments(mask(maskPasswordsInLine(maskDefinition(line))))),
  }));
}

/** Returns the words of the commands that contain a password of the configurations, such as that of auth_pass. */
export function findWordsWithPasswords(
  commands: readonly string[],
  configurations: readonly NodeConfiguration[],
): string[] {
  const mask = createSecretMasker(configurations);
  return [...new Set(commands.flatMap(splitCommandAtSpacesAndQuotes))].filter((word) => mask(word) !== word);
}

/** Masks the passwords in the first line of the messages that can quote a command: KP107 and KP162. */
export function maskCommandsInMessages(
  diagnostics: readonly Diagnostic[],
  configurations: readonly NodeConfiguration[],
): Diagnostic[] {
  const secrets = new Set(
    configurations.flatMap((one) => one.secrets).filter(({ length }) => length >= shortestSecret),
  );
  return diagnostics.map((diagnostic) =>
    /^KP(?:107|162)$/.test(diagnostic.code)
      ? { ...diagnostic, summary: maskWordsInCommand(maskCommandPasswords(diagnostic.summary), secrets) }
      : diagnostic,
  );
}

/**
 * Returns a function that masks every occurrence of the secrets in a line. The secrets are indexed by their first
 * characters, because comparing thousands of lines with thousands of passwords would take minutes.
 */
function createSecretMasker(configurations: readonly NodeConfiguration[]): (line: string) => string {
  const all = configurations.flatMap((configuration) => configuration.secrets);
  const secrets = new Set(all.filter((secret) => secret.length >= shortestSecret));
  const lengths = new Map<string, Set<number>>();
  for (const secret of secrets) {
    const head = secret.slice(0, shortestSecret);
    lengths.getOrInsert(head, new Set()).add(secret.length);
  }
  const longestFirst = new Map([...lengths].map(([head, some]) => [head, [...some].sort((a, b) => b - a)]));
  const heads = [...lengths.keys()];
  return (line) => {
    // With few secrets, a search for each is faster than a look at each position.
    if (heads.length <= 20 && !heads.some((head) => line.includes(head))) return line;
    let [shown, from] = ['', 0];
    for (let at = 0; at + shortestSecret <= line.length; at++) {
      const candidates = longestFirst.get(line.slice(at, at + shortestSecret));
      const length = candidates?.find((some) => secrets.has(line.slice(at, at + some)));
      if (length === undefined) continue;
      shown += line.slice(from, at) + maskedSecret;
      from = at + length;
      at = from - 1;
    }
    return shown + line.slice(from);
  };
}

/**
 * Passwords shorter than this are not searched for in other lines of the configuration. Masking every occurrence of so
 * short a text would hide much of the file and protect nothing.
 */
const shortestSecret = 4;
