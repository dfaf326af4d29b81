import { getResourceLookupTables } from '../../plan/contents.ts';
import { computeKnetLinkTimers, listTotemOptions } from '../../plan/failover-time.ts';
import type { Constraint, Origin, Plan, Primitive, Property } from '../../plan/plan.ts';
import { listColocationsAndOrders } from '../../plan/replication.ts';
import { listSbdOptions } from '../../plan/watchdog.ts';
import { countCorosyncLinks, needsPcsForceOption } from '../commands/commands.ts';
import { listQuorumDeviceOptions } from '../commands/quorum-device.ts';
import { explainOmittedParameters, removeParametersOfNewerAgents } from '../commands/release-parameters.ts';
import { formatReasonWithConfigLines, type Values } from '../commands/words.ts';
import { quoteForAnsible } from '../escaped-text.ts';
import { listPackagesOfAgents } from '../scripts/needs.ts';
import {
  convertRuleForBothShells,
  encryptionForBothShells,
  listDevicesForBothShells,
  needsSeveralRulesInCrmsh,
  ValueByShell,
} from './ansible-crmsh.ts';
import { getRoleOptionOfConstraint, getScoreOptionOfConstraint, listOperationsWithDefaults } from './cib.ts';
import { renderHeaderComment } from './head.ts';
import { explainProtectionForAnsible } from './protection.ts';

const usageInstructions = [
  'These are variables for the Ansible role ha_cluster (fedora.linux_system_roles.ha_cluster). ' +
    'The role supports RHEL 8.3 and later, its derivatives, Fedora and SLES. ' +
    'It does not support Debian or Ubuntu. The role replaces the whole cluster configuration and starts ' +
    'the cluster, which activates the VIPs. To run the role while Keepalived still holds the VIPs, ' +
    'add the property maintenance-mode with the value true.',
  'Set ha_cluster_hacluster_password yourself, preferably in a vault. If the nodes run firewalld, also set ha_cluster_manage_firewall: true.',
];

/** Says what the role does in another way on SLES, where it uses crmsh. */
function explainLimitsOfCrmsh({ cluster, nodes, alerts, constraints }: Plan): string[] {
  const timers = Object.entries(
    computeKnetLinkTimers(cluster.tokenMs, Math.max(1, countCorosyncLinks(nodes))),
  );
  const split = constraints.flatMap((constraint) =>
    constraint.kind !== 'prefers' && constraint.kind !== 'avoids' && needsSeveralRulesInCrmsh(constraint)
      ? constraint.id
      : [],
  );
  return [
    'ON SLES the role uses crmsh. It then switches maintenance-mode off at its end, so stop Keepalived ' +
      'before you run it. Values with ha_cluster_pacemaker_shell differ between pcs and crmsh. ' +
      'Keep the space at the start of each rule, because crmsh needs it.',
    'On SLES the role ignores the timers of the links. ' +
      'After each run, add an interface section for each link to the totem section of corosync.conf, ' +
      `with its linknumber and ${timers.map(([name, value]) => `knet_${name}: ${value}`).join(', ')}.`,
    ...(alerts.length > 0
      ? ['On SLES the role creates no alerts. Take them from the output for crmsh.']
      : []),
    ...(split.length > 0
      ? [
          `On SLES these constraints get several rules, which Pacemaker 3 refuses: ${split.join(', ')}. With Pacemaker 3, take them from the output for crmsh.`,
        ]
      : []),
  ];
}

/**
 * An item of a YAML list in ha_cluster.yml, the file with the variables for the Ansible role. If the item has a field
 * named `#`, its value is written as a comment above the item. An empty list is left out of the file.
 */
type AnsibleListItem = string | AnsibleMapping | AnsibleMapping[];
type AnsibleValue = string | boolean | ValueByShell | AnsibleListItem[] | AnsibleMapping;
interface AnsibleMapping {
  readonly [name: string]: AnsibleValue;
}

/** Renders ha_cluster.yml, which describes the cluster as variables for the Ansible role ha_cluster. */
export function renderAnsibleVariables(plan: Plan): string {
  const names = plan.nodes.map(({ name }) => name).join(', ');
  const isIncomplete = getResourceLookupTables(plan).primitives.some(
    ({ attributesOnNodes }) => attributesOnNodes,
  );
  const head = renderHeaderComment(plan, [
    ...explainProtectionForAnsible(plan),
    ...usageInstructions,
    ...explainLimitsOfCrmsh(plan),
    ...(isIncomplete
      ? ['NOT COMPLETE: the role does not support parameters that differ between nodes. See LEFT OUT below.']
      : []),
    ...plan.properties.filter(needsPcsForceOption).map(explainOmittedClusterProperty),
    ...explainOmittedParameters(plan),
    `Run the play on the nodes of the cluster: ${names}.`,
  ]);
  const variables = Object.entries(buildRoleVariables(removeParametersOfNewerAgents(plan)))
    .map(([name, value]) => renderYamlField(`ha_cluster_${name}`, value).join('\n'))
    .filter((text) => text !== '');
  return `${head.map((line) => `# ${line}`.trimEnd()).join('\n')}\n---\n${variables.join('\n\n')}\n`;
}

