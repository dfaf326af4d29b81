import type { Diagnostic, Span } from '../../grammar/source/diagnostic.ts';
import { translateSingleFile } from '../memory-tree.ts';

export const scriptSecurityGlobals = 'global_defs {\n  enable_script_security\n  script_user root\n}\n';
export const trackScriptDefinition = `${scriptSecurityGlobals}vrrp_script chk_web {\n  script "/bin/true"\n}\n`;

/** Builds a vrrp_instance block with the given lines. A line replaces the default line that has the same keyword. */
export function buildInstanceBlock(lines = '', entries = '    192.0.2.10/24'): string {
  const defaultLines = ['state BACKUP', 'interface eth0', 'virtual_router_id 51', 'priority 100'];
  const customLines = lines.split('\n').filter((line) => line !== '');
  const remainingDefaults = defaultLines.filter(
    (line) => !customLines.some((other) => startsWithSameKeyword(line, other)),
  );
  const head = [...remainingDefaults, ...customLines].map((line) => `  ${line}`).join('\n');
  return `vrrp_instance VI_1 {\n${head}\n  virtual_ipaddress {\n${entries}\n  }\n}\n`;
}

function startsWithSameKeyword(line: string, other: string): boolean {
  const [keyword = ''] = line.split(' ');
  return new RegExp(`^[\\s\\u00a0]*${keyword}(?![a-z_])`).test(other.replace(/\u200b/g, ''));
}

/** A second, valid vrrp_instance for test cases that need two instances. */
const secondInstance = buildInstanceBlock('virtual_router_id 52', '    192.0.2.20/24').replace(
  'VI_1',
  'VI_2',
);

export const buildInstanceWithPassword = (line: string) =>
  buildInstanceBlock(`authentication {\n  auth_type PASS\n  ${line}\n  }`);
export const buildInstanceWithTrackScript = (entries: string) =>
  buildInstanceBlock(`track_script {\n    ${entries}\n  }`);
export const buildConfigurationWithScript = (line: string) =>
  `${scriptSecurityGlobals}vrrp_script chk_web {\n  ${line}\n}\n${buildInstanceWithTrackScript('chk_web')}`;

/**
 * Translates a configuration and returns its diagnostics. General messages that are unrelated to the tested mistake are
 * left out, such as "only one node's configuration is known" and "there is no fencing".
 */
export function collectMessages(text: string): Diagnostic[] {
  return translateSingleFile(text).diagnostics.filter(
    ({ code }) => !/^KP(?:202|30[13]|310|312|341)$/.test(code),
  );
}

export function getMarkedText(text: string, at: Span | undefined): string {
  const lines = text.split('\n');
  if (!at) return '';
  if (at.endLine > at.line) return `lines ${at.line} to ${at.endLine}`;
  return lines[at.line - 1]?.slice(at.column - 1, at.endColumn - 1) ?? '';
}

export function applySuggestion(text: string, { at, text: replacement }: { at: Span; text: string }): string {
  const lines = text.split('\n');
  const line = lines[at.line - 1] ?? '';
  lines[at.line - 1] = line.slice(0, at.column - 1) + replacement + line.slice(at.endColumn - 1);
  return lines.join('\n');
}

/** A test case: its name, the configuration, the expected message code, and the text that the message must point at. */
export type MistakeCase = readonly [string, string, string, string];

