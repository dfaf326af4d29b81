import type { Plan } from '../plan/plan.ts';
import { quoteXml } from '../quote-xml.ts';

export type Attributes = Readonly<Record<string, string>>;

/** A CIB with all nodes up, nothing running yet, and these attributes. */
export function withNodes(cib: string, attributes: ReadonlyMap<string, Attributes>): string {
  const nodes = [...attributes].map(([node, own]) => nodeState(node, own)).join('');
  const names = [...attributes.keys()].map((node) => `<node id=${quoteXml(node)} uname=${quoteXml(node)}/>`);
  return cib
    .replace(/ have-quorum="[^"]*"/, '')
    .replace(/<cib /, '<cib have-quorum="1" ')
    .replace(/<nodes(?:\/>|>[\s\S]*?<\/nodes>)/, () => `<nodes>${names.join('')}</nodes>`)
    .replace(/<status(?:\/>|>[\s\S]*?<\/status>)/, () => `<status>${nodes}</status>`);
}

/**
 * A node that returns. The scheduler keeps a failed node's history in the file, so its resources would still be active there;
 * a real cluster erases it. And without it crm_simulate takes an earlier migration to the node for one that is under way.
 */
export function withReturned(cib: string, node: string, attributes: Attributes): string {
  return cib
    .replace(/<lrm_rsc_op [^>]*operation="migrate_(?:to|from)"[^>]*\/>/g, '')
    .replace(nodeStatePattern(node), () => nodeState(node, attributes));
}

/** New values of a node's attributes. */
export function withAttributes(cib: string, node: string, attributes: Attributes): string {
  return cib.replace(nodeStatePattern(node), (state) =>
    state
      .replace(/\s*<transient_attributes[\s\S]*?<\/transient_attributes>/, '')
      .replace('</node_state>', () => `${transient(node, attributes)}</node_state>`),
  );
}

function nodeStatePattern(node: string): RegExp {
  const name = quoteXml(node).replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  // Lazy, or the slash of an element without content goes to the wrong side, and the next node with it.
  return new RegExp(`<node_state [^>]*uname=${name}[^>]*?(?:/>|>[\\s\\S]*?</node_state>)`);
}

function nodeState(node: string, attributes: Attributes): string {
  const id = quoteXml(node);
  const state = 'in_ccm="true" crmd="online" join="member" expected="member"';
  const lrm = `<lrm id=${id}><lrm_resources/></lrm>`;
  return `<node_state id=${id} uname=${id} ${state}>${lrm}${transient(node, attributes)}</node_state>`;
}

function transient(node: string, attributes: Attributes): string {
  const id = `status-${node}`;
  const pairs = Object.entries(attributes).map(
    ([name, value]) =>
      `<nvpair id=${quoteXml(`${id}-${name.replace(/[^\w.-]/g, '.')}`)} name=${quoteXml(name)} value=${quoteXml(value)}/>`,
  );
  const list = `<instance_attributes id=${quoteXml(id)}>${pairs.join('')}</instance_attributes>`;
  return `<transient_attributes id=${quoteXml(node)}>${list}</transient_attributes>`;
}

/** This number of addresses is enough to show that a group moves as a whole. */
const kept = 2;

/**
 * A configuration and its plan with a few addresses of each group: the time that crm_simulate takes grows with the square of
 * them (240 addresses: 10 s of processor time for one start). The others have no constraints of their own, and are where the
 * group is. What they wanted to stay, those that are left want together.
 */
export function withFewerAddresses(cib: string, plan: Plan): { readonly cib: string; readonly plan: Plan } {
  const { constraints, colocations, orders } = plan;
  const bound = new Set([
    ...constraints.map(({ resource }) => resource),
    ...colocations.flatMap(({ resource, with: other }) => [resource, other]),
    ...orders.flatMap(({ first, second }) => [first, second]),
  ]);
  const surplus = new Set(
    plan.instances.flatMap(({ addresses }) =>
      [...new Set(addresses.map(({ resource }) => resource))].filter((id) => !bound.has(id)).slice(kept),
    ),
  );
  const stays = new Map<string, number>();
  const resources = plan.resources.flatMap((resource): Plan['resources'] => {
    if (surplus.has(resource.id)) return [];
    if (resource.kind !== 'group') return [resource];
    const members = resource.members.filter((id) => !surplus.has(id));
    const stickiness = Number(resource.meta['resource-stickiness'] ?? 0);
    stays.set(
      `${resource.id}-meta_attributes-resource-stickiness`,
      Math.ceil((stickiness * resource.members.length) / members.length),
    );
    return [{ ...resource, members }];
  });
  const smaller = cib
    .replace(/<primitive [^>]*?\bid="([^"]*)"[^>]*?(?:\/>|>[\s\S]*?<\/primitive>)/g, (element, id) =>
      surplus.has(id) ? '' : element,
    )
    .replace(/<nvpair [^>]*?\bid="([^"]*)"[^>]*>/g, (pair, id) => {
      const score = stays.get(id);
      return score === undefined ? pair : pair.replace(/ value="[^"]*"/, ` value="${score}"`);
    });
  return { cib: smaller, plan: { ...plan, resources } };
}

/** Removes the resources that a part of the plan does not have from a CIB, with their constraints and their history. */
export function keepResourcesOf(cib: string, part: Plan): string {
  const kept = new Set(part.resources.map(({ id }) => id));
  const removeElements = (text: string, element: string, references: string): string =>
    text.replace(
      new RegExp(`<${element}( [^>]*?)(?:/>|>[\\s\\S]*?</${element}>)`, 'g'),
      (whole, attributes) => {
        // The history of a clone may have the number of the instance behind its id.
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

/** True if a rule of the CIB compares the node attribute or takes its score from it. */
export function hasRuleAbout(cib: string, attribute: string): boolean {
  return cib.includes(`attribute=${quoteXml(attribute)}`);
}
