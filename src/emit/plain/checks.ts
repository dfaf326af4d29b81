import { getResourceLookupTables } from '../../plan/contents.ts';
import { getCheckNameInResourceId } from '../../plan/element-ids.ts';
import type { Plan, Primitive } from '../../plan/plan.ts';
import { escapeToSingleLine, quoteText } from '../../shell/quote-text.ts';
import { createNodeNameFormatter } from '../commands/words.ts';
import { listChecksThatAffectPlacement } from '../scripts/needs.ts';
import { listAllowedNodes } from './handover.ts';

/**
 * Lists the checks that decide where the VIPs run, with what the plain scripts need to run them and to judge their
 * results. A check that the nodes define differently has one entry for each definition.
 */
export function listChecksForPlainScripts(plan: Plan) {
  const { setting } = getResourceLookupTables(plan);
  return listChecksThatAffectPlacement(plan).flatMap(([, attribute = '', , bad = '', ...groups]) => {
    // A service that has replaced a check has no attribute. Pacemaker itself reports its failures.
    const resources = bad === '' ? [] : (setting.get(attribute) ?? []);
    const succeedsOn = plan.roleChecks?.find((check) => check.attribute === attribute)?.succeedsOn;
    const [first] = resources;
    if (!first) return [];
    const canBeRole = first.agent.startsWith('ocf:kp2pcm:track');
    const advice =
      ' If that is by design, translate again with this in kp2pcm.yaml: checks: ' +
      `{ ${getCheckNameInResourceId(first.id)}: { succeeds-on: one-node } } (or some-nodes)`;
    return {
      id: first.id,
      attribute,
      bad,
      succeedsOn: succeedsOn ?? 'all-nodes',
      /** True if the check keeps a group off some nodes by design, so that a failover has to wait for it. */
      bansByDesign: succeedsOn !== undefined && groups.length > 0,
      advice: canBeRole && !succeedsOn ? advice : '',
      scripts: resources.flatMap((resource) =>
        resource.attributes['command'] === undefined
          ? []
          : {
              nodes: listNodesThatRunCheck(plan, resource),
              isOnOneNode: listNodesThatRunCheck(plan, resource).length === 1,
              trial: bad === '1' && !succeedsOn ? listTrialArguments(resource) : [],
              warning: escapeToSingleLine(
                `${resource.id} fails, but the plan assumes that it succeeds on every node.${advice}`,
              ),
              wait: buildCommandThatWaitsForResult(resource),
            },
      ),
    };
  });
}

function listNodesThatRunCheck(plan: Plan, { id }: Primitive) {
  const formatNodeName = createNodeNameFormatter(plan.nodes);
  const names = listAllowedNodes(plan, `${id}-clone`) ?? plan.nodes.map(({ name }) => name);
  return names.map((name) => formatNodeName(name));
}

/** Returns the arguments of the shell function node_run_script_once. */
function listTrialArguments({ attributes }: Primitive): string[] {
  return ['command', 'user', 'group', 'timeout', 'umask', 'use_symlink_paths'].map(
    (name) => attributes[name] ?? '',
  );
}

function buildCommandThatWaitsForResult({ attributes: { name = '', timeout = '10' } }: Primitive): string {
  const seconds = Math.ceil(Number(timeout)) + 10;
  return `for _ in $(seq ${seconds}); do attrd_updater -Q -n ${quoteText(name)} -N "$(crm_node -n)" | grep -q 'value="[^"]' && break; sleep 1; done`;
}
