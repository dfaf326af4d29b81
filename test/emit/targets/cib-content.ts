import { expect } from 'vitest';
import { listOperationsWithDefaults } from '../../../src/emit/targets/cib.ts';
import type { Constraint, Plan, Resource } from '../../../src/plan/plan.ts';
import { listColocationsAndOrders } from '../../../src/plan/replication.ts';
import { findElementsByName, parseXml, readNvpairs, type XmlElement } from '../../xml.ts';

/**
 * The properties, resources and constraints of a cluster in a normalised form, so that the results of different tools
 * can be compared. Lists are sorted, and generated IDs are removed.
 */
export interface ClusterContent {
  readonly properties: Readonly<Record<string, string>>;
  readonly resources: readonly unknown[];
  readonly constraints: readonly unknown[];
  readonly colocations: readonly unknown[];
  readonly orders: readonly unknown[];
  /** The fencing levels without their IDs, because crmsh generates its own. */
  readonly fencingLevels: readonly unknown[];
  readonly alerts: readonly unknown[];
}

const compareById = (a: { id: string }, b: { id: string }) => (a.id < b.id ? -1 : 1);
const compareByNodeAndLevel = (a: { node: string; level: string }, b: { node: string; level: string }) =>
  `${a.node} ${a.level}` < `${b.node} ${b.level}` ? -1 : 1;
const compareByName = (a: { name: string }, b: { name: string }) => (a.name < b.name ? -1 : 1);

/** Returns the normalised cluster configuration that a plan describes. */
export function normalisePlan(plan: Plan): ClusterContent {
  return {
    properties: Object.fromEntries(plan.properties.map(({ name, value }) => [name, value])),
    resources: plan.resources.map(normalisePlanResource).sort(compareById),
    constraints: plan.constraints.map(normalisePlanConstraint).sort(compareById),
    colocations: listColocationsAndOrders(plan)
      .colocations.map(({ id, resource, with: other, withRole, score }) => ({
        id,
        resource,
        with: other,
        ...(withRole && { withRole: withRole.toLowerCase() }),
        score: `${score}`,
      }))
      .sort(compareById),
    orders: listColocationsAndOrders(plan)
      .orders.map(({ origin: _, ...order }) => order)
      .sort(compareById),
    fencingLevels: plan.fencingLevels
      .map(({ node, level, devices }) => ({ node, level: `${level}`, devices: devices.join(',') }))
      .sort(compareByNodeAndLevel),
    alerts: plan.alerts.map(({ origin: _, ...alert }) => alert).sort(compareById),
  };
}

function normalisePlanResource(resource: Resource) {
  const { kind, id, meta } = resource;
  if (kind === 'group') return { kind, id, members: resource.members, meta };
  if (kind === 'clone') return { kind, id, of: resource.of, meta };
  const { agent, attributes, attributesOnNodes: onNodes = [] } = resource;
  const operations = listOperationsWithDefaults(resource).map(({ name, options }) => ({ name, ...options }));
  return { kind, id, agent, attributes, onNodes, meta, operations: operations.sort(compareByName) };
}

function normalisePlanConstraint(constraint: Constraint) {
  const { id, resource } = constraint;
  if (constraint.kind === 'prefers')
    return { id, resource, node: constraint.node, score: `${constraint.score}` };
  if (constraint.kind === 'avoids') return { id, resource, node: constraint.node, score: '-INFINITY' };
  const { node } = constraint;
  const nodeExpressions = node === undefined ? [] : [{ attribute: '#uname', operation: 'eq', value: node }];
  if (constraint.kind === 'unreported') {
    const missing = constraint.attributes.map((attribute) => ({ attribute, operation: 'not_defined' }));
    const all = node === undefined && missing.length > 1 ? 'or' : 'and';
    return { id, resource, score: `${constraint.score}`, all, expressions: [...missing, ...nodeExpressions] };
  }
  const { attribute } = constraint;
  if (constraint.kind === 'score-attribute') {
    const expressions = [{ attribute, operation: 'defined' }, ...nodeExpressions];
    return { id, resource, scoreAttribute: attribute, all: 'and', expressions };
  }
  const { operation, value, score, role } = constraint;
  const expressions = [{ attribute, operation, value }, ...nodeExpressions];
  return { id, resource, ...(role && { role }), score: `${score}`, all: 'and', expressions };
}

/** Returns the normalised cluster configuration that a CIB contains. */
export function normaliseCib(text: string): ClusterContent {
  const cib = parseXml(text);
  const resources = [
    ...findElementsByName(cib, 'primitive').map(normaliseCibPrimitive),
    ...findElementsByName(cib, 'group').map((element) => ({
      kind: 'group',
      id: getElementId(element),
      members: findElementsByName(element, 'primitive').map(getElementId),
      meta: readNvpairs(element, 'meta_attributes'),
    })),
    ...findElementsByName(cib, 'clone').map((element) => ({
      kind: 'clone',
      id: getElementId(element),
      of: findElementsByName(element, 'primitive').map(getElementId)[0],
      meta: readNvpairs(element, 'meta_attributes'),
    })),
  ];
  const [settings] = findElementsByName(cib, 'crm_config');
  return {
    // have-watchdog is no setting of a plan. A cluster that runs sbd sets it itself.
    properties: Object.fromEntries(
      Object.entries(settings ? readNvpairs(settings, 'cluster_property_set') : {}).filter(
        ([name]) => name !== 'have-watchdog',
      ),
    ),
    resources: resources.sort(compareById),
    constraints: readLocationConstraints(cib),
    ...readRelationsFromCib(cib),
  };
}

