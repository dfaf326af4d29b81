import { type Diagnostic, type Note, report } from '../../grammar/source/diagnostic.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import {
  findLinesByKeyword,
  getKeywordArgument,
  walkDirectiveTree,
} from '../keepalived/words/bound-directive.ts';
import { describeEffectOfSharedSourceAddress } from './cluster-nodes.ts';
import type { FailoverCluster } from './failover-cluster.ts';
import { clusterFindings } from './findings.ts';
import { nodeNameOfDirectory, nodeNameOfFile } from './node-name.ts';

/**
 * Reports configuration files that were probably given for the wrong node: swapped files, or one file for two nodes.
 */
export function reportSwappedOrDuplicateConfigFiles(
  configurations: readonly NodeConfiguration[],
): Diagnostic[] {
  return [
    reportFilesSwappedBetweenNodes(configurations),
    ...findDuplicateConfigs(configurations).map(reportNodesWithIdenticalConfig),
  ].flat();
}

/**
 * A node whose configuration is identical to that of another node. One of the two was probably given the wrong file.
 */
interface DuplicateConfig {
  readonly of: NodeConfiguration;
  readonly copy: NodeConfiguration;
}

/** Returns the nodes that were given a copy of another node's configuration. */
export function findNodesWithDuplicateConfig(
  configurations: readonly NodeConfiguration[],
): ReadonlySet<string> {
  return new Set(findDuplicateConfigs(configurations).map(({ copy }) => copy.node));
}

/**
 * Returns the cluster without the nodes that were given a copy of another node's configuration file. Further messages
 * about these nodes would only be consequences of that mistake.
 */
export function removeNodesWithDuplicateConfig(
  cluster: FailoverCluster,
): Pick<FailoverCluster, 'configurations' | 'groups'> {
  const duplicateNodes = findNodesWithDuplicateConfig(cluster.configurations);
  if (duplicateNodes.size === 0) return cluster;
  const isNotDuplicate = ({ node }: { readonly node: string }) => !duplicateNodes.has(node);
  const groups = cluster.groups.map((group) => ({
    ...group,
    instances: group.instances.map((instance) => ({
      ...instance,
      members: instance.members.filter(isNotDuplicate),
    })),
  }));
  return { configurations: cluster.configurations.filter(isNotDuplicate), groups };
}

/**
 * Finds pairs of nodes that were given the same configuration by mistake. There are two cases:
 * - The same file was given for both nodes.
 * - Two files are identical and set a source address, such as unicast_src_ip. Two nodes cannot share that address.
 */
function findDuplicateConfigs(configurations: readonly NodeConfiguration[]): DuplicateConfig[] {
  return configurations.flatMap((copy, index) => {
    const of = configurations
      .slice(0, index)
      .find(
        (other) =>
          (other.file === copy.file || hasAdvertSourceAddress(copy)) && haveSameDirectives(other, copy),
      );
    return of ? { of, copy } : [];
  });
}

function hasAdvertSourceAddress({ instances }: NodeConfiguration): boolean {
  return instances.some(({ sourceAddress }) => sourceAddress.value);
}

/**
 * True if two nodes have the same directives. Even a shared file can give each node different directives, because of
 * `@id` conditions.
 */
function haveSameDirectives(one: NodeConfiguration, other: NodeConfiguration): boolean {
  const joinPriorities = ({ instances }: NodeConfiguration) =>
    instances.map(({ priority }) => priority.value).join();
  if (one.instances.length === 0 || joinPriorities(one) !== joinPriorities(other)) return false;
  const serializeDirectives = ({ directives }: NodeConfiguration) =>
    JSON.stringify([...walkDirectiveTree(directives)].map(({ path, directive }) => [path, directive.text]));
  return serializeDirectives(one) === serializeDirectives(other);
}

