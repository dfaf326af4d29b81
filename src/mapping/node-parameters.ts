import { compareText } from '../../grammar/source/diagnostic.ts';
import type { Primitive } from '../plan/plan.ts';

/**
 * Gives a resource of a kp2pcm agent a default value for each parameter that is set per node.
 *
 * Pacemaker probes every resource on every node, including nodes that have no value of their own, such as a
 * node that is added later. If a probe fails because a parameter is missing, Pacemaker stops the resource in
 * the whole cluster. IPaddr2 needs no default, because its probe succeeds without nic and it finds the
 * interface from the routing table.
 */
export function addDefaultParameters(resource: Primitive): Primitive {
  // The default must not depend on the order in which the nodes are given.
  const [first] = [...(resource.attributesOnNodes ?? [])].sort((a, b) => compareText(a.node, b.node));
  if (!first || !resource.agent.startsWith('ocf:kp2pcm:')) return resource;
  return { ...resource, attributes: { ...resource.attributes, ...first.attributes } };
}
