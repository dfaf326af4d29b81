import { compareText } from '../../grammar/source/diagnostic.ts';
import type { Primitive } from '../plan/plan.ts';

/**
 * Gives a default value to each resource parameter that is set separately for each node. A node that joins the cluster
 * later has no value of its own. Without a default, Pacemaker's probe would fail there and stop the resource
 * everywhere.
 * Only kp2pcm's agents need this. IPaddr2 works without `nic`, because it finds the interface in the routing table.
 */
export function addDefaultParameters(resource: Primitive): Primitive {
  // The default values come from the alphabetically first node, so that they do not depend on the order of the input
  // files.
  const [first] = [...(resource.attributesOnNodes ?? [])].sort((a, b) => compareText(a.node, b.node));
  if (!first || !resource.agent.startsWith('ocf:kp2pcm:')) return resource;
  return { ...resource, attributes: { ...resource.attributes, ...first.attributes } };
}
