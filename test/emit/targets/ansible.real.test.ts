import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quoteForAnsible, quoteYaml } from '../../../src/emit/escaped-text.ts';
import { runsEverything } from '../../all-inputs.ts';
import { requireTool } from '../../require-tool.ts';
import { hostileTexts } from '../sample-plans.ts';
import { parseAnsibleVariables } from './ansible-variables.ts';
import { renderTarget, writablePlans } from './written-plans.ts';

const pyYamlProgram = `
import json, sys, yaml
yaml.SafeLoader.add_constructor('!unsafe', lambda loader, node: 'UNSAFE ' + loader.construct_scalar(node))
texts = json.load(sys.stdin)
json.dump([yaml.safe_load(text) for text in texts], sys.stdout)
`;

/**
 * Parses YAML documents with PyYAML, the parser that Ansible uses. A string that is tagged `!unsafe` gets the prefix
 * UNSAFE.
 */
function parseWithPyYaml(texts: readonly string[]): unknown[] {
  const input = JSON.stringify(texts);
  return JSON.parse(
    execFileSync('/usr/bin/python3', ['-c', pyYamlProgram], {
      input,
      encoding: 'utf8',
      maxBuffer: 64_000_000,
    }),
  );
}

const textOfSpecialCharacters = fc
  .array(fc.constantFrom(...'\'"\\$`<>&;:#-!={}%?*@|\u0085\u2028\ufeff\u007f日é \t\n\r-a'), { maxLength: 12 })
  .map((characters) => characters.join(''));
const texts = fc.array(
  fc.oneof(fc.string({ unit: 'binary' }), textOfSpecialCharacters, fc.constantFrom(...hostileTexts)),
  {
    minLength: 50,
    maxLength: 50,
  },
);

describe.skipIf(!requireTool('python3'))('PyYAML', () => {
  it('reads back unchanged every text that quoteYaml has quoted', async () => {
    await fc.assert(
      fc.property(texts, (list) => {
        expect(parseWithPyYaml(list.map(quoteYaml))).toEqual(list);
      }),
      { numRuns: 8 },
    );
  });

  it('finds the tag !unsafe on exactly the texts that Jinja would evaluate', () => {
    const list = ['{{ x }}', '{% raw %}', '{# x #}', '{ {x} }', '}}', '%}'];
    const marked = list.map((text) => (/\{[{%#]/.test(text) ? `UNSAFE ${text}` : text));
    expect(parseWithPyYaml(list.map(quoteForAnsible))).toEqual(marked);
  });

  it('parses ha_cluster.yml to the same values as the YAML parser of the other tests', () => {
    const plans = writablePlans.filter(([name]) => runsEverything || /^(?:sample |hostile\/)/.test(name));
    const files = plans.map(([, plan]) => renderTarget(plan, 'ha_cluster.yml'));
    expect(parseWithPyYaml(files)).toEqual(files.map(parseAnsibleVariables));
  });
});
