import { expect, it } from 'vitest';
import { findWarnings } from '../../src/plan/warnings.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseCompanion } from './companion-of.ts';

it.each([
  ['LAN_2', ['LAN_2', 'LAN_20'], ['LAN_2']],
  ['of LAN_2', ['LAN_2', 'LAN_20'], ['LAN_2']],
  ['LAN_2', ['LAN_20'], []],
  ['web', ['web', 'web2', 'web_ssl', 'old-web'], ['web']],
  ['LAN_', ['LAN_2', 'LAN_20', 'WAN'], ['LAN_2', 'LAN_20']],
  ['[LAN_2, virtual]', ['LAN_2', 'LAN_20'], ['LAN_2']],
  ['[LAN_2, WAN]', ['LAN_2', 'WAN'], []],
  ['[LAN_]', ['LAN_2'], []],
  ['virtual MA', ['LAN', 'WAN'], ['LAN', 'WAN']],
])('an entry about "%s" accepts, of the warnings of %j, those of %j', (about, names, expected) => {
  const render = (priority: number): string =>
    names
      .map((name, index) => renderVrrpInstance({ name, id: index + 1, priority, lines: 'use_vmac' }))
      .join('');
  const companion = parseCompanion(`accepted: [{ message: KP321, about: ${about}, reason: known }]`);
  const warnings = findWarnings(planNodes({ a: render(150), b: render(100) }, { companion }).plan, 'KP321');
  expect(warnings).toHaveLength(names.length);
  expect(warnings.flatMap(({ accepted, summary }) => (accepted ? summary.split(' ')[3] : []))).toEqual(
    expected,
  );
});
