import { expect, it } from 'vitest';
import type { TargetName } from '../../../src/emit/output-files.ts';
import { emitTarget } from '../../../src/emit/targets/target.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';

const { plan } = planNodes(renderVrrpPair({ lines: ['advert_int 2', 'notify_master /opt/promote'] }));

/** Renders the plan in a target format and joins all lines, so that a phrase is found even in a wrapped comment. */
const renderTargetAsOneLine = (name: TargetName) =>
  (emitTarget(plan, name).value ?? '').replace(/\n[#\s]*/g, ' ');

it.each(['configure.sh', 'cib.xml', 'configure.crm'] as const)(
  '%s states the Corosync token, which it cannot set itself',
  (name) => {
    expect(renderTargetAsOneLine(name)).toContain(`token=${plan.cluster.tokenMs} token_coefficient=0`);
  },
);

it.each(['configure.sh', 'cib.xml', 'configure.crm', 'ha_cluster.yml'] as const)(
  '%s refers to install-files.sh for installing the agents without pcsd',
  (name) => {
    expect(renderTargetAsOneLine(name)).toContain('install-files.sh');
  },
);

it('configure.sh names the unit of the static entries, which only migrate.sh enables', () => {
  const before = 'static_routes {\n203.0.113.0/24 via 192.0.2.254 dev eth0\n}\n';
  const text = emitTarget(planNodes(renderVrrpPair({ before })).plan, 'configure.sh').value;
  expect(text?.replace(/\n[#\s]*/g, ' ')).toContain('systemctl enable --now kp2pcm-static-network');
});
