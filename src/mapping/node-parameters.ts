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
  // A node that joins the cluster later has no node-specific resource parameters, such as an interface name. Standard
  // agents work without them: IPaddr2, for example, finds the interface in the routing table. So copy another node's
  // values only for the ocf:kp2pcm agents.
  if (!first || !resource.agent.startsWith('ocf:kp2pcm:')) return resource;
  return { ...resource, attributes: { ...resource.attributes, ...first.attributes } };
}
