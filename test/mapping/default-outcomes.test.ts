import { describe, expect, it } from 'vitest';
import {
  defaultOutcomePaths,
  getDefaultTranslationOfKeyword,
  listPossibleOutcomesForKeyword,
} from '../../src/mapping/default-outcomes/index.ts';
import { needsWorkaround } from '../../src/plan/plan.ts';
import { knownPaths, placedKeywords } from '../grammar/keyword-paths.ts';

const defaultOutcomes = placedKeywords.map(({ path, spec }) => ({
  path,
  spec,
  ...getDefaultTranslationOfKeyword(path),
}));
const unknown = getDefaultTranslationOfKeyword(['no_such_keyword']);

/** Blocks in which the keywords may share the default outcome and reason of the block itself. */
const blocksWithSharedOutcome = [
  'SSL',
  'bfd_instance',
  'garp_group',
  'track_file',
  'track_group',
  'virtual_server',
  'vrrp_instance/auth_hmac',
  'vrrp_instance/authentication',
  'vrrp_track_file',
  'vrrp_track_process',
];

describe('the table of default outcomes', () => {
  it('has an outcome and a reason for every keyword of the language', () => {
    expect(defaultOutcomes).toHaveLength(knownPaths.length);
    for (const { path, reason } of defaultOutcomes) expect(reason, path.join('/')).not.toBe(unknown.reason);
  });

  it('gives each keyword its own reason, except in blocks that share one outcome', () => {
    for (const { path, reason } of defaultOutcomes) {
      const parent = path.slice(0, -1);
      if (
        parent.length === 0 ||
        blocksWithSharedOutcome.some((block) => path.join('/').startsWith(`${block}/`))
      )
        continue;
      expect(reason, path.join('/')).not.toBe(getDefaultTranslationOfKeyword(parent).reason);
    }
  });

  it('has no entry for a keyword that does not exist', () => {
    expect(defaultOutcomePaths.filter((path) => !knownPaths.includes(path))).toEqual([]);
  });

  it('has a workaround for exactly the outcomes that need one', () => {
    for (const { path, fate, wayOut } of defaultOutcomes)
      expect(wayOut !== undefined, path.join('/')).toBe(needsWorkaround(fate));
  });

  it('has only one-line texts that end with a full stop and contain no placeholder', () => {
    for (const { path, reason, wayOut } of defaultOutcomes) {
      for (const text of [reason, wayOut ?? reason]) {
        expect(text, path.join('/')).toMatch(/^[A-Z][^\n\t]{20,}[^.]\.$/);
        expect(text, path.join('/')).not.toMatch(/TODO|FIXME|XXX|undefined|<[A-Za-z_]+>|\{\{|\s{2}| \.\.\./);
      }
    }
  });

  it('has balanced backticks in every text', () => {
    for (const { path, reason, wayOut } of defaultOutcomes) {
      expect(`${reason}${wayOut ?? ''}`.split('`').length % 2, path.join('/')).toBe(1);
    }
  });

  it('gives an alias the same outcomes as its keyword', () => {
    for (const { path, spec, fate } of defaultOutcomes) {
      if (spec.aliasOf === undefined) continue;
      const other = [...path.slice(0, -1), spec.aliasOf];
      expect(getDefaultTranslationOfKeyword(other).fate, path.join('/')).toBe(fate);
      expect(listPossibleOutcomesForKeyword(other), path.join('/')).toEqual(
        listPossibleOutcomesForKeyword(path),
      );
    }
  });

  it('gives a list entry the outcome of its list', () => {
    expect(getDefaultTranslationOfKeyword(['static_ipaddress', '10.0.0.5/24'])).toEqual(
      getDefaultTranslationOfKeyword(['static_ipaddress']),
    );
    expect(getDefaultTranslationOfKeyword(['vrrp_instance', 'virtual_routes', 'default', 'via'])).toEqual(
      getDefaultTranslationOfKeyword(['vrrp_instance', 'virtual_routes']),
    );
  });

  it('gives a health check the outcome of its virtual_server, but ha_suspend its own', () => {
    const url = ['virtual_server', 'real_server', 'HTTP_GET', 'url', 'path'];
    expect(getDefaultTranslationOfKeyword(url)).toEqual(getDefaultTranslationOfKeyword(['virtual_server']));
    expect(getDefaultTranslationOfKeyword(['virtual_server', 'ha_suspend'])).not.toEqual(
      getDefaultTranslationOfKeyword(['virtual_server']),
    );
  });

  it('treats JavaScript property names such as __proto__ as unknown keywords', () => {
    for (const word of ['constructor', '__proto__', '', 'toString']) {
      expect(getDefaultTranslationOfKeyword([word])).toEqual(unknown);
      expect(getDefaultTranslationOfKeyword(['SSL', word])).toEqual(getDefaultTranslationOfKeyword(['SSL']));
    }
    expect(getDefaultTranslationOfKeyword([])).toEqual(unknown);
  });

  it.each([
    [['vrrp_instance', 'use_vmac'], 'approximate', 'gratuitous ARP'],
    [['vrrp_instance', 'no_accept'], 'manual', 'answers'],
    [['vrrp_instance', 'strict_mode'], 'approximate', 'ping'],
    [['vrrp_instance', 'authentication', 'auth_pass'], 'not-needed', 'Corosync'],
    [['vrrp_instance', 'virtual_routes'], 'equivalent', 'routes'],
    [['vrrp_instance', 'skip_check_adv_addr'], 'not-needed', 'adverts'],
    [['vrrp_instance', 'preempt_delay'], 'equivalent', 'waited'],
    [['net_namespace'], 'manual', 'namespace'],
    [['static_routes'], 'equivalent', 'at boot'],
    [['virtual_server'], 'exact', 'IPVS'],
    [['bfd_instance', 'min_rx'], 'approximate', 'BFD'],
    [['global_defs', 'vrrp_priority'], 'not-needed', 'Corosync'],
    [['global_defs', 'vrrp_garp_master_repeat'], 'equivalent', 'arp_count'],
  ] as const)('gives %j the outcome %s, with a reason that mentions %s', (path, fate, word) => {
    expect(getDefaultTranslationOfKeyword(path).fate).toBe(fate);
    expect(getDefaultTranslationOfKeyword(path).reason).toContain(word);
  });
});
