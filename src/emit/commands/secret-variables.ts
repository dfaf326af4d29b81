import type { Plan } from '../../plan/plan.ts';
import type { CommandWord } from './words.ts';

/** Lists the secrets of a plan, each with the shell variable into which a script reads it. */
export function assignShellVariablesToSecrets({ secrets }: Plan) {
  return secrets.map((secret, index) => ({
    ...secret,
    variable: `SECRET_${index + 1}`,
    isFile: secret.kind === 'file',
  }));
}

/** Replaces each secret placeholder in the arguments of a command with a reference to the secret's shell variable. */
export function replaceSecretsWithVariables(plan: Plan, words: readonly CommandWord[]): CommandWord[] {
  const secrets = assignShellVariablesToSecrets(plan);
  return words.map((word) => {
    const found = secrets.find(({ placeholder }) => typeof word === 'string' && word.endsWith(placeholder));
    if (!found || typeof word !== 'string') return word;
    const { variable, placeholder: value } = found;
    return { variable, value, prefix: word.slice(0, -value.length), suffix: '' };
  });
}
