import { type BuildIdentity, formatVersionWithChecksum } from '../emit/build-identity.ts';
import { libraryName } from '../emit/output-files.ts';
import { joinWithAnd } from '../text/phrases.ts';
import type { ComparedArtefact, PlanChange } from './compare-plans.ts';

/** The files that kp2pcm generated for one cluster, together with the kp2pcm version that generated them. */
export interface WrittenFiles {
  readonly artefacts: readonly ComparedArtefact[];
  /** The kp2pcm build that wrote the generated files. Absent if it is not known. */
  readonly build?: BuildIdentity;
  /** The paths of files in an output directory that are missing or were edited. */
  readonly edited?: readonly string[];
}

interface ScriptPair {
  readonly name: string;
  readonly before: string;
  readonly after: string;
}

/**
 * Returns sentences for `kp2pcm diff` that say whether the code of the generated scripts or resource agents has
 * changed, and whether a different kp2pcm version wrote the new files.
 * @param hasOtherChecksums True if a copy of the user's scripts has changed.
 */
export function describeCodeChanges(
  before: WrittenFiles,
  after: WrittenFiles,
  changes: readonly PlanChange[],
  hasOtherChecksums = false,
): string[] {
  const scripts = findChangedScripts(before, after);
  // A generated script such as migrate.sh begins with values from the plan. If the plan has changed, skip that
  // beginning when comparing the old script with the new one, because plan changes are reported separately.
  const hasOtherValues = changes.length > 0 || hasOtherChecksums;
  const selectComparedCode = hasOtherValues ? extractCodeSharedByAllPlans : removeCodesOfRisks;
  const hasOtherCode = ({ name, before, after }: ScriptPair): boolean => {
    const [old, now] = [before, after].map((text) =>
      removeComments(name === libraryName ? text : selectComparedCode(text)),
    );
    return old !== now;
  };
  // One build of kp2pcm has only one text for each part of a script. A changed plan merely selects other parts.
  const isOneBuild = after.build?.scriptCode !== undefined && isSameKp2pcmBuild(before.build, after.build);
  const editedPaths = [...(before.edited ?? []), ...(after.edited ?? [])];
  const followsFromPlan = (script: ScriptPair) =>
    isOneBuild &&
    hasOtherValues &&
    !editedPaths.some((path) => path.endsWith(script.name)) &&
    [script.before, script.after].every((text) => extractCodeSharedByAllPlans(text) !== '');
  const changed = scripts
    .filter((script) => !followsFromPlan(script) && hasOtherCode(script))
    .map(({ name }) => name);
  const agents = changes.flatMap((change) => findChangedAgent(change) ?? []);
  return [
    ...describeKp2pcmVersionChange(before, after),
    ...(changed.length > 0 ? [`Script code has changed in ${joinWithAnd(changed)}.`] : []),
    ...(agents.length > 0
      ? [`The code of the agent${agents.length > 1 ? 's' : ''} ${joinWithAnd(agents)} has changed.`]
      : []),
    ...describeOwnAddressService(before, after),
  ];
}

/** Returns the name of the agent whose code a change replaces, or undefined for any other change. */
export function findChangedAgent({ area, kind, name }: PlanChange): string | undefined {
  if (area !== 'file' || kind !== 'changed') return undefined;
  return /\/(?:resource\.d\/kp2pcm\/|alerts\/kp2pcm-)([^/]+)$/.exec(name)?.[1];
}

const hasPartsOfMigration = (name: string): boolean => name === 'migrate.sh' || name === libraryName;

/** Returns the program of kp2pcm-own-address.service. It is no file of the plan, because it is the same for all plans. */
export function findOwnAddressProgram({ artefacts }: WrittenFiles): string | undefined {
  const script = artefacts.flatMap(({ name, text }) => (hasPartsOfMigration(name) ? text : [])).join('');
  const program = /^print_own_address_program\(\) \{$.*?^END_OF_PROGRAM$/ms.exec(script)?.[0];
  return program && removeComments(program);
}

function describeOwnAddressService(before: WrittenFiles, after: WrittenFiles): string[] {
  if (!findChangedScripts(before, after).some(({ name }) => hasPartsOfMigration(name))) return [];
  const [old, program] = [before, after].map(findOwnAddressProgram);
  if (old === program) return [];
  const service = 'kp2pcm-own-address.service, which runs as root on every node';
  if (program === undefined) return [`The new scripts neither update nor remove ${service}.`];
  return old === undefined
    ? [`migrate.sh adds ${service}. It keeps the VIPs off a node that lacks its own address.`]
    : [`migrate.sh replaces the program of ${service}.`];
}

/** True if two kp2pcm builds have the same version number and the same checksum of their script code. */
export function isSameKp2pcmBuild(one: BuildIdentity | undefined, other: BuildIdentity | undefined): boolean {
  return one?.version === other?.version && one?.scriptCode === other?.scriptCode;
}

function describeKp2pcmVersionChange(before: WrittenFiles, after: WrittenFiles): string[] {
  if (isSameKp2pcmBuild(before.build, after.build)) return [];
  if (before.artefacts.length === 0 || after.artefacts.length === 0) return [];
  const [oldVersion, newVersion] = [before, after].map(({ build }) =>
    build ? formatVersionWithChecksum(build) : 'an unknown version',
  );
  return [`Another version of kp2pcm wrote the new files: ${newVersion} instead of ${oldVersion}.`];
}

function findChangedScripts(before: WrittenFiles, after: WrittenFiles): ScriptPair[] {
  return after.artefacts.flatMap(({ name, text }) => {
    const oldText = before.artefacts.find((artefact) => artefact.name === name)?.text;
    return name.endsWith('.sh') && oldText !== undefined && oldText !== text
      ? { name, before: oldText, after: text }
      : [];
  });
}

/**
 * Returns the code of a generated script from its steps to the end, without the lines that only identify its parts. A
 * script without steps on its page begins at the comment "Below this line". Returns '' if that is missing too.
 */
function extractCodeSharedByAllPlans(script: string): string {
  const start = script.search(
    /^(?:run_preflight_step\(\)|main\(\)|# Below this line nothing depends on the plan)/m,
  );
  return start < 0 ? '' : script.slice(start).replace(/^(?:\w+_SHA256=.*|USES=\([^)]*\))\n/gm, '');
}

/** A changed risk is reported with the verdict. */
function removeCodesOfRisks(script: string): string {
  return script.replace(/^(?:OPEN_RISKS|ACCEPTED_RISKS|VERDICT_AGAINST)=.*\n/gm, '');
}

/** Removes empty lines and comment lines from a script. The `#!` line is kept. */
export function removeComments(script: string): string {
  return script.replace(/^[ \t]*(?:#(?!!).*)?\n/gm, '');
}
