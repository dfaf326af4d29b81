import { groupedBy } from '../../../grammar/source/grouped.ts';
import type { Constraint } from '../../plan/plan.ts';
import { originOf } from '../contribution.ts';
import { basesOf } from '../placement/scores.ts';
import type { Rule } from '../rule.ts';

const name = 'first-report';

/**
 * With weight 0 Keepalived waits for the first success, and with any other weight for three advert intervals, in which most
 * checks have reported. Pacemaker would move the group before the agents have started.
 */
export const firstReport: Rule = {
  name,
  sentence:
    'until all its checks have reported, a node that has just started does not take a group from another node',
  apply({ checks, services, constraints, groups }) {
    const agents = [...Object.values(checks), services.pings].flat().flatMap(({ variants }) => variants);
    const kept = new Set(
      agents.flatMap(({ attribute, nodes }) => nodes.map((node) => `${node} ${attribute}`)),
    );
    const looking = constraints.filter(
      (constraint) => constraint.kind === 'rule' || constraint.kind === 'score-attribute',
    );
    const rules = groupedBy(looking, ({ resource }) => resource);
    return groups.map((group) => {
      const perNode = group.nodes.map((node) => {
        const counted = (rules.get(group.id) ?? []).filter((rule) => (rule.node ?? node) === node);
        const attributes = new Set(counted.map(({ attribute }) => attribute));
        return {
          node,
          attributes: [...attributes].filter((attribute) => kept.has(`${node} ${attribute}`)).sort(),
        };
      });
      const isAlike = new Set(perNode.map(({ attributes }) => attributes.join())).size === 1;
      const reporting = perNode
        .slice(0, isAlike ? 1 : undefined)
        .filter((onNode) => onNode.attributes.length > 0);
      const constraints = reporting.map(({ node, attributes }): Constraint => {
        const why = `until all checks have reported, ${isAlike ? 'a node' : node} does not take the group from another one`;
        return {
          kind: 'unreported',
          id: `${group.id}-unreported${isAlike ? '' : `-${node}`}`,
          resource: group.id,
          score: basesOf(group).unreported,
          attributes,
          ...(!isAlike && { node }),
          origin: originOf(name, 'equivalent', why, []),
        };
      });
      return { constraints };
    });
  },
};
