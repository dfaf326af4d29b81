import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import {
  changedReleases,
  findReleasesWithSameParsing,
  isReleaseAtLeast,
  type Release,
  releaseNamed,
  series,
  suggestKeepalivedVersionFlagValue,
} from '../../grammar/source/release.ts';
import { createMemoryTree } from '../memory-tree.ts';

/** Preprocesses a configuration as the given Keepalived release does, and returns the lines and the message codes. */
function preprocessAsRelease(text: string, release: Release): { lines: string[]; codes: string[] } {
  const files = createMemoryTree({ 'keepalived.conf': text, 'a.conf': 'priority 1', 'b.conf': 'priority 2' });
  const { value, diagnostics } = preprocessNodeConfiguration({
    path: 'keepalived.conf',
    configId: 'lb1',
    files,
    release,
  });
  const lines = value.logical.text.split('\n').filter((line) => line !== '');
  return { lines, codes: diagnostics.map(({ code }) => code) };
}

describe('a Keepalived version', () => {
  it('can be given as a series (2.2) or in full (2.2.7), and other forms are refused', () => {
    expect(series.map((name) => releaseNamed(name))).toEqual([
      '1.2.19',
      '1.3.9',
      '1.4.5',
      '2.0.20',
      '2.1.5',
      '2.2.8',
      '2.3.4',
      '2.4.3',
    ]);
    expect(releaseNamed('2.2.7')).toBe('2.2.7');
    for (const text of ['', '2', '2.9', '2.2.', '2.2.x', '2.2.7.1', 'v2.2', ' 2.2'])
      expect(releaseNamed(text), text).toBeUndefined();
  });

  it('is compared numerically, so that 2.0.20 is later than 2.0.9', () => {
    expect(isReleaseAtLeast('2.0.20', '2.0.9')).toBe(true);
    expect(isReleaseAtLeast('2.0.9', '2.0.20')).toBe(false);
    expect(isReleaseAtLeast('2.2.7', '2.2.7')).toBe(true);
    expect(isReleaseAtLeast('1.4.5', '2.0.0')).toBe(false);
  });

  it('is suggested for --keepalived as a series, unless the series selects an older release', () => {
    expect(suggestKeepalivedVersionFlagValue('2.3.3')).toBe('2.3');
    expect(suggestKeepalivedVersionFlagValue('1.2.24')).toBe('1.2.24');
  });

  it('belongs to a range of releases that parse a configuration identically', () => {
    expect(findReleasesWithSameParsing('1.2.19')).toEqual({ from: '0.0.0', before: '1.2.20' });
    expect(findReleasesWithSameParsing('2.2.8')).toEqual({ from: '2.2.0', before: '2.3.0' });
    expect(findReleasesWithSameParsing('2.3.3')).toEqual({ from: '2.3.3', before: '2.4.0' });
    expect(findReleasesWithSameParsing('2.4.3')).toEqual({ from: '2.4.0' });
  });

  it('that the source code passes to isReleaseAtLeast is listed in changedReleases', () => {
    const compared = ['src', 'grammar'].flatMap((directory) =>
      readdirSync(directory, { recursive: true, encoding: 'utf8' })
        // Skip fatal-problems.ts. Its release checks only decide whether Keepalived rejects a configuration, so they
        // never lead to a different plan.
        .filter((path) => path.endsWith('.ts') && !path.endsWith('fatal-problems.ts'))
        .flatMap((path) => [
          ...readFileSync(`${directory}/${path}`, 'utf8').matchAll(/isReleaseAtLeast\([^()]*, '([\d.]+)'\)/g),
        ])
        .map(([, release]) => release),
    );
    expect(compared.length).toBeGreaterThan(20);
    expect(changedReleases).toEqual(expect.arrayContaining(compared));
  });
});

/**
 * Test cases for how each Keepalived release preprocesses a text, with the expected lines and message codes. The first
 * column gives the evidence: `run` means that those releases were run, and `source` means that their source code was
 * read.
 */
