import type { Attributes } from '../plan/pacemaker-state.ts';
import type { Plan } from '../plan/plan.ts';
import { quoteXml } from '../text/quote-xml.ts';

/** Returns a CIB in which all nodes are online with the given attributes, and no resource is running yet. */
export function setOnlineNodes(cib: string, attributes: ReadonlyMap<string, Attributes>): string {
  const nodes = [...attributes]
    .map(([node, nodeAttributes]) => renderNodeState(node, nodeAttributes))
    .join('');
  const names = [...attributes.keys()].map((node) => `<node id=${quoteXml(node)} uname=${quoteXml(node)}/>`);
  return cib
    .replace(/ have-quorum="[^"]*"/, '')
    .replace(/<cib /, '<cib have-quorum="1" ')
    .replace(/<nodes(?:\/>|>[\s\S]*?<\/nodes>)/, () => `<nodes>${names.join('')}</nodes>`)
    .replace(/<status(?:\/>|>[\s\S]*?<\/status>)/, () => `<status>${nodes}</status>`);
}

/**
 * Returns a CIB in which a failed node is back online.
 * The node's resource history is erased, as in a real cluster, so that its resources no longer appear active. All
 * migrate_to and migrate_from operations are erased too, because crm_simulate would treat them as still in progress.
 */
export function bringNodeBackOnline(cib: string, node: string, attributes: Attributes): string {
  return cib
    .replace(/<lrm_rsc_op [^>]*operation="migrate_(?:to|from)"[^>]*\/>/g, '')
    .replace(buildRegexForNodeStateElement(node), () => renderNodeState(node, attributes));
}

/** Returns a CIB in which the attributes of a node have new values. */
export function setNodeAttributes(cib: string, node: string, attributes: Attributes): string {
  return cib.replace(buildRegexForNodeStateElement(node), (state) =>
    state
      .replace(/\s*<transient_attributes[\s\S]*?<\/transient_attributes>/, '')
      .replace('</node_state>', () => `${renderTransientAttributes(node, attributes)}</node_state>`),
  );
}

function buildRegexForNodeStateElement(node: string): RegExp {
  const name = RegExp.escape(quoteXml(node));
  // The regular expression must be non-greedy. Otherwise it would run past an empty <node_state/> and include the next
  // node.
  return new RegExp(`<node_state [^>]*uname=${name}[^>]*?(?:/>|>[\\s\\S]*?</node_state>)`);
}

function renderNodeState(node: string, attributes: Attributes): string {
  const id = quoteXml(node);
  const state = 'in_ccm="true" crmd="online" join="member" expected="member"';
  const lrm = `<lrm id=${id}><lrm_resources/></lrm>`;
  return `<node_state id=${id} uname=${id} ${state}>${lrm}${renderTransientAttributes(node, attributes)}</node_state>`;
}

function renderTransientAttributes(node: string, attributes: Attributes): string {
  const id = `status-${node}`;
  const pairs = Object.entries(attributes).map(
    ([name, value]) =>
      `<nvpair id=${quoteXml(`${id}-${name.replace(/[^\w.-]/g, '.')}`)} name=${quoteXml(name)} value=${quoteXml(value)}/>`,
  );
  const list = `<instance_attributes id=${quoteXml(id)}>${pairs.join('')}</instance_attributes>`;
  return `<transient_attributes id=${quoteXml(node)}>${list}</transient_attributes>`;
}

/**
 * The number of VIPs that the simulation keeps in each resource group. Two are enough to show that a group moves as a
 * whole.
 */
const keptVipCount = 2;

/**
 * Removes most VIPs from each resource group, in both the CIB and the plan, to speed up crm_simulate. The run time of
 * crm_simulate grows with the square of the number of VIPs (240 VIPs take 10 s).
 * A VIP is kept if a constraint refers to it. The stickiness of the remaining members is raised, so that the group's
 * total stickiness stays the same.
 */
