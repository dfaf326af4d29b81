// Up to 1.0.0, a plan and its scripts had the secrets of commands. A comparison with such a plan must not show them.

import { splitCommandOfPlan } from '../emit/commands/words.ts';
import { findMaskedParts, listSecretPlaceholders } from '../keepalived/command-secrets.ts';
import { maskedSecret, maskPasswordsInArguments } from '../keepalived/secrets.ts';
import { parseScriptLine } from '../keepalived/tracking/vrrp-script.ts';
import { getResourceLookupTables } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';

/** Masks the secrets of these plans in every text of a value. */
export function hideSecretsOfStoredPlans<Value>(value: Value, plans: readonly Plan[]): Value {
  const sources = plans.flatMap((plan) => [
    ...listCommands(plan).flatMap(listPatternsOfSecrets),
    // plan.json has the user and the group of a script in two fields.
    ...(plan.scripts ?? []).flatMap(({ path, user = '', group = '' }) =>
      maskPasswordsInArguments([path, user, group])[2] === group
        ? []
        : `(group${otherCharacter}+?)${matchInAnyQuoting(group)}`,
    ),
    ...(plan.maskedWords ?? []).map((word) => `()${matchInAnyQuoting(word)}`),
  ]);
  if (sources.length === 0) return value;
  const patterns = [...new Set(sources)]
    .sort((one, other) => other.length - one.length)
    .map((source) => new RegExp(source, 'g'));
  const mask = (text: string): string =>
    patterns.reduce((masked, pattern) => masked.replace(pattern, `$1${maskedSecret}`), text);
  return JSON.parse(JSON.stringify(value), (_, part) => (typeof part === 'string' ? mask(part) : part));
}

/** Lists the words of each command in the parameters of kp2pcm's agents, and of each line in the other files. */
function listCommands(plan: Plan): (readonly string[])[] {
  const parameters = getResourceLookupTables(plan)
    .primitives.filter(({ agent }) => /^ocf:kp2pcm:(?:track|track-script|notify|fifo)$/.test(agent))
    .flatMap((primitive) => [primitive, ...(primitive.attributesOnNodes ?? [])])
    .flatMap(({ attributes }) => [
      ...Object.values(attributes),
      // Without quotes, the arguments of a notify script have become its user and group.
      ...Object.keys(attributes).map((name) => `${attributes[name]} ${attributes[`${name}_user`] ?? ''}`),
    ]);
  const lines = plan.files
    .filter(({ path }) => /checker\.conf$|ldirectord|\/kp2pcm\.conf$/.test(path))
    .flatMap(({ content }) => content.split('\n'));
  return [
    ...[...parameters, ...lines].map(splitCommandOfPlan),
    ...lines.map((line) => parseScriptLine(line, plan.release ?? '2.2.7').argv),
  ];
}

/** Each pattern has the option before a secret as its first group, so that the same word stays readable elsewhere. */
function listPatternsOfSecrets(argv: readonly string[]): string[] {
  return maskPasswordsInArguments(argv).flatMap((masked, index) => {
    const word = argv[index] ?? '';
    if (masked === word) return [];
    const literals = masked.split(maskedSecret);
    return (findMaskedParts(word, masked) ?? [word]).flatMap((secret, at) => {
      if (secret === '' || listSecretPlaceholders(secret).length > 0) return [];
      const [option = ''] =
        /[A-Za-z\d]+(?=[^A-Za-z\d]*$)/.exec(`${argv[index - 1] ?? ''} ${literals[at] ?? ''}`) ?? [];
      return `(${option}(?:printf|${otherCharacter}){0,40}?)${matchInAnyQuoting(secret)}`;
    });
  });
}

/** The quoting for a shell, for JSON and for systemd changes only other characters than letters and digits. */
const otherCharacter = String.raw`(?:[^A-Za-z\d\n]|(?<=\\)(?:[0-7]{3}|x[\da-f]{2}|[nt]))`;

function matchInAnyQuoting(secret: string): string {
  return secret.replace(/[^A-Za-z\d]+/g, (others) => {
    const noSpace = others.includes(' ') ? '' : '(?! )';
    return `(?:${noSpace}${otherCharacter}){1,${others.length * 20}}`;
  });
}
