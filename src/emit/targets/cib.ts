import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../../plan/contents.ts';
import type {
  Alert,
  AttributeRule,
  Constraint,
  Operation,
  Origin,
  Plan,
  Primitive,
  Resource,
} from '../../plan/plan.ts';
import { listColocationsAndOrders } from '../../plan/replication.ts';
import { ableToMigrate } from '../../plan/vip-agents.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { quoteXml, toXmlComment } from '../../text/quote-xml.ts';
import { formatReasonWithConfigLines, type Values } from '../commands/words.ts';
import { explainHowToSetCorosyncTimers, renderHeaderComment } from './head.ts';
import { escapeOptionsForXmlComment, explainWhatProtectionNeedsFirst } from './protection.ts';

/**
 * Returns the score option of a location constraint: either `score` with a fixed value, or `score-attribute` with an
 * attribute name.
 */
export function getScoreOptionOfConstraint(constraint: Constraint): Readonly<Record<string, string>> {
  if (constraint.kind === 'score-attribute') return { 'score-attribute': constraint.attribute };
  return { score: constraint.kind === 'avoids' ? '-INFINITY' : `${constraint.score}` };
}

/** Returns the option `role` of a location constraint, or no option if the constraint applies to all roles. */
export function getRoleOptionOfConstraint(constraint: Constraint): { readonly role?: 'Promoted' } {
  return constraint.kind === 'rule' && constraint.role ? { role: constraint.role } : {};
}

/**
 * Returns the comparisons of a location rule, which are joined by "or". A comparison without a value tests whether the
 * attribute is defined.
 */
function listRuleExpressions(
  rule: AttributeRule,
): { readonly attribute: string; readonly operation: string; readonly value?: string }[] {
  if (rule.kind === 'unreported')
    return rule.attributes.map((attribute) => ({ attribute, operation: 'not_defined' }));
  const { attribute } = rule;
  if (rule.kind === 'score-attribute') return [{ attribute, operation: 'defined' }];
  return [{ attribute, operation: rule.operation, value: rule.value }];
}

/**
 * Returns the condition of a location rule as a list of pcs arguments. If the rule applies to one node only, the caller
 * must append the test `#uname eq NODE`.
 */
export function buildRuleCondition(rule: AttributeRule): string[] {
  const expressions = listRuleExpressions(rule);
  const words = expressions.flatMap(({ attribute, operation, value }) =>
    value === undefined ? ['or', operation, attribute] : ['or', attribute, operation, value],
  );
  return rule.node !== undefined && expressions.length > 1 ? ['(', ...words.slice(1), ')'] : words.slice(1);
}

/** Returns the condition of a location rule as one string, including the `#uname eq NODE` test of a per-node rule. */
export function formatRuleCondition(rule: AttributeRule): string {
  const nodeCondition = rule.node === undefined ? [] : ['and', '#uname', 'eq', rule.node];
  return [...buildRuleCondition(rule), ...nodeCondition].join(' ');
}

/**
 * The default timeout for the start and monitor operations of each resource agent. The values come from the agents'
 * metadata in Debian 11 to 13 (resource-agents 4.7 to 4.16). `pcs resource create` adds these timeouts by itself, but
 * cib.xml and configure.crm must state them, or Pacemaker would use 20 s.
 * If an agent is missing from this table, the tests that run the fixtures through pcs fail.
 */
const advertisedTimeouts: Readonly<Record<string, string>> = {
  'ocf:heartbeat:Delay': '30s',
  'ocf:heartbeat:IPaddr2': '20s',
  'ocf:heartbeat:Route': '20s',
  'ocf:heartbeat:ethmonitor': '60s',
  'ocf:pacemaker:attribute': '20s',
  'ocf:pacemaker:ping': '60s',
};

/**
 * Returns all operations that a primitive will have in the cluster: those of the plan, plus the defaults from the
 * agent's metadata.
 */
export function listOperationsWithDefaults({ agent, operations }: Primitive): Operation[] {
  const planned = operations.map(({ name, options }) => ({ name, options: { interval: '0s', ...options } }));
  const timeout = agent.startsWith('ocf:kp2pcm:') ? '20s' : advertisedTimeouts[agent];
  if (timeout === undefined) return planned;
  const canMigrate = agent === 'ocf:pacemaker:attribute' || ableToMigrate.test(agent);
  const migrations = canMigrate ? ['migrate_to', 'migrate_from'] : [];
  const defaults = [
    { name: 'monitor', options: { interval: '10s', timeout } },
    { name: 'start', options: { interval: '0s', timeout } },
    { name: 'stop', options: { interval: '0s', timeout: agent === 'ocf:heartbeat:Delay' ? timeout : '20s' } },
    ...migrations.map((name) => ({ name, options: { interval: '0s', timeout: '20s' } })),
  ];
  return [...planned, ...defaults.filter(({ name }) => !planned.some((own) => own.name === name))];
}