export function limitVipsPerGroupForSimulation(
  cib: string,
  plan: Plan,
): { readonly cib: string; readonly plan: Plan } {
  const { constraints, colocations, orders } = plan;
  const constrainedIds = new Set([
    // No start fails in a simulation, so the rule that each IPaddr2 resource has for that case never applies.
    ...constraints.flatMap(({ resource, origin }) => (origin.rule === 'failed-vip' ? [] : resource)),
    ...colocations.flatMap(({ resource, with: other }) => [resource, other]),
    ...orders.flatMap(({ first, second }) => [first, second]),
  ]);
  const surplus = new Set(
    plan.instances.flatMap(({ addresses }) =>
      [...new Set(addresses.map(({ resource }) => resource))]
        .filter((id) => !constrainedIds.has(id))
        .slice(keptVipCount),
    ),
  );
  const stickinessByNvpairId = new Map<string, number>();
  const resources = plan.resources.flatMap((resource): Plan['resources'] => {
    if (surplus.has(resource.id)) return [];
    if (resource.kind !== 'group') return [resource];
    const members = resource.members.filter((id) => !surplus.has(id));
    const stickiness = Number(resource.meta['resource-stickiness'] ?? 0);
    stickinessByNvpairId.set(
      `${resource.id}-meta_attributes-resource-stickiness`,
      Math.ceil((stickiness * resource.members.length) / members.length),
    );
    return [{ ...resource, members }];
  });
  const smaller = cib
    .replace(/<primitive [^>]*?\bid="([^"]*)"[^>]*?(?:\/>|>[\s\S]*?<\/primitive>)/g, (element, id) =>
      surplus.has(id) ? '' : element,
    )
    .replace(/<rsc_location [^>]*?\brsc="([^"]*)"[^>]*?(?:\/>|>[\s\S]*?<\/rsc_location>)/g, (element, id) =>
      surplus.has(id) ? '' : element,
    )
    .replace(/<nvpair [^>]*?\bid="([^"]*)"[^>]*>/g, (pair, id) => {
      const score = stickinessByNvpairId.get(id);
      return score === undefined ? pair : pair.replace(/ value="[^"]*"/, ` value="${score}"`);
    });
  const kept = constraints.filter(({ resource }) => !surplus.has(resource));
  return { cib: smaller, plan: { ...plan, resources, constraints: kept } };
}

/**
 * Returns a CIB that contains only the resources of the given plan. All other resources are removed, together with
 * their constraints and their operation history.
 */
export function removeUnsimulatedResourcesFromCib(cib: string, part: Plan): string {
  const kept = new Set(part.resources.map(({ id }) => id));
  const removeElements = (text: string, element: string, references: string): string =>
    text.replace(
      new RegExp(`<${element}( [^>]*?)(?:/>|>[\\s\\S]*?</${element}>)`, 'g'),
      (whole, attributes) => {
        // In the resource history of the CIB, the ID of a clone instance may end in a colon and a number, such as
        // `web:0`.
        const ids = attributes.matchAll(new RegExp(` (?:${references})="([^":]*)`, 'g'));
        return [...ids].every(([, id]) => kept.has(id)) ? whole : '';
      },
    );
  let smaller = cib;
  for (const element of ['group', 'clone', 'primitive', 'lrm_resource'])
    smaller = removeElements(smaller, element, 'id');
  for (const element of ['rsc_location', 'rsc_colocation', 'rsc_order'])
    smaller = removeElements(smaller, element, 'rsc|with-rsc|first|then');
  return smaller;
}

/**
 * Returns a CIB in which fencing is still on, but no device exists. crm_simulate lets every fencing succeed, so this
 * stands in for a device that does not respond. The scheduler then leaves every resource where it is.
 */
export function removeFencingDevices(cib: string): string {
  return cib
    .replace(/<(primitive|lrm_resource) [^>]*?\bclass="stonith"[^>]*?(?:\/>|>[\s\S]*?<\/\1>)/g, '')
    .replace(/<fencing-topology>[\s\S]*?<\/fencing-topology>/, '');
}

/** True if the node attribute is a promotion score or the standby, or if a location rule uses it in a condition or as its score. */
export function isNodeAttributeUsedInCib(cib: string, attribute: string): boolean {
  return /^master-|^standby$/.test(attribute) || cib.includes(`attribute=${quoteXml(attribute)}`);
}
