import { expect, it } from 'vitest';
import { listDiagnosticCodes, planNodes, translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

it.each([
  ['weight 160', true],
  ['weight -160', true],
  ['weight 150', false],
  ['weight -90', false],
])(
  '%s with priorities 150 and 100 gets the warning that both leave the range 1 to 254: %s',
  (weight, expectsWarning) => {
    const before = `vrrp_script chk {\nscript /bin/chk\n${weight}\n}\n`;
    const { diagnostics } = translateNodes(renderVrrpPair({ lines: 'track_script {\nchk\n}', before }));
    expect(listDiagnosticCodes({ diagnostics }).includes('KP313')).toBe(expectsWarning);
  },
);

it('the address owner gets a higher score than any other node can reach with weights', () => {
  const before = 'vrrp_script chk {\nscript /bin/chk\nweight 60\n}\n';
  const lb2 = renderVrrpInstance({ before, priority: 250, lines: 'track_script {\nchk\n}' });
  const { plan } = planNodes({ lb1: renderVrrpInstance({ priority: 255 }), lb2 });
  expect(plan.instances[0]?.nodes.map(({ score }) => score)).toEqual([311, 250]);
});
