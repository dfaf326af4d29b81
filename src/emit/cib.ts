import { ableToMigrate, contentsOf, primitivesIn } from '../plan/contents.ts';
import type {
  Alert,
  AttributeRule,
  Constraint,
  Operation,
  Origin,
  Plan,
  Primitive,
  Resource,
} from '../plan/plan.ts';
import { commentXml, quoteXml } from '../quote-xml.ts';
import { visibleLine } from '../shell/quote-text.ts';
import { whyLine } from './command-words.ts';
import { targetHead } from './target-head.ts';
import { explainToken } from './target-token.ts';

/** The score of a location constraint, as every form of the configuration calls it: its own, or the value of an attribute. */
export function scoreOption(constraint: Constraint): Readonly<Record<string, string>> {
  if (constraint.kind === 'score-attribute') return { 'score-attribute': constraint.attribute };
  return { score: constraint.kind === 'avoids' ? '-INFINITY' : `${constraint.score}` };
}

/** Alternatives, of which one is enough; one without a value only asks whether the attribute is there. */
function comparisonsOf(
  rule: AttributeRule,
): { readonly attribute: string; readonly operation: string; readonly value?: string }[] {
  if (rule.kind === 'unreported')
    return rule.attributes.map((attribute) => ({ attribute, operation: 'not_defined' }));
  const { attribute } = rule;
  if (rule.kind === 'score-attribute') return [{ attribute, operation: 'defined' }];
  return [{ attribute, operation: rule.operation, value: rule.value }];
}

/** When a rule holds, as words of pcs, without the node that it may be for. */
export function ruleCondition(rule: AttributeRule): string[] {
  const compared = comparisonsOf(rule);
  const words = compared.flatMap(({ attribute, operation, value }) =>
    value === undefined ? ['or', operation, attribute] : ['or', attribute, operation, value],
  );
  return rule.node !== undefined && compared.length > 1 ? ['(', ...words.slice(1), ')'] : words.slice(1);
}

/** The same in one line, with the node. */
export function ruleInWords(rule: AttributeRule): string {
  const there = rule.node === undefined ? [] : ['and', '#uname', 'eq', rule.node];
  return [...ruleCondition(rule), ...there].join(' ');
}

/**
 * How long the agents advertise in their metadata that a start and a monitor may take, the same in resource-agents 4.7
 * (Debian 11) to 4.16 (Debian 13); those of kp2pcm say 20 s. `pcs resource create` reads it on the node and adds each
 * operation that the command does not name; where nobody reads it, a start would have Pacemaker's 20 s. The replay of the
 * fixtures shows when a row is missing.
 */
const advertisedTimeouts: Readonly<Record<string, string>> = {
  'ocf:heartbeat:IPaddr2': '20s',
  'ocf:heartbeat:Route': '20s',
  'ocf:heartbeat:ethmonitor': '60s',
  'ocf:pacemaker:ping': '60s',
};

/** All operations of a primitive as the cluster will have them: the plan's, then what the agent advertises besides. */
export function allOperations({ agent, operations }: Primitive): Operation[] {
  const timeout = agent.startsWith('ocf:kp2pcm:') ? '20s' : advertisedTimeouts[agent];
  const advertised = timeout !== undefined && [
    { name: 'monitor', options: { interval: '10s', timeout } },
    { name: 'start', options: { interval: '0s', timeout } },
    { name: 'stop', options: { interval: '0s', timeout: '20s' } },
    ...(ableToMigrate.test(agent) ? ['migrate_to', 'migrate_from'] : []).map((name) => ({
      name,
      options: { interval: '0s', timeout: '20s' },
    })),
  ];
  return [
    ...operations.map(({ name, options }) => ({ name, options: { interval: '0s', ...options } })),
    ...(advertised || []).filter(({ name }) => !operations.some((named) => named.name === name)),
  ];
}

/** The oldest schema that Pacemaker 3 takes, and the newest that every Pacemaker 2 knows: newer ones upgrade it. */
const schema = 'pacemaker-3.0';

/**
 * Without one, `pcs -f cib.xml resource …` fails, since Pacemaker makes differences in a form of its first releases; with
 * one that is above its own it takes no change at all. So the one of Pacemaker 2.0.0 (tried with pcs 0.11.5 on 2.1.5:
 * 3.0.0 and 3.16.2 fail, 3.0.14 and 3.1.0 do not).
 */
const featureSet = '3.1.0';

