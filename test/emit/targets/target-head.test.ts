import { expect, it } from 'vitest';
import { emitTarget } from '../../../src/emit/targets/target.ts';
import type { TargetName } from '../../../src/translation.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';

const { plan } = planNodes(renderVrrpPair({ lines: ['advert_int 2', 'notify_master /opt/promote'] }));

/** Renders the plan in a target format and joins all lines, so that a phrase is found even in a wrapped comment. */
const renderTargetAsOneLine = (name: TargetName) =>
  (emitTarget(plan, name).value ?? '').replace(/\n[#\s]*/g, ' ');

it.each(['configure.sh', 'cib.xml', 'configure.crm'] as const)(
  '%s names the token that it cannot set',
  (name) => {
    expect(renderTargetAsOneLine(name)).toContain(`totem token=${plan.cluster.tokenMs} token_coefficient=0`);
  },
);

it.each(['configure.sh', 'cib.xml', 'configure.crm', 'ha_cluster.yml'] as const)(
  '%s names a way to get the agents that does not need pcsd',
  (name) => {
    expect(renderTargetAsOneLine(name)).toContain('install-files.sh');
  },
);