function reportNodesWithIdenticalConfig({ of, copy }: DuplicateConfig): Diagnostic {
  const nodes = `${of.node} and ${copy.node}`;
  const instanceWithSourceAddress = copy.instances.find(({ sourceAddress }) => sourceAddress.value);
  const currentEffect = instanceWithSourceAddress
    ? ' If the nodes really use the same file, both send their adverts from ' +
      `${instanceWithSourceAddress.sourceAddress.value?.text}. ` +
      `${describeEffectOfSharedSourceAddress(instanceWithSourceAddress, copy.release)}`
    : '';
  return report(clusterFindings.sameFile, {
    summary:
      of.file === copy.file
        ? `${nodes} have the same file: ${copy.file}`
        : `${of.file} and ${copy.file} are identical, including the node’s own address`,
    detail: `Neither node is preferred, so Pacemaker decides where the VIPs start.${currentEffect}`,
    help: `give the file of each node: ${of.node}=FILE ${copy.node}=FILE`,
  });
}

/** Reports nodes whose file seems to belong to another node, judging by the file name or by router_id. */
function reportFilesSwappedBetweenNodes(configurations: readonly NodeConfiguration[]): Diagnostic | [] {
  const byFile = findSwappedConfigFiles(
    configurations,
    ({ file }) => nodeNameOfFile(file) ?? nodeNameOfDirectory(`/${file}`),
  );
  const byRouterId = findSwappedConfigFiles(configurations, ({ directives }) => {
    const line = findRouterIdDirective(directives);
    return line && getKeywordArgument(line);
  });
  const found = byFile.length > 0 ? byFile : byRouterId;
  if (found.length === 0) return [];
  const notes = byRouterId.flatMap(({ configuration, suggestedNode }): Note | [] => {
    const at = findRouterIdDirective(configuration.directives)?.directive.span;
    return at ? { text: `router_id ${suggestedNode}, in the file of ${configuration.node}`, at } : [];
  });
  const pairs = found.map(({ configuration: { node, file }, suggestedNode }) =>
    found === byFile ? `${file} is given for ${node}` : `the file of ${node} has router_id ${suggestedNode}`,
  );
  return report(clusterFindings.swappedFiles, {
    summary: pairs.join(', and '),
    detail:
      'If the files are swapped, the cluster prefers the wrong node, and each node gets the checks of the other.',
    notes,
    help: `give each node its own file${found === byFile ? '' : ', or correct router_id'}`,
  });
}

function findRouterIdDirective(directives: NodeConfiguration['directives']) {
  const blocks = findLinesByKeyword({ children: directives }, 'global_defs');
  return blocks.flatMap((block) => findLinesByKeyword(block, 'router_id')).at(-1);
}

/**
 * Finds keepalived.conf files that were probably given for the wrong node, such as lb2.conf for the node lb1. A file is
 * suspicious if its file name or router_id is the name of another node.
 */
function findSwappedConfigFiles(
  configurations: readonly NodeConfiguration[],
  getNodeNameHint: (configuration: NodeConfiguration) => string | undefined,
) {
  const all = configurations.map((configuration) => {
    const name = getNodeNameHint(configuration);
    const matchingNodes = configurations.filter(({ node }) => name !== undefined && isSameHost(node, name));
    return { configuration, suggestedNode: matchingNodes.length === 1 ? matchingNodes[0]?.node : undefined };
  });
  return all.filter(
    ({ configuration, suggestedNode }) =>
      suggestedNode !== undefined &&
      suggestedNode !== configuration.node &&
      // A file with `router_id lb2` that is given for the node lb1 suggests that the user mixed up the files. But if
      // several files have `router_id lb2`, they are probably just copies of one template. So do not warn about them.
      // The same rule applies to file names such as lb2.conf.
      all.every((other) => other.configuration === configuration || other.suggestedNode !== suggestedNode),
  );
}

/** True if two host names are equal, or if one only adds a domain: `lb1.example.org` matches `lb1`. Case is ignored. */
function isSameHost(one: string, other: string): boolean {
  const [first, second] = [one.toLowerCase(), other.toLowerCase()];
  return first === second || first.startsWith(`${second}.`) || second.startsWith(`${first}.`);
}
