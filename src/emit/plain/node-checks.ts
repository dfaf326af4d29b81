// Selects the `node_…` checks of the full scripts that the plain scripts run, and gives them their arguments.

import { groupByKey } from '../../collections/group-by-key.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../../plan/contents.ts';
import type { Plan, Primitive } from '../../plan/plan.ts';
import { findWarnings, listAcceptedControls } from '../../plan/warnings.ts';
import { unwrapAgent } from '../../plan/wrapped-agents.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { countCorosyncLinks } from '../commands/commands.ts';
import { listIpAddr2Vips, parametersForNewerIpAddr2 } from '../commands/release-parameters.ts';
import { type CommandWord, createNodeNameFormatter, formatNameValueArguments } from '../commands/words.ts';
import { listChecksForPlainScripts } from './checks.ts';
import { wrapShellArguments } from './commands.ts';
import { copyScriptPart, copyShellFunctions } from './copied-functions.ts';
import { listAllowedNodes } from './handover.ts';

/** The call of a function that prints its findings. Without `node`, it runs on every node. */
interface NodeCheck {
  readonly node?: string;
  readonly call: readonly [name: `node_${string}`, ...words: CommandWord[]];
  /** What the script says after the findings, unless they are only warnings. */
  readonly failure: string;
}

const ocfRoot = '/usr/lib/ocf';

/** Returns the checks in step 1 of migrate.sh. */
export function collectPreflightChecks(plan: Plan) {
  const checks = [
    listHostChecks,
    listAgentChecks,
    listServiceChecks,
    listSecurityChecks,
    listUnitChecks,
    listTimeoutChecks,
  ].flatMap((list) => list(plan));
  const hasTrials = listChecksForPlainScripts(plan).some(({ scripts }) =>
    scripts.some(({ trial }) => trial.length > 0),
  );
  const { functions, calls } = formatChecks(plan, checks, [
    ...(hasTrials ? ['node_run_script_once'] : []),
    'node_list_unit_files',
  ]);
  // The translation has read the command lines of the checks, and knows whether a stop in them matters.
  const losesCheck = findWarnings(plan, 'KP382').some(({ effect }) => effect === 'failover-is-lost');
  return {
    functions: [
      functions,
      ...['describe-controls', 'find-controls', 'scan-commands'].map(copyScriptPart),
    ].join('\n'),
    calls,
    lostControls: [
      'job',
      'bound',
      'inline',
      'notify',
      ...(losesCheck ? ['check'] : []),
      ...listAcceptedControls(plan),
    ],
    handledStops: [...new Set(plan.keepalivedStops?.handled.map(({ path }) => `stops ${path}:`))],
    ports: listClusterPorts(plan),
  };
}

/** pcsd uses the first address of a node. Each link of Corosync has its own port. */
function listClusterPorts({ nodes }: Plan) {
  const formatNodeName = createNodeNameFormatter(nodes);
  const links = countCorosyncLinks(nodes);
  return nodes.flatMap(({ name, addresses }) => {
    const node = formatNodeName(name);
    const used = links === 0 ? [node] : addresses.slice(0, links);
    return [
      { node, address: used[0], protocol: 'tcp', port: '2224' },
      ...used.map((address, link) => ({ node, address, protocol: 'udp', port: `${5405 + link}` })),
    ];
  });
}

/** Returns the checks of check.sh: nothing on a node may keep a service or a script from starting there. */
export function collectServiceChecks(plan: Plan) {
  return formatChecks(plan, [...listServiceChecks(plan, 'yes'), ...listSecurityChecks(plan)]);
}

function formatChecks({ nodes }: Plan, checks: readonly NodeCheck[], moreFunctions: readonly string[] = []) {
  const formatNodeName = createNodeNameFormatter(nodes);
  return {
    functions: copyShellFunctions([...checks.map(({ call: [name] }) => name), ...moreFunctions]),
    calls: checks.map(({ node, call, failure }) => ({
      lines: wrapShellArguments([
        ...(node === undefined ? ['check_all'] : ['check_on', formatNodeName(node)]),
        ...call,
      ]),
      failure: escapeToSingleLine(failure),
    })),
  };
}

function listHostChecks({ nodes, cluster: { quorumDevice } }: Plan): NodeCheck[] {
  const formatNodeName = createNodeNameFormatter(nodes);
  // If the plan has addresses, pcs and Corosync use them.
  const names = countCorosyncLinks(nodes) === 0 ? nodes.map(({ name }) => formatNodeName(name)) : [];
  const host: NodeCheck = {
    call: ['node_check_host', ...names],
    failure: 'a node cannot join a cluster. See above.',
  };
  const account: NodeCheck = { ...host, call: ['node_report_expired_account'] };
  if (!quorumDevice) return [host, account];
  const device: NodeCheck = {
    call: ['node_check_quorum_device_host', quorumDevice.host, 'problem', '2224:pcsd', '5403:corosync-qnetd'],
    failure: 'a node cannot use the quorum device. See above.',
  };
  return [host, account, device];
}