/**
 * The oldest CIB schema that Pacemaker 3 accepts. Every Pacemaker 2 release supports it too, and newer releases upgrade
 * it.
 */
const schema = 'pacemaker-3.0';

/** The first schema that has the role name Promoted. It needs Pacemaker 2.1. */
const schemaWithRoles = 'pacemaker-3.7';

/**
 * The value of the crm_feature_set attribute in cib.xml. Without this attribute, `pcs -f cib.xml resource …` fails.
 * Pacemaker refuses to change a CIB whose feature set is newer than its own, so the old value of Pacemaker 2.0.0 is
 * used.
 * With pcs 0.11.5 and Pacemaker 2.1.5, the values 3.0.14 and 3.1.0 work, and 3.0.0 and 3.16.2 fail.
 */
const featureSet = '3.1.0';

// The usage instructions that are written into a comment at the top of cib.xml. The commands in them use only short
// options such as -x, because an XML comment must not contain `--`.
const usageInstructions = [
  'To check this file, run: crm_verify -x cib.xml. The status section is only there for that check, and is not loaded.',
  'To load it, run: pcs cluster cib-push cib.xml scope=configuration, ' +
    'or cibadmin -R -o configuration -x cib.xml. Both commands replace the whole cluster configuration. ' +
    'To load it while Keepalived still holds the VIPs, add maintenance-mode=true to crm_config first.',
  'The node IDs are the ones that pcs cluster setup assigns if it is given the nodes in this order. crm_node -l shows the IDs in your cluster.',
];

/** Renders cib.xml, which contains the same configuration that the plan's pcs commands create. */
export function renderCibXml(plan: Plan): string {
  const head = renderHeaderComment(plan, [
    ...escapeOptionsForXmlComment(explainWhatProtectionNeedsFirst(plan)),
    ...usageInstructions,
    explainHowToSetCorosyncTimers(plan),
  ]).map((line) => `     ${line}`);
  // Each node gets a status entry. Otherwise crm_verify assumes that the node must be fenced, and prints a warning.
  const states = plan.nodes.flatMap(({ name }, index) =>
    renderXmlElement('node_state', { id: `${index + 1}`, uname: name, in_ccm: 'true', crmd: 'online' }),
  );
  return [
    '<?xml version="1.0" encoding="utf-8"?>',
    toXmlComment(head.join('\n').trim()),
    `<cib crm_feature_set="${featureSet}" validate-with="${plan.followed ? schemaWithRoles : schema}" epoch="1" num_updates="0" admin_epoch="0">`,
    ...indentLines([...renderConfigurationXml(plan), ...renderXmlElement('status', {}, states)]),
    '</cib>',
    '',
  ].join('\n');
}

/**
 * Returns the XML lines of the CIB's configuration section. Attribute sets, name-value pairs and operations get the
 * same IDs as with pcs.
 */
export function renderConfigurationXml(plan: Plan): string[] {
  const { properties, fencingLevels, alerts } = plan;
  const settings = {
    ...Object.fromEntries(properties.map(({ name, value }) => [name, value])),
    // A cluster with sbd sets have-watchdog itself. This file replaces all properties, and without that one the
    // scheduler finds no way to fence a node.
    ...(plan.cluster.watchdog && { 'have-watchdog': 'true' }),
  };
  const options = 'cib-bootstrap-options';
  const resources = getResourceLookupTables(plan).outermost.flatMap((resource) =>
    renderResourceXml(resource, plan),
  );
  const topology = fencingLevels.flatMap(({ id, node, level, devices, origin }) => {
    const values = { id, target: node, index: `${level}`, devices: devices.join(',') };
    return addOriginComment(origin, renderXmlElement('fencing-level', values));
  });
  const alertLines = alerts.flatMap((alert) => addOriginComment(alert.origin, renderAlertXml(alert)));
  return renderXmlElement('configuration', {}, [
    ...renderXmlElement('crm_config', {}, [
      ...properties.map(({ name, origin }) => toXmlComment(escapeToSingleLine(`${name}: ${origin.why}`))),
      ...renderElementUnlessEmpty('cluster_property_set', renderNameValuePairsXml(options, settings), {
        id: options,
      }),
    ]),
    ...renderXmlElement('nodes', {}, renderNodesXml(plan)),
    ...renderXmlElement('resources', {}, resources),
    ...renderXmlElement('constraints', {}, [
      ...plan.constraints.flatMap((one) => addOriginComment(one.origin, renderLocationXml(one))),
      ...renderColocationsAndOrdersXml(plan),
    ]),
    ...renderElementUnlessEmpty('fencing-topology', topology),
    ...renderElementUnlessEmpty('alerts', alertLines),
  ]);
}

