import { describe, expect, it } from 'vitest';
import { catalogue } from '../../src/diagnostics/catalogue.ts';
import { renderJson, renderSarif } from '../../src/diagnostics/render-for-programs.ts';
import { renderHuman } from '../../src/diagnostics/render-human.ts';
import { translateNodes, translateSingleFile } from '../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';
import { listFunctionsWithSuggestions, traceSuggestingFunctions } from './functions-with-suggestions.ts';
import {
  applySuggestion,
  buildConfigurationWithScript,
  buildInstanceBlock,
  buildInstanceWithPassword,
  buildInstanceWithTrackScript,
  collectMessages,
  getMarkedText,
  type MistakeCase,
  scriptSecurityGlobals,
  trackScriptDefinition,
  withSuggestion,
} from './typical-mistakes.ts';

describe('a mistake of which it is certain what was meant', () => {
  it.each(withSuggestion)(
    '%s: is said once, at its words, and is gone with the suggestion',
    (_, text, code, words) => {
      // Ignore KP170, which only reports that the mistake also disables a check. dead-checks.test.ts tests KP170.
      const found = collectMessages(text).filter((mistake) => mistake.code !== 'KP170');
      expect(found.map((mistake) => mistake.code)).toEqual([code]);
      const [diagnostic] = found;
      expect(getMarkedText(text, diagnostic?.at)).toBe(words);
      expect(diagnostic?.detail).toMatch(/Keepalived/);
      if (!diagnostic?.suggestion) throw new Error('no suggestion');
      expect(collectMessages(applySuggestion(text, diagnostic.suggestion))).toEqual([]);
    },
  );
});

it('every function that corrects a text has a row above', async () => {
  const tracedFunctions = await traceSuggestingFunctions();
  // Look for the caller of suggestKeywordCorrection on the recorded call stacks. The function itself is never on them,
  // because it returns before the diagnostic is reported.
  const getNameOnCallStack = (name: string) =>
    name === 'suggestKeywordCorrection' ? 'reportUnknownKeyword' : name;
  expect(
    listFunctionsWithSuggestions().filter((name) => !tracedFunctions.has(getNameOnCallStack(name))),
  ).toEqual([]);
});

const buildInstanceWithMergeConflict = (first: string, second: string) =>
  buildInstanceBlock(`<<<<<<< HEAD\n${first}\n=======\n${second}\n>>>>>>> other`).replaceAll(
    /^ {2}(?=[<=>]{7})/gm,
    '',
  );

const withoutSuggestion: readonly MistakeCase[] = [
  [
    'a merge that nobody finished',
    buildInstanceWithMergeConflict('priority 100', 'priority 90'),
    'KP050',
    'lines 5 to 9',
  ],
  [
    'two nodes in one file',
    buildInstanceBlock('state MASTER\npriority 150') + buildInstanceBlock(),
    'KP160',
    'vrrp_instance VI_1',
  ],
  ['a number sign in a password', buildInstanceWithPassword('auth_pass pa#ss'), 'KP056', '#'],
  ['an exclamation mark in a password', buildInstanceWithPassword('auth_pass pass!'), 'KP056', '!'],
  ['a long password', buildInstanceWithPassword('auth_pass 123456789'), 'KP161', '123456789'],
  ['a space in a password', buildInstanceWithPassword('auth_pass one two'), 'KP161', 'one'],
  ['typographic quotes round a password', buildInstanceWithPassword('auth_pass “abc”'), 'KP161', '“abc”'],
  ['an identifier out of range', buildInstanceBlock('virtual_router_id 999'), 'KP106', '999'],
  ['an address as interface', buildInstanceBlock('interface 192.0.2.1'), 'KP106', '192.0.2.1'],
  [
    'an address of the other family',
    buildInstanceBlock('', '    192.0.2.10/24\n    2001:db8::10/64'),
    'KP111',
    '2001:db8::10/64',
  ],
  [
    'a script that is tracked before it is defined',
    scriptSecurityGlobals +
      buildInstanceWithTrackScript('chk_web') +
      trackScriptDefinition.slice(scriptSecurityGlobals.length),
    'KP163',
    'chk_web',
  ],
  ['the own interface', buildInstanceBlock('track_interface {\n    eth0\n  }'), 'KP168', 'eth0'],
  [
    'a group of one',
    `vrrp_sync_group G {\n  group {\n    VI_1\n  }\n}\n${buildInstanceBlock()}`,
    'KP168',
    'vrrp_sync_group G',
  ],
  [
    'unicast without peers',
    buildInstanceBlock('unicast_src_ip 192.0.2.1'),
    'KP166',
    'unicast_src_ip 192.0.2.1',
  ],
  [
    'scripts without script security',
    trackScriptDefinition.slice(scriptSecurityGlobals.length) + buildInstanceWithTrackScript('chk_web'),
    'KP165',
    'script "/bin/true"',
  ],
  [
    'authentication in version 3',
    buildInstanceBlock('version 3\nauthentication {\n  auth_type PASS\n  auth_pass x\n  }'),
    'KP168',
    'authentication',
  ],
  [
    'authentication in strict mode',
    buildInstanceBlock('strict_mode\nno_accept\nauthentication {\n  auth_type PASS\n  auth_pass x\n  }'),
    'KP168',
    'authentication',
  ],
  [
    'a password without auth_type',
    buildInstanceBlock('authentication {\n  auth_pass x\n  }'),
    'KP168',
    'authentication',
  ],
  [
    'MASTER with authentication by AH',
    buildInstanceBlock('state MASTER\nauthentication {\n  auth_type AH\n  auth_pass x\n  }'),
    'KP168',
    'state MASTER',
  ],
  [
    'an address without a prefix next to others',
    buildInstanceBlock('', '    192.0.2.10/24\n    192.0.2.11'),
    'KP167',
    '192.0.2.11',
  ],
  ['parts of a second in version 2', buildInstanceBlock('advert_int 0.5'), 'KP107', '0.5'],
];

