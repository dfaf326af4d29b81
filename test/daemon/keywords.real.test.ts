import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { getNumericLimits } from '../../grammar/directives/index.ts';
import type { ArgumentType, DirectiveSpec } from '../../grammar/directives/spec.ts';
import { type PlacedKeyword, placedKeywords } from '../grammar/keyword-paths.ts';
import { requireTool } from '../require-tool.ts';

const ready = requireTool('keepalived');
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-daemon-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/**
 * The opening lines for each kind of block. They include the settings that Keepalived requires in that block, so that
 * only the keyword under test can cause an error.
 */
const blockOpenings: Readonly<Record<string, string>> = {
  vrrp_instance: 'vrrp_instance V {\ninterface lo\nvirtual_router_id 5',
  vrrp_sync_group: 'vrrp_sync_group G {\ngroup {\nV\nW\n}',
  vrrp_script: 'vrrp_script S {',
  vrrp_track_process: 'vrrp_track_process P {',
  track_file: 'track_file F {',
  vrrp_track_file: 'vrrp_track_file F {',
  track_group: 'track_group T {',
  bfd_instance: 'bfd_instance B {',
  virtual_server:
    'virtual_server 10.9.9.1 80 {\nprotocol TCP\nlb_algo rr\nlb_kind DR\nsorry_server 10.9.9.9 80',
  real_server: 'real_server 10.9.9.2 80 {',
};

/** A url block to put into every HTTP_GET and SSL_GET check, because Keepalived 2.2.7 crashes without one. */
const url = 'url {\npath /\nstatus_code 200\n}';

const requiredLinesByBlock: Readonly<Record<string, readonly string[]>> = {
  GET: [url],
  url: ['path /'],
  FILE_CHECK: ['track_file F'],
};

function wrapLineInParentBlocks(path: readonly string[], line: string): string {
  const blocks = path.slice(0, -1);
  const open = blocks.map((block) => blockOpenings[block] ?? `${block} {`);
  const last = blocks.at(-1) ?? '';
  const needed = requiredLinesByBlock[last.replace(/^(?:HTTP|SSL)_/, '')] ?? [];
  const before = last === 'FILE_CHECK' ? ['track_file F {\nfile /tmp/kp2pcm\n}'] : [];
  return [...before, ...open, ...needed, line, ...blocks.map(() => '}'), ''].join('\n');
}

interface ConfigTest {
  readonly output: string;
  readonly crashed: boolean;
}

const configTestCache = new Map<string, ConfigTest>();

/**
 * Runs `keepalived --config-test` on the text. Returns the output and whether Keepalived crashed. Results are cached.
 */
function runKeepalivedConfigTest(text: string): ConfigTest {
  const cached = configTestCache.get(text);
  if (cached) return cached;
  const file = join(folder, 'keepalived.conf');
  writeFileSync(file, text);
  const { stdout, stderr, signal } = spawnSync('keepalived', ['--config-test', '--use-file', file], {
    encoding: 'utf8',
  });
  const result = { output: stdout + stderr, crashed: signal !== null };
  configTestCache.set(text, result);
  return result;
}

/**
 * Returns configuration text with the keyword and no arguments. A block keyword also gets its braces and any required
 * content.
 */
function formatKeywordWithoutArguments({ keyword, body }: DirectiveSpec): string {
  if (body === 'nothing') return keyword;
  return `${keyword} {\n${keyword.endsWith('_GET') ? url : ''}\n}`;
}

const samples: Partial<Record<ArgumentType, string>> = {
  script: '/bin/true',
  path: '/tmp/kp2pcm',
  string: 'abc',
  tokens: 'eth0',
  none: '',
};

function parseVersionNumbers(since: string): readonly number[] {
  return since.replace(/^<=/, '').split('.').map(Number);
}

function isAvailableInVersion(since: string, version: string): boolean {
  if (since.startsWith('>')) return false;
  const required = parseVersionNumbers(since);
  const actual = parseVersionNumbers(version);
  const differing = required.findIndex((part, place) => part !== actual[place]);
  return differing === -1 || (required[differing] ?? 0) < (actual[differing] ?? 0);
}

function getInstalledKeepalivedVersion(): string {
  const { stdout, stderr } = spawnSync('keepalived', ['--version'], { encoding: 'utf8' });
  return /v(\d+\.\d+\.\d+)/.exec(stdout + stderr)?.[1] ?? '0.0.0';
}

