import { expect, it } from 'vitest';
import { renderConfigurationXml } from '../../src/emit/targets/cib.ts';
import { limitVipsPerGroupForSimulation } from '../../src/verify/simulated-cib.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

it('for crm_simulate, a group of ten VIPs is reduced to two with the same total stickiness', () => {
  const addresses = Array.from({ length: 10 }, (_, index) => `192.0.2.${index + 10}/24`);
  const { plan } = planNodes(renderVrrpPair({ lines: 'nopreempt', addresses }));
  const whole = renderConfigurationXml(plan).join('\n');
  const smaller = limitVipsPerGroupForSimulation(whole, plan);
  const countOccurrences = (text: string, word: string) => text.split(word).length - 1;
  expect([whole, smaller.cib].map((text) => countOccurrences(text, 'type="IPaddr2"'))).toEqual([10, 2]);
  expect(countOccurrences(smaller.cib, '<primitive ')).toBe(countOccurrences(whole, '<primitive ') - 8);
  const members = smaller.plan.resources.flatMap((resource) =>
    resource.kind === 'group' ? resource.members : [],
  );
  expect(members).toEqual(['vip-192.0.2.10', 'vip-192.0.2.11']);
  expect(smaller.cib).toContain('name="resource-stickiness" value="50000"');
});
