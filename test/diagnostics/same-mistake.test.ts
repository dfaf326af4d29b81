import { expect, it } from 'vitest';
import { renderHuman } from '../../src/diagnostics/render-human.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const ids = Array.from({ length: 13 }, (_, index) => index + 1);
const buildManyVrrpInstances = (lines: string) => ids.map((id) => renderVrrpInstance({ id, lines })).join('');

function renderDiagnosticsForConfig(lb1: string): string {
  const { diagnostics, sources } = translateNodes({ lb1 });
  return renderHuman(diagnostics, { sources });
}

it('the same unknown keyword in many instances gives one message that lists the other positions', () => {
  const lb1 = buildManyVrrpInstances('colour blue');
  const places = lb1.split('\n').flatMap((line, index) => (line === 'colour blue' ? index + 1 : []));
  const text = renderDiagnosticsForConfig(lb1);
  expect(text.match(/unknown keyword 'colour'/g)).toHaveLength(1);
  const [, second, ...others] = places.map((line) => `lb1.conf:${line}`);
  expect(text).toContain(
    `note: the same applies to ${[second, ...others.slice(0, 9)].join(', ')} and 2 more\n`,
  );
});

it('the same misspelt keyword in many instances gives one message', () => {
  expect(
    renderDiagnosticsForConfig(buildManyVrrpInstances('prioritty 100')).match(/'prioritty'/g),
  ).toHaveLength(1);
});

it('a message that is shortened to one line still names the correct keyword', () => {
  const lines = ['colour blue', 'shape round', 'taste sweet', 'vrrp_version 3'];
  expect(renderDiagnosticsForConfig(renderVrrpInstance({ lines }))).toContain(
    "'vrrp_version' in vrrp_instance; write 'version' here\n",
  );
});
