import { describe, expect, it } from 'vitest';
import { parse } from '../../grammar/parse.ts';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import type { Release } from '../../grammar/source/release.ts';
import { interpretKeepalivedConf } from '../../src/keepalived/understand.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { buildInstanceBlock } from './release-case.ts';
import { instanceCases } from './release-instance-cases.ts';
import { scriptCases } from './release-script-cases.ts';

function parseAsRelease(text: string, release: Release) {
  const files = createMemoryTree({ 'keepalived.conf': text });
  const { value } = preprocessNodeConfiguration({ path: 'keepalived.conf', configId: 'lb1', files, release });
  return interpretKeepalivedConf(parse(value.logical).value, 'lb1', 'keepalived.conf', release);
}

const rows = [...instanceCases, ...scriptCases];

/**
 * Message codes that the test ignores, because the minimal configurations cause them in every release: no VIP (KP115),
 * an ignored virtual server (KP130), no script security (KP165), and a line without effect (KP168).
 */
const ignoredCodes = new Set(['KP115', 'KP130', 'KP165', 'KP168']);

describe('the interpretation for a Keepalived release', () => {
  it.each(rows)(
    'agrees with the evidence (%s) on how %s reads %j',
    (_, release, text, getValue, value, codes) => {
      const { value: configuration, diagnostics } = parseAsRelease(text, release);
      expect(getValue(configuration)).toEqual(value);
      const actualCodes = diagnostics.map(({ code }) => code).filter((code) => !ignoredCodes.has(code));
      expect(actualCodes).toEqual(codes);
    },
  );

  it('suggests --keepalived for a keyword that only another known release accepts', () => {
    const newer = parseAsRelease(buildInstanceBlock('auth_hmac'), '2.2.7').diagnostics[0];
    expect(newer?.summary).toBe(
      "keepalived 2.2.7 does not know 'auth_hmac' in vrrp_instance: it is known since 2.4.0",
    );
    expect(newer?.help).toBe('use --keepalived 2.4 if the host runs such a release');
    const older = parseAsRelease('global_defs {\nplugin_dir /x\n}', '2.2.7').diagnostics[0];
    expect(older?.help).toBe('delete the line, or use --keepalived 1.2 if the host runs such a release');
    const future = parseAsRelease('global_defs {\nset_supplementary_groups\n}', '2.4.3').diagnostics[0];
    expect(future?.help).toBe('delete the line');
  });
});
