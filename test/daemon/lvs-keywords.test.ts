import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { walkDirectiveTree } from '../../src/keepalived/words/bound-directive.ts';
import { placedKeywords } from '../grammar/keyword-paths.ts';
import { parseKeepalivedConf } from '../keepalived/understand-text.ts';
import { findConfigurationFiles } from './configuration-files.ts';

const folder = fileURLToPath(new URL('configurations', import.meta.url));
const roots = ['virtual_server', 'virtual_server_group', 'SSL'];
/** Keywords that cannot be compared with the real Keepalived, because the tests use 2.2.7 and they are newer. */
const tooNewKeywords = new Set(['sni_name', 'tls_compliant']);
/**
 * Maps equivalent keyword paths to one path, so that only one of them needs a test. For example, `SSL_GET/url` becomes
 * `HTTP_GET/url`, and every keyword under `SMTP_CHECK/host` becomes `SMTP_CHECK/host`.
 */
const normalizeKeywordPath = (path: string) =>
  path.replace(/SMTP_CHECK\/host\/.*/, 'SMTP_CHECK/host').replace('SSL_GET/', 'HTTP_GET/');
/**
 * Matches the connection and retry keywords of all checkers except TCP_CHECK and MISC_CHECK. All checkers share the
 * code that parses these keywords, so testing those two checkers is enough.
 */
const sharedCheckerKeywords =
  /^virtual_server\/real_server\/(?!TCP_CHECK|MISC_CHECK)\w+\/(?:connect_\w+|bind\w+|fwmark|retry|delay_\w+|warmup|alpha|log_all_failures)$/;

/**
 * Returns the paths of the keywords that the LVS test configurations use. Lines that have no effect are not counted.
 */
function listKeywordsUsedInLvsFixtures(): Set<string> {
  const files = findConfigurationFiles(folder).filter((file) => file.includes('/lvs-'));
  const paths = files.flatMap((file) => {
    const { value } = parseKeepalivedConf(readFileSync(file, 'latin1'));
    const counting = [...walkDirectiveTree(value.directives)].filter(
      (bound) => bound.kind === 'keyword' && bound.spec && !value.ignored.has(bound),
    );
    return counting.map(({ keywords }) => keywords.join('/'));
  });
  return new Set(paths.map(normalizeKeywordPath));
}

describe('the configurations that are compared with Keepalived', () => {
  it('use every keyword of virtual servers and their checkers in a line that has an effect', () => {
    const counting = listKeywordsUsedInLvsFixtures();
    const expected = placedKeywords
      .filter(({ path, spec }) => roots.includes(path[0] ?? '') && !tooNewKeywords.has(spec.keyword))
      .map(({ path }) => path.join('/'))
      // Skip the shared checker keywords. Also skip `hashed`, which Keepalived accepts but never uses.
      .filter((path) => path !== 'virtual_server/hashed' && !sharedCheckerKeywords.test(path));
    expect(expected.length).toBeGreaterThan(90);
    expect(expected.map(normalizeKeywordPath).filter((path) => !counting.has(path))).toEqual([]);
  });
});
