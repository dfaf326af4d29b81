import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { printConfiguration } from '../../grammar/print.ts';
import {
  configurations,
  createConfigurationAst,
  createDirectiveNode,
  createWordNode,
  tryPrintConfiguration,
} from './configurations.ts';
import { applyEdits, edits } from './edits.ts';
import { parseConfigText, parseToComparableAst, toComparableAst } from './reading-of.ts';
import { fixtureSubjects } from './subjects.ts';

const styles = fc.record({ indent: fc.constantFrom('', ' ', '    ', '\t', ' \t ') });

/** The text of the main configuration file of every node in every fixture. */
const texts = fixtureSubjects.flatMap(({ input }) =>
  input.nodes.flatMap(({ path }) => {
    const content = input.files.read(path);
    return content.kind === 'text' ? [content.text] : [];
  }),
);

describe('the output of printConfiguration', () => {
  it('parses back to the same syntax tree, with any indentation', async () => {
    await fc.assert(
      fc.property(configurations, styles, (ast, style) => {
        expect(parseToComparableAst(printConfiguration(ast, style))).toEqual(toComparableAst(ast));
      }),
      { numRuns: 200 },
    );
  });

  it('parses back to the same syntax tree for randomly damaged configurations', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...texts), edits, styles, (text, list, style) => {
        const ast = parseConfigText(applyEdits(text, list));
        const printedText = tryPrintConfiguration(ast, style);
        if (printedText !== undefined)
          expect(parseToComparableAst(printedText)).toEqual(toComparableAst(ast));
      }),
      { numRuns: 200 },
    );
  });

  it('has quotes only where a word had them or needs them', () => {
    const ast = createConfigurationAst([
      createDirectiveNode([createWordNode('auth_pass'), createWordNode('a#b!')]),
      createDirectiveNode([createWordNode('router_id'), createWordNode('lb1', true), createWordNode('lb2')]),
      createDirectiveNode([createWordNode('include'), createWordNode('')]),
      createDirectiveNode([createWordNode('notify'), createWordNode('/bin/x y')]),
    ]);
    expect(printConfiguration(ast)).toBe(
      'auth_pass "a#b!"\nrouter_id "lb1" lb2\n"include" ""\nnotify "/bin/x y"\n',
    );
  });

  it('has the { on the line of its keyword, and the content indented', () => {
    const entry = createDirectiveNode([createWordNode('10.0.0.1')]);
    const list = createDirectiveNode([createWordNode('virtual_ipaddress')], [entry]);
    const ast = createConfigurationAst([
      createDirectiveNode([createWordNode('vrrp_instance'), createWordNode('V')], [list, entry]),
    ]);
    expect(printConfiguration(ast, { indent: ' ' })).toBe(
      'vrrp_instance V {\n virtual_ipaddress {\n  10.0.0.1\n }\n 10.0.0.1\n}\n',
    );
  });
});