const rows: readonly (readonly [by: string, Release, text: string, lines: string[], codes: string[]])[] = [
  // These cases test a comment character (# or !) inside a word or at its start, and a NUL byte in a line.
  ['run: 1.2.13, 1.2.19', '1.2.19', 'auth_pass pa#ss !x', ['auth_pass pa#ss'], []],
  ['run: 1.2.19', '1.2.19', '# all of it\n! too\n a # b', ['a'], []],
  ['run: 2.2.7', '2.2.7', 'a b\0c\nd', ['a b', 'd'], ['KP039']],
  ['source: 2.4.0', '2.4.3', 'a b\0c\nd', ['d'], ['KP039']],
  ['run: 1.2.24', '1.2.24', 'auth_pass pa#ss', ['auth_pass pa'], ['KP056']],
  ['run: 1.3.9', '1.3.9', 'auth_pass pa!ss', ['auth_pass pa'], ['KP056']],
  // These cases test a backslash before #. Its effect can differ between vrrp_instance and global_defs.
  [
    'run: 1.2.24, 1.3.9',
    '1.3.9',
    'vrrp_instance V {\nauth_pass pa\\#ss\n}',
    wrapInInstanceBlock('auth_pass pa\\'),
    ['KP035'],
  ],
  [
    'run: 2.0.20',
    '2.0.20',
    'vrrp_instance V {\nauth_pass pa\\#ss\n}',
    wrapInInstanceBlock('auth_pass pa#ss'),
    [],
  ],
  ['run: 2.2.7', '2.2.7', 'vrrp_instance V {\nauth_pass pa\\#ss\n}', wrapInInstanceBlock('auth_pass pa'), []],
  [
    'run: 2.2.7',
    '2.2.7',
    'global_defs {\nrouter_id a\\#b\n}',
    ['global_defs', '{', 'router_id a#b', '}'],
    [],
  ],
  // These cases test a comment that ends in a backslash.
  ['run: 1.3.9', '1.3.9', 'debug 1 # x \\\n# y \\', ['debug 1'], []],
  ['run: 2.0.19, 2.2.7', '2.2.7', 'debug 1 # x \\\n# y \\', ['debug 1\\', '\\'], []],
  ['run: 2.4.3', '2.4.3', 'debug 1 # x \\\n# y \\', ['debug 1'], []],
  // These cases test braces that share a line with other words, or that are on a line of their own.
  ['run: 1.4.5', '1.4.5', 'virtual_ipaddress{ a }', ['virtual_ipaddress', '{', 'a', '}'], []],
  [
    'run: 1.2.13, 1.3.9',
    '1.3.9',
    'virtual_ipaddress { a }\nb\n}',
    ['virtual_ipaddress', '{', 'b', '}'],
    ['KP036'],
  ],
  ['run: 1.2.24, 1.3.9', '1.3.9', 'vrrp_instance VI_1{\n}', ['vrrp_instance VI_1{', '{', '}'], ['KP036']],
  ['run: 1.3.9', '1.3.9', 'priority 50 }\n} priority 60', ['priority 50 "}"', '}'], ['KP036']],
  ['run: 1.2.19', '1.2.19', 'vrrp_instance VI_1\n{\n}', ['vrrp_instance VI_1', '{', '}'], []],
  // These cases test the first release that supports each preprocessor feature, such as `@id`, `$NAME=` and `~SEQ`.
  ['source: 1.3.0', '1.2.24', '@lb1 priority 1', ['@lb1 priority 1'], ['KP036']],
  ['source: 1.3.7', '1.3.6', '@^lb2 priority 1', [], ['KP036']],
  ['source: 1.3.7', '1.3.9', '@^lb2 priority 1', ['priority 1'], []],
  ['source: 1.4.0', '1.3.9', '$A=1\npriority $A', ['$A=1', 'priority $A'], ['KP036']],
  ['source: 1.4.0', '1.4.5', '$A=1\npriority $A', ['priority 1'], []],
  ['source: 1.3.8', '1.3.7', 'include {a,b}.conf', [], ['KP011', 'KP036']],
  ['source: 2.0.9', '1.4.5', '~SEQ(A,2) x$A', ['~SEQ(A,2) x$A'], ['KP036']],
  ['source: 2.0.9', '2.0.20', '~SEQ(A,2) x ${A}', ['x 1', 'x 2'], []],
  ['source: 2.1.0', '2.0.20', '~LST(A,b) x', ['~LST(A,b) x'], ['KP036']],
  ['source: 2.1.0', '2.1.5', '~LST(A,b) x ${A}', ['x b'], []],
  ['source: 2.2.0', '2.1.5', 'includer a.conf', ['includer a.conf'], ['KP036']],
  ['source: 2.2.0', '2.2.7', 'includer a.conf', ['priority 1'], []],
  // These cases test Keepalived's predefined variables, such as `${_HASH}` and `${_ENV}`.
  ['source: 2.1.4', '2.1.5', 'auth_pass "a${_HASH}"', ['auth_pass "a#"'], []],
  ['source: 2.1.4', '2.0.20', 'auth_pass "a${_HASH}"', ['auth_pass "a${_HASH}"'], ['KP022']],
  ['run: 2.4.3', '2.4.3', 'priority "${_ENV P}"', ['priority ""'], ['KP037']],
  ['run: 2.2.7', '2.2.7', 'priority "${_ENV P}"', ['priority "${_ENV P}"'], ['KP022']],
  // These cases test whether a condition or a variable inside a substituted value is evaluated too.
  ['run: 2.2.7', '2.2.7', '$A=@lb1 priority 9\n$A', ['priority 9'], []],
  ['run: 2.4.3', '2.4.3', '$A=@lb1 priority 9\n$A', ['@lb1 priority 9'], []],
  ['run: 2.4.3', '2.4.3', '$N=9\n$A=\\\na $N \\\nb $N\n$A', ['a 9', 'b 9'], []],
  // These cases test lines that are near or above the size of Keepalived's line buffer.
  ['run: 2.2.7, 2.3.4', '2.3.4', `# ${'x'.repeat(1021)}tail`, ['tail'], ['KP031']],
  ['run: 2.4.3', '2.4.3', `a ${'x'.repeat(1020)} tail`, ['tail'], ['KP038']],
  ['run: 2.4.3', '2.4.3', `a ${'x'.repeat(1020)}`, [`a ${'x'.repeat(1020)}`], []],
];

function wrapInInstanceBlock(line: string): string[] {
  return ['vrrp_instance V', '{', line, '}'];
}

describe('the preprocessor', () => {
  it.each(rows)(
    'agrees with the evidence (%s) on how Keepalived %s reads %j',
    (_, release, text, lines, codes) => {
      const result = preprocessAsRelease(text, release);
      expect(result.lines).toEqual(lines);
      expect(result.codes).toEqual(codes);
    },
  );

  it('reports each syntax that the release does not support only once', () => {
    expect(preprocessAsRelease('$A=1\n$B=2\n@x y\n', '1.2.19').codes).toEqual(['KP036', 'KP036']);
  });
});
