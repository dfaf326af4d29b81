import { compareText } from '../../grammar/source/diagnostic.ts';
import type { Primitive } from '../plan/plan.ts';

/**
 * Adds a default value for each per-node parameter of a resource that uses one of kp2pcm's agents.
 * Pacemaker also probes the resource on a node that is added later and has no value of its own. Without a default, that
 * probe would fail, and Pacemaker would stop the resource in the whole cluster.
 * IPaddr2 needs no default, because without nic it finds the interface in the routing table.
 */
export function addDefaultParameters(resource: Primitive): Primitive {
  // The default values come from the alphabetically first node, so that they do not depend on the order of the input
  // files.
  const [first] = [...(resource.attributesOnNodes ?? [])].sort((a, b) => compareText(a.node, b.node));
  if (!first || !resource.agent.startsWith('ocf:kp2pcm:')) return resource;
  return { ...resource, attributes: { ...resource.attributes, ...first.attributes } };
}