function renderNodesXml({ nodes }: Plan): string[] {
  return nodes.flatMap(({ name, file, variable }, index) => {
    const nodeDescription =
      file === undefined ? 'a node that the given files only mention' : `the node of ${file}`;
    const assumedNameComment =
      variable === undefined ? [] : [toXmlComment(escapeToSingleLine(`NAME ASSUMED: ${nodeDescription}`))];
    return [...assumedNameComment, ...renderXmlElement('node', { id: `${index + 1}`, uname: name })];
  });
}

function renderResourceXml(resource: Resource, plan: Plan): string[] {
  if (resource.kind === 'primitive') return addOriginComment(resource.origin, renderPrimitiveXml(resource));
  const { kind, id, meta, origin } = resource;
  const members = listPrimitivesInGroupOrClone(plan, id).flatMap((member) => renderResourceXml(member, plan));
  const inside = [...members, ...renderAttributeSetXml('meta_attributes', id, meta)];
  return addOriginComment(origin, renderXmlElement(kind, { id }, inside));
}

/** Returns the XML lines of a primitive. */
export function renderPrimitiveXml(primitive: Primitive): string[] {
  const { id, agent, attributes, attributesOnNodes = [], meta } = primitive;
  const operations = listOperationsWithDefaults(primitive).flatMap((operation) =>
    renderOperationXml(id, operation),
  );
  return renderXmlElement('primitive', { id, ...splitAgentName(agent) }, [
    ...renderAttributeSetXml('instance_attributes', id, attributes),
    ...attributesOnNodes.map(({ node, attributes: nodeParameters }, index) =>
      renderPerNodeParametersXml(id, index, nodeParameters).join(quoteXml(node).slice(1, -1)),
    ),
    ...renderAttributeSetXml('meta_attributes', id, meta),
    ...renderElementUnlessEmpty('operations', operations),
  ]);
}

/**
 * Returns the XML of an instance_attributes element that overrides a resource's parameters on one node. The result is
 * two strings: the XML before the node name and the XML after it. The caller inserts the node name.
 */
export function renderPerNodeParametersXml(resource: string, index: number, values: Values): string[] {
  const id = `${resource}-on-node-${index + 1}`;
  const onNode = { id: `${id}-expr`, attribute: '#uname', operation: 'eq', value: '@' };
  const rule = renderXmlElement(
    'rule',
    { id: `${id}-rule`, score: 'INFINITY' },
    renderXmlElement('expression', onNode),
  );
  const text = joinIntoOneLine(
    renderXmlElement('instance_attributes', { id, score: '1' }, [
      ...rule,
      ...renderNameValuePairsXml(id, values),
    ]),
  );
  const at = text.indexOf('@');
  return [text.slice(0, at), text.slice(at + 1)];
}

/** Splits an agent name into the XML attributes class, provider and type. Only OCF agents have a provider. */
function splitAgentName(agent: string): Values {
  const [family = '', ...rest] = agent.split(':');
  const [provider = ''] = rest;
  if (family !== 'ocf') return { class: family, type: rest.join(':') };
  return { class: family, provider, type: rest.slice(1).join(':') };
}

function renderOperationXml(resource: string, { name, options }: Operation): string[] {
  const id = `${resource}-${name}-interval-${options['interval']}`;
  // OCF_CHECK_LEVEL is a parameter for the agent, so it goes into instance_attributes and not onto the op element.
  const { OCF_CHECK_LEVEL: depth, ...opAttributes } = options;
  const agentParameters = depth === undefined ? {} : { OCF_CHECK_LEVEL: depth };
  return renderXmlElement(
    'op',
    { id, name, ...opAttributes },
    renderAttributeSetXml('instance_attributes', id, agentParameters),
  );
}

