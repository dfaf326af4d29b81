import { getResourceLookupTables } from './contents.ts';
import type { Plan } from './plan.ts';
import { unwrapAgent } from './wrapped-agents.ts';

/** The harness numbers its nodes with one digit, and each node takes about 200 MB of memory. */
const maxNodeCount = 9;
/** The client sends a ping and an ARP request to each VIP every 10 ms. With more VIPs, it loses packets itself. */
const maxVipCount = 64;

/** Matches the agents that need only a network, or for which the nodes get a stand-in. */
const rehearsableAgent =
  /^(?:ocf:kp2pcm:|systemd:|stonith:|ocf:heartbeat:(?:IPaddr2|Route|ethmonitor|Delay|nginx)$|ocf:pacemaker:attribute$)/;

/** Lists the reasons why `kp2pcm rehearse` cannot rehearse a plan. */
export function listRehearsalObstacles(plan: Plan): { summary: string; help: string }[] {
  const { primitives, addresses, clones } = getResourceLookupTables(plan);
  const missing = plan.nodes.filter(({ file }) => file === undefined).map(({ name }) => name);
  const agents = [...new Set(primitives.map(({ agent }) => unwrapAgent(agent)))].filter(
    (agent) => !rehearsableAgent.test(agent),
  );
  const hasPromotableClone = clones.some(({ meta }) => meta['promotable'] === 'true');
  const isDatabase =
    (plan.followed ?? []).length > 0 ||
    agents.some((agent) => /:(?:pgsql|mysql|mariadb|galera|redis)/.test(agent));
  const hasData =
    isDatabase ||
    hasPromotableClone ||
    agents.some((agent) => /:(?:Filesystem|nfsserver|exportfs|drbd)$/.test(agent));
  const obstacles = [
    missing.length > 0 && {
      summary: `the configuration of ${missing.join(', ')} is missing`,
      help: 'give the files of all nodes: kp2pcm rehearse lb1=lb1.conf lb2=lb2.conf',
    },
    plan.fates.some(({ path }) => path === 'net_namespace') && {
      summary: 'net_namespace cannot be rehearsed, because the nodes have no further network namespaces',
      help: 'give copies of the files without that line',
    },
    !hasData &&
      agents.length > 0 && {
        summary: `${agents.join(', ')} cannot be rehearsed, because the nodes have none of your programs or hosts`,
        help: 'to rehearse the VIPs alone, use --no-companion and leave out --manage-services',
      },
    hasData && {
      summary: `a cluster with ${isDatabase ? 'a database' : 'a disk'} cannot be rehearsed, because the nodes have none of your data`,
      help: `docs/guide/${isDatabase ? 'database' : 'nfs'}.md says what was tested for such clusters; to rehearse the VIPs alone, use --no-companion`,
    },
    plan.nodes.length > maxNodeCount && {
      summary: `a rehearsal has at most ${maxNodeCount} nodes, and this cluster has ${plan.nodes.length}`,
      help: 'give the files of fewer nodes',
    },
    (addresses.length === 0 || addresses.length > maxVipCount) && {
      summary: `a rehearsal probes 1 to ${maxVipCount} VIPs, and this cluster has ${addresses.length}`,
      help: 'give copies of the files with a number of VIPs in that range',
    },
  ];
  return obstacles.filter((obstacle) => obstacle !== false);
}
