import { groupByKey } from '../../collections/group-by-key.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../../plan/contents.ts';
import { computeKnetLinkTimers, listTotemOptions } from '../../plan/failover-time.ts';
import type {
  AttributeRule,
  Constraint,
  Origin,
  PlanBody,
  PlanNode,
  Primitive,
  Property,
  Resource,
} from '../../plan/plan.ts';
import { isPartOfServiceReadiness } from '../../plan/ready-service.ts';
import { listColocationsAndOrders, primaryMoveRule } from '../../plan/replication.ts';
import type { PcsDialect } from '../../plan/translate-options.ts';
import { quoteXml } from '../../text/quote-xml.ts';
import {
  buildRuleCondition,
  getRoleOptionOfConstraint,
  getScoreOptionOfConstraint,
  renderPerNodeParametersXml,
} from '../targets/cib.ts';
import { buildColocationAndOrderArguments } from './colocations-and-orders.ts';
import { buildQuorumDeviceCommands } from './quorum-device.ts';
import { describeLocationScore } from './score-formulas.ts';
import { buildWatchdogCommands } from './watchdog.ts';
import {
  type CommandWord,
  createNodeNameFormatter,
  formatNameValueArguments,
  formatOptionalClause,
  hasNameValuePairs,
  type NodeNameFormatter,
  type ScriptCommand,
} from './words.ts';

/**
 * Returns the pcs commands that create and configure the cluster, in the order in which they must run. The first
 * command for each resource group or clone carries a heading comment. The commands have no `-f FILE` option. The
 * generated scripts add that option to collect the configuration in a CIB file.
 */
export function buildOrderedPcsCommands(plan: PlanBody, pcs: PcsDialect = 'portable'): ScriptCommand[] {
  const formatNodeName = createNodeNameFormatter(plan.nodes);
  const { outermost, byId } = getResourceLookupTables(plan);
  const locations = groupConstraintsByResource(plan);
  return [
    ...buildClusterSetupCommands(plan, formatNodeName),
    ...buildQuorumDeviceCommands(plan),
    ...buildWatchdogCommands(plan),
    ...buildCommandsToSetClusterProperties(plan).flatMap((command) => addHeadingToFirstCommand([command])),
    ...outermost.flatMap((resource) => {
      const primitives = listPrimitivesInGroupOrClone(plan, resource.id).flatMap((member) => [
        buildResourceCreateCommand(member, canCreateAndCloneInOneCommand(resource, member)),
        ...buildCommandsForPerNodeParameters(member, formatNodeName),
      ]);
      return addHeadingToFirstCommand(
        [
          ...primitives,
          ...(primitives.some(({ words }) => words.at(-1) === 'clone')
            ? []
            : buildCommandsToCreateGroupOrClone(resource)),
          ...buildLocationConstraintCommands(locations.get(resource.id) ?? [], formatNodeName, pcs),
        ],
        resource.kind === 'clone' ? byId.get(resource.of)?.origin.why : resource.origin.why,
      );
    }),
    // Add the fencing levels. No `id=` argument is needed, because the plan uses the same IDs as pcs does by default.
    ...plan.fencingLevels.map(({ node, level, devices, origin }) =>
      buildPcsCommand(['stonith', 'level', 'add', `${level}`, formatNodeName(node), ...devices], origin),
    ),
    ...buildColocationAndOrderCommands(plan),
    ...plan.alerts.flatMap(({ id, path, options, recipients, origin }) =>
      addHeadingToFirstCommand([
        buildPcsCommand(
          ['alert', 'create', `path=${path}`, `id=${id}`, ...formatOptionalClause('options', options)],
          origin,
        ),
        ...recipients.map((recipient) => {
          const words = ['alert', 'recipient', 'add', id, `value=${recipient.value}`, `id=${recipient.id}`];
          return buildPcsCommand(words, origin);
        }),
      ]),
    ),
  ];
}

