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

describe('a mistake with an obvious correction', () => {
  it.each(withSuggestion)(
    'is reported once, at the wrong words, and the suggestion fixes it: %s',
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

it('every function that suggests a correction is covered by a case in typical-mistakes.ts', async () => {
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
    'merge conflict markers',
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
  ['a # in a password', buildInstanceWithPassword('auth_pass pa#ss'), 'KP056', '#'],
  ['an exclamation mark in a password', buildInstanceWithPassword('auth_pass pass!'), 'KP056', '!'],
  ['a long password', buildInstanceWithPassword('auth_pass 123456789'), 'KP161', '123456789'],
  ['a space in a password', buildInstanceWithPassword('auth_pass one two'), 'KP161', 'one'],
  ['typographic quotes round a password', buildInstanceWithPassword('auth_pass “abc”'), 'KP161', '“abc”'],
  ['a virtual_router_id out of range', buildInstanceBlock('virtual_router_id 999'), 'KP106', '999'],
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
  [
    'track_interface names the interface of the instance',
    buildInstanceBlock('track_interface {\n    eth0\n  }'),
    'KP168',
    'eth0',
  ],
  [
    'a sync group with one member',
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
  ['a fractional advert_int in version 2', buildInstanceBlock('advert_int 0.5'), 'KP107', '0.5'],
];

describe('a mistake without an automatic correction', () => {
  it.each(withoutSuggestion)(
    'is reported once, at the wrong words, with advice: %s',
    (_, text, code, words) => {
      const found = collectMessages(text);
      expect(found.map((diagnostic) => diagnostic.code)).toEqual([code]);
      expect(getMarkedText(text, found[0]?.at)).toBe(words);
      expect(found[0]?.detail).toMatch(/Keepalived/);
      expect(found[0]?.help).toBeDefined();
    },
  );
});

describe('the message about a mistake', () => {
  const rows = [...withSuggestion, ...withoutSuggestion];
  it.each(rows)('appears in text, JSON and SARIF output: %s', (_, text, code) => {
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
  ])('does not show the password in %s', (line) => {
    const { diagnostics, sources } = translateSingleFile(buildInstanceWithPassword(line));
    const all =
      renderHuman(diagnostics, { sources }) +
      renderJson(diagnostics) +
      renderSarif(diagnostics, { version: '0.0.0', findings: catalogue });
    expect(all).not.toContain('hunter2');
  });
});

describe('a valid configuration', () => {
  it.each([
    ['single quotes in a script', buildConfigurationWithScript("script '/bin/test -e /tmp/x'")],
    ['a pipe inside sh -c', buildConfigurationWithScript(`script "/bin/sh -c 'ps ax | grep web'"`)],
    [
      '/dev/tcp inside bash -c',
      buildConfigurationWithScript(`script "/bin/bash -c '</dev/tcp/127.0.0.1/80'"`),
    ],
    [
      'a user name after a notify script',
      `${scriptSecurityGlobals}${buildInstanceBlock('notify_master "/bin/note.sh" root')}`,
    ],
    ['Chinese names with full-width brackets', buildInstanceBlock().replaceAll('VI_1', '实例（一）')],
    ['a sequence of = in a comment', `# =======\n${buildInstanceBlock()}`],
    [
      'a script name that ends in a number',
      trackScriptDefinition.replace('chk_web', 'chk_1') + buildInstanceWithTrackScript('chk_1'),
    ],
    ['addresses without prefixes', buildInstanceBlock('', '    192.0.2.10\n    192.0.2.11')],
    ['a comment after a password', buildInstanceWithPassword('auth_pass abc # for all')],
  ])('causes no message: %s', (_, text) => {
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
  'for the shell syntax in script "%s", the message says "%s", and the check is in the plan: %s',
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
  'notify_master "%s", which Keepalived cannot run, gets no notify resource',
  (command) => {
    const { plan, diagnostics } = translateSingleFile(buildInstanceBlock(`notify_master "${command}"`));
    expect(diagnostics.map(({ code }) => code)).not.toContain('KP165');
    expect(plan?.resources.filter(({ id }) => id.includes('notify'))).toEqual([]);
  },
);

it('vrrp_garp_interval and vrrp_gna_interval cause no message for 0, but do for an invalid value', () => {
  const buildGlobalDefsWithIntervals = (value: string) =>
    `global_defs {\nvrrp_garp_interval ${value}\nvrrp_gna_interval ${value}\n}\n`;
  const collectCodesForInterval = (value: string) =>
    collectMessages(buildGlobalDefsWithIntervals(value) + buildInstanceBlock()).map(({ code }) => code);
  expect(collectCodesForInterval('0')).toEqual([]);
  expect(collectCodesForInterval('0.0')).toEqual([]);
  expect(collectCodesForInterval('x')).toEqual(['KP107', 'KP107']);
});

it('a version 3 instance whose only VIP is invalid causes exactly one error, KP301', () => {
  const text = renderVrrpInstance({ addresses: ['x.x.x.x/24'], lines: ['version 3'] });
  const errors = translateSingleFile(text).diagnostics.filter(({ severity }) => severity === 'error');
  expect(errors.map(({ code }) => code)).toEqual(['KP301']);
});

it('@node conditions that match no node are reported in one message that suggests --nodes', () => {
  const found = collectMessages(`${buildInstanceBlock()}@lb7 x\n@lb8 y\n@lb7 z\n`).filter(
    ({ code }) => code === 'KP119',
  );
  expect(found.map(({ summary }) => summary)).toEqual([expect.stringContaining('lb7 or lb8')]);
  expect(found[0]?.notes).toHaveLength(1);
  expect(found[0]?.help).toContain('--nodes lb7,lb8');
});

it('one suggestion replaces all no-break spaces in the indentation of a line', () => {
  const space = '\u00a0';
  const [found] = collectMessages(buildInstanceBlock(`${space} ${space} ${space}priority 100`)).filter(
    ({ code }) => code === 'KP052',
  );
  expect(found?.suggestion?.text).toBe('     priority');
});

it('a mistake in an untracked vrrp_script is reported if a missing include file may track it', () => {
  const check = 'vrrp_script chk {\nscript "pidof nginx | grep -q 1"\n}\n';
  const codes = translateSingleFile(`include tracked.conf\n${check}${renderVrrpInstance()}`).diagnostics.map(
    ({ code }) => code,
  );
  expect(codes).toContain('KP162');
  expect(codes).not.toContain('KP169');
});
