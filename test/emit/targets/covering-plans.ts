import { finalizeMigrationPlan } from '../../../src/emit/commands/finalize-plan.ts';
import type { Plan, Resource } from '../../../src/plan/plan.ts';
import { runsEverything } from '../../all-inputs.ts';
import { selectInputsCoveringAllFeatures } from '../../cover.ts';

type NamedPlan = readonly [name: string, plan: Plan];

/**
 * Reduces the given plans to a few small plans that together still contain every kind of pcs command. This keeps the
 * slow tests short, and a new kind of command is tested automatically. With KP2PCM_ALL=1, all plans are returned
 * unchanged.
 */
export function selectRepresentativePlans(plans: readonly NamedPlan[]): readonly NamedPlan[] {
  if (runsEverything) return plans;
  const singleResourcePlans = plans.flatMap(([name, plan]) =>
    plan.resources.flatMap((resource): NamedPlan[] =>
      resource.kind === 'primitive' ? [[name, replacePlanResources(plan, [resource])]] : [],
    ),
  );
  const mergedPlans = mergeSingleResourcePlans(
    selectInputsCoveringAllFeatures(singleResourcePlans.map(toSelectionCandidate)).map(({ named }) => named),
  );
  const coveredKinds = mergedPlans.flatMap(([, plan]) => [...listCommandKinds(plan)]);
  return [
    ...mergedPlans,
    ...selectInputsCoveringAllFeatures(plans.map(toSelectionCandidate), coveredKinds).map(
      ({ named }) => named,
    ),
  ];
}

const toSelectionCandidate = (named: NamedPlan) => ({
  named,
  kinds: listCommandKinds(named[1]),
  length: named[1].commands.length,
});

/**
 * Merges plans that have one resource each into fewer, larger plans. Each resource agent appears only once per plan,
 * because pcs may reject a second resource with the same parameters.
 */
function mergeSingleResourcePlans(singles: readonly NamedPlan[]): NamedPlan[] {
  const mergedPlans: { plan: Plan; from: Set<string>; taken: Set<string> }[] = [];
  for (const [name, plan] of singles) {
    const idsAndAgents = plan.resources.flatMap((resource) =>
      resource.kind === 'primitive' ? [resource.id, resource.agent] : [],
    );
    const compatiblePlan = mergedPlans.find(({ taken }) => !idsAndAgents.some((word) => taken.has(word)));
    const target = compatiblePlan ?? {
      plan: replacePlanResources(plan, []),
      from: new Set(),
      taken: new Set(),
    };
    if (!compatiblePlan) mergedPlans.push(target);
    // A monitor with a role exists only in plans that follow a clone. Their cib.xml has a newer schema.
    if (plan.followed) target.plan = { ...target.plan, followed: plan.followed };
    target.plan = replacePlanResources(target.plan, [...target.plan.resources, ...plan.resources]);
    target.from.add(name);
    for (const word of idsAndAgents) target.taken.add(word);
  }
  return mergedPlans.map(({ plan, from }) => [`resources of ${[...from].join(', ')}`, plan]);
}

function replacePlanResources(
  { format: _, planId: __, commands: ___, ...body }: Plan,
  resources: readonly Resource[],
): Plan {
  const emptyLists = { constraints: [], colocations: [], orders: [], fencingLevels: [], alerts: [] };
  return finalizeMigrationPlan({ ...body, ...emptyLists, resources });
}

/**
 * Lists the kinds of commands in a plan's `configure` step. Commands that differ only in resource names, node names or
 * values are of the same kind. Each parameter name of a resource agent, and each character that needs quoting, also
 * counts as a kind.
 */
function listCommandKinds({ nodes, resources, constraints, alerts, commands }: Plan): Set<string> {
  const names = new Set([
    ...[...resources, ...alerts].map(({ id }) => id),
    ...nodes.map(({ name }) => name),
    ...constraints.flatMap((constraint) => ('attribute' in constraint ? constraint.attribute : [])),
    ...constraints.flatMap((constraint) => ('attributes' in constraint ? constraint.attributes : [])),
  ]);
  const kinds = new Set<string>();
  for (const { argv } of commands.filter(({ step }) => step === 'configure')) {
    const words: string[] = [];
    for (const word of argv) {
      const shape = generaliseArgument(word, names);
      if (shape.endsWith('=')) kinds.add(`${words.at(-1)} ${shape}`);
      // Skip a word that repeats the previous one, so that a list of resource or node names is the same at any length.
      else if (shape !== words.at(-1)) words.push(shape);
    }
    kinds.add(words.join(' ').replace(/( or not_defined NAME)+/, ' or …'));
    for (const character of argv.join('').match(/[^\w.:/=,#+-]/gu) ?? [])
      kinds.add(character > '~' ? 'beyond ASCII' : character);
  }
  return kinds;
}

function generaliseArgument(word: string, names: ReadonlySet<string>): string {
  // Reduce an XML argument to its distinct tags and their attribute names, and drop the attribute values.
  if (word.startsWith('<')) return [...new Set(word.replace(/"[^"]*"/g, '').match(/<[^>]*>/g))].join('');
  const [name = ''] = word.split('=', 1);
  const shape = names.has(name)
    ? 'NAME'
    : name.replace(/^-?\d+$/, 'NUMBER').replace(/^systemd:.*/, 'systemd:');
  return name === word ? shape : `${shape}=`;
}
