import { parse } from 'yaml';

/** Parses the variables of an Ansible file. A string that is tagged `!unsafe` gets the prefix UNSAFE. */
export function parseAnsibleVariables(yaml: string): Record<string, never> {
  const unsafe = { tag: '!unsafe', resolve: (text: string) => `UNSAFE ${text}` };
  return parse(yaml, { version: '1.1', customTags: [unsafe] });
}
