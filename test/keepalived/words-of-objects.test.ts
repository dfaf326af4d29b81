import { describe, expect, it } from 'vitest';
import { parseKeepalivedConf } from './understand-text.ts';

/**
 * Property names that every JavaScript object inherits. A careless lookup in a plain object finds a value for each of
 * them, and could mistake it for a Keepalived keyword.
 */
const inheritedPropertyNames = ['__proto__', 'constructor', 'toString', 'valueOf', 'hasOwnProperty'];

/** Configuration snippets for each position where kp2pcm looks up a word from keepalived.conf in a table. */
const snippetBuilders: Readonly<Record<string, (word: string) => string>> = {
  definition: (word) => `interface $${word}`,
  'definition in braces': (word) => `interface \${${word}}`,
  keyword: (word) => `${word} 1`,
  'option of an address': (word) => `virtual_ipaddress {\n192.0.2.1 ${word} 1\n}`,
  'option of a route': (word) => `virtual_routes {\n192.0.2.0/24 via 192.0.2.1 ${word} 1\n}`,
  'option of a nexthop': (word) => `virtual_routes {\n192.0.2.0/24 nexthop via 192.0.2.1 ${word} 1\n}`,
  'preference of a route': (word) => `virtual_routes {\n2001:db8::/64 via 2001:db8::1 pref ${word}\n}`,
  encapsulation: (word) => `virtual_routes {\n192.0.2.0/24 encap ip ${word} 1 dev eth0\n}`,
  'type of an encapsulation': (word) => `virtual_routes {\n192.0.2.0/24 encap ${word} 1 dev eth0\n}`,
  'option of a rule': (word) => `virtual_rules {\nfrom 192.0.2.7 ${word} 1 table 5\n}`,
  'table of a rule': (word) => `virtual_rules {\nfrom 192.0.2.7 table ${word}\n}`,
  scheduler: (word) => `}\nvirtual_server 192.0.2.1 80 {\nlb_algo ${word}\nmh-port`,
};

const testCases = Object.entries(snippetBuilders).flatMap(([place, text]) =>
  inheritedPropertyNames.map((word): [string, string, string] => [place, word, text(word)]),
);

describe('a JavaScript property name in keepalived.conf', () => {
  it.each(testCases)(
    'causes the same messages as any other unknown word: %s, named %s',
    (_place, word, text) => {
      const other = 'xyz_1';
      const result = parseKeepalivedConf(`vrrp_instance VI_1 {\n${text}\n}\n`);
      const resultForOrdinaryWord = parseKeepalivedConf(
        `vrrp_instance VI_1 {\n${text.replaceAll(word, other)}\n}\n`,
      );
      expect(listCodesWithLineNumbers(result)).toEqual(listCodesWithLineNumbers(resultForOrdinaryWord));
    },
  );
});

function listCodesWithLineNumbers({ diagnostics }: ReturnType<typeof parseKeepalivedConf>): string[] {
  return diagnostics.map(({ code, at }) => `${code} ${at?.line}`);
}
