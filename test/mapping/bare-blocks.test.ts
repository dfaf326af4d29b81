import { expect, it } from 'vitest';
import { listDiagnosticCodes, translateNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const blocks = ['static_ipaddress', 'static_routes', 'static_rules', 'interface_up_down_delays'];

it.each([...blocks, 'linkbeat_interfaces'])(
  'an empty %s block has the outcome not-needed and causes no message or manual step',
  (keyword) => {
    const empty = `${keyword} {\n}\n`;
    const translation = translateNodes(renderVrrpPair({ before: empty }));
    const without = translateNodes(renderVrrpPair());
    expect(listDiagnosticCodes(translation)).toEqual(listDiagnosticCodes(without));
    expect(translation.plan?.manualSteps).toEqual(without.plan?.manualSteps);
    const fates = translation.plan?.fates.filter(({ path }) => path === keyword) ?? [];
    expect(fates.map(({ fate }) => fate)).toEqual(['not-needed', 'not-needed']);
  },
);

it('static routes are equivalent and need no manual step, also beside an empty static_rules block', () => {
  const full = 'static_routes {\n198.51.100.0/24 via 10.0.0.1 dev eth0\n}\n';
  const { lb1, lb2 } = renderVrrpPair();
  const { plan } = translateNodes({ lb1: `static_rules {\n}\n${full}${lb1}`, lb2 });
  const fates = plan?.fates.filter(({ path }) => path.startsWith('static_')).map(({ fate }) => fate);
  expect(fates).toEqual(['not-needed', 'equivalent', 'equivalent']);
  expect(plan?.manualSteps).toEqual(translateNodes({ lb1, lb2 }).plan?.manualSteps);
});