/**
 * Explains why a cluster property is left out of ha_cluster.yml. The Ansible role runs `pcs property set` without
 * --force, and pcs would reject the value.
 */
function explainOmittedClusterProperty({ name, value, origin }: Property): string {
  return (
    `LEFT OUT: the property ${name}, because pcs rejects its value when the role sets it. ` +
    `Purpose of the property: ${origin.why}. ` +
    `After each run of the role, run this command on one node: pcs property set --force ${name}=${value}`
  );
}

const cloudAgent = /^stonith:fence_(?:aws|azure_arm|gce)$/;

/**
 * The role installs the fence agents by itself. SLES has other names for the packages of NFS and DRBD, so only
 * the header names those.
 */
function listExtraPackages(primitives: readonly Primitive[]): string[] {
  const agents = primitives.map(({ agent }) => agent);
  return listPackagesOfAgents(agents, 'fedora').filter((name) => !/^(?:fence|nfs|drbd)-/.test(name));
}

function buildRoleVariables(plan: Plan): AnsibleMapping {
  const { cluster, properties, constraints, fencingLevels, alerts } = plan;
  const { colocations, orders } = listColocationsAndOrders(plan);
  const { primitives, groups, clones } = getResourceLookupTables(plan);
  const accepted = properties.filter((property) => !needsPcsForceOption(property));
  const linkCount = Math.max(1, countCorosyncLinks(plan.nodes));
  const timers = toNameValuePairs(computeKnetLinkTimers(cluster.tokenMs, linkCount));
  return {
    cluster_name: cluster.name,
    // Make the Ansible role install the cloud fence agents if the plan uses one. The role omits them by default.
    ...(primitives.some(({ agent }) => cloudAgent.test(agent)) && { install_cloud_agents: 'true' }),
    extra_packages: listExtraPackages(primitives),
    node_options: listCorosyncAddressesPerNode(plan),
    transport: {
      type: 'knet',
      links: Array.from({ length: linkCount }, () => timers),
      crypto: encryptionForBothShells,
    },
    totem: { options: toNameValuePairs(listTotemOptions(cluster)) },
    ...buildQuorumDeviceVariables(plan),
    ...buildSbdVariables(plan),
    cluster_properties: toAnsibleAttrsList(
      Object.fromEntries(accepted.map(({ name, value }) => [name, value])),
    ),
    resource_primitives: primitives.map(convertPrimitiveForAnsible),
    resource_groups: groups.map(({ id, members, meta, origin }) =>
      addYamlCommentCitingKeepalivedConf(origin, {
        id,
        resource_ids: [...members],
        meta_attrs: toAnsibleAttrsList(meta),
      }),
    ),
    // The ID is the default of pcs, but for crmsh the role would choose another one.
    resource_clones: clones.map(({ id, of, meta, origin }) =>
      addYamlCommentCitingKeepalivedConf(origin, {
        id,
        resource_id: of,
        meta_attrs: toAnsibleAttrsList(meta),
      }),
    ),
    constraints_location: constraints.map(convertLocationConstraintForAnsible),
    constraints_colocation: colocations.map(({ id, resource, with: leader, withRole, score, origin }) =>
      addYamlCommentCitingKeepalivedConf(origin, {
        resource_follower: { id: resource },
        resource_leader: { id: leader, ...(withRole && { role: withRole.toLowerCase() }) },
        id,
        options: toNameValuePairs({ score: `${score}` }),
      }),
    ),
    constraints_order: orders.map((order) => {
      const { id, first, second, action, secondAction = action, strength, symmetrical, origin } = order;
      return addYamlCommentCitingKeepalivedConf(origin, {
        resource_first: { id: first, action },
        resource_then: { id: second, action: secondAction },
        id,
        options: toNameValuePairs({ kind: strength, ...(!symmetrical && { symmetrical: 'false' }) }),
      });
    }),
    stonith_levels: fencingLevels.map(({ level, node, devices, origin }) =>
      addYamlCommentCitingKeepalivedConf(origin, {
        level: `${level}`,
        target: node,
        resource_ids: listDevicesForBothShells(devices),
      }),
    ),
    alerts: alerts.map(convertAlertForAnsible),
  };
}

function convertAlertForAnsible({
  id,
  path,
  options,
  recipients,
  origin,
}: Plan['alerts'][number]): AnsibleMapping {
  return addYamlCommentCitingKeepalivedConf(origin, {
    id,
    // The Ansible role fails if an alert has no description, although its documentation calls the field optional.
    description: id,
    path,
    instance_attrs: toAnsibleAttrsList(options),
    recipients: recipients.map(({ value, id: recipient }) => ({
      value,
      id: recipient,
      description: value,
    })),
  });
}

function buildQuorumDeviceVariables({ cluster: { quorumDevice }, nodes }: Plan): AnsibleMapping {
  if (!quorumDevice) return {};
  const { generic, model, heuristics } = listQuorumDeviceOptions(quorumDevice, nodes);
  const device = {
    model: 'net',
    model_options: toNameValuePairs(model),
    generic_options: toNameValuePairs(generic),
    heuristics_options: toNameValuePairs(heuristics),
  };
  return { quorum: { device } };
}

