import { areFromDifferentBuilds } from '../earlier-releases/script-headers.ts';
import { type BuildIdentity, describeBuild } from '../emit/build-identity.ts';
import { listOf } from '../emit/report-instances.ts';
import type { ComparedArtefact, PlanChange } from './compare-plans.ts';

/** Generated files, and the kp2pcm that wrote them. */
export interface WrittenFiles {
  readonly artefacts: readonly ComparedArtefact[];
  /** Absent if it is not known. */
  readonly build?: BuildIdentity;
  /** Paths of files of an output directory that are not as kp2pcm wrote them. */
  readonly edited?: readonly string[];
}

interface ScriptPair {
  readonly name: string;
  readonly before: string;
  readonly after: string;
}

/** Returns sentences about changed script code, changed agents, and another kp2pcm. The plan does not show these. */
export function describeCodeChanges(
  before: WrittenFiles,
  after: WrittenFiles,
  changes: readonly PlanChange[],
): string[] {
  const scripts = pairChangedScripts(before, after);
  // A changed plan also changes its own part of each script, and the sentences about the plan already describe that.
  const compared = changes.length > 0 ? extractFixedPart : (text: string) => text;
  const changed = scripts
    .filter((script) => removeComments(compared(script.before)) !== removeComments(compared(script.after)))
    .map(({ name }) => name);
  const agents = changes.flatMap(({ area, kind, name }) => {
    const agent = /\/(?:resource\.d\/kp2pcm\/|alerts\/kp2pcm-)([^/]+)$/.exec(name)?.[1];
    return area === 'file' && kind === 'changed' && agent !== undefined ? agent : [];
  });
  return [
    ...describeOtherBuild(before, after, scripts),
    ...(changed.length > 0 ? [`Script code has changed in ${listOf(changed)}.`] : []),
    ...(agents.length > 0
      ? [`The code of the agent${agents.length > 1 ? 's' : ''} ${listOf(agents)} has changed.`]
      : []),
  ];
}

/** True if both sides record the same version and the same checksum of the script code. */
export function isSameBuild(one: BuildIdentity | undefined, other: BuildIdentity | undefined): boolean {
  return one?.version === other?.version && one?.scriptCode === other?.scriptCode;
}

function describeOtherBuild(
  before: WrittenFiles,
  after: WrittenFiles,
  scripts: readonly ScriptPair[],
): string[] {
  const [former, current] = [before.build, after.build];
  if (!isSameBuild(former, current)) {
    if (before.artefacts.length === 0 || after.artefacts.length === 0) return [];
    const [old, fresh] = [former, current].map((build) =>
      build ? describeBuild(build) : 'an unknown version',
    );
    return [`Another version of kp2pcm wrote the new files: ${fresh} instead of ${old}.`];
  }
  if (!current || current.scriptCode !== undefined) return [];
  return scripts.some((script) => areFromDifferentBuilds(script.before, script.after))
    ? [
        `Another version of kp2pcm wrote the new files, although both have the version number ${current.version}.`,
      ]
    : [];
}

function pairChangedScripts(before: WrittenFiles, after: WrittenFiles): ScriptPair[] {
  return after.artefacts.flatMap(({ name, text }) => {
    const former = before.artefacts.find((artefact) => artefact.name === name)?.text;
    return name.endsWith('.sh') && former !== undefined && former !== text
      ? { name, before: former, after: text }
      : [];
  });
}

/** Returns the part of a script that does not depend on the plan. It is empty for a script without such a part. */
function extractFixedPart(script: string): string {
  const start = script.search(/^# Below this line nothing depends on the plan/m);
  return start < 0 ? '' : script.slice(start);
}

/** Removes empty lines and lines that are only a comment. The line `#!` is code. */
export function removeComments(script: string): string {
  return script.replace(/^[ \t]*(?:#(?!!).*)?\n/gm, '');
}
