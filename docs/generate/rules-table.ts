import { placedKeywords } from '../../grammar/directives/index.ts';
import { firstStageRules, secondStageRules } from '../../src/mapping/rules.ts';
import type { Origin, Plan } from '../../src/plan/plan.ts';
import { keywordsOf } from './keywords-of.ts';
import { type Blocks, markdownTable } from './marked-blocks.ts';

/** The table of rules in docs/rules.md: what each says of itself, and what it has made in the given plans. */
export function ruleBlocks(plans: readonly Plan[]): Blocks {
  return { rules: rulesTable(elementsIn(plans), handledIn(plans)) };
}

/** Elements of plans by the name of the rule that makes them. */
function elementsIn(plans: readonly Plan[]): ReadonlyMap<string, ReadonlySet<string>> {
  const elements = new Map<string, Set<string>>();
  const add = ({ rule }: Origin, element: string) =>
    elements.set(rule, (elements.get(rule) ?? new Set()).add(element));
  for (const { cluster, properties, resources, constraints, alerts } of plans) {
    add(cluster.origins.name, 'cluster name');
    add(cluster.origins.token, 'totem token');
    for (const { name, origin } of properties) add(origin, `property \`${name}\``);
    for (const resource of resources)
      add(resource.origin, resource.kind === 'primitive' ? `\`${resource.agent}\`` : resource.kind);
    for (const { origin } of alerts) add(origin, 'alert');
    for (const { kind, origin } of constraints) add(origin, constraintNames[kind]);
  }
  return elements;
}

const constraintNames = {
  prefers: 'location score',
  avoids: 'location ban',
  rule: 'location rule',
  'score-attribute': 'location rule',
  unreported: 'location rule',
} as const;

/** Rules with the keywords whose lines they have handled: `mail vrrp_instance/smtp_alert`. */
function handledIn(plans: readonly Plan[]): ReadonlySet<string> {
  const fates = plans.flatMap((plan) => plan.fates);
  return new Set(fates.map(({ rule, path }) => `${rule} ${keywordsOf(path)?.join('/')}`));
}

function rulesTable(
  elements: ReadonlyMap<string, ReadonlySet<string>>,
  handled: ReadonlySet<string>,
): string {
  const paths = placedKeywords().map(({ path }) => path);
  const rows = [...firstStageRules, ...secondStageRules].map(({ name, sentence }) => [
    `\`${name}\``,
    sentence,
    [...(elements.get(name) ?? [])].sort().join(', ') || 'nothing of its own',
    paths
      .filter((path) => handled.has(`${name} ${path.join('/')}`))
      .map((path) => `\`${path.at(-1)}\``)
      .filter((word, index, all) => all.indexOf(word) === index)
      .join(' ') || 'no single directive',
  ]);
  return markdownTable(['Rule', 'Sentence', 'Creates', 'Directives'], rows);
}
