import { listCodesThatStopMigration } from '../../../src/emit/report/gain-and-cost/verdict.ts';
import { translate } from '../../../src/pipeline/run-stages.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { ReactingWorld } from '../../emit/worlds/reacting-world.ts';
import { buildTranslateInputForFixture, cases } from '../../fixtures.ts';
import {
  type Fault,
  type FaultTest,
  faults,
  listInjectionPoints,
  type ScriptRun,
  scriptOptions,
} from './play.ts';

/**
 * All fault injection tests for one fixture, with the simulated clusters that they use. The caller must delete the
 * temporary directories of these clusters.
 */
export interface FaultTestSuite {
  readonly plays: readonly FaultTest[];
  readonly worlds: readonly ReactingWorld[];
}

/**
 * Builds the fault injection tests for a fixture. First runs a migration, a configuration change and a rollback without
 * faults, to record their commands. Then creates one test for each kind of fault at each command that changes
 * something. The migration is split into preparation and cutover, so that cutover tests need not repeat the
 * preparation.
 */
export function buildFaultTests(fixture: string): FaultTestSuite {
  const worlds: ReactingWorld[] = [new ReactingWorld(translateFixtureToPlan(fixture))];
  const plays: FaultTest[] = [];
  const addTestsForScriptRun = (
    part: Omit<ScriptRun, 'begin' | 'isLast'>,
    begin: ReactingWorld,
    isLast = true,
  ): ReactingWorld => {
    begin.writeFile('calls', '');
    const after = begin.copy();
    worlds.push(after);
    const { status, output } = after.runScript(part.script, part.options);
    if (status !== 0) throw new Error(`${part.name} without a fault:\n${output}`);
    plays.push(...buildTestsForEachCommand({ ...part, begin, isLast }, after));
    after.removeInjectedFault();
    return after;
  };
  const migrate = scriptOptions['migrate.sh'];
  const buildStepOptions = (names: string) => ['--step', names, ...migrate];
  const script = 'migrate.sh';
  const prepared = addTestsForScriptRun(
    { name: 'preparation', script, options: buildStepOptions('preflight,backup,prepare,cluster,configure') },
    worlds[0] as ReactingWorld,
    false,
  );
  const migrated = addTestsForScriptRun(
    { name: 'cutover', script, options: buildStepOptions('cutover,check') },
    prepared,
  );
  const changed = migrated.copy();
  worlds.push(changed);
  // Install a second plan that puts the same VIPs into different resources. This is the riskiest configuration change.
  changed.replaceScriptsWithNextPlan(translateFixtureToPlan(fixture, { agents: 'fast' }));
  addTestsForScriptRun({ name: 'change', script, options: migrate }, changed);
  addTestsForScriptRun(
    { name: 'rollback', script: 'rollback.sh', options: scriptOptions['rollback.sh'] },
    migrated,
  );
  return { plays, worlds };
}

function buildTestsForEachCommand(part: ScriptRun, after: ReactingWorld): FaultTest[] {
  return listInjectionPoints(after).flatMap((moment, index) =>
    faults.map((fault: Fault, turn) => ({
      ...{ ...moment, part, fault },
      next: (index + turn) % 2 === 0 ? part.script : 'rollback.sh',
    })),
  );
}

/** Translates a single fixture and returns its plan. Other fixtures are not translated, because that would be slow. */
export function translateFixtureToPlan(fixture: string, options: TranslateOptions = {}): Plan {
  const found = cases.find(({ name }) => name === fixture);
  if (!found) throw new Error(`there is no fixture ${fixture}`);
  const input = buildTranslateInputForFixture(found);
  const { plan } = translate({ ...input, options: { ...input.options, ...options } });
  if (!plan) throw new Error(`${fixture} is not translated`);
  const risks = listCodesThatStopMigration(plan);
  const warnings = (plan.warnings ?? []).map((warning) =>
    risks.includes(warning.code) ? { ...warning, accepted: 'the nodes are simulated' } : warning,
  );
  // Remove the user's scripts and secrets from the plan, because the simulated nodes do not have these files.
  return { ...plan, warnings, scripts: [], secrets: [] };
}