export const withSuggestion: readonly MistakeCase[] = [
  ['nopreempt with state MASTER', buildInstanceBlock('state MASTER\nnopreempt'), 'KP109', 'nopreempt'],
  ['a state in lower case', buildInstanceBlock('state backup'), 'KP107', 'backup'],
  ['state SLAVE', buildInstanceBlock('state SLAVE'), 'KP107', 'SLAVE'],
  [
    'a keyword that has another name in this release',
    buildInstanceBlock('nopreempt\nthread_timer_expired 200'),
    'KP150',
    'thread_timer_expired',
  ],
  [
    'a keyword that has another name in this block',
    buildInstanceBlock('vrrp_garp_master_refresh 60'),
    'KP101',
    'vrrp_garp_master_refresh',
  ],
  ['nopreempt off', buildInstanceBlock('nopreempt off'), 'KP116', 'nopreempt off'],
  [
    'a script with arguments and without quotes',
    buildConfigurationWithScript('script /bin/test -e /tmp/x'),
    'KP113',
    '-e',
  ],
  [
    'typographic quotes round a command',
    buildConfigurationWithScript('script “/bin/test -e /tmp/x”'),
    'KP051',
    '“/bin/test -e /tmp/x”',
  ],
  ['single typographic quotes', buildConfigurationWithScript('script ‘/bin/true’'), 'KP051', '‘/bin/true’'],
  [
    'a pipe',
    buildConfigurationWithScript('script "/bin/ps ax | grep web"'),
    'KP162',
    '"/bin/ps ax | grep web"',
  ],
  [
    'a second command',
    buildConfigurationWithScript('script "/bin/true && /bin/false"'),
    'KP162',
    '"/bin/true && /bin/false"',
  ],
  [
    'a redirection',
    buildConfigurationWithScript('script "/bin/true >/dev/null 2>&1"'),
    'KP162',
    '"/bin/true >/dev/null 2>&1"',
  ],
  [
    '/dev/tcp without bash',
    buildConfigurationWithScript('script "</dev/tcp/127.0.0.1/80"'),
    'KP162',
    '"</dev/tcp/127.0.0.1/80"',
  ],
  [
    'two tracked names on a line',
    `${trackScriptDefinition}${trackScriptDefinition.slice(scriptSecurityGlobals.length).replace('chk_web', 'chk_db')}${buildInstanceWithTrackScript('chk_web chk_db')}`,
    'KP116',
    'chk_db',
  ],
  [
    'tracked names with a comma',
    `${trackScriptDefinition}${trackScriptDefinition.slice(scriptSecurityGlobals.length).replace('chk_web', 'chk_db')}${buildInstanceWithTrackScript('chk_web, chk_db')}`,
    'KP053',
    'chk_web, chk_db',
  ],
  [
    'a weight without the keyword weight',
    trackScriptDefinition + buildInstanceWithTrackScript('chk_web 5'),
    'KP116',
    '5',
  ],
  [
    'a weight with =',
    trackScriptDefinition + buildInstanceWithTrackScript('chk_web weight=-5'),
    'KP116',
    'weight=-5',
  ],
  [
    'a misspelt tracked name',
    trackScriptDefinition + buildInstanceWithTrackScript('chk_wed'),
    'KP164',
    'chk_wed',
  ],
  ['a definition before a slash', `$IP=192.0.2.10\n${buildInstanceBlock('', '    $IP/24')}`, 'KP021', '$IP'],
  ['an alias as interface', buildInstanceBlock('interface eth0:1'), 'KP106', 'eth0:1'],
  ['an interface with its colon', buildInstanceBlock('interface eth0:'), 'KP106', 'eth0:'],
  ['an interface as ip prints it', buildInstanceBlock('interface eth0@if5'), 'KP053', 'eth0@if5'],
  [
    'an interface with a letter of another alphabet',
    buildInstanceBlock('interface \u0435th0'),
    'KP052',
    '\u0435th0',
  ],
  ['an alias as device', buildInstanceBlock('', '    192.0.2.10/24 dev eth0:1'), 'KP106', 'eth0:1'],
  ['a semicolon after a number', buildInstanceBlock('priority 100;'), 'KP053', '100;'],
  ['a semicolon after virtual_router_id', buildInstanceBlock('virtual_router_id 51;'), 'KP106', '51;'],
  ['a semicolon after an interface', buildInstanceBlock('interface eth0;'), 'KP106', 'eth0;'],
  ['a semicolon after an address', buildInstanceBlock('', '    192.0.2.10/24;'), 'KP053', '192.0.2.10/24;'],
  ['a semicolon behind quotes', buildConfigurationWithScript('script "/bin/true";'), 'KP053', ';'],
  ['= between keyword and value', buildInstanceBlock('priority = 100'), 'KP053', '= 100'],
  ['= without spaces', buildInstanceBlock('priority=100'), 'KP053', 'priority=100'],
  ['a colon behind the keyword', buildInstanceBlock('priority: 100'), 'KP053', 'priority:'],
  [
    'addresses with a comma',
    buildInstanceBlock('', '    192.0.2.10/24, 192.0.2.11/24'),
    'KP053',
    '192.0.2.10/24, 192.0.2.11/24',
  ],
  [
    'a comma at the end',
    buildInstanceBlock('', '    192.0.2.10/24,\n    192.0.2.11/24'),
    'KP053',
    '192.0.2.10/24,',
  ],
  [
    'two addresses on a line',
    buildInstanceBlock('', '    192.0.2.10/24 192.0.2.11/24'),
    'KP116',
    '192.0.2.10/24 192.0.2.11/24',
  ],
  ['a dash before an entry', buildInstanceBlock('', '    - 192.0.2.10/24'), 'KP053', '- 192.0.2.10/24'],
  ['a comment with //', buildInstanceBlock('// the first'), 'KP053', '//'],
  [
    'a netmask behind the slash',
    buildInstanceBlock('', '    192.0.2.10/255.255.255.0'),
    'KP167',
    '192.0.2.10/255.255.255.0',
  ],
  [
    'a netmask as a word',
    buildInstanceBlock('', '    192.0.2.10 netmask 255.255.255.0'),
    'KP167',
    '192.0.2.10 netmask 255.255.255.0',
  ],
  [
    'single quotes around a number',
    `${scriptSecurityGlobals}vrrp_script chk_web {\n  script "/bin/true"\n  weight '5'\n}\n${buildInstanceWithTrackScript('chk_web')}`,
    'KP054',
    "'5'",
  ],
  ['a no-break space', buildInstanceBlock('priority\u00a0100'), 'KP052', 'priority\u00a0100'],
  [
    'no-break spaces as indentation',
    buildInstanceBlock('\u00a0\u00a0priority 100'),
    'KP052',
    '\u00a0\u00a0priority',
  ],
  ['a zero-width space', buildInstanceBlock('prio\u200brity 100'), 'KP052', 'prio\u200brity'],
  ['a full-width colon', buildInstanceBlock('priority\uff1a100'), 'KP052', 'priority\uff1a100'],
  ['a byte order mark', `\ufeff${scriptSecurityGlobals}${buildInstanceBlock()}`, 'KP003', '\ufeff'],
  [
    'a misspelt keyword',
    `${scriptSecurityGlobals}vrrp_script chk_web {\n  script "/bin/true"\n  fail 2\n}\n${buildInstanceWithTrackScript('chk_web')}`,
    'KP101',
    'fail',
  ],
  [
    'a space in a keyword',
    `virtual_server 192.0.2.10 80 {\n  delay _loop 6\n  lb_algo rr\n  lb_kind NAT\n  protocol TCP\n  real_server 192.0.2.20 80 {\n  }\n}\n${buildInstanceBlock()}`,
    'KP101',
    'delay _loop',
  ],
  [
    'an auth_type in lower case',
    buildInstanceBlock('authentication {\n  auth_type pass\n  auth_pass x\n  }'),
    'KP107',
    'pass',
  ],
  [
    'a state in the position of the user name',
    `${scriptSecurityGlobals}${buildInstanceBlock('notify_master /bin/note.sh master')}`,
    'KP113',
    'master',
  ],
  [
    'a name with a space',
    `${buildInstanceBlock()}${secondInstance.replace('VI_2', 'VI 2')}`,
    'KP105',
    'vrrp_instance VI 2',
  ],
  [
    'a space instead of _',
    `${buildInstanceBlock()}${secondInstance.replace('_i', ' i')}`,
    'KP101',
    'vrrp instance',
  ],
  [
    'no } at the end of a list',
    `${buildInstanceBlock().replace(/ {2}\}\n\}/, '}')}${secondInstance}`,
    'KP041',
    'vrrp_instance VI_2',
  ],
  [
    'no } at the end of global_defs',
    scriptSecurityGlobals.replace('}\n', '') + buildInstanceBlock() + secondInstance,
    'KP041',
    'vrrp_instance VI_1',
  ],
  ['an extra }', buildInstanceBlock().replace('  virtual_ip', '  }\n  virtual_ip'), 'KP040', '}'],
  [
    'a misspelt list',
    buildInstanceBlock().replace('_ipa', '_iap') + secondInstance,
    'KP102',
    'virtual_iapddress',
  ],
  ['a misspelt interface', buildInstanceBlock().replace('interface', 'interfase'), 'KP106', 'interfase'],
  ['a check that nothing tracks', trackScriptDefinition + buildInstanceBlock(), 'KP169', 'chk_web'],
  [
    'a redirection behind the quotes',
    `${scriptSecurityGlobals}${buildInstanceBlock('notify_master "/bin/note.sh master">  /tmp/note.log')}`,
    'KP113',
    '>',
  ],
];
