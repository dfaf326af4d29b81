// Some parameters of IPaddr2 exist only in newer releases of resource-agents. An older agent ignores them, but pcs,
// crmsh and the Ansible role refuse a parameter that the installed agent does not declare.

import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Plan, Primitive } from '../../plan/plan.ts';
import type { PcsDialect } from '../../plan/translate-options.ts';
import { unwrapAgent } from '../../plan/wrapped-agents.ts';
import { buildOrderedPcsCommands } from './commands.ts';
import { formatNameValueArguments, type ScriptCommand } from './words.ts';

/**
 * The parameters that every VIP of IPaddr2 gets, whichever release is installed, so that a later upgrade changes
 * nothing. migrate.sh shows them in its pcs commands, and templates/scripts/network/ip-addr2.sh gets them past pcs.
 * - `check_link_status`: from 4.17 on, IPaddr2 fails a VIP whose link is down, even if nothing tracks that link.
 * - `proto`: 4.16.0 fails if two routes cover the VIP. It considers only routes of this protocol, and 255 is unassigned.
 *   The agent needs no route, because the plan gives it the interface and the prefix length.
 */
export const parametersForNewerIpAddr2 = { check_link_status: 'false', proto: '255' } as const;

const parameterWords = formatNameValueArguments(parametersForNewerIpAddr2);
const parameterText = parameterWords.join(' and ');
const purpose =
  'Without them, newer releases of IPaddr2 stop a VIP whose link is down although nothing tracks that link, or fail if two routes cover the VIP.';

/** Lists the resources of IPaddr2 that hold the VIPs of the plan. */
export function listIpAddr2Vips(plan: Plan): Primitive[] {
  const { addresses, primitives } = getResourceLookupTables(plan);
  const ids = new Set(addresses.map(({ resource }) => resource));
  return primitives.filter(({ id, agent }) => unwrapAgent(agent) === 'ocf:heartbeat:IPaddr2' && ids.has(id));
}

function changeVipParameters(
  plan: Plan,
  change: (parameters: Primitive['attributes']) => Primitive['attributes'],
): Plan {
  const changed = new Map(
    listIpAddr2Vips(plan).map((vip) => [vip.id, { ...vip, attributes: change(vip.attributes) }]),
  );
  return { ...plan, resources: plan.resources.map((resource) => changed.get(resource.id) ?? resource) };
}

/** Returns the plan for an output that does not depend on what the installed agent declares. */
export function addParametersForNewerAgents(plan: Plan): Plan {
  return changeVipParameters(plan, (parameters) => ({ ...parameters, ...parametersForNewerIpAddr2 }));
}

/** Returns the words of the commands that a plan stores, with the parameters that migrate.sh gives each VIP. */
export function listStoredCommandsAsInScript(plan: Plan): (readonly string[])[] {
  const vips = new Set(listIpAddr2Vips(plan).map(({ id }) => `pcs resource create ${id}`));
  return plan.commands.map(({ argv }) => {
    if (!vips.has(argv.slice(0, 4).join(' '))) return argv;
    const end = argv.includes('op') ? argv.indexOf('op') : argv.length;
    return [...argv.slice(0, end), ...parameterWords, ...argv.slice(end)];
  });
}

/** Returns the plan for an output that must work with every release, but cannot force a parameter. */
export function removeParametersOfNewerAgents(plan: Plan): Plan {
  return changeVipParameters(plan, ({ nodad: _, ...parameters }) => parameters);
}

/**
 * Returns the pcs commands of the plan in a form that works with every release of IPaddr2. The parameters are part of
 * the command that creates the VIP, because Pacemaker would restart the VIP if a later command added them.
 */
export function buildPcsCommandsForAnyAgentRelease(plan: Plan, pcs: PcsDialect): ScriptCommand[] {
  const vips = new Set(listIpAddr2Vips(plan).map(({ id }) => `pcs resource create ${id}`));
  return buildOrderedPcsCommands(addParametersForNewerAgents(plan), pcs).map((command) =>
    vips.has(command.words.slice(0, 4).join(' '))
      ? { ...command, words: [...command.words, '--force'] }
      : command,
  );
}

/** Returns the paragraph that explains `--force` in the commands of `buildPcsCommandsForAnyAgentRelease`. */
export function explainForcedParameters(plan: Plan): string[] {
  if (listIpAddr2Vips(plan).length === 0) return [];
  return [
    `Each VIP gets ${parameterText}. ${purpose} An older IPaddr2 ignores the parameters that it lacks. pcs then needs --force, and prints a warning.`,
  ];
}

/** Returns the paragraph that names the parameters that are missing from an output for crmsh or Ansible. */
export function explainOmittedParameters(plan: Plan): string[] {
  const vips = listIpAddr2Vips(plan);
  if (vips.length === 0) return [];
  const ipv6Vips = vips.flatMap(({ id, attributes }) => ('nodad' in attributes ? id : []));
  const nodad =
    ipv6Vips.length > 0
      ? ` Also add nodad=true to ${ipv6Vips.join(', ')}, or each move takes about 2 s longer.`
      : '';
  return [
    `PARAMETERS: add ${parameterText} to each IPaddr2 resource. ${purpose}${nodad} This file leaves them ` +
      'out, because the tool refuses a parameter that the installed agent lacks. Add only those that the ' +
      'metadata of the installed IPaddr2 lists, and look again after each upgrade of resource-agents.',
  ];
}
