import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { ReplicatedResource } from '../../companion/replicated.ts';
import { findReplicationProduct } from '../../plan/replication.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { listPromotedServers, namesServer, type PromotedServer } from '../model/promoted-servers.ts';
import {
  type ClusterServer,
  describeServer,
  findServersOfResource,
  getPlainParameters,
  listIdentifiers,
  listRunningServers,
} from '../model/running-servers.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { serverFindings } from './server-findings.ts';

export const unpromotedServers: Rule = {
  name: 'promoted servers',
  sentence:
    'each server that a replaced script promotes needs a replicated resource; otherwise kp2pcm prints a warning',
  translateToPacemaker(context) {
    const { cluster, groups, options } = context;
    if (groups.every(({ following }) => !following)) return {};
    const running = listRunningServers(cluster);
    const promotions = groups.flatMap((group) =>
      listPromotedServers(group, cluster, running).map((server) => ({
        ...{ group, server },
        resource: options.companion?.replicated?.find((resource) =>
          describesServer(resource, server, running),
        ),
      })),
    );
    const uncovered = omitPossiblyFollowedServers(promotions).filter((one) => isScriptGivenUp(one, context));
    return {
      diagnostics: [...uncovered.map(warnOfUnpromotedServer), ...promotions.flatMap(warnOfOtherServer)],
    };
  },
};

interface Promotion {
  readonly group: MovingGroup;
  readonly server: PromotedServer;
  /** The resource that is known to describe the server. */
  readonly resource: ReplicatedResource | undefined;
}

function describesServer(
  resource: ReplicatedResource,
  server: PromotedServer,
  running: readonly ClusterServer[],
): boolean {
  const product = findReplicationProduct(resource.agent.value);
  if (product !== server.script.target) return false;
  const identifiers = listIdentifiers(product, getPlainParameters(resource));
  if (!server.running) return namesServer(server.script, identifiers);
  const [only, ...others] = findServersOfResource(resource, running);
  return others.length > 0 ? identifiers.includes(server.identifier ?? '') : only === server.running;
}

/** Returns the promotions without a resource. A followed clone that has no known server stands for one unknown server. */
function omitPossiblyFollowedServers(promotions: readonly Promotion[]): Promotion[] {
  const serverOfClone = new Map<string, string>();
  for (const { resource, server } of promotions)
    if (resource) serverOfClone.set(`${resource.name.value}-clone`, server.key);
  return promotions.filter(({ group: { following }, server, resource }) => {
    if (resource || !following) return !resource;
    const product = findReplicationProduct(following.replicated?.agent.value);
    const mayFit = !product || (product === server.script.target && server.identifier === undefined);
    const clone = following.follows.value;
    if (mayFit && !serverOfClone.has(clone)) serverOfClone.set(clone, server.key);
    return serverOfClone.get(clone) !== server.key;
  });
}

/** True if the cluster does not run the script, or if KP600 advises removing its command. */
function isScriptGivenUp(
  { group, server: { script } }: Promotion,
  { groups, services }: RuleContext,
): boolean {
  if (script.notify && services.replaced.has(script.notify)) return true;
  return (script.target === 'DRBD' ? [group] : groups).some(
    ({ following }) => findReplicationProduct(following?.replicated?.agent.value) === script.target,
  );
}

function warnOfUnpromotedServer({ server: { script, identifier, isUncertain } }: Promotion): Diagnostic {
  const { what, target, from, at } = script;
  const remedy =
    target === 'DRBD'
      ? 'make its disk a volume of the followed DRBD resource, or give it a resource under replicated and an instance of its own'
      : 'describe it under replicated in kp2pcm.yaml, and let an instance with a VIP of its own follow it';
  return report(serverFindings.serverNotPromoted, {
    summary: `${what} ${isUncertain ? 'may promote' : 'promotes'} ${describeServer(target, identifier)}, which the cluster would never promote`,
    detail: 'Without this script, it stays a replica after a failover, and its clients cannot write.',
    at: from.directive.span,
    notes: at ? [{ text: 'this command does it', at }] : [],
    help: identifier === undefined ? `${remedy}; kp2pcm collect finds out which servers there are` : remedy,
  });
}

function warnOfOtherServer({ group: { following }, server, resource }: Promotion): Diagnostic | [] {
  if (!resource || !following?.replicated || following.replicated === resource || server.isUncertain)
    return [];
  const { script, identifier } = server;
  return report(serverFindings.followsOtherServer, {
    summary: `${script.what} promotes ${describeServer(script.target, identifier)}, but ${following.name.value} follows ${following.replicated.name.value}`,
    at: following.follows.at,
    help: `let the instance follow ${resource.name.value}, or move the clients of that server to a VIP that does`,
  });
}