/** A comment explains the first of these commands, and the orders that tolerate no further one. */
function buildColocationAndOrderCommands(plan: PlanBody): ScriptCommand[] {
  const all = buildColocationAndOrderArguments(listColocationsAndOrders(plan, plan.followed ?? []));
  return all.map(({ words, origin }, index) => {
    const command = buildPcsCommand(words, origin);
    const isExplained = isPartOfServiceReadiness({ origin }) && origin !== all[index - 1]?.origin;
    return index === 0 || isExplained ? { ...command, heading: origin.why } : command;
  });
}

/**
 * Attaches a heading comment to the first command of a block. By default, the heading is the explanation (`why`) of
 * that command.
 */
function addHeadingToFirstCommand(
  [first, ...rest]: readonly ScriptCommand[],
  heading = first?.why,
): ScriptCommand[] {
  return first ? [{ ...first, ...(heading !== undefined && { heading }) }, ...rest] : [];
}

/**
 * Groups the location constraints by the ID of the last resource that must be created before them. For example, a
 * constraint may need both a VIP group and a health check resource. If the health check is created later, the
 * constraint is listed under the ID of the health check.
 */
function groupConstraintsByResource(plan: PlanBody): ReadonlyMap<string, Constraint[]> {
  const { outermost, setting, clones, groups } = getResourceLookupTables(plan);
  const groupOf = new Map(groups.flatMap(({ id, members }) => members.map((member) => [member, id])));
  const cloneOf = new Map(clones.map(({ id, of }) => [of, id]));
  const creationOrder = new Map(outermost.map(({ id }, index) => [id, index]));
  return groupByKey(plan.constraints, (constraint) => {
    const agent = 'attribute' in constraint ? setting.get(constraint.attribute)?.at(-1)?.id : undefined;
    const checkResourceId = (agent && cloneOf.get(agent)) ?? agent ?? constraint.resource;
    return (creationOrder.get(checkResourceId) ?? -1) > (creationOrder.get(constraint.resource) ?? 0)
      ? checkResourceId
      : (groupOf.get(constraint.resource) ?? constraint.resource);
  });
}

/** True if pcs accepts the property only with --force, which is the case for a duration in milliseconds. */
export function needsPcsForceOption({ value }: Property): boolean {
  return /^\d+ms$/.test(value);
}

/**
 * Returns the commands that set the cluster properties. Properties share a command if possible, because each pcs call
 * takes half a second.
 */
function buildCommandsToSetClusterProperties({ properties }: PlanBody): ScriptCommand[] {
  return [
    properties.filter((one) => !needsPcsForceOption(one)),
    properties.filter(needsPcsForceOption),
  ].flatMap((batch, forced) => {
    if (batch.length === 0) return [];
    const words = batch.map(({ name, value }) => `${name}=${value}`);
    const why = batch.map(({ name, origin }) => `${name}: ${origin.why}.`).join(' ');
    const from = batch.flatMap(({ origin }) => origin.from);
    return [buildPcsCommand(['property', 'set', ...(forced ? ['--force'] : []), ...words], { why, from })];
  });
}

/**
 * True if `pcs resource create` can clone the primitive in the same command. A clone with meta attributes needs a
 * separate command, because newer versions of pcs print a warning for the combined form.
 */
function canCreateAndCloneInOneCommand(parentResource: Resource, { attributesOnNodes }: Primitive): boolean {
  return parentResource.kind === 'clone' && !hasNameValuePairs(parentResource.meta) && !attributesOnNodes;
}

/** Returns the commands that put existing primitives into a group or a clone. */
function buildCommandsToCreateGroupOrClone(resource: Resource): ScriptCommand[] {
  if (resource.kind === 'primitive') return [];
  const { id, kind, meta, origin } = resource;
  // Newer versions of pcs warn if the clone's options are not preceded by the keyword `meta`.
  if (kind === 'clone')
    return [
      buildPcsCommand(['resource', 'clone', resource.of, ...formatOptionalClause('meta', meta)], origin),
    ];
  const addMembers = buildPcsCommand(['resource', 'group', 'add', id, ...resource.members], origin);
  if (!hasNameValuePairs(meta)) return [addMembers];
  const setMeta = buildPcsCommand(['resource', 'meta', id, ...formatNameValueArguments(meta)], origin);
  const heading = 'the stickiness counts once for each member, and must exceed 255 plus all weights';
  return [addMembers, Number(meta['resource-stickiness']) > 0 ? { ...setMeta, heading } : setMeta];
}

