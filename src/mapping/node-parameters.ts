import { compareText } from '../../grammar/source/diagnostic.ts';
import type { Primitive } from '../plan/plan.ts';

/**
 * Copies the node-specific parameters of one node, such as its interface name, into the resource's default parameters.
 * A node that joins the cluster later uses these defaults. Without them, Pacemaker's probe would fail on the new node,
 * and Pacemaker would stop the resource on all nodes.
 */
export function addDefaultParameters(resource: Primitive): Primitive {
  // Take the resource's default parameters from the node whose name sorts first. The result then does not depend on the
  // order of the input files.
  const [first] = [...(resource.attributesOnNodes ?? [])].sort((a, b) => compareText(a.node, b.node));
  // Only the ocf:kp2pcm agents need default parameters. The distribution's agents can do without them: IPaddr2, for
  // example, finds the network interface in the routing table.
  if (!first || !resource.agent.startsWith('ocf:kp2pcm:')) return resource;
  return { ...resource, attributes: { ...resource.attributes, ...first.attributes } };
}
