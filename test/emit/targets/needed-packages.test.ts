import { expect, it } from 'vitest';
import { emitTarget } from '../../../src/emit/targets/target.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';

const { plan } = planNodes(renderVrrpPair());
const { plan: withoutLinkMonitor } = planNodes(renderVrrpPair({ lines: 'dont_track_primary' }));

it.each(['configure.sh', 'cib.xml', 'configure.crm', 'ha_cluster.yml'] as const)(
  '%s names the packages of arping, and of bc if the plan has ethmonitor',
  (target) => {
    expect(emitTarget(plan, target).value).toMatch(
      /Ubuntu:\W+iputils-arping\W+bc\W[\s\S]*Fedora:\W+iputils\W+bc\./,
    );
    expect(emitTarget(withoutLinkMonitor, target).value).toMatch(/Ubuntu:\W+iputils-arping\./);
  },
);

it('the Ansible role is told to install them', () => {
  expect(emitTarget(plan, 'ha_cluster.yml').value).toMatch(/ha_cluster_extra_packages:\W+iputils\W+bc\W/);
});
