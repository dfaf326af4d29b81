// The library. It exports only what the manual or the browser page uses, and the types of those functions.
import { upgradeStoredPlan } from './earlier-releases/stored-plans.ts';
import { emitArtefacts as emitArtefactsOfPlan } from './emit/artefacts.ts';
import { judgePlan as judgeCurrentPlan } from './emit/report/gain-and-cost/verdict.ts';
import { translate as translateWithCurrentPlan } from './pipeline/run-stages.ts';

export { includedFiles } from '../grammar/reader/includes.ts';
export { memoryFileTree } from '../grammar/reader/memory-file-tree.ts';
export type { Diagnostic, Span } from '../grammar/source/diagnostic.ts';
export { decodeText, type FileContent, type FileTree } from '../grammar/source/file-tree.ts';
export { releaseNamed, series } from '../grammar/source/release.ts';
export { nodeNameOfDirectory, nodeNameOfFile } from './cluster/node-name.ts';
export { quorumPolicies } from './companion/choices.ts';
export { readCompanion } from './companion/companion.ts';
export { shownCompanion } from './companion/shown-companion.ts';
export { compareBundles } from './diff/compare-output-directories.ts';
export { renderText as renderComparison } from './diff/render.ts';
export { type ConfigDocument, emitConfig } from './emit/config-document.ts';
export { gitAttributesName, renderGitAttributes } from './emit/git-attributes.ts';
export type { Artefact, ArtefactName } from './emit/output-files.ts';
export { introduceAdvice, listGainsAndCostsOfAdvice } from './emit/report/gain-and-cost/advice-text.ts';
export { chooseFirstStep, type Verdict } from './emit/report/gain-and-cost/verdict.ts';
export { checksumsFile, checksumsName } from './emit/scripts/scripts.ts';
export { emitTarget } from './emit/targets/target.ts';
export { type ClusterEvent, type Conditions, type ElectionGroup, happens } from './keepalived/election.ts';
export type { NodeInput } from './keepalived/node-input.ts';
export { settle } from './keepalived/run-election.ts';
export { maskedSecret } from './keepalived/secrets.ts';
export { type ReadSettings, translateGiven } from './pipeline/check-and-translate.ts';
export type { TranslateInput, Translation } from './pipeline/input-and-result.ts';
export { type Description, describeNodes } from './pipeline/run-stages.ts';
export { servicesOf } from './plan/contents.ts';
export type { VerificationSubject } from './plan/pacemaker-state.ts';
export { type ModelledState, PlacementModel } from './plan/placement-model.ts';
export type { Plan, PlanWarning } from './plan/plan.ts';
export { lvsKeepers, type TranslateOptions } from './plan/translate-options.ts';
export { quoteText } from './shell/quote-text.ts';
export { listDeviceKinds, type Network, type NetworkEvent } from './verify/partitions.ts';
export { type Change, changesOf } from './verify/scenarios.ts';
export { isScore, type SimulatedGroup, type SimulatedStep, simulate } from './verify/simulate.ts';
export { version } from './version.ts';

// A program may give these functions a plan.json that it has stored.
export const emitArtefacts: typeof emitArtefactsOfPlan = (plan, ...rest) =>
  emitArtefactsOfPlan(upgradeStoredPlan(plan), ...rest);
export const judgePlan: typeof judgeCurrentPlan = (plan) => judgeCurrentPlan(upgradeStoredPlan(plan));
export const translate: typeof translateWithCurrentPlan = (input) => {
  const stored = input.options.earlierPlan;
  const options = { ...input.options, ...(stored && { earlierPlan: upgradeStoredPlan(stored) }) };
  return translateWithCurrentPlan({ ...input, options });
};
