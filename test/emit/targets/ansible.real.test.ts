import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quoteForAnsible, quoteYaml } from '../../../src/emit/escaped-text.ts';
import { requireTool } from '../../require-tool.ts';
import { hostileTexts } from '../sample-plans.ts';
import { readVariables } from './ansible-variables.ts';
import { allPlans, renderTarget } from './written-plans.ts';

const reader = `
import json, sys, yaml
yaml.SafeLoader.add_constructor('!unsafe', lambda loader, node: 'UNSAFE ' + loader.construct_scalar(node))
texts = json.load(sys.stdin)
json.dump([yaml.safe_load(text) for text in texts], sys.stdout)
`;

/**
 * Parses YAML documents with PyYAML, the parser that Ansible uses. A string that is tagged `!unsafe` gets the prefix
 * UNSAFE.
 */
function read(texts: readonly string[]): unknown[] {
  const input = JSON.stringify(texts);
  return JSON.parse(execFileSync('/usr/bin/python3', ['-c', reader], { input, encoding: 'utf8' }));
}

const nasty = fc
  .array(fc.constantFrom(...'\'"\\$`<>&;:#-!={}%?*@|\u0085\u2028\ufeff\u007f日é \t\n\r-a'), { maxLength: 12 })
  .map((characters) => characters.join(''));
const texts = fc.array(fc.oneof(fc.string({ unit: 'binary' }), nasty, fc.constantFrom(...hostileTexts)), {
  minLength: 50,
  maxLength: 50,
});

describe.skipIf(!requireTool('python3'))('PyYAML', () => {
  it('reads every text as it was, whatever is in it', () => {
    fc.assert(
      fc.property(texts, (list) => {
        expect(read(list.map(quoteYaml))).toEqual(list);
      }),
      { numRuns: 8 },
    );
  });

  it('finds everything marked that Jinja would evaluate', () => {
    const list = ['{{ x }}', '{% raw %}', '{# x #}', '{ {x} }', '}}', '%}'];
    const marked = list.map((text) => (/\{[{%#]/.test(text) ? `UNSAFE ${text}` : text));
    expect(read(list.map(quoteForAnsible))).toEqual(marked);
  });

  it('reads in ha_cluster.yml what the tests of the variables read there', () => {
    const files = allPlans.map(([, plan]) => renderTarget(plan, 'ha_cluster.yml'));
    expect(read(files)).toEqual(files.map(readVariables));
  });
});
