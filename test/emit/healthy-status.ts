import { watchedBy } from '../../src/emit/script-needs.ts';
import type { Plan } from '../../src/plan/plan.ts';

/** What crm_mon says when every address runs on one node, with a service in each group, and all is well. */
export function healthy(plan: Plan, node: string): string {
  const members = plan.nodes.map(({ name }) => `<node name="${name}" id="1" online="true" standby="false"/>`);
  const running = plan.instances.flatMap(({ group, addresses }) => [
    `<group id="${group}" number_resources="2">`,
    ...[...addresses.map(({ resource }) => resource), `${group}-service`].map(
      (id) => `<resource id="${id}" role="Started">\n<node name="${node}" id="1"/>\n</resource>`,
    ),
    '</group>',
  ]);
  // No check fails.
  const values = watchedBy(plan).map(
    ([, name, , bad]) => `<attribute name="${name}" value="${bad === '0' ? 1 : 0}"/>`,
  );
  const attributes = plan.nodes.flatMap(({ name }) => [`<node name="${name}">`, ...values, '</node>']);
  return ['<x with_quorum="true">', ...members, ...running, ...attributes, '</x>', ''].join('\n');
}