function readRelationsFromCib(
  cib: XmlElement,
): Pick<ClusterContent, 'colocations' | 'orders' | 'fencingLevels' | 'alerts'> {
  const listAttributesOfElements = (name: string) =>
    findElementsByName(cib, name).map(({ attributes }) => attributes);
  return {
    colocations: listAttributesOfElements('rsc_colocation')
      .map(({ id = '', rsc, score, 'with-rsc': other, 'with-rsc-role': role }) => ({
        id,
        resource: rsc,
        with: other,
        ...(role && { withRole: role.toLowerCase() }),
        score,
      }))
      .sort(compareById),
    orders: listAttributesOfElements('rsc_order').map(normaliseOrderConstraint).sort(compareById),
    fencingLevels: listAttributesOfElements('fencing-level')
      .map(({ target: node = '', index: level = '', devices }) => ({ node, level, devices }))
      .sort(compareByNodeAndLevel),
    alerts: findElementsByName(cib, 'alert')
      .map((element) => ({
        id: getElementId(element),
        path: element.attributes['path'],
        options: readNvpairs(element, 'instance_attributes'),
        recipients: findElementsByName(element, 'recipient').map(({ attributes }) => ({
          id: attributes['id'],
          value: attributes['value'],
        })),
      }))
      .sort(compareById),
  };
}

/**
 * Normalises an ordering constraint. Missing attributes get Pacemaker's defaults, because crmsh writes them all out.
 */
function normaliseOrderConstraint({ id = '', first, then: second, ...rest }: XmlElement['attributes']) {
  const action = rest['first-action'] ?? 'start';
  const secondAction = rest['then-action'] ?? action;
  const { kind: strength = 'Mandatory', symmetrical = 'true' } = rest;
  const other = secondAction === action ? {} : { secondAction };
  return { id, first, second, action, ...other, strength, symmetrical: symmetrical === 'true' };
}

const reloadActions: ReadonlySet<string> = new Set(['reload', 'reload-agent']);

const getElementId = ({ attributes }: XmlElement): string => attributes['id'] ?? '';

function normaliseCibPrimitive(element: XmlElement) {
  const { class: family, provider, type } = element.attributes;
  // Ignore reload operations. pcs copies them from the agent's metadata, but the plan does not contain them.
  const wanted = findElementsByName(element, 'op').filter(
    ({ attributes }) => !reloadActions.has(attributes['name'] ?? ''),
  );
  const operations = wanted.map((operation) => {
    const { id: _, name = '', interval, ...rest } = operation.attributes;
    return {
      name,
      ...rest,
      // Include the parameters that the operation passes to the agent, such as OCF_CHECK_LEVEL.
      ...readNvpairs(operation, 'instance_attributes'),
      // Normalise an interval of `0` to `0s`, because crmsh omits the unit if the value is zero.
      interval: interval === '0' ? '0s' : interval,
    };
  });
  return {
    kind: 'primitive',
    id: getElementId(element),
    agent: [family, provider, type].filter((part) => part !== undefined).join(':'),
    ...readResourceParameters(element),
    meta: readNvpairs(element, 'meta_attributes'),
    operations: operations.sort(compareByName),
  };
}

/** Reads the parameters of a resource: those for all nodes, and those that a rule restricts to one node. */
function readResourceParameters(element: XmlElement) {
  const sets = findElementsByName(element, 'instance_attributes');
  const setsWithRules = sets.filter((set) => findElementsByName(set, 'rule').length > 0);
  const plain = sets.find((set) => !setsWithRules.includes(set));
  const readNameValuePairs = (set: XmlElement) =>
    Object.fromEntries(
      findElementsByName(set, 'nvpair').map(({ attributes: { name, value } }) => [name, value]),
    );
  const onNodes = setsWithRules.map((set) => {
    const expressions = findElementsByName(set, 'expression').map(
      ({ attributes: { id: _, ...rest } }) => rest,
    );
    const [expression] = expressions;
    expect(expressions).toEqual([{ attribute: '#uname', operation: 'eq', value: expression?.['value'] }]);
    return { node: expression?.['value'], attributes: readNameValuePairs(set) };
  });
  return { attributes: plain ? readNameValuePairs(plain) : {}, onNodes };
}

function readLocationConstraints(cib: XmlElement) {
  return findElementsByName(cib, 'rsc_location')
    .map((element) => {
      const { rsc: resource, node, score } = element.attributes;
      const [rule] = findElementsByName(element, 'rule');
      if (!rule) return { id: getElementId(element), resource, node, score };
      const expressions = findElementsByName(rule, 'expression').map(
        ({ attributes: { id: _, ...rest } }) => rest,
      );
      // Treat a missing `boolean-op` as `and`, which is the default. Only newer versions write it explicitly.
      const all = rule.attributes['boolean-op'] ?? 'and';
      const { score: number, 'score-attribute': scoreAttribute } = rule.attributes;
      const scored = scoreAttribute === undefined ? { score: number } : { scoreAttribute };
      const role = rule.attributes['role'] ?? element.attributes['role'];
      return { id: getElementId(element), resource, ...(role && { role }), ...scored, all, expressions };
    })
    .sort(compareById);
}