type Reason = Pick<Origin, 'why' | 'from'>;

function buildPcsCommand(words: readonly CommandWord[], { why, from }: Reason): ScriptCommand {
  return { step: 'configure', words: ['pcs', ...words], why, from };
}

/**
 * Returns the number of Corosync links. Each link needs an address on every node, so the node with the fewest addresses
 * sets the number.
 * If one node has no address, the result is 0, and Corosync uses host names for all nodes. Names and addresses are not
 * mixed, because a name might resolve to IPv6 while the addresses are IPv4, or the reverse.
 */
export function countCorosyncLinks(nodes: readonly PlanNode[]): number {
  return Math.min(...nodes.map(({ addresses }) => addresses.length));
}

/** Returns the `addr=` arguments that give pcs the link addresses of a node. */
function buildCorosyncAddressArguments({ addresses }: PlanNode, links: number): string[] {
  return addresses.slice(0, links).map((address) => `addr=${address}`);
}

function buildClusterSetupCommands(
  { cluster, nodes }: PlanBody,
  formatNodeName: NodeNameFormatter,
): ScriptCommand[] {
  const links = countCorosyncLinks(nodes);
  const buildNodeArguments = (count: number) =>
    nodes.flatMap((node) => [formatNodeName(node.name), ...buildCorosyncAddressArguments(node, count)]);
  const name = { variable: 'CLUSTER_NAME', value: cluster.name, suffix: '' };
  const token = { variable: 'TOKEN', value: `${cluster.tokenMs}`, suffix: '', prefix: 'token=' };
  const { name: nameOrigin, token: tokenOrigin } = cluster.origins;
  const timers = formatNameValueArguments(computeKnetLinkTimers(cluster.tokenMs, links));
  const linkArguments = Array.from({ length: Math.max(1, links) }, () => ['link', ...timers]);
  const transport = ['transport', 'knet', ...linkArguments.flat()];
  const totem = ['totem', token, ...formatNameValueArguments(listTotemOptions(cluster)).slice(1)];
  return [
    {
      step: 'cluster',
      words: ['pcs', 'host', 'auth', ...buildNodeArguments(Math.min(1, links)), '-u', 'hacluster'],
      why: 'pcs asks for the password of hacluster, the account with which the nodes authenticate to each other',
      from: [],
    },
    {
      step: 'cluster',
      // --enable starts the cluster at boot, just as Keepalived was started at boot.
      words: [
        'pcs',
        'cluster',
        'setup',
        name,
        ...buildNodeArguments(links),
        ...transport,
        ...totem,
        '--enable',
      ],
      why: tokenOrigin.why,
      from: [...nameOrigin.from, ...tokenOrigin.from],
    },
  ];
}

function buildResourceCreateCommand(
  { id, agent, attributes, operations, meta, origin }: Primitive,
  isCloned: boolean,
): ScriptCommand {
  const [, device] = /^stonith:(.*)$/.exec(agent) ?? [];
  const words = [
    ...(device === undefined ? ['resource', 'create', id, agent] : ['stonith', 'create', id, device]),
    ...formatNameValueArguments(attributes),
    ...operations.flatMap(({ name, options }) => ['op', name, ...formatNameValueArguments(options)]),
    ...formatOptionalClause('meta', meta),
    ...(isCloned ? ['clone'] : []),
    // The plan has all operations of a promotable resource. pcs would add others from the metadata of some agents.
    ...(operations.some(({ name }) => name === 'promote') ? ['--no-default-ops'] : []),
  ];
  return buildPcsCommand(words, origin);
}

