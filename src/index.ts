export type { AbsoluteIncludes } from '../grammar/reader/includes.ts';
export { includedFiles } from '../grammar/reader/includes.ts';
export { memoryFileTree } from '../grammar/reader/memory-file-tree.ts';
export type {
  Diagnostic,
  Finding,
  Note,
  Reported as Outcome,
  Severity,
  Span,
} from '../grammar/source/diagnostic.ts';
export type { BinaryForm, FileContent, FileTree, Unreadable } from '../grammar/source/file-tree.ts';
export { decodeText } from '../grammar/source/file-tree.ts';
export { type Release, releaseNamed, series } from '../grammar/source/release.ts';
export { assumedNodeName, isNodeName, nodeNameOfDirectory, nodeNameOfFile } from './cluster/node-name.ts';
export { type QuorumPolicy, quorumPolicies } from './companion/choices.ts';
export type {
  AcceptedMessage,
  Companion,
  CompanionCluster,
  CompanionNode,
  FollowingInstance,
} from './companion/companion.ts';
export { companionSchema, readCompanion } from './companion/companion.ts';
export type { CompanionFencing, FenceDevice, FencedNode, FenceLevels } from './companion/fencing.ts';
export type { Parameter, SecretReference } from './companion/parameters.ts';
export type {
  GaneshaService,
  MountedFilesystem,
  NeededBy,
  NfsExport,
  NfsService,
  NginxService,
  Service,
  ServiceKind,
  ServiceOperation,
  ServicePlace,
} from './companion/services.ts';
export type { Located } from './companion/shape.ts';
export { shownCompanion } from './companion/shown-companion.ts';
export { catalogue } from './diagnostics/catalogue.ts';
export {
  diagnosticsFormat,
  renderJson,
  renderSarif,
  type SarifOptions,
} from './diagnostics/render-for-programs.ts';
export { type HumanOptions, renderHuman } from './diagnostics/render-human.ts';
export { type Compared, compareBundles } from './diff/compare-output-directories.ts';
export {
  type ArtefactDiff,
  type ComparedArtefact,
  comparePlans,
  diffArtefacts,
  type FieldChange,
  type PlanArea,
  type PlanChange,
} from './diff/compare-plans.ts';
export { type Comparison, renderText as renderComparison } from './diff/render.ts';
export { emitArtefacts } from './emit/artefacts.ts';
export { type ConfigDocument, configFormat, emitConfig } from './emit/config-document.ts';
export { gitAttributesName, renderGitAttributes } from './emit/git-attributes.ts';
export {
  type Artefact,
  type ArtefactName,
  artefactNames,
  type TargetName,
  targetNames,
} from './emit/output-files.ts';
export { introduceAdvice, listGainsAndCostsOfAdvice } from './emit/report/gain-and-cost/advice-text.ts';
export { chooseFirstStep, judgePlan, type Verdict } from './emit/report/gain-and-cost/verdict.ts';
export { checksumsFile, checksumsName } from './emit/scripts/scripts.ts';
export { emitTarget } from './emit/targets/target.ts';
export type { ElectionGroup } from './keepalived/election.ts';
export {
  after,
  type ClusterEvent,
  type Conditions,
  happens,
  usualConditions,
} from './keepalived/election.ts';
export type { NodeInput } from './keepalived/node-input.ts';
export { settle } from './keepalived/run-election.ts';
export type { ShownSource } from './keepalived/shown-source.ts';
export { type ReadSettings, translateGiven } from './pipeline/check-and-translate.ts';
export type { TranslateInput, Translation } from './pipeline/input-and-result.ts';
export {
  type Description,
  type Draft,
  describeNodes,
  initCompanion,
  translate,
} from './pipeline/run-stages.ts';
export { type AddressForm, addressFormsOf } from './plan/address-forms.ts';
export { profileOf, servicesOf } from './plan/contents.ts';
export type { VerificationSubject } from './plan/pacemaker-state.ts';
export { type ModelledState, PlacementModel } from './plan/placement-model.ts';
export type * from './plan/plan.ts';
// Earlier releases exported the types of four functions under the names after `as` below. TypeScript code that uses
// kp2pcm as a library may still refer to those names, so keep exporting them as aliases.
export type {
  buildDirectiveOutcome as fateInWords,
  formatFileAndLine as lineOf,
  needsWorkaround as isLoss,
  toSourcePosition as placeOf,
} from './plan/plan.ts';
export { fateKinds, planFormat } from './plan/plan.ts';
export { lvsKeepers, type PcsDialect, pcsDialects, type TranslateOptions } from './plan/translate-options.ts';
export { quoteText } from './shell/quote-text.ts';
export { listDeviceKinds, type Network, type NetworkEvent } from './verify/partitions.ts';
export { type Change, changesOf } from './verify/scenarios.ts';
export { isScore, type SimulatedGroup, type SimulatedStep, simulate } from './verify/simulate.ts';
export { version } from './version.ts';
