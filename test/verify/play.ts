import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { CrmSimulation, cibFor, programRunner } from '../../src/cli/verify/crm-simulation.ts';
import { cibXml } from '../../src/emit/cib.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { Translation } from '../../src/translation.ts';
import {
  Comparison,
  type PacemakerState,
  placementKey,
  type Scheduler,
  type VerificationSubject,
} from '../../src/verify/compare.ts';
import { PlacementModel } from '../../src/verify/placement-model.ts';
import { renderVerification, reportOf, type VerificationReport } from '../../src/verify/report.ts';
import { chooseScenarios, type Scenario } from '../../src/verify/scenarios.ts';
import { type SmallCluster, textsOf } from '../laws/random-cluster.ts';
import { translateNodes } from '../memory-tree.ts';

/** Everything of a translation that a verification needs; undefined where it knows too little of the nodes. */
export function subjectOf({ plan, elections, diagnostics }: Translation): VerificationSubject | undefined {
  if (!plan || !elections || plan.nodes.some(({ file }) => file === undefined)) return undefined;
  return { plan, elections, diagnostics };
}

/** A cluster of a property, to verify. */
export function clusterSubject(small: SmallCluster): VerificationSubject {
  const translation = translateNodes(textsOf(small));
  const subject = subjectOf(translation);
  if (!subject) throw new Error(translation.diagnostics.map(({ summary }) => summary).join('; '));
  return subject;
}

/** So many of the usual scenarios: simple ones and random ones, taken at equal distances. */
export function someScenarios({ elections }: VerificationSubject, count: number, seed = 1): Scenario[] {
  const simple = chooseScenarios(elections, { count: 0, seed }).scenarios;
  const all = chooseScenarios(elections, { count: simple.length + Math.ceil(count / 4), seed });
  const random = all.scenarios.slice(simple.length);
  const step = Math.max(1, simple.length / (count - random.length));
  return [
    ...simple.filter((_, index) => Math.floor(index / step) !== Math.floor((index - 1) / step)),
    ...random,
  ];
}

/** Asks crm_simulate, and notes where the model of Pacemaker says something else. */
class ComparedScheduler implements Scheduler {
  readonly differences: string[] = [];
  private readonly real: Scheduler;
  private readonly model: PlacementModel;

  constructor(real: Scheduler, model: PlacementModel) {
    this.real = real;
    this.model = model;
  }

  async start() {
    return this.compared('start', await this.real.start(), this.model.start());
  }

  async next(...step: Parameters<Scheduler['next']>) {
    return this.compared(JSON.stringify(step[1]), await this.real.next(...step), this.model.next(...step));
  }

  private compared(what: string, real: PacemakerState, modelled: PacemakerState): PacemakerState {
    const [told, expected] = [modelled, real].map(({ placements, early = new Map() }) =>
      [...placements, ...early].map(([id, placement]) => `${id}: ${placementKey(placement)}`).join(', '),
    );
    if (told !== expected) this.differences.push(`${what}\n  crm_simulate: ${expected}\n  model: ${told}`);
    return real;
  }
}

/**
 * What `kp2pcm verify` does. The model of Pacemaker must say the same at every step.
 *
 * @param tested another plan than the subject's own, to see the effect of a mistake
 */
export async function playScenarios(
  subject: VerificationSubject,
  scenarios: readonly Scenario[],
  tested: Plan = subject.plan,
): Promise<VerificationReport> {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-verify-'));
  try {
    const [version = ''] = /\d[\d.]+/.exec(spawnSync('crm_simulate', ['--version']).output.join('')) ?? [];
    const cib = cibFor(version, cibXml(tested));
    const real = new CrmSimulation(cib, subject, { run: programRunner(process.env), directory: folder });
    const scheduler = new ComparedScheduler(real, new PlacementModel(subject, tested));
    const report = await playWith(scheduler, subject, scenarios);
    if (scheduler.differences.length > 0) throw new Error(scheduler.differences.slice(0, 3).join('\n'));
    return report;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The same with the sums of the plan's scores instead of Pacemaker, which takes no time. */
export function playScores(
  subject: VerificationSubject,
  scenarios: readonly Scenario[],
  tested: Plan = subject.plan,
): Promise<VerificationReport> {
  return playWith(new PlacementModel(subject, tested), subject, scenarios);
}

async function playWith(
  scheduler: Scheduler,
  subject: VerificationSubject,
  scenarios: readonly Scenario[],
): Promise<VerificationReport> {
  const comparison = new Comparison(subject, scheduler);
  await comparison.playMinority();
  await comparison.playAll(scenarios, availableParallelism());
  return reportOf(comparison.result(), { seed: 1, tools: { Pacemaker: '' }, pairsLeftOut: 0 });
}

/** The differences that nothing announces, as the command would tell them. */
export function unannounced(report: VerificationReport): string {
  const differences = report.differences.filter(({ announced }) => !announced);
  return differences.length === 0 ? '' : renderVerification({ ...report, differences }, 'text');
}
