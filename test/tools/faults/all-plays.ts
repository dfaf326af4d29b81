import type { Plan } from '../../../src/plan/plan.ts';
import { translate } from '../../../src/translate.ts';
import type { TranslateOptions } from '../../../src/translation.ts';
import { ReactingWorld } from '../../emit/reacting-world.ts';
import { cases, translationInput } from '../../fixtures.ts';
import { type Fault, faults, momentsOf, type Part, type Play, scriptOptions } from './play.ts';

/**
 * All fault injection tests for one fixture, with the simulated clusters that they use. The caller must delete the
 * temporary directories of these clusters.
 */
export interface Plays {
  readonly plays: readonly Play[];
  readonly worlds: readonly ReactingWorld[];
}

/**
 * Builds the fault injection tests for a fixture. First runs a migration, a configuration change and a rollback without
 * faults, to record their commands. Then creates one test for each kind of fault at each command that changes
 * something. The migration is split into preparation and cutover, so that cutover tests need not repeat the
 * preparation.
 */
export function allPlays(fixture: string): Plays {
  const worlds: ReactingWorld[] = [new ReactingWorld(planOf(fixture))];
  const plays: Play[] = [];
  const add = (part: Omit<Part, 'begin' | 'isLast'>, begin: ReactingWorld, isLast = true): ReactingWorld => {
    begin.lay('calls', '');
    const after = begin.copy();
    worlds.push(after);
    const { status, output } = after.run(part.script, part.options);
    if (status !== 0) throw new Error(`${part.name} without a fault:\n${output}`);
    plays.push(...playsOf({ ...part, begin, isLast }, after));
    after.endFault();
    return after;
  };
  const migrate = scriptOptions['migrate.sh'];
  const steps = (names: string) => ['--step', names, ...migrate];
  const script = 'migrate.sh';
  const prepared = add(
    { name: 'preparation', script, options: steps('preflight,backup,prepare,cluster,configure') },
    worlds[0] as ReactingWorld,
    false,
  );
  const migrated = add({ name: 'cutover', script, options: steps('cutover,check') }, prepared);
  const changed = migrated.copy();
  worlds.push(changed);
  // Install a second plan that puts the same VIPs into different resources. This is the riskiest configuration change.
  changed.laySecondPlan(planOf(fixture, { addresses: 'list' }));
  add({ name: 'change', script, options: migrate }, changed);
  add({ name: 'rollback', script: 'rollback.sh', options: scriptOptions['rollback.sh'] }, migrated);
  return { plays, worlds };
}

function playsOf(part: Part, after: ReactingWorld): Play[] {
  return momentsOf(after).flatMap((moment, index) =>
    faults.map((fault: Fault, turn) => ({
      ...{ ...moment, part, fault },
      next: (index + turn) % 2 === 0 ? part.script : 'rollback.sh',
    })),
  );
}

/** Translates a single fixture and returns its plan. Other fixtures are not translated, because that would be slow. */
export function planOf(fixture: string, options: TranslateOptions = {}): Plan {
  const found = cases.find(({ name }) => name === fixture);
  if (!found) throw new Error(`there is no fixture ${fixture}`);
  const input = translationInput(found);
  const { plan } = translate({ ...input, options: { ...input.options, ...options } });
  if (!plan) throw new Error(`${fixture} is not translated`);
  // Remove the user's scripts and secrets from the plan, because the simulated nodes do not have these files.
  return { ...plan, scripts: [], secrets: [] };
}