// In short options: XML has no room for two hyphens in a comment.
const how = [
  'To check this file, run: crm_verify -x cib.xml. The status section is only there for that check, and is not loaded.',
  'To load it, run: pcs cluster cib-push cib.xml scope=configuration, or cibadmin -R -o configuration -x cib.xml. Both commands replace the whole cluster configuration. To load it while Keepalived still holds the VIPs, add maintenance-mode=true to crm_config first.',
  'The node IDs are the ones that pcs cluster setup assigns if it is given the nodes in this order. crm_node -l shows the IDs in your cluster.',
];

/** cib.xml: the configuration that the commands of the plan reach, as one document. */
export function cibXml(plan: Plan): string {
  const head = targetHead(plan, [...how, explainToken(plan)]).map((line) => `     ${line}`);
  // Of a node without a state crm_verify takes for granted that it must be fenced, and warns.
  const states = plan.nodes.flatMap(({ name }, index) =>
    element('node_state', { id: `${index + 1}`, uname: name, in_ccm: 'true', crmd: 'online' }),
  );
  return [
    '<?xml version="1.0" encoding="utf-8"?>',
    commentXml(head.join('\n').trim()),
    `<cib crm_feature_set="${featureSet}" validate-with="${schema}" epoch="1" num_updates="0" admin_epoch="0">`,
    ...indent([...configurationXml(plan), ...element('status', {}, states)]),
    '</cib>',
    '',
  ].join('\n');
}

/** The configuration, as lines. The ids of lists, pairs and operations are those that pcs makes. */
export function configurationXml(plan: Plan): string[] {
  const { properties, fencingLevels, alerts } = plan;
  const settings = Object.fromEntries(properties.map(({ name, value }) => [name, value]));
  const options = 'cib-bootstrap-options';
  const resources = contentsOf(plan).outermost.flatMap((resource) => resourceXml(resource, plan));
  const topology = fencingLevels.flatMap(({ id, node, level, devices, origin }) => [
    why(origin),
    ...element('fencing-level', { id, target: node, index: `${level}`, devices: devices.join(',') }),
  ]);
  const alerting = alerts.flatMap((alert) => [why(alert.origin), ...alertXml(alert)]);
  return element('configuration', {}, [
    ...element('crm_config', {}, [
      ...properties.map(({ name, origin }) => commentXml(visibleLine(`${name}: ${origin.why}`))),
      ...listXml('cluster_property_set', pairsXml(options, settings), { id: options }),
    ]),
    ...element('nodes', {}, nodesXml(plan)),
    ...element('resources', {}, resources),
    ...element('constraints', {}, [
      ...plan.constraints.flatMap((constraint) => [why(constraint.origin), ...locationXml(constraint)]),
      ...relationsXml(plan),
    ]),
    ...listXml('fencing-topology', topology),
    ...listXml('alerts', alerting),
  ]);
}

function nodesXml({ nodes }: Plan): string[] {
  return nodes.flatMap(({ name, file, variable }, index) => {
    const whose = file === undefined ? 'a node that the given files only mention' : `the node of ${file}`;
    const assumed = variable === undefined ? [] : [commentXml(visibleLine(`NAME ASSUMED: ${whose}`))];
    return [...assumed, ...element('node', { id: `${index + 1}`, uname: name })];
  });
}

function resourceXml(resource: Resource, plan: Plan): string[] {
  if (resource.kind === 'primitive') return [why(resource.origin), ...primitiveXml(resource)];
  const { kind, id, meta, origin } = resource;
  const members = primitivesIn(plan, id).flatMap((member) => resourceXml(member, plan));
  return [why(origin), ...element(kind, { id }, [...members, ...valuesXml('meta_attributes', id, meta)])];
}

/** A primitive as lines. */
export function primitiveXml(primitive: Primitive): string[] {
  const { id, agent, attributes, attributesOnNodes = [], meta } = primitive;
  const operations = allOperations(primitive).flatMap((operation) => operationXml(id, operation));
  return element('primitive', { id, ...agentAttributes(agent) }, [
    ...valuesXml('instance_attributes', id, attributes),
    ...attributesOnNodes.map(({ node, attributes: own }, index) =>
      nodeAttributesElement(id, index, own).join(quoteXml(node).slice(1, -1)),
    ),
    ...valuesXml('meta_attributes', id, meta),
    ...listXml('operations', operations),
  ]);
}

/** Parameters that hold on one node, as XML before and after the node's name. They come before those for all nodes. */
export function nodeAttributesElement(resource: string, index: number, values: Values): string[] {
  const id = `${resource}-on-node-${index + 1}`;
  const onNode = { id: `${id}-expr`, attribute: '#uname', operation: 'eq', value: '@' };
  const rule = element('rule', { id: `${id}-rule`, score: 'INFINITY' }, element('expression', onNode));
  const text = onOneLine(
    element('instance_attributes', { id, score: '1' }, [...rule, ...pairsXml(id, values)]),
  );
  const at = text.indexOf('@');
  return [text.slice(0, at), text.slice(at + 1)];
}

