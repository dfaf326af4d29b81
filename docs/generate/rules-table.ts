import { listKeywordsWithPaths } from '../../grammar/directives/index.ts';
import { firstStageRules, secondStageRules } from '../../src/mapping/rules.ts';
import type { Origin, Plan } from '../../src/plan/plan.ts';
import { extractKeywordsFromPath } from './keywords-of.ts';
import { type Blocks, renderMarkdownTable } from './marked-blocks.ts';

/**
 * Returns the table of translation rules for docs/reference/rules.md. Each row describes one rule and lists the Pacemaker
 * elements that the rule created in the given plans.
 */
export function generateRulesSection(plans: readonly Plan[]): Blocks {
  return { rules: renderRulesTable(collectCreatedElements(plans), collectHandledKeywords(plans)) };
}

/**
 * Maps the name of each translation rule to the kinds of Pacemaker element, such as "location ban", that the rule
 * created in the given plans.
 */
function collectCreatedElements(plans: readonly Plan[]): ReadonlyMap<string, ReadonlySet<string>> {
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

/**
 * Collects which translation rule handled which keyword in the given plans. Each result is a string "RULE
 * KEYWORD_PATH", such as `mail vrrp_instance/smtp_alert`.
 */
function collectHandledKeywords(plans: readonly Plan[]): ReadonlySet<string> {
  const fates = plans.flatMap((plan) => plan.fates);
  return new Set(fates.map(({ rule, path }) => `${rule} ${extractKeywordsFromPath(path)?.join('/')}`));
}

function renderRulesTable(
  elements: ReadonlyMap<string, ReadonlySet<string>>,
  handled: ReadonlySet<string>,
): string {
  const paths = listKeywordsWithPaths().map(({ path }) => path);
  const rows = [...firstStageRules, ...secondStageRules].map(({ name, sentence }) => [
    `\`${name}\``,
    sentence,
    [...(elements.get(name) ?? [])].sort().join(', ') || 'no element of its own',
    paths
      .filter((path) => handled.has(`${name} ${path.join('/')}`))
      .map((path) => `\`${path.at(-1)}\``)
      .filter((word, index, all) => all.indexOf(word) === index)
      .join(' ') || 'no particular directive',
  ]);
  return renderMarkdownTable(['Rule', 'What it does', 'Creates', 'Directives'], rows);
}
