import { describe, expect, it } from 'vitest';
import {
  findBlocksThatAcceptKeyword,
  lookUpKeyword,
  rootTable,
  suggestKeyword,
} from '../../grammar/directives/index.ts';
import { placedKeywords } from './keyword-paths.ts';

const instance = lookUpKeyword(rootTable, 'vrrp_instance')?.children ?? [];
const globals = lookUpKeyword(rootTable, 'global_defs')?.children ?? [];

describe('suggestKeyword', () => {
  it.each([
    ['priorty', 'priority'],
    ['interfaec', 'interface'],
    ['virtual_ip_address', 'virtual_ipaddress'],
    ['no_preempt', 'nopreempt'],
    ['Priority', 'priority'],
    ['VIRTUAL-ROUTER-ID', 'virtual_router_id'],
    ['authentification', 'authentication'],
    ['advert_interval', undefined],
    ['weight', undefined],
    ['', undefined],
  ])('maps the unknown word %j in a vrrp_instance to the suggestion %j', (word, keyword) => {
    expect(suggestKeyword(word, instance)).toBe(keyword);
  });

  it('suggests state_dump_file for state_file_location from the manual page, in global_defs only', () => {
    expect(suggestKeyword('state_file_location', globals)).toBe('state_dump_file');
    expect(suggestKeyword('state_file_location', instance)).toBeUndefined();
  });

  it('corrects a short word only if it is very close to a keyword', () => {
    expect(suggestKeyword('cat', lookUpKeyword(rootTable, 'SSL')?.children ?? [])).toBe('ca');
    expect(suggestKeyword('key2', lookUpKeyword(rootTable, 'SSL')?.children ?? [])).toBe('key');
    expect(suggestKeyword('xy', lookUpKeyword(rootTable, 'SSL')?.children ?? [])).toBeUndefined();
  });

  it('prefers the current keyword to a deprecated spelling that is equally close', () => {
    expect(suggestKeyword('vrrp_rlimit_rtXime', globals)).toBe('vrrp_rlimit_rttime');
  });

  it('suggests nothing for JavaScript property names such as __proto__', () => {
    expect(suggestKeyword('constructor', globals)).toBeUndefined();
    expect(suggestKeyword('__proto__', globals)).toBeUndefined();
  });

  it('has a suggestion for every keyword whose first two letters are swapped', () => {
    for (const { path, spec } of placedKeywords) {
      const swapped = spec.keyword.replace(/^(.)(.)/, '$2$1');
      const table = path
        .slice(0, -1)
        .reduce((block, word) => lookUpKeyword(block, word)?.children ?? [], rootTable);
      const found = suggestKeyword(swapped, table);
      expect(found, swapped).toBeDefined();
    }
  });
});

describe('findBlocksThatAcceptKeyword', () => {
  it('returns the block in which a keyword belongs', () => {
    expect(findBlocksThatAcceptKeyword('advert_int')).toEqual([
      { keyword: 'advert_int', block: 'vrrp_instance' },
    ]);
    expect(findBlocksThatAcceptKeyword('vrrp_script')).toEqual([{ keyword: 'vrrp_script', block: '' }]);
    expect(findBlocksThatAcceptKeyword('auth_pass')).toEqual([
      { keyword: 'auth_pass', block: 'vrrp_instance/authentication' },
    ]);
  });

  it('returns every block if several blocks accept the keyword', () => {
    const blocks = findBlocksThatAcceptKeyword('user').map(({ block }) => block);
    expect(blocks).toEqual(['vrrp_script', 'virtual_server/real_server/MISC_CHECK']);
  });

  it('returns the closest keyword of any block for a misspelt word', () => {
    expect(findBlocksThatAcceptKeyword('virtual_routerid')).toEqual([
      { keyword: 'virtual_router_id', block: 'vrrp_instance' },
    ]);
  });

  it('returns nothing for a word that resembles no keyword', () => {
    expect(findBlocksThatAcceptKeyword('completely_different')).toEqual([]);
  });
});