/**
 * Returns cibadmin commands for parameters that differ between nodes, because pcs has no syntax for them. They must run
 * before the primitive is added to a group.
 */
function buildCommandsForPerNodeParameters(
  primitive: Primitive,
  formatNodeName: NodeNameFormatter,
): ScriptCommand[] {
  const { id, attributesOnNodes = [], origin } = primitive;
  return attributesOnNodes.map(({ node, attributes }, index) => {
    // Keep the node name separate from the XML before and after it, because the name may be a shell variable. The
    // generated script must expand that variable, but nothing else in the XML.
    const [before = '', after = ''] = renderPerNodeParametersXml(id, index, attributes);
    const xml = formatNodeName(node, `${after}</primitive>`, `<primitive id=${quoteXml(id)}>${before}`);
    const why = `${Object.keys(attributes).join(', ')} of ${id} for one node; this needs cibadmin, because pcs cannot set a parameter per node`;
    const words = ['cibadmin', '--modify', '--scope', 'resources', '--xml-text', xml];
    return { step: 'configure', words, why, from: origin.from };
  });
}

function buildLocationConstraintCommands(
  constraints: readonly Constraint[],
  formatNodeName: NodeNameFormatter,
  pcs: PcsDialect,
) {
  const buildLocationCommand = (resource: string, words: readonly CommandWord[], origin: Reason) =>
    buildPcsCommand(['constraint', 'location', resource, ...words], origin);
  // All `prefers` constraints of a resource go into one pcs command, so that the node priorities appear side by side.
  const preferences = groupByKey(
    constraints.filter((constraint) => constraint.kind === 'prefers'),
    ({ resource }) => resource,
  );
  return constraints.flatMap((constraint): ScriptCommand[] => {
    const { resource, origin } = constraint;
    if (constraint.kind === 'avoids')
      return [buildLocationCommand(resource, ['avoids', formatNodeName(constraint.node)], origin)];
    // A comment explains the rules whose purpose a reader could not guess from the command, and each computed score.
    const formula = describeLocationScore(constraint);
    const needsHeading = formula || ['failed-vip', 'incomplete-group', primaryMoveRule].includes(origin.rule);
    const heading = needsHeading && { heading: formula ? `${origin.why}; ${formula}` : origin.why };
    if (constraint.kind !== 'prefers') {
      const words = buildLocationRuleArguments(constraint, formatNodeName, pcs);
      return [{ ...buildLocationCommand(resource, words, origin), ...heading }];
    }
    const resourcePreferences = preferences.get(resource) ?? [];
    if (resourcePreferences[0] !== constraint) return [];
    const scores = resourcePreferences.map(({ node, score }) => formatNodeName(node, `=${score}`));
    const why = [...new Set(resourcePreferences.map(({ origin }) => origin.why))].join('; ');
    const from = resourcePreferences.flatMap(({ origin }) => origin.from);
    const command = buildLocationCommand(resource, ['prefers', ...scores], { why, from });
    return [{ ...command, ...(formula && { heading: formula }) }];
  });
}

/**
 * Returns the pcs arguments of a location rule. pcs 0.11 needs one argument per word of the condition. pcs 0.12 warns
 * about that form and prefers a single string.
 */
function buildLocationRuleArguments(
  rule: AttributeRule,
  formatNodeName: NodeNameFormatter,
  pcs: PcsDialect,
): CommandWord[] {
  const head = [
    'rule',
    `id=${rule.id}-rule`,
    `constraint-id=${rule.id}`,
    ...formatNameValueArguments({ ...getRoleOptionOfConstraint(rule), ...getScoreOptionOfConstraint(rule) }),
  ];
  const condition = buildRuleCondition(rule);
  if (rule.node === undefined) return [...head, ...(pcs === '0.12' ? [condition.join(' ')] : condition)];
  const onNode = [...condition, 'and', '#uname', 'eq'];
  return pcs === '0.12'
    ? [...head, formatNodeName(rule.node, '', `${onNode.join(' ')} `)]
    : [...head, ...onNode, formatNodeName(rule.node)];
}
