// XML 1.0 (production 2) forbids these characters in a document, even as character references.
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern must match control characters
const forbiddenInXml = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]|\p{Cs}/u;

/** True if the text contains only characters that XML allows. */
export function hasOnlyValidXmlCharacters(text: string): boolean {
  return !forbiddenInXml.test(text);
}

/**
 * Quotes a text as an XML attribute value. Every value that is written to XML must pass through this function.
 * Tabs and line breaks are escaped, because an XML parser would turn them into spaces. Invisible Unicode characters are
 * escaped too, because they could mislead a reader.
 * @throws if the text contains a character that XML forbids
 */
export function quoteXml(text: string): string {
  if (!hasOnlyValidXmlCharacters(text)) throw new RangeError('a value for XML holds a control character');
  return `"${text.replace(/[&<>"\t\n\r]|[\p{Cf}\p{Zl}\p{Zp}]/gu, toCharacterReference)}"`;
}

/**
 * Replaces spaces and non-ASCII characters in attribute values with character references. The XML then survives
 * programs that split their input at whitespace.
 */
export function encodeSpacesInXmlAttributeValues(xml: string): string {
  return xml.replace(/"[^"]*"/g, (value) => value.replace(/[^!-~]/gu, toCharacterReference));
}

function toCharacterReference(character: string): string {
  return `&#${character.codePointAt(0)};`;
}

/** Returns the text as an XML comment. */
export function toXmlComment(text: string): string {
  return `<!-- ${escapeHyphensForXmlComment(text)} -->`;
}

/** Makes a text safe for an XML comment, which may neither contain two hyphens in a row nor end with a hyphen. */
export function escapeHyphensForXmlComment(text: string): string {
  return text.replace(/-(?=-)/g, '- ').replace(/-$/, '- .');
}
