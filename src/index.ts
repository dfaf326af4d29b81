export { includedFiles } from '../grammar/reader/included-files.ts';
export type { AbsoluteIncludes } from '../grammar/reader/includes.ts';
export { memoryFileTree } from '../grammar/reader/memory-file-tree.ts';
export type { BinaryForm } from '../grammar/source/binary-form.ts';
export { decodeText } from '../grammar/source/decode-text.ts';
export type {
  Diagnostic,
  Finding,
  Note,
  Reported as Outcome,
  Severity,
} from '../grammar/source/diagnostic.ts';
export type { FileContent, FileTree, Unreadable } from '../grammar/source/file-tree.ts';
export { type Release, releaseNamed, series } from '../grammar/source/release.ts';
export type { Span } from '../grammar/source/span.ts';
export { type QuorumPolicy, quorumPolicies } from './companion/choices.ts';
export type {
  AcceptedMessage,
  Companion,
  CompanionCluster,
  CompanionNode,
  FollowingInstance,
} from './companion/companion.ts';
export type { CompanionFencing, FenceDevice, FencedNode, FenceLevels } from './companion/fencing-shape.ts';
export type { Parameter, SecretReference } from './companion/parameters.ts';
export { companionSchema, readCompanion } from './companion/read-companion.ts';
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
} from './companion/service-shape.ts';
export type { Located } from './companion/shape.ts';
export { shownCompanion } from './companion/shown-companion.ts';
export { catalogue } from './diagnostics/catalogue.ts';
export { type HumanOptions, renderHuman } from './diagnostics/render-human.ts';
export { diagnosticsFormat, renderJson } from './diagnostics/render-json.ts';
export { renderSarif, type SarifOptions } from './diagnostics/render-sarif.ts';
export { type Compared, compareBundles } from './diff/compare-bundles.ts';
export { comparePlans, type FieldChange, type PlanArea, type PlanChange } from './diff/compare-plans.ts';
export { type ArtefactDiff, type ComparedArtefact, diffArtefacts } from './diff/diff-artefacts.ts';
export { type Comparison, renderText as renderComparison } from './diff/render.ts';
export { emitArtefacts } from './emit/artefacts.ts';
export { checksumsFile, checksumsName } from './emit/checksums.ts';
export { type ConfigDocument, configFormat, emitConfig } from './emit/config-document.ts';
export { emitTarget } from './emit/target.ts';
export {
  after,
  type ClusterEvent,
  type Conditions,
  happens,
  usualConditions,
} from './keepalived/election/conditions.ts';
export type { ElectionGroup } from './keepalived/election/contender.ts';
export { settle } from './keepalived/election/settle.ts';
export { assumedNodeName, isNodeName, nodeNameOfDirectory, nodeNameOfFile } from './node-name.ts';
export { type AddressForm, addressFormsOf } from './plan/address-forms.ts';
export { servicesOf } from './plan/contents.ts';
export type * from './plan/plan.ts';
export { fateKinds, planFormat } from './plan/plan.ts';
export { quoteText } from './shell/quote-text.ts';
export { type Description, type Draft, describeNodes, initCompanion, translate } from './translate.ts';
export { type ReadSettings, translateGiven } from './translate-given.ts';
export {
  type Artefact,
  type ArtefactName,
  artefactNames,
  lvsKeepers,
  type NodeInput,
  type PcsDialect,
  pcsDialects,
  type ShownSource,
  type TargetName,
  type TranslateInput,
  type TranslateOptions,
  type Translation,
  targetNames,
} from './translation.ts';
export type { VerificationSubject } from './verify/compare.ts';
export { type ModelledState, PlacementModel } from './verify/placement-model.ts';
export { type Change, changesOf } from './verify/scenarios.ts';
export { isScore, type SimulatedGroup, type SimulatedStep, simulate } from './verify/simulate.ts';
export { version } from './version.ts';
