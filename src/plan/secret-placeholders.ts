import type { Parameter } from '../companion/parameters.ts';
import type { PlanSecret } from './plan.ts';

/**
 * Converts the parameters from kp2pcm.yaml into resource parameters, with a placeholder for each secret. migrate.sh
 * later passes the real secrets in a file, because any local user could read them on a command line.
 */
export function replaceSecretsWithPlaceholders(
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
