import { compareText } from '../../grammar/source/diagnostic.ts';
import type { Primitive } from '../plan/plan.ts';

/**
 * Adds a default value for each resource parameter that has a separate value on each node, such as the interface name.
 * The default is for nodes that join the cluster later. Without a value, Pacemaker's probe would fail on such a node,
 * and Pacemaker would then stop the resource on all nodes.
 * Only kp2pcm's agents need this. IPaddr2 works without `nic`, because it finds the interface in the routing table.
 */
export function addDefaultParameters(resource: Primitive): Primitive {
  // The default values come from the alphabetically first node, so that they do not depend on the order of the input
  // files.
  const [first] = [...(resource.attributesOnNodes ?? [])].sort((a, b) => compareText(a.node, b.node));
  if (!first || !resource.agent.startsWith('ocf:kp2pcm:')) return resource;
  return { ...resource, attributes: { ...resource.attributes, ...first.attributes } };
}
