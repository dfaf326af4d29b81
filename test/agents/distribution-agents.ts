// Runs the agents of resource-agents, and the preflight checks that ask them, on a host in a network namespace.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addParametersForNewerAgents } from '../../src/emit/commands/release-parameters.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import type { Plan, Primitive } from '../../src/plan/plan.ts';
import { unwrapAgent } from '../../src/plan/wrapped-agents.ts';
import type { AgentName } from '../../templates/agents/index.ts';
import { getAgentPath } from './agent-sandbox.ts';
import type { RoutingHost } from './routing-host.ts';
import { getScriptWithoutMainCall } from './script-function.ts';

/** The directory with `resource.d` and `lib`. Set OCF_ROOT to test another release of resource-agents. */
export const ocfRoot = process.env['OCF_ROOT'] ?? '/usr/lib/ocf';

/** Returns the plan's first resource of an agent, with the parameters that it has in the cluster. */
export function findResource(plan: Plan, agent: string): Primitive {
  const { primitives } = getResourceLookupTables(addParametersForNewerAgents(plan));
  const resource = primitives.find((one) => unwrapAgent(one.agent).endsWith(`:${agent}`));
  if (!resource) throw new Error(`the plan has no ${agent}`);
  return resource;
}

/**
 * Runs one action as Pacemaker would. `monitor` is the recurring monitor, and `probe` the one before a start.
 * @param prefix A command that runs the agent, such as `env NAME=VALUE`.
 */
export function runDistributionAgent(
  host: RoutingHost,
  { id, agent, attributes }: Primitive,
  action: string,
  prefix: readonly string[] = [],
) {
  mkdirSync(join(host.folder, 'state'), { recursive: true });
  const parameters = {
    ...attributes,
    arp_count: '1',
    CRM_meta_interval: action === 'monitor' ? '10000' : '0',
  };
  const [, provider = '', name = ''] = agent.split(':');
  const path =
    provider === 'kp2pcm' ? getAgentPath(name as AgentName) : join(ocfRoot, 'resource.d', provider, name);
  return host.run([...prefix, path, action === 'probe' ? 'monitor' : action], {
    OCF_ROOT: ocfRoot,
    OCF_RESOURCE_INSTANCE: id,
    ...Object.fromEntries(Object.entries(parameters).map(([name, value]) => [`OCF_RESKEY_${name}`, value])),
  });
}

/** Calls functions of migrate.sh or check.sh with this host as lb1, and returns all output. */
export function callScriptOnHost(
  host: RoutingHost,
  plan: Plan,
  commands: string,
  root = ocfRoot,
  script = 'migrate.sh',
): string {
  const file = join(host.folder, script);
  writeFileSync(
    file,
    `${getScriptWithoutMainCall(plan, script)}cache_shell_functions_for_nodes
    this_node=lb1; set_reachable_nodes lb1; ${commands}; echo "problems: $problems"`,
  );
  const { status, output, log } = host.run(['bash', file], { OCF_ROOT: root, KP_WORK_DIR: host.folder });
  if (status !== 0) throw new Error(`${commands} ended with ${status}: ${output}${log}`);
  return log + output;
}

/** Runs the checks of migrate.sh that ask the agents. */
export function runPreflight(host: RoutingHost, plan: Plan, root = ocfRoot) {
  const output = callScriptOnHost(host, plan, 'check_installed_agents', root);
  return { stops: !output.includes('problems: 0'), output };
}
