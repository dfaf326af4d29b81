import { compareText } from '../../grammar/source/diagnostic.ts';
import type { Primitive } from '../plan/plan.ts';

/**
 * Gives an agent of kp2pcm a default for each parameter that is set by a rule per node.
 *
 * Pacemaker probes every resource on every node, also on a node that has no rule: a bystander, or a node that is added later. If
 * a probe fails for a missing parameter, Pacemaker stops the resource in the whole cluster. ocf:heartbeat:IPaddr2 needs no
 * default: its probe succeeds without nic, and on a new node it finds the interface by the route.
 */
export function addDefaultParameters(resource: Primitive): Primitive {
  // The default must not depend on the order in which the nodes are given.
  const [first] = [...(resource.attributesOnNodes ?? [])].sort((a, b) => compareText(a.node, b.node));
  if (!first || !resource.agent.startsWith('ocf:kp2pcm:')) return resource;
  return { ...resource, attributes: { ...resource.attributes, ...first.attributes } };
}
