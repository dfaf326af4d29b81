import { parse } from 'yaml';

/** Parses the variables of an Ansible file. A string that is tagged `!unsafe` gets the prefix UNSAFE. */
export function parseAnsibleVariables(yaml: string): Record<string, never> {
  const unsafe = { tag: '!unsafe', resolve: (text: string) => `UNSAFE ${text}` };
  return parse(yaml, { version: '1.1', customTags: [unsafe] });
}

/** Parses the variables, and evaluates the Jinja expressions that select a value for pcs or for crmsh. */
export function parseVariablesForShell(yaml: string, shell: 'pcs' | 'crmsh'): Record<string, never> {
  return JSON.parse(JSON.stringify(parseAnsibleVariables(yaml)), (_, value) => {
    const choice = /^\{\{ (.*) if ha_cluster_pacemaker_shell == 'crmsh' else (.*) \}\}$/;
    const [, crmsh, pcs] = (typeof value === 'string' && choice.exec(value)) || [];
    // These literals of Jinja are valid YAML too.
    return crmsh && pcs ? parse({ crmsh, pcs }[shell]) : value;
  });
}