describe('a mistake that needs a person', () => {
  it.each(withoutSuggestion)('%s: is said once, at its words, with what to do', (_, text, code, words) => {
    const found = collectMessages(text);
    expect(found.map((diagnostic) => diagnostic.code)).toEqual([code]);
    expect(getMarkedText(text, found[0]?.at)).toBe(words);
    expect(found[0]?.detail).toMatch(/Keepalived/);
    expect(found[0]?.help).toBeDefined();
  });
});

describe('every message of these', () => {
  const rows = [...withSuggestion, ...withoutSuggestion];
  it.each(rows)('%s: is in all renderings', (_, text, code) => {
    const { diagnostics, sources } = translateSingleFile(text);
    expect(renderHuman(diagnostics, { sources })).toContain(`[${code}]: `);
    expect(renderJson(diagnostics)).toContain(`"code": "${code}"`);
    expect(renderSarif(diagnostics, { version: '0.0.0', findings: catalogue })).toContain(
      `"ruleId": "${code}"`,
    );
  });

  it.each([
    'auth_pass hunter2#x',
    'auth_pass hunter234',
    "auth_pass 'hunter2'",
    'auth_pass=hunter2',
    'auth_pass = hunter2',
    'auth_pass hunter2;',
  ])('shows nothing of a password: %s', (line) => {
    const { diagnostics, sources } = translateSingleFile(buildInstanceWithPassword(line));
    const all =
      renderHuman(diagnostics, { sources }) +
      renderJson(diagnostics) +
      renderSarif(diagnostics, { version: '0.0.0', findings: catalogue });
    expect(all).not.toContain('hunter2');
  });
});

describe('what is no mistake', () => {
  it.each([
    ['single quotes in a script', buildConfigurationWithScript("script '/bin/test -e /tmp/x'")],
    ['a shell that is called', buildConfigurationWithScript(`script "/bin/sh -c 'ps ax | grep web'"`)],
    [
      'a shell that opens a port',
      buildConfigurationWithScript(`script "/bin/bash -c '</dev/tcp/127.0.0.1/80'"`),
    ],
    [
      'a user behind a notify script',
      `${scriptSecurityGlobals}${buildInstanceBlock('notify_master "/bin/note.sh" root')}`,
    ],
    ['Chinese names with full-width brackets', buildInstanceBlock().replaceAll('VI_1', '实例（一）')],
    ['a sequence of = in a comment', `# =======\n${buildInstanceBlock()}`],
    [
      'names that differ by their number',
      trackScriptDefinition.replace('chk_web', 'chk_1') + buildInstanceWithTrackScript('chk_1'),
    ],
    ['addresses without prefixes', buildInstanceBlock('', '    192.0.2.10\n    192.0.2.11')],
    ['a comment behind a password', buildInstanceWithPassword('auth_pass abc # for all')],
  ])('%s: nothing is said', (_, text) => {
    expect(collectMessages(text).map(({ code }) => code)).toEqual([]);
  });
});

