import { listChecksThatAffectPlacement } from '../../../src/emit/scripts/needs.ts';
import type { Plan } from '../../../src/plan/plan.ts';

/**
 * Returns the XML status of crm_mon for a healthy cluster in which all VIPs, and one service per group, run on the
 * given node.
 */
export function buildHealthyCrmMonXml(plan: Plan, node: string): string {
  const members = plan.nodes.map(({ name }) => `<node name="${name}" id="1" online="true" standby="false"/>`);
  const running = plan.instances.flatMap(({ group, addresses }) => [
    `<group id="${group}" number_resources="2">`,
    ...[...addresses.map(({ resource }) => resource), `${group}-service`].map(
      (id) => `<resource id="${id}" role="Started">\n<node name="${node}" id="1"/>\n</resource>`,
    ),
    '</group>',
  ]);
  // The node attributes are set so that every health check succeeds.
  const values = listChecksThatAffectPlacement(plan).map(
    ([, name, , bad]) => `<attribute name="${name}" value="${bad === '0' ? 1 : 0}"/>`,
  );
  const attributes = plan.nodes.flatMap(({ name }) => [`<node name="${name}">`, ...values, '</node>']);
  return ['<x with_quorum="true">', ...members, ...running, ...attributes, '</x>', ''].join('\n');
}
