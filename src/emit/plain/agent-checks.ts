// The checks with which the plain migrate.sh finds out whether the distribution's agents can run the plan.

import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../../plan/contents.ts';
import type { Plan, Primitive } from '../../plan/plan.ts';
import { unwrapAgent } from '../../plan/wrapped-agents.ts';
import { escapeToSingleLine, quoteText } from '../../shell/quote-text.ts';
import { listIpAddr2Vips, parametersForNewerIpAddr2 } from '../commands/release-parameters.ts';
import { createNodeNameFormatter } from '../commands/words.ts';
import { formatShellCommand } from './handover.ts';

/** A shell command that must succeed, and the message for its failure. Without `node`, it runs on every node. */
interface AgentCheck {
  readonly node?: string;
  readonly command: string;
  readonly failure: string;
  /** True if the script only prints the message, and continues. */
  readonly isWarning?: boolean;
}

const otherAgents = 'translate with --no-plain --agents fast';

/** Lists the same checks as templates/scripts/ip-addr2.sh and route-agent.sh make in the full migrate.sh. */
export function listAgentChecks(plan: Plan) {
  const routes = getResourceLookupTables(plan).primitives.filter(
    ({ agent, origin }) => unwrapAgent(agent) === 'ocf:heartbeat:Route' && origin.rule === 'virtual-route',
  );
  return formatChecks(plan, [
    ...listIpAddr2Vips(plan).flatMap(listChecksOfVip),
    ...routes.map(checkThatDestinationIsFree),
    ...routes
      .filter(({ attributes }) => 'table' in attributes)
      .slice(0, 1)
      .map(checkProbeOfMissingTable),
    ...listLocalCauses(plan),
  ]);
}

/** Lists the checks of check.sh: nothing on a node may keep a service from starting there. */
export function listServiceChecks(plan: Plan) {
  return formatChecks(plan, listLocalCauses(plan));
}

function formatChecks({ nodes }: Plan, checks: readonly AgentCheck[]) {
  const formatNodeName = createNodeNameFormatter(nodes);
  return checks.map(({ node, command, failure, isWarning = false }) => ({
    node: node === undefined ? null : formatNodeName(node),
    command,
    // ssh joins its arguments with spaces, so a long command can be split at a space.
    commandLines: (command.match(/.{1,90}(?: |$)|\S+ ?/gs) ?? []).map((line) => line.replace(/ $/, '')),
    failure: escapeToSingleLine(failure),
    isWarning,
  }));
}

/** Returns a command that succeeds if the agent's monitor answers "running" or "not running". */
function formatMonitorCall(agent: string, parameters: Primitive['attributes']): string {
  const variables = Object.entries(parameters).map(([name, value]) => `OCF_RESKEY_${name}=${value}`);
  const path = `/usr/lib/ocf/resource.d/heartbeat/${agent}`;
  return `${formatShellCommand('env', 'OCF_ROOT=/usr/lib/ocf', ...variables, path, 'monitor')} || test $? = 7`;
}

function listChecksOfVip({ attributes, attributesOnNodes }: Primitive): AgentCheck[] {
  const { ip = '', cidr_netmask = '' } = attributes;
  const places = attributesOnNodes ?? [{ node: undefined, attributes }];
  return places.flatMap(({ node, attributes: { nic = '' } }) => {
    const parameters = { ip, cidr_netmask, nic, ...parametersForNewerIpAddr2, CRM_meta_interval: '10000' };
    const monitor = {
      command: formatMonitorCall('IPaddr2', parameters),
      failure: `IPaddr2 cannot monitor ${ip}. Upgrade resource-agents, or ${otherAgents}.`,
    };
    const hostFlag = `${nic} forwards IPv6, but IPaddr2 announces ${ip} as a host.`;
    const isLinkLocal = /^fe[89ab].:/.test(ip);
    const router = {
      command: `! grep -qsvx 0 ${quoteText(`/proc/sys/net/ipv6/conf/${nic}/forwarding`)}`,
      failure: isLinkLocal
        ? `${hostFlag} Clients would lose their default route at each move: ${otherAgents}.`
        : `Warning: ${hostFlag} If clients use this VIP as their gateway, ${otherAgents}.`,
      isWarning: !isLinkLocal,
    };
    const checks = ip.includes(':') ? [monitor, router] : [monitor];
    return checks.map((check) => ({ ...check, ...(node !== undefined && { node }) }));
  });
}

/** Keepalived marks its own routes with protocol 18. Route adds its route with the kernel's default metric. */
function checkThatDestinationIsFree({ attributes }: Primitive): AgentCheck {
  const { destination = '', table = 'main', family } = attributes;
  const [flag, metric] = family === 'ip6' ? ['-6', '1024'] : ['-4', '0'];
  const list = formatShellCommand('ip', flag, '-o', 'route', 'show', 'exact', destination, 'table', table);
  return {
    command: `! ${list} metric ${metric} 2>/dev/null | grep -vwE "proto (18|keepalived)"`,
    failure:
      `a node has its own route to ${destination}, see above, so the agent Route cannot add the virtual ` +
      `route. Give the node's route a higher metric, or ${otherAgents}.`,
  };
}

function checkProbeOfMissingTable({ attributes: { destination = '', family = '' } }: Primitive): AgentCheck {
  return {
    command: formatMonitorCall('Route', { destination, family, table: '2147483646', CRM_meta_interval: '0' }),
    failure: `the installed agent Route fails on a node that does not have the routing table yet. Upgrade resource-agents, or ${otherAgents}.`,
  };
}

/** Lists the same checks as templates/scripts/fatal-starts.sh. The plain scripts migrate no NFS server. */
function listLocalCauses(plan: Plan): AgentCheck[] {
  const { services, locations, outermost } = getResourceLookupTables(plan);
  return services.flatMap((service) => {
    const agent = unwrapAgent(service.agent);
    const cause = describeLocalCause({ ...service, agent });
    if (!cause) return [];
    const consequence =
      agent === service.agent
        ? 'A start on that node would stop the resource and its VIPs on all nodes.'
        : `That node cannot start ${service.id}.`;
    const check = { command: cause.command, failure: `${cause.failure} ${consequence}` };
    const parent = outermost.find(({ id }) =>
      listPrimitivesInGroupOrClone(plan, id).some((member) => member === service),
    );
    const banned = (locations.get(parent?.id ?? '') ?? []).filter(({ kind }) => kind === 'avoids');
    if (banned.length === 0) return [check];
    const allowed = plan.nodes.filter(({ name }) => banned.every(({ node }) => node !== name));
    return allowed.map(({ name }) => ({ ...check, node: name }));
  });
}

function describeLocalCause({ agent, attributes }: Primitive): AgentCheck | undefined {
  const { configfile = '/etc/nginx/nginx.conf', httpd = '/usr/sbin/nginx', directory = '' } = attributes;
  if (agent === 'ocf:heartbeat:nginx' && ('configfile' in attributes || httpd === '/usr/sbin/nginx'))
    return { command: formatShellCommand('test', '-f', configfile), failure: `a node lacks ${configfile}.` };
  if (agent !== 'ocf:heartbeat:Filesystem') return undefined;
  const below = quoteText(`${directory.replace(/\/$/, '')}/`);
  return {
    command: `${formatShellCommand('mountpoint', '-q', directory)} || ! findmnt -ln -o TARGET | sed 's/^/:/' | grep -F :${below}`,
    failure: `a node has a mount below ${directory}, see above.`,
  };
}
