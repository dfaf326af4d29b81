import { unitsOfAgent } from '../keepalived/services/server-names.ts';
import { followingServices } from '../mapping/services/called-services.ts';
import { contentsOf } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import { commandsOn } from './report-notify-scripts.ts';

/** Services that --manage-services would add to groups instead of notify scripts, with the id of the scripts' agent. */
export function reportServiceOffers(plan: Plan) {
  const { primitives, notifiers } = contentsOf(plan);
  const agents = new Map(primitives.map((primitive) => [primitive.id, primitive]));
  const configured = plan.nodes.filter(({ file }) => file !== undefined);
  const owners = notifiers.flatMap(({ group, clone }) => {
    const agent = agents.get(clone);
    return agent ? [{ group, nodes: configured.map(({ name }) => commandsOn(name, agent)) }] : [];
  });
  const run = new Set(primitives.flatMap(({ agent }) => unitsOfAgent(agent)));
  // A check that stays may depend on the service: then the scripts stay too.
  const offered = new Set(plan.offers?.map(({ check }) => agents.get(check)?.attributes['name']));
  const waiting = plan.constraints.flatMap((rule) =>
    rule.kind === 'rule' &&
    rule.score === '-INFINITY' &&
    /^track-(?:script|process)$/.test(rule.origin.rule) &&
    !offered.has(rule.attribute)
      ? rule.resource
      : [],
  );
  return followingServices(owners, run).flatMap(({ unit, group, scripts: [first] }) =>
    first && !waiting.includes(group) ? [{ id: first.id, group, unit }] : [],
  );
}