// The expected values come from `keepalived -t` of release 2.2.7. It logs nothing for the last two commands. For all
// others, it logs `Disabling track script … since not found/accessible`.
it.each([
  ['$DIR/check.sh', 'disables the script', false],
  ['${HOME}/check.sh a', 'disables the script', false],
  ['`id`', 'disables the script', false],
  ['if true; then true; fi', 'disables the script', false],
  ['/bin/true;', 'disables the script', false],
  ['~/check.sh', 'disables the script', false],
  ['PGUSER=monitor /usr/bin/pg_isready -q', 'disables the script', false],
  ['</dev/tcp/127.0.0.1/80', 'opens it with /bin/sh', true],
  ['/usr/bin/test $(id -u) = 0', 'as an argument', true],
])(
  'the command %s: the message and the plan say what Keepalived does',
  (command, expectedDetail, isInPlan) => {
    const check = `vrrp_script chk {\nscript "${command}"\n}\n`;
    const { plan, diagnostics } = translateNodes(
      renderVrrpPair({ lines: 'track_script {\nchk\n}', before: check }),
    );
    expect(diagnostics.find(({ code }) => code === 'KP162')?.detail).toContain(expectedDetail);
    expect(plan?.resources.some(({ id }) => id === 'check-chk')).toBe(isInPlan);
    // Expect the script security warning (KP165) only for the command that Keepalived executes. Keepalived does not warn
    // about a disabled script, or about a file that it only opens (`<path`).
    expect(diagnostics.some(({ code }) => code === 'KP165')).toBe(expectedDetail.startsWith('as'));
  },
);

it.each(['', 'FOO=1 /bin/true', '~/note.sh'])(
  'notify_master "%s" is run neither by Keepalived nor by the plan',
  (command) => {
    const { plan, diagnostics } = translateSingleFile(buildInstanceBlock(`notify_master "${command}"`));
    expect(diagnostics.map(({ code }) => code)).not.toContain('KP165');
    expect(plan?.resources.filter(({ id }) => id.includes('notify'))).toEqual([]);
  },
);

it('a line that states what Keepalived does anyway is not warned of, though Keepalived refuses it', () => {
  const buildGlobalDefsWithIntervals = (value: string) =>
    `global_defs {\nvrrp_garp_interval ${value}\nvrrp_gna_interval ${value}\n}\n`;
  const collectCodesForInterval = (value: string) =>
    collectMessages(buildGlobalDefsWithIntervals(value) + buildInstanceBlock()).map(({ code }) => code);
  expect(collectCodesForInterval('0')).toEqual([]);
  expect(collectCodesForInterval('0.0')).toEqual([]);
  expect(collectCodesForInterval('x')).toEqual(['KP107', 'KP107']);
});

it('an instance without an address is one error, though Keepalived exits and nothing is left to translate', () => {
  const text = renderVrrpInstance({ addresses: ['x.x.x.x/24'], lines: ['version 3'] });
  const errors = translateSingleFile(text).diagnostics.filter(({ severity }) => severity === 'error');
  expect(errors.map(({ code }) => code)).toEqual(['KP301']);
});

it('ids after @ that no node has are one message with all places', () => {
  const found = collectMessages(`${buildInstanceBlock()}@lb7 x\n@lb8 y\n@lb7 z\n`).filter(
    ({ code }) => code === 'KP119',
  );
  expect(found.map(({ summary }) => summary)).toEqual([expect.stringContaining('lb7 or lb8')]);
  expect(found[0]?.notes).toHaveLength(1);
  expect(found[0]?.help).toContain('--nodes lb7,lb8');
});

it('an indentation of no-break spaces is corrected at once, however many words it is', () => {
  const space = '\u00a0';
  const [found] = collectMessages(buildInstanceBlock(`${space} ${space} ${space}priority 100`)).filter(
    ({ code }) => code === 'KP052',
  );
  expect(found?.suggestion?.text).toBe('     priority');
});

it('a mistake in a check that a missing file may track is reported', () => {
  const check = 'vrrp_script chk {\nscript "pidof nginx | grep -q 1"\n}\n';
  const codes = translateSingleFile(`include tracked.conf\n${check}${renderVrrpInstance()}`).diagnostics.map(
    ({ code }) => code,
  );
  expect(codes).toContain('KP162');
  expect(codes).not.toContain('KP169');
});