/** The role calls the option SBD_DELAY_START delay-start, and so on. Its default watchdog is /dev/watchdog too. */
function buildSbdVariables({ cluster: { watchdog } }: Plan): AnsibleMapping {
  if (!watchdog) return {};
  // The role has no variable for this option. The header of the file says so.
  const { SBD_SYNC_RESOURCE_STARTUP: _, ...supported } = listSbdOptions(watchdog);
  const options = Object.entries(supported).map(([name, value]) => ({
    name: name.replace(/^SBD_/, '').replaceAll('_', '-').toLowerCase(),
    value,
  }));
  return { sbd_enabled: true, sbd_options: options };
}

function addYamlCommentCitingKeepalivedConf(origin: Origin, fields: AnsibleMapping): AnsibleMapping {
  return { '#': formatReasonWithConfigLines(origin), ...fields };
}

/**
 * Returns ha_cluster_node_options, with the Corosync addresses of each node. If any node has no known address, the list
 * is empty and the Ansible role uses the node names.
 */
function listCorosyncAddressesPerNode({ nodes }: Plan): AnsibleMapping[] {
  const links = countCorosyncLinks(nodes);
  if (links === 0) return [];
  return nodes.map(({ name, addresses, variable }) => ({
    ...(variable !== undefined && { '#': 'NAME ASSUMED' }),
    node_name: name,
    pcs_address: addresses[0] ?? '',
    corosync_addresses: addresses.slice(0, links),
  }));
}

/**
 * Converts a Pacemaker primitive into an item of the Ansible variable ha_cluster_resource_primitives. Default
 * operations are listed too, because the role adds them from the agent's metadata only if it uses pcs.
 */
function convertPrimitiveForAnsible(resource: Primitive): AnsibleMapping {
  const { id, agent, attributes, attributesOnNodes: [first] = [], meta, origin } = resource;
  // The Ansible role has only one set of parameters per resource. A parameter that differs between nodes is omitted,
  // because any single value would be wrong on some node.
  const commonParameters = Object.fromEntries(
    Object.entries(attributes).filter(([name]) => first?.attributes[name] === undefined),
  );
  const leftOut = first
    ? `. LEFT OUT, because the role does not support parameters that differ between nodes: ${Object.keys(first.attributes).join(', ')}`
    : '';
  return {
    '#': `${formatReasonWithConfigLines(origin)}${leftOut}`,
    id,
    agent,
    instance_attrs: toAnsibleAttrsList(commonParameters),
    meta_attrs: toAnsibleAttrsList(meta),
    operations: listOperationsWithDefaults(resource).map(({ name, options }) => ({
      action: name,
      attrs: toNameValuePairs(options),
    })),
  };
}

function convertLocationConstraintForAnsible(constraint: Constraint): AnsibleMapping {
  const { id, resource, kind, node, origin } = constraint;
  const { role } = getRoleOptionOfConstraint(constraint);
  return addYamlCommentCitingKeepalivedConf(origin, {
    resource: { id: resource, ...(role && { role: role.toLowerCase() }) },
    id,
    ...(kind === 'prefers' || kind === 'avoids'
      ? { node, options: toNameValuePairs(getScoreOptionOfConstraint(constraint)) }
      : convertRuleForBothShells(constraint)),
  });
}

/**
 * Converts name-value pairs to the form `[{ attrs: [{ name, value }] }]`, which the Ansible role expects for parameters
 * and properties. The outer list has at most one item, because the role reads only the first.
 */
function toAnsibleAttrsList(values: Values): AnsibleMapping[] {
  return Object.keys(values).length > 0 ? [{ attrs: toNameValuePairs(values) }] : [];
}

function toNameValuePairs(values: Values): AnsibleMapping[] {
  return Object.entries(values).map(([name, value]) => ({ name, value }));
}

function renderYamlField(name: string, value: AnsibleValue): string[] {
  if (typeof value === 'string') return [`${name}: ${quoteForAnsible(value)}`];
  if (typeof value === 'boolean') return [`${name}: ${value}`];
  if (value instanceof ValueByShell) return [`${name}: ${value.render()}`];
  const inside = renderYamlBlock(value);
  return inside.length > 0 ? [`${name}:`, ...inside.map((line) => `  ${line}`)] : [];
}

function renderYamlBlock(value: AnsibleListItem[] | AnsibleMapping): string[] {
  if (!Array.isArray(value))
    return Object.entries(value).flatMap(([name, inner]) => renderYamlField(name, inner));
  return value.flatMap((item) => {
    if (typeof item === 'string') return [`- ${quoteForAnsible(item)}`];
    const { '#': comment, ...fields } = Array.isArray(item) ? {} : item;
    const lines = renderYamlBlock(Array.isArray(item) ? item : fields).map((line, index) =>
      index === 0 ? `- ${line}` : `  ${line}`,
    );
    return comment === undefined ? lines : [`# ${comment}`, ...lines];
  });
}
