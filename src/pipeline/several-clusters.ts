import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { groupHostsIntoClusters } from '../cluster/host-groups.ts';
import { commandLineFindings } from '../diagnostics/catalogue.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import type { NodeInput } from '../keepalived/node-input.ts';
import { createKp2pcmCommandFormatter } from './translation-command.ts';

/**
 * Warns if the given nodes seem to belong to several separate clusters. The warning shows a kp2pcm command for
 * translating each cluster.
 */
export function warnIfHostsFormSeveralClusters(
  nodes: readonly NodeInput[],
  configurations: readonly NodeConfiguration[],
): Diagnostic[] {
  // A single host without any VIP is no cluster. It usually has a mistake in virtual_ipaddress, which has its own message.
  const groups = groupHostsIntoClusters(configurations).filter(
    (group) => group.length > 1 || group[0]?.instances.some(({ addresses }) => addresses.length > 0),
  );
  if (groups.length < 2) return [];
  const paths = new Map(nodes.map(({ name, path, givenAs = path }) => [name, givenAs]));
  const writeCommand = createKp2pcmCommandFormatter([]);
  const commands = groups.map((group) =>
    writeCommand(group.map(({ node, file }) => ({ name: node, path: paths.get(node) ?? file }))),
  );
  return [
    report(commandLineFindings.severalClusters, {
      summary: `these ${groups.flat().length} hosts look like ${groups.length} separate clusters, which share no VIP`,
      detail:
        'kp2pcm puts all given hosts into one Pacemaker cluster, with one quorum. These commands translate the clusters separately:',
      notes: commands.map((text) => ({ text })),
      help: 'run these commands with your options; kp2pcm survey gives an overview of many hosts',
    }),
  ];
}

/**
 * Moves the warning that the hosts look like several clusters to the front of the messages. That mistake is the cause
 * of most other messages.
 */
export function prioritiseWarningAboutMixedClusters(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  return [
    ...diagnostics.filter(isWarningAboutMixedClusters),
    ...diagnostics.filter((diagnostic) => !isWarningAboutMixedClusters(diagnostic)),
  ];
}

export function isWarningAboutMixedClusters({ code }: Diagnostic): boolean {
  return code === commandLineFindings.severalClusters.code;
}
