// Older releases of resource-agents lack some parameters, and pcs refuses a parameter that the agent does not have.
// migrate.sh omits them on such a system (templates/scripts/network/ipv6-vips.sh and nfs-cutover.sh), so the replay does too.
import type { Plan } from '../../../src/plan/plan.ts';
import type { Machine } from '../../emit/targets/machine.ts';

const newerParameters = [
  { agent: 'IPaddr2', name: 'nodad' },
  { agent: 'nfsserver', name: 'nfs_server_scope' },
];

/**
 * Lists the recently added parameters, such as `nodad` of IPaddr2, that this machine's resource agents do not support.
 */
export function listUnknownParameters(machine: Machine): string[] {
  const readAgent = (agent: string) =>
    machine.runProgram(['cat', `/usr/lib/ocf/resource.d/heartbeat/${agent}`]);
  return newerParameters
    .filter(({ agent, name }) => !readAgent(agent).includes(`name="${name}"`))
    .map(({ name }) => name);
}

/** Returns a copy of the plan with the named resource agent parameters removed from all resources and pcs commands. */
export function omitParameters(plan: Plan, names: readonly string[]): Plan {
  return {
    ...plan,
    resources: plan.resources.map((resource) => {
      if (resource.kind !== 'primitive') return resource;
      const known = Object.entries(resource.attributes).filter(([name]) => !names.includes(name));
      return { ...resource, attributes: Object.fromEntries(known) };
    }),
    commands: plan.commands.map((command) => ({
      ...command,
      argv: command.argv.filter((word) => !names.some((name) => word.startsWith(`${name}=`))),
    })),
  };
}