/** `ocf:heartbeat:IPaddr2` has a provider, `systemd:nginx` has none. */
function agentAttributes(agent: string): Values {
  const [family = '', ...rest] = agent.split(':');
  const [provider = ''] = rest;
  if (family !== 'ocf') return { class: family, type: rest.join(':') };
  return { class: family, provider, type: rest.slice(1).join(':') };
}

function operationXml(resource: string, { name, options }: Operation): string[] {
  const id = `${resource}-${name}-interval-${options['interval']}`;
  // What the agent is told is no attribute of the operation.
  const { OCF_CHECK_LEVEL: depth, ...own } = options;
  const told = depth === undefined ? {} : { OCF_CHECK_LEVEL: depth };
  return element('op', { id, name, ...own }, valuesXml('instance_attributes', id, told));
}

/** A location constraint as pcs makes it. */
export function locationXml(constraint: Constraint): string[] {
  const { id, resource: rsc, kind, node } = constraint;
  return kind === 'prefers' || kind === 'avoids'
    ? element('rsc_location', { id, rsc, node, ...scoreOption(constraint) })
    : element('rsc_location', { id, rsc }, ruleXml(constraint));
}

/** Alternatives that hold for one node only are a rule within the rule. */
function ruleXml(constraint: AttributeRule): string[] {
  const { id, node } = constraint;
  const rule = `${id}-rule`;
  const compared = comparisonsOf(constraint);
  const isNested = node !== undefined && compared.length > 1;
  const inner = isNested ? `${rule}-rule` : rule;
  const expressions = compared.flatMap((comparison, place) =>
    element('expression', { id: `${inner}-expr${place === 0 ? '' : `-${place}`}`, ...comparison }),
  );
  const onNode = { id: `${rule}-expr${isNested ? '' : '-1'}`, attribute: '#uname', operation: 'eq' };
  const all = node === undefined && compared.length > 1 ? 'or' : 'and';
  return element('rule', { id: rule, 'boolean-op': all, ...scoreOption(constraint) }, [
    ...(isNested ? element('rule', { id: inner, 'boolean-op': 'or', score: '0' }, expressions) : expressions),
    ...(node === undefined ? [] : element('expression', { ...onNode, value: node })),
  ]);
}

function relationsXml({ colocations, orders }: Plan): string[] {
  return [
    ...colocations.flatMap(({ id, resource, with: other, score, origin }) => [
      why(origin),
      ...element('rsc_colocation', { id, rsc: resource, 'with-rsc': other, score: `${score}` }),
    ]),
    ...orders.flatMap((order) => {
      const { id, first, second, action, secondAction = action, strength, symmetrical, origin } = order;
      // biome-ignore lint/suspicious/noThenProperty: an attribute of the element
      const before = { id, first, 'first-action': action, then: second, 'then-action': secondAction };
      const after = { kind: strength, ...(!symmetrical && { symmetrical: 'false' }) };
      return [why(origin), ...element('rsc_order', { ...before, ...after })];
    }),
  ];
}

/** An alert as lines. */
export function alertXml({ id, path, options, recipients }: Alert): string[] {
  return element('alert', { id, path }, [
    ...valuesXml('instance_attributes', id, options),
    ...recipients.flatMap((recipient) => element('recipient', { ...recipient })),
  ]);
}

type Values = Readonly<Record<string, string>>;

/** Why it is there, and from where. */
function why(origin: Origin): string {
  return commentXml(whyLine(origin));
}

function element(name: string, values: Values, inside: readonly string[] = []): string[] {
  const attributes = Object.entries(values).map(([attribute, value]) => ` ${attribute}=${quoteXml(value)}`);
  const head = `<${name}${attributes.join('')}`;
  return inside.length === 0 ? [`${head}/>`] : [`${head}>`, ...indent(inside), `</${name}>`];
}

/** A list of names and values of the element `owner`; nothing where there are none. */
function valuesXml(list: string, owner: string, values: Values): string[] {
  const id = `${owner}-${list}`;
  return listXml(list, pairsXml(id, values), { id });
}

function listXml(name: string, inside: readonly string[], values: Values = {}): string[] {
  return inside.length === 0 ? [] : element(name, values, inside);
}

function pairsXml(id: string, values: Values): string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    element('nvpair', { id: `${id}-${name}`, name, value }),
  );
}

export function onOneLine(lines: readonly string[]): string {
  return lines.map((line) => line.trim()).join('');
}

function indent(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${line}`);
}
