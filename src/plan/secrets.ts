import type { Parameter } from '../companion/parameters.ts';
import type { PlanSecret } from './plan.ts';

/**
 * The parameters of a resource. In the plan and in every generated file, a placeholder replaces each secret.
 * The script writes the secret into the configuration at the last moment, in a file: on a command line every user of the
 * machine could read it.
 */
export function attributesOf(
  resource: string,
  parameters: readonly Parameter[],
): { readonly attributes: Readonly<Record<string, string>>; readonly secrets: readonly PlanSecret[] } {
  const secrets: PlanSecret[] = [];
  const pairs = parameters.map(({ name: parameter, value }): [string, string] => {
    if (typeof value === 'string') return [parameter, value];
    const placeholder = `@secret:${resource}:${parameter}@`;
    const source = value.kind === 'file' ? value.path : value.variable;
    secrets.push({ placeholder, resource, parameter, kind: value.kind, source });
    return [parameter, placeholder];
  });
  return { attributes: Object.fromEntries(pairs), secrets };
}