/** A node whose keepalived.conf was not translated runs the scripts of the others. */
function listSecurityChecks({ scripts = [], nodes }: Plan): NodeCheck[] {
  const assumed = nodes.flatMap(({ name, file }) => (file === undefined ? name : []));
  const secured = scripts.filter(({ mustBeSafe }) => mustBeSafe);
  const alike = groupByKey(secured, ({ user, group, path }) => JSON.stringify([user, group, path]));
  return [...alike.values()].flatMap((same) => {
    const [{ user = '', group = '', path }] = same;
    const check: NodeCheck = {
      call: ['node_check_script_security', user, group, path],
      failure: 'a script is unsafe, or its node did not answer. See above.',
    };
    const names = [...same.map(({ node }) => node), ...assumed];
    return names.length === nodes.length ? check : names.map((node) => ({ ...check, node }));
  });
}

function listUnitChecks({ scripts = [] }: Plan): NodeCheck[] {
  if (scripts.length === 0) return [];
  return [
    { call: ['node_report_inherited_settings', 'keepalived.service'], failure: 'a node did not answer.' },
  ];
}

function listTimeoutChecks(plan: Plan): NodeCheck[] {
  return getResourceLookupTables(plan).primitives.flatMap(({ id, agent, attributes }): NodeCheck[] => {
    const { command, timeout = '', fall = '' } = attributes;
    if (!agent.startsWith('ocf:kp2pcm:track') || command === undefined) return [];
    const call = ['node_report_check_that_asks_systemd', id, command, timeout, fall] as const;
    return [{ call, failure: 'a node did not answer.' }];
  });
}

/** Lists the checks that ask the distribution's agents whether they can run the VIPs and routes. */
export function listAgentChecks(plan: Plan): NodeCheck[] {
  const routes = getResourceLookupTables(plan).primitives.filter(
    ({ agent, origin }) => unwrapAgent(agent) === 'ocf:heartbeat:Route' && origin.rule === 'virtual-route',
  );
  return [...listIpAddr2Vips(plan).flatMap(listChecksOfVip), ...routes.map(buildCheckOfRoute)];
}

function listChecksOfVip({ attributes, attributesOnNodes }: Primitive): NodeCheck[] {
  const { ip = '', cidr_netmask = '' } = attributes;
  const parameters = formatNameValueArguments(parametersForNewerIpAddr2);
  return (attributesOnNodes ?? [{ node: undefined, attributes }]).flatMap(
    ({ node, attributes: { nic = '' } }) => {
      const words = [ocfRoot, ip, `${nic}/${cidr_netmask}`];
      const calls: NodeCheck['call'][] = [['node_check_ipaddr2', ...words, ...parameters]];
      if (ip.includes(':')) calls.push(['node_check_ipv6_vip_in_vrf', ...words]);
      const failure = `IPaddr2 cannot run ${ip}. See above.`;
      return calls.map((call) => ({ ...(node !== undefined && { node }), call, failure }));
    },
  );
}

/** Keepalived marks its own routes with protocol 18. */
function buildCheckOfRoute({
  attributes: { family = '', destination = '', table = '' },
}: Primitive): NodeCheck {
  return {
    call: ['node_check_route_agent', ocfRoot, '18|keepalived', family, destination, table],
    failure: `the agent Route cannot run the route to ${destination}. See above.`,
  };
}

/** The plain scripts migrate no NFS server, so they need no check of exported directories. */
export function listServiceChecks(plan: Plan, isManaged: 'yes' | 'no' = 'no'): NodeCheck[] {
  const { services, outermost } = getResourceLookupTables(plan);
  return services.flatMap((service) => {
    const agent = unwrapAgent(service.agent);
    const call = selectCheckOfService({ ...service, agent }, isManaged, plan);
    if (!call) return [];
    const failure =
      agent === service.agent && !agent.startsWith('systemd:')
        ? `a start of ${service.id} on the node above would stop it and its VIPs on all nodes.`
        : `the node above cannot run ${service.id}.`;
    const parent = outermost.find(({ id }) =>
      listPrimitivesInGroupOrClone(plan, id).some((member) => member === service),
    );
    const allowed = listAllowedNodes(plan, parent?.id ?? '');
    return allowed?.map((node) => ({ call, failure, node })) ?? [{ call, failure }];
  });
}

function selectCheckOfService(
  { id, agent, attributes, meta }: Primitive,
  isManaged: string,
  plan: Plan,
): NodeCheck['call'] | undefined {
  const { clones, addresses } = getResourceLookupTables(plan);
  if (agent.startsWith('systemd:') && !/target-role|is-managed|maintenance/.test(Object.keys(meta).join())) {
    const unit = [agent.slice('systemd:'.length), clones.some(({ of }) => of === id) ? 'clone' : 'member'];
    return isManaged === 'yes'
      ? ['node_check_unit_health', ...unit]
      : ['node_check_nonlocal_bind', ...unit, ...addresses.map(({ address }) => address)];
  }
  const { httpd = 'nginx', configfile = '', status10url = '', directory = '' } = attributes;
  if (agent === 'ocf:heartbeat:nginx')
    return ['node_find_missing_nginx_files', httpd, configfile, status10url];
  if (agent === 'ocf:heartbeat:Filesystem')
    return ['node_find_mount_below', directory.replace(/\/$/, ''), isManaged];
  return undefined;
}
