import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { printConfiguration } from '../../grammar/print.ts';
import { configurationOf, configurations, directive, printed, word } from './configurations.ts';
import { edited, edits } from './edits.ts';
import { astOf, meaningOf, readMeaning } from './reading-of.ts';
import { fixtureSubjects } from './subjects.ts';

const styles = fc.record({ indent: fc.constantFrom('', ' ', '    ', '\t', ' \t ') });

/** The text of the main configuration file of every node in every fixture. */
const texts = fixtureSubjects.flatMap(({ input }) =>
  input.nodes.flatMap(({ path }) => {
    const content = input.files.read(path);
    return content.kind === 'text' ? [content.text] : [];
  }),
);

describe('what the printer prints', () => {
  it('is read back as the same configuration, with any indentation', () => {
    fc.assert(
      fc.property(configurations, styles, (ast, style) => {
        expect(readMeaning(printConfiguration(ast, style))).toEqual(meaningOf(ast));
      }),
      { numRuns: 200 },
    );
  });

  it('is read back as what was read of a text with whatever mistakes', () => {
    fc.assert(
      fc.property(fc.constantFrom(...texts), edits, styles, (text, list, style) => {
        const ast = astOf(edited(text, list));
        const again = printed(ast, style);
        if (again !== undefined) expect(readMeaning(again)).toEqual(meaningOf(ast));
      }),
      { numRuns: 200 },
    );
  });

  it('has quotes only where a word had them or needs them', () => {
    const ast = configurationOf([
      directive([word('auth_pass'), word('a#b!')]),
      directive([word('router_id'), word('lb1', true), word('lb2')]),
      directive([word('include'), word('')]),
      directive([word('notify'), word('/bin/x y')]),
    ]);
    expect(printConfiguration(ast)).toBe(
      'auth_pass "a#b!"\nrouter_id "lb1" lb2\n"include" ""\nnotify "/bin/x y"\n',
    );
  });

  it('has the { on the line of its keyword, and the content indented', () => {
    const entry = directive([word('10.0.0.1')]);
    const list = directive([word('virtual_ipaddress')], [entry]);
    const ast = configurationOf([directive([word('vrrp_instance'), word('V')], [list, entry])]);
    expect(printConfiguration(ast, { indent: ' ' })).toBe(
      'vrrp_instance V {\n virtual_ipaddress {\n  10.0.0.1\n }\n 10.0.0.1\n}\n',
    );
  });
});
