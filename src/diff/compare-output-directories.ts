import { listLossesOfAvailability } from '../emit/report/gain-and-cost/costs.ts';
import { chooseFirstStep, judgePlan } from '../emit/report/gain-and-cost/verdict.ts';
import { listOpenTasks } from '../emit/report/open-tasks.ts';
import { nameFeaturesOutsideStableTier } from '../emit/report/tiers.ts';
import type { Plan } from '../plan/plan.ts';
import { describeVipChanges } from './address-changes.ts';
import { describeChangedScripts, listStepsAfterMerge } from './after-merge.ts';
import { comparePlans, describeChangedCommands, diffArtefacts } from './compare-plans.ts';
import { listInterruptions } from './interruptions.ts';
import { describeLostFailovers } from './lost-failovers.ts';
import { listOpenWarnings } from './open-warnings.ts';
import { describeLoadBalancing } from './real-server-changes.ts';
import type { ComparedCluster, Comparison } from './render.ts';
import { reportChangedManualSteps, rewordOldPlanMessagesToMatchNewPlan } from './rewording.ts';
import { describeCodeChanges, isSameKp2pcmBuild, type WrittenFiles } from './script-changes.ts';
import { hideSecretsOfStoredPlans } from './stored-secrets.ts';
import { describeNewInexactTranslations, summarizeChanges } from './summary.ts';
import { describeChangedFaults, describeVerdictChanges, needsDecision } from './verdict-changes.ts';

/** One of the two migrations that `kp2pcm diff` compares: its generated files and, if available, its plan. */
export interface Compared extends WrittenFiles {
  readonly plan?: Plan;
}

/** Compares two plans and their generated files. */
export function compareBundles(before: Compared, after: Compared): Comparison {
  return hideSecretsOfStoredPlans(
    compareUnmasked(before, after),
    [before.plan ?? [], after.plan ?? []].flat(),
  );
}

function compareUnmasked(before: Compared, after: Compared): Comparison {
  const edited = [...(before.edited ?? []), ...(after.edited ?? [])];
  const mayBeReworded = !isSameKp2pcmBuild(before.build, after.build);
  const rewordedOldPlan =
    before.plan && after.plan && mayBeReworded
      ? rewordOldPlanMessagesToMatchNewPlan(before.plan, after.plan)
      : before.plan;
  const planComparison = rewordedOldPlan && after.plan && describePlanChanges(rewordedOldPlan, after.plan);
  const artefacts = diffArtefacts(before.artefacts, after.artefacts);
  const plans = before.plan && after.plan && ([before.plan, after.plan] as const);
  const changedScripts = plans ? describeChangedScripts(...plans, mayBeReworded) : [];
  const changes = planComparison?.changes ?? [];
  const code = [
    ...(artefacts.length > 0 ? describeCodeChanges(before, after, changes, changedScripts.length > 0) : []),
    ...(before.plan && rewordedOldPlan ? reportChangedManualSteps(before.plan, rewordedOldPlan) : []),
  ];
  const verdictChanges = plans ? describeVerdictChanges(...plans) : [];
  const steps = plans
    ? listStepsAfterMerge(
        { ...before, plan: plans[0] },
        { ...after, plan: plans[1] },
        { changes, changedScripts, code },
      )
    : [];
  const plan = after.plan ?? before.plan;
  return {
    ...(plan && { cluster: getClusterNameAndNodes(plan) }),
    ...(after.plan && assessPlan(after.plan, before.plan, mayBeReworded)),
    ...(verdictChanges.length > 0 && { verdictChanges }),
    summary: [],
    commands: [],
    ...planComparison,
    artefacts,
    ...(edited.length > 0 && { edited }),
    ...(code.length > 0 && { code }),
    ...(changedScripts.length > 0 && { changedScripts }),
    ...(steps.length > 0 && { stepsAfterMerge: steps }),
  };
}

/** Returns what a reviewer must know about the new plan, whether it has changed or not. */
export function assessPlan(
  plan: Plan,
  earlierPlan?: Plan,
  mayBeReworded = false,
): Pick<
  Comparison,
  'verdict' | 'needsDecision' | 'firstStep' | 'costs' | 'testing' | 'tasks' | 'warnings' | 'loadBalancing'
> {
  const verdict = judgePlan(plan);
  const warnings = listOpenWarnings(plan, earlierPlan, mayBeReworded);
  const loadBalancing = describeLoadBalancing(plan);
  const firstStep = earlierPlan ? undefined : chooseFirstStep(plan);
  const costs = earlierPlan ? [] : listLossesOfAvailability(plan).map(({ text }) => text);
  const testing = earlierPlan ? '' : nameFeaturesOutsideStableTier(plan).replaceAll('`', '');
  // The first pull request had the other tasks, and kp2pcm cannot see which of them are done.
  const known = new Set((earlierPlan ? listOpenTasks(earlierPlan) : []).map(({ title }) => title));
  const tasks = listOpenTasks(plan).filter(({ title }) => !known.has(title));
  return {
    verdict,
    ...(needsDecision(verdict, earlierPlan) && { needsDecision: true }),
    ...(firstStep !== undefined && { firstStep }),
    ...(costs.length > 0 && { costs }),
    ...(testing !== '' && { testing }),
    ...(tasks.length > 0 && { tasks }),
    ...(warnings.length > 0 && { warnings }),
    ...(loadBalancing !== undefined && { loadBalancing }),
  };
}

export function getClusterNameAndNodes({ cluster, nodes }: Plan): ComparedCluster {
  return { name: cluster.name, nodes: nodes.map(({ name }) => name) };
}

function describePlanChanges(before: Plan, after: Plan) {
  const changes = comparePlans(before, after);
  const losses = describeNewInexactTranslations(before, after);
  const faults = describeChangedFaults(before, after);
  const interruptions = changes.length > 0 ? listInterruptions(before, after) : [];
  const lostFailovers = changes.length > 0 ? describeLostFailovers(before, after) : [];
  return {
    ...(lostFailovers.length > 0 && { lostFailovers }),
    summary: summarizeChanges(before, after, changes),
    moves: describeVipChanges(before, after),
    ...describeChangedCommands(before, after),
    changes,
    ...(interruptions.length > 0 && { interruptions }),
    ...(losses.length > 0 && { losses }),
    ...(faults.length > 0 && { faults }),
  };
}
