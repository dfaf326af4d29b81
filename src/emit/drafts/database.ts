import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { findStorageManagedByScripts } from '../../mapping/model/found-storage.ts';
import type { MovingGroup } from '../../mapping/model/moving-group.ts';
import { listPromotedServers, type PromotedServer } from '../../mapping/model/promoted-servers.ts';
import {
  getKeywordOfScript,
  listDatabases,
  listNotifyScriptsOfGroup,
} from '../../mapping/model/replicated-data.ts';
import { type ClusterServer, describeServer, listIdentifiers } from '../../mapping/model/running-servers.ts';
import { quoteYaml } from '../escaped-text.ts';
import {
  type DraftedServer,
  draftRunningServer,
  guessDrbdResource,
  guessServer,
} from './server-parameters.ts';

/** A replicated resource that `kp2pcm init` proposes, and the instance whose scripts promote it. */
export interface ReplicationProposal extends DraftedServer, Pick<PromotedServer, 'key' | 'running'> {
  /** Absent if the instance follows another resource. */
  readonly instance?: string;
}

/** Proposes a replicated resource for each server of DRBD, PostgreSQL or Redis that the notify scripts of a group promote. */
export function proposeReplicatedResources(
  group: MovingGroup,
  cluster: FailoverCluster,
  running: readonly ClusterServer[],
): ReplicationProposal[] {
  const { name: instance } = group.source;
  const managed = new Set<string>(
    listDatabases(cluster).flatMap(({ product, manager }) => (manager ? product : [])),
  );
  const promoted = listPromotedServers(group, cluster, running);
  const [first, ...others] = promoted
    .filter(({ script }) => !managed.has(script.target))
    .flatMap((server) => {
      const drafted = server.running
        ? draftRunningServer(server.running, cluster)
        : guessServer(server, cluster);
      return drafted ? [{ ...server, ...drafted }] : [];
    })
    // The instance follows DRBD, because it cannot mount its disk anywhere else.
    .sort((one, other) => Number(other.script.target === 'DRBD') - Number(one.script.target === 'DRBD'));
  const { drbd, disks } = findStorageManagedByScripts(group, cluster);
  const mountsDrbd = disks.some(({ device }) => device?.startsWith('/dev/drbd') ?? drbd !== undefined);
  if (first?.script.target !== 'DRBD' && mountsDrbd) {
    // DRBD 9 promotes a resource when it is mounted, so no command needs to name it.
    const [only, ...more] = running.filter(({ product }) => product === 'DRBD');
    const drafted =
      only && more.length === 0
        ? { ...draftRunningServer(only, cluster), running: only }
        : guessDrbdResource(drbd);
    return [{ ...drafted, key: `DRBD ${drbd ?? instance}`, instance }];
  }
  if (!first) return [];
  const advice = promoted.length === 1 ? adviseOnReplacedScripts(group, cluster) : [];
  return [
    { ...first, remarks: [...first.remarks, ...advice], instance },
    ...others.map((other) => ({
      ...other,
      remarks: [warnOfFurtherServer(instance, other), ...other.remarks],
    })),
  ];
}

function adviseOnReplacedScripts(group: MovingGroup, { configurations }: FailoverCluster): string[] {
  const ofGroup = listNotifyScriptsOfGroup(group);
  const keywords = configurations
    .flatMap(({ dataScripts = [], demotingScripts = [] }) => [...dataScripts, ...demotingScripts])
    .flatMap(({ notify, target }) =>
      notify && ofGroup.includes(notify) && target !== 'disk' ? getKeywordOfScript(notify) : [],
    );
  return [
    `A script of ${group.source.name} that only changes the role is no longer run. If kp2pcm warns about one (KP600), ` +
      `and nothing else in it is needed, add this to the instance below: replaced-scripts: [${[...new Set(keywords)].join(', ')}]`,
  ];
}

function warnOfFurtherServer(
  instance: string,
  { script: { target }, identifier, isUncertain }: PromotedServer,
): string {
  return (
    `WARNING: the scripts of ${instance} ${isUncertain ? 'may ' : ''}also promote ${describeServer(target, identifier)}, ` +
    'and an instance can follow only one resource. ' +
    (target === 'DRBD'
      ? 'Make the disks volumes of one DRBD resource first. '
      : 'Give this server a vrrp_instance with a VIP of its own first, and let that instance follow it. ') +
    'Otherwise nothing would promote it.' +
    (isUncertain
      ? ' If the scripts promote only one of these, keep that resource, and let the instance follow it.'
      : '')
  );
}

export function draftReplicatedResourceYaml(
  name: string,
  { agent, parameters, guessed }: ReplicationProposal,
): string[] {
  const values = Object.entries(parameters).map(
    ([key, value]) => `      ${key}: ${quoteYaml(value)}${guessed.includes(key) ? '  # guessed' : ''}`,
  );
  return [`  ${name}:`, `    agent: ${quoteYaml(agent)}`, '    parameters:', ...values];
}

/** Returns a remark about each running server for which the draft proposes no replicated resource. */
export function describeOtherServers(
  running: readonly ClusterServer[],
  proposals: readonly ReplicationProposal[],
): string[] {
  return running
    .filter((server) => proposals.every((proposal) => proposal.running !== server))
    .map(
      ({ product, parameters, nodes }) =>
        `No resource is proposed for ${describeServer(product, listIdentifiers(product, parameters)[0])}, which runs on ` +
        `${nodes.join(', ')}. If you add one under "replicated", it gets its parameters from the facts.`,
    );
}

/** Returns a remark about each database for which the draft proposes no replicated resource. */
export function describeOtherDatabases(cluster: FailoverCluster): string[] {
  const promoted = new Set<string>(
    cluster.configurations.flatMap(({ dataScripts = [] }) =>
      dataScripts.flatMap(({ target, notify }) => (notify ? [target] : [])),
    ),
  );
  return listDatabases(cluster).flatMap(({ product, manager, isGalera }) => {
    if (isGalera)
      return (
        'Your checks or scripts seem to be about Galera. Leave its servers to systemd, because Pacemaker cannot ' +
        'bootstrap Galera through their unit. Keep the check of its state. See docs/guide/database.md.'
      );
    if (manager)
      return (
        `${manager} seems to choose the primary of ${product}. Leave that to ${manager}, because Pacemaker would be ` +
        'a second manager. If a check asks for the role, declare it with "succeeds-on: one-node" under "checks".'
      );
    if (product === 'MySQL or MariaDB')
      return (
        `Your checks or scripts seem to be about ${product}. kp2pcm proposes no manager for it. ` +
        'With fencing, the cluster keeps the VIPs, and so the writers, on one node. See docs/guide/database.md.'
      );
    return promoted.has(product)
      ? []
      : `Your checks or scripts seem to be about ${product}, but kp2pcm has found no script that promotes it. ` +
          'If it has a primary and a replica, and no other program chooses the primary, ' +
          'docs/guide/database.md describes the key "replicated".';
  });
}
