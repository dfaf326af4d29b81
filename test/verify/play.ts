import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  adaptCibToPacemakerVersion,
  CrmSimulation,
  createExternalProgramRunner,
} from '../../src/cli/verify/crm-simulation.ts';
import { renderCibXml } from '../../src/emit/targets/cib.ts';
import type { Translation } from '../../src/pipeline/input-and-result.ts';
import type { PacemakerState, Scheduler, VerificationSubject } from '../../src/plan/pacemaker-state.ts';
import { PlacementModel } from '../../src/plan/placement-model.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { Comparison, formatResourceGroupPlacement } from '../../src/verify/compare.ts';
import { addStandInsForClonesOfUser } from '../../src/verify/followed-primary.ts';
import {
  buildVerificationReport,
  renderVerification,
  type VerificationReport,
} from '../../src/verify/report.ts';
import { chooseFailureScenarios, type Scenario } from '../../src/verify/scenarios.ts';
import { renderClusterConfigs, type SmallCluster } from '../laws/random-cluster.ts';
import { translateNodes } from '../memory-tree.ts';

/** Returns the parts of a translation that a verification needs, or undefined if the file of a node is missing. */
export function toVerificationSubject({
  plan,
  elections,
  diagnostics,
}: Translation): VerificationSubject | undefined {
  if (!plan || !elections || plan.nodes.some(({ file }) => file === undefined)) return undefined;
  return { plan: addStandInsForClonesOfUser(plan), elections, diagnostics };
}

/** Translates a randomly generated cluster for verification. */
export function translateRandomCluster(small: SmallCluster): VerificationSubject {
  const translation = translateNodes(renderClusterConfigs(small));
  const subject = toVerificationSubject(translation);
  if (!subject) throw new Error(translation.diagnostics.map(({ summary }) => summary).join('; '));
  return subject;
}

/** Returns an evenly spaced sample of the standard scenarios, followed by some random ones. */
export function sampleScenarios({ elections }: VerificationSubject, count: number, seed = 1): Scenario[] {
  const simple = chooseFailureScenarios(elections, { count: 0, seed }).scenarios;
  const all = chooseFailureScenarios(elections, { count: simple.length + Math.ceil(count / 4), seed });
  const random = all.scenarios.slice(simple.length);
  const step = Math.max(1, simple.length / (count - random.length));
  return [
    ...simple.filter((_, index) => Math.floor(index / step) !== Math.floor((index - 1) / step)),
    ...random,
  ];
}

/** A scheduler that runs crm_simulate and kp2pcm's model of Pacemaker side by side, and records where they disagree. */
class ComparedScheduler implements Scheduler {
  readonly canPromote = true;
  readonly differences: string[] = [];
  private readonly real: Scheduler;
  private readonly model: PlacementModel;

  /** The model cannot place the groups that follow a primary. */
  private readonly followers: readonly string[];

  constructor(real: Scheduler, model: PlacementModel, { followed = [] }: Plan) {
    this.followers = followed.map(({ group }) => group);
    this.real = real;
    this.model = model;
  }

  async start() {
    return this.compareStates('start', await this.real.start(), this.model.start());
  }

  async next(...step: Parameters<Scheduler['next']>) {
    return this.compareStates(
      JSON.stringify(step[1]),
      await this.real.next(...step),
      this.model.next(...step),
    );
  }

  private compareStates(stepLabel: string, real: PacemakerState, modelled: PacemakerState): PacemakerState {
    const [predicted, expected] = [modelled, real].map(({ placements, early = new Map() }) =>
      [...placements, ...early]
        .filter(([id]) => !this.followers.includes(id))
        .map(([id, placement]) => `${id}: ${formatResourceGroupPlacement(placement)}`)
        .join(', '),
    );
    if (predicted !== expected)
      this.differences.push(`${stepLabel}\n  crm_simulate: ${expected}\n  model: ${predicted}`);
    return real;
  }
}

/**
 * Runs scenarios with crm_simulate, as `kp2pcm verify` does. Throws if kp2pcm's model of Pacemaker disagrees with
 * crm_simulate at any step.
 * @param tested a modified plan to simulate, to test that a mistake is detected
 */
export function verifyWithCrmSimulate(
  subject: VerificationSubject,
  scenarios: readonly Scenario[],
  tested: Plan = subject.plan,
): Promise<VerificationReport> {
  return useCrmSimulate(subject, tested, async (real) => {
    const scheduler = new ComparedScheduler(real, new PlacementModel(subject, tested), tested);
    const report = await runWithScheduler(scheduler, subject, scenarios);
    if (scheduler.differences.length > 0) throw new Error(scheduler.differences.slice(0, 3).join('\n'));
    return report;
  });
}

/** Calls a function with a scheduler that runs crm_simulate on a plan, and removes its files afterwards. */
export async function useCrmSimulate<T>(
  subject: VerificationSubject,
  tested: Plan,
  use: (scheduler: Scheduler) => Promise<T>,
): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'kp2pcm-verify-'));
  try {
    const [version = ''] = /\d[\d.]+/.exec(spawnSync('crm_simulate', ['--version']).output.join('')) ?? [];
    const cib = adaptCibToPacemakerVersion(version, renderCibXml(tested));
    return await use(
      new CrmSimulation(cib, subject, { run: createExternalProgramRunner(process.env), directory }),
    );
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Runs scenarios with kp2pcm's model of Pacemaker, which is much faster than crm_simulate. */
export function verifyWithModel(
  subject: VerificationSubject,
  scenarios: readonly Scenario[],
  tested: Plan = subject.plan,
): Promise<VerificationReport> {
  return runWithScheduler(new PlacementModel(subject, tested), subject, scenarios);
}

async function runWithScheduler(
  scheduler: Scheduler,
  subject: VerificationSubject,
  scenarios: readonly Scenario[],
): Promise<VerificationReport> {
  const comparison = new Comparison(subject, scheduler);
  await comparison.runQuorumLossScenario();
  await comparison.runScenarios(scenarios, availableParallelism());
  return buildVerificationReport(comparison.getVerificationResult(), {
    seed: 1,
    tools: { Pacemaker: '' },
    pairsLeftOut: 0,
  });
}

/**
 * Returns the report text for the differences between Keepalived and Pacemaker that kp2pcm did not warn about. Returns
 * an empty string if there are none.
 */
export function describeUnannouncedDifferences(report: VerificationReport): string {
  const differences = report.differences.filter(({ announced }) => !announced);
  return differences.length === 0 ? '' : renderVerification({ ...report, differences }, 'text');
}
