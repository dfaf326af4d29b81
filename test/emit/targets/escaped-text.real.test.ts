import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  encodeSpacesInXmlAttributeValues,
  hasOnlyValidXmlCharacters,
  quoteXml,
  toXmlComment,
} from '../../../src/text/quote-xml.ts';
import { requireTool } from '../../require-tool.ts';
import { hostileTexts } from '../sample-plans.ts';

const specialCharacterText = fc
  .array(fc.constantFrom(...'\'"\\$`<>&;#-!]]>\u0085\u2028 \t\n\r-a'), { maxLength: 12 })
  .map((characters) => characters.join(''));
const anyText = fc.oneof(
  fc.string({ unit: 'binary' }),
  specialCharacterText,
  fc.constantFrom(...hostileTexts),
);
const validXmlText = anyText.filter(hasOnlyValidXmlCharacters);

/** Evaluates each XPath expression on an XML document with xmllint, and returns the results as strings. */
function evaluateXpathsWithXmllint(document: string, paths: readonly string[]): string[] {
  const separator = '=between=';
  const expression = `concat(${paths.join(`,"${separator}",`)},"")`;
  const options = { input: document, encoding: 'utf8' as const, stdio: 'pipe' as const };
  // Remove the newline that xmllint adds at the end of its output, because it is not part of the last value.
  return execFileSync('xmllint', ['--xpath', expression, '-'], options).replace(/\n$/, '').split(separator);
}

// Test 100 texts per run of xmllint, because starting xmllint takes longer than parsing all of them.
const textBatch = fc.array(validXmlText, { minLength: 100, maxLength: 100 });

describe.skipIf(!requireTool('xmllint'))('xmllint', () => {
  const quoteXmlWord = (text: string) => encodeSpacesInXmlAttributeValues(quoteXml(text));

  it.each([
    ['quoteXml', quoteXml],
    ['quoteXml with encoded spaces', quoteXmlWord],
  ])('reads back unchanged every attribute value from %s', async (_, quote) => {
    await fc.assert(
      fc.property(textBatch, (texts) => {
        const elements = texts.map((text) => `<b c=${quote(text)}/>`).join('');
        const paths = texts.map((_, index) => `/a/b[${index + 1}]/@c`);
        expect(evaluateXpathsWithXmllint(`<a>${elements}</a>`, paths)).toEqual(texts);
      }),
      { numRuns: 3 },
    );
  });

  it('accepts every comment from toXmlComment, and still finds the element after it', async () => {
    await fc.assert(
      fc.property(textBatch, (texts) => {
        const elements = texts.map((text) => `${toXmlComment(text)}<b/>`).join('');
        expect(evaluateXpathsWithXmllint(`<a>${elements}</a>`, ['count(/a/b)'])).toEqual([`${texts.length}`]);
      }),
      { numRuns: 3 },
    );
  });

  it('rejects the same invalid characters as quoteXml', () => {
    for (const text of ['\0', '\u0001', '\u001b', '\ufffe', '\ud800']) {
      expect(() => quoteXml(text)).toThrow(/control/);
      expect(() => evaluateXpathsWithXmllint(`<a b="&#${text.codePointAt(0)};"/>`, ['/a/@b'])).toThrow();
    }
  });
});