/** Returns the XML lines of a location constraint, in the same form as pcs writes it. */
export function renderLocationXml(constraint: Constraint): string[] {
  const { id, resource: rsc, kind, node } = constraint;
  return kind === 'prefers' || kind === 'avoids'
    ? renderXmlElement('rsc_location', { id, rsc, node, ...getScoreOptionOfConstraint(constraint) })
    : renderXmlElement('rsc_location', { id, rsc }, renderRuleXml(constraint));
}

/**
 * Returns the XML lines of a location rule. A condition of the form "(A or B) and #uname eq NODE" becomes a nested
 * rule.
 */
function renderRuleXml(constraint: AttributeRule): string[] {
  const { id, node } = constraint;
  const rule = `${id}-rule`;
  const comparisons = listRuleExpressions(constraint);
  const isNested = node !== undefined && comparisons.length > 1;
  const inner = isNested ? `${rule}-rule` : rule;
  const expressions = comparisons.flatMap((comparison, place) =>
    renderXmlElement('expression', { id: `${inner}-expr${place === 0 ? '' : `-${place}`}`, ...comparison }),
  );
  const onNode = { id: `${rule}-expr${isNested ? '' : '-1'}`, attribute: '#uname', operation: 'eq' };
  const booleanOperator = node === undefined && comparisons.length > 1 ? 'or' : 'and';
  return renderXmlElement(
    'rule',
    {
      id: rule,
      'boolean-op': booleanOperator,
      ...getRoleOptionOfConstraint(constraint),
      ...getScoreOptionOfConstraint(constraint),
    },
    [
      ...(isNested
        ? renderXmlElement('rule', { id: inner, 'boolean-op': 'or', score: '0' }, expressions)
        : expressions),
      ...(node === undefined ? [] : renderXmlElement('expression', { ...onNode, value: node })),
    ],
  );
}

function renderColocationsAndOrdersXml(plan: Plan): string[] {
  const { colocations, orders } = listColocationsAndOrders(plan);
  return [
    ...colocations.flatMap(({ id, resource, with: other, withRole, score, origin }) => {
      const role = withRole && { 'with-rsc-role': withRole };
      const values = { id, rsc: resource, 'with-rsc': other, ...role, score: `${score}` };
      return addOriginComment(origin, renderXmlElement('rsc_colocation', values));
    }),
    ...orders.flatMap((order) => {
      const { id, first, second, action, secondAction = action, strength, symmetrical, origin } = order;
      // biome-ignore lint/suspicious/noThenProperty: an attribute of the element
      const before = { id, first, 'first-action': action, then: second, 'then-action': secondAction };
      const after = { kind: strength, ...(!symmetrical && { symmetrical: 'false' }) };
      return addOriginComment(origin, renderXmlElement('rsc_order', { ...before, ...after }));
    }),
  ];
}

/** Returns the XML lines of an alert. */
export function renderAlertXml({ id, path, options, recipients }: Alert): string[] {
  return renderXmlElement('alert', { id, path }, [
    ...renderAttributeSetXml('instance_attributes', id, options),
    ...recipients.flatMap((recipient) => renderXmlElement('recipient', { ...recipient })),
  ]);
}

/** Prepends an XML comment that says why a CIB element exists and which lines of keepalived.conf it comes from. */
function addOriginComment(origin: Origin, lines: readonly string[]): string[] {
  return [toXmlComment(formatReasonWithConfigLines(origin)), ...lines];
}

function renderXmlElement(name: string, values: Values, inside: readonly string[] = []): string[] {
  const attributes = Object.entries(values).map(([attribute, value]) => ` ${attribute}=${quoteXml(value)}`);
  const head = `<${name}${attributes.join('')}`;
  return inside.length === 0 ? [`${head}/>`] : [`${head}>`, ...indentLines(inside), `</${name}>`];
}

/**
 * Returns the XML lines of a set of name-value pairs that belongs to the element `owner`. Returns no lines if the set
 * is empty.
 */
function renderAttributeSetXml(list: string, owner: string, values: Values): string[] {
  const id = `${owner}-${list}`;
  return renderElementUnlessEmpty(list, renderNameValuePairsXml(id, values), { id });
}

function renderElementUnlessEmpty(name: string, inside: readonly string[], values: Values = {}): string[] {
  return inside.length === 0 ? [] : renderXmlElement(name, values, inside);
}

function renderNameValuePairsXml(id: string, values: Values): string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    renderXmlElement('nvpair', { id: `${id}-${name}`, name, value }),
  );
}

export function joinIntoOneLine(lines: readonly string[]): string {
  return lines.map((line) => line.trim()).join('');
}

function indentLines(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${line}`);
}