describe.skipIf(!ready)('the installed Keepalived', () => {
  const version = ready ? getInstalledKeepalivedVersion() : '0.0.0';
  const known = placedKeywords.filter(({ spec }) => isAvailableInVersion(spec.since, version));
  // Allow `vrrp_ipsets` to be unknown, because Keepalived builds without iptables, such as Debian's, lack it.
  const optional = new Set(['vrrp_ipsets']);

  it('runs, and more than 500 keywords apply to its release', () => {
    expect(execFileSync('keepalived', ['--help'], { stdio: 'pipe' })).toBeDefined();
    expect(known.length).toBeGreaterThan(500);
  });

  it('knows every keyword that the keyword tables list for its release, in the listed block', () => {
    const unknown = known.filter(({ path, spec }) => {
      const { output } = runKeepalivedConfigTest(
        wrapLineInParentBlocks(path, formatKeywordWithoutArguments(spec)),
      );
      return output.includes(`Unknown keyword '${spec.keyword}'`) && !optional.has(spec.keyword);
    });
    expect(unknown.map(({ path }) => path.join('/'))).toEqual([]);
  });

  it('does not know the keywords that the tables list for later releases', () => {
    const newer = placedKeywords.filter(
      ({ spec }) => !isAvailableInVersion(spec.since, version) && spec.body === 'nothing',
    );
    const parents = newer.filter(({ path }) =>
      known.some((one) => one.path.join() === path.slice(0, -1).join()),
    );
    const understood = parents.filter(({ path, spec }) => {
      const { output } = runKeepalivedConfigTest(
        wrapLineInParentBlocks(path, formatKeywordWithoutArguments(spec)),
      );
      return !output.includes(`Unknown keyword '${spec.keyword}'`);
    });
    expect(understood.map(({ path }) => path.join('/'))).toEqual([]);
  });

  // Run this test only with Keepalived 2.2.7. kp2pcm's keyword tables record which missing arguments are fatal in that
  // release, and other releases may differ.
  it.skipIf(version !== '2.2.7')(
    'exits on a missing argument for exactly the keywords that need one according to the tables',
    () => {
      const differing = known.filter(({ path, spec }) => {
        const line =
          spec.keyword === 'bfd_instance'
            ? 'bfd_instance {\nneighbor_ip 10.0.0.2\n}'
            : formatKeywordWithoutArguments(spec);
        const { output, crashed } = runKeepalivedConfigTest(wrapLineInParentBlocks(path, line));
        const exits = output.includes('is missing a parameter') || crashed;
        return exits !== spec.minArgs > 0;
      });
      expect(differing.map(({ path }) => path.join('/'))).toEqual([]);
    },
  );

  // Exclude these keywords from the range tests. Keepalived does not check the range of the two regex offsets, and it
  // reports nb_get_retry as deprecated for every value.
  const unbounded = new Set(['regex_min_offset', 'regex_max_offset', 'nb_get_retry']);

  // Run the range tests only with Keepalived 2.2.7, because the accepted numbers differ between releases.
  describe.skipIf(version !== '2.2.7')('with a numeric keyword', () => {
    const bounded = known.filter(
      ({ spec }) => (spec.limits ?? /^u?int\b/.test(spec.type)) && !unbounded.has(spec.keyword),
    );
    const isZeroTreatedAsOne = ({ spec }: PlacedKeyword) => spec.range?.startsWith('0 becomes 1') ?? false;
    const getAllowedRange = ({ spec }: PlacedKeyword) => spec.limits ?? getNumericLimits(spec);

    /**
     * Tests each numeric keyword with the value that `numberOf` returns, and reports whether Keepalived complained. All
     * keywords of one block are tested in a single run of Keepalived.
     */
    const testNumericKeywords = (numberOf: (row: PlacedKeyword) => number | undefined) => {
      const blocks = new Map<string, { label: string; line: string }[]>();
      for (const row of bounded) {
        const number = numberOf(row);
        if (number === undefined) continue;
        const { keyword } = row.spec;
        const block = row.path.slice(0, -1).join('/');
        const line = `${keyword === 'lvs_timeouts' ? `${keyword} tcp` : keyword} ${number}`;
        blocks.set(block, [...(blocks.get(block) ?? []), { label: `${block}/${line}`, line }]);
      }
      return [...blocks].flatMap(([block, rows]) => {
        const text = wrapLineInParentBlocks(
          [...block.split('/'), ''],
          rows.map(({ line }) => line).join('\n'),
        );
        const { output } = runKeepalivedConfigTest(text);
        return rows.map(({ label, line }) => {
          const at = text.split('\n').indexOf(line) + 1;
          return { told: label, complains: output.includes(`Line ${at})`) };
        });
      });
    };

    it('accepts the minimum and the maximum from the keyword tables', () => {
      expect(bounded.length).toBeGreaterThan(80);
      const least = testNumericKeywords((row) =>
        isZeroTreatedAsOne(row) ? undefined : getAllowedRange(row)[0],
      );
      const greatest = testNumericKeywords((row) => getAllowedRange(row)[1]);
      const refused = [...least, ...greatest].filter(({ complains }) => complains);
      expect(refused.map(({ told: label }) => label)).toEqual([]);
    });

    it('complains about a number below the minimum or above the maximum', () => {
      const below = testNumericKeywords((row) => getAllowedRange(row)[0] - 1);
      const above = testNumericKeywords((row) => {
        const [, high] = getAllowedRange(row);
        return high === undefined ? undefined : high + 1;
      });
      const accepted = [...below, ...above].filter(({ complains }) => !complains);
      expect(accepted.map(({ told: label }) => label)).toEqual([]);
    });
  });

  it('reports a duplicate of each keyword whose first occurrence wins according to the tables', () => {
    const first = known.filter(({ spec }) => spec.repeat === 'first-wins');
    expect(first.length).toBeGreaterThan(40);
    const silent = first.filter(({ path, spec }) => {
      const sample = spec.keyword === 'digest' ? '0'.repeat(32) : (samples[spec.type] ?? '5');
      const line = spec.body === 'words' ? `${spec.keyword} {\nV\n}` : `${spec.keyword} ${sample}`;
      const { output } = runKeepalivedConfigTest(wrapLineInParentBlocks(path, `${line}\n${line}`));
      return !/already|duplicate|Unknown keyword 'group'/i.test(output);
    });
    expect(silent.map(({ path }) => path.join('/'))).toEqual([]);
  });
});
