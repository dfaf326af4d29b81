import { sha256 } from '@noble/hashes/sha2.js';
import type { Plan, PlanFile } from '../../plan/plan.ts';
import type { PcsDialect } from '../../plan/translate-options.ts';
import { formatTerminalSafeJson } from '../../shell/quote-text.ts';
import { formatVersionWithChecksum, thisBuild } from '../build-identity.ts';
import { type Artefact, type ScriptName, scriptNames } from '../output-files.ts';
import { renderTemplate } from '../render.ts';
import {
  formatScriptPart,
  lastLines,
  renderHelperScriptForEmbedding,
  renderScriptPart,
  type Script,
} from './embedded-scripts.ts';
import { formatListOfParts, type ListedPart } from './list-of-parts.ts';
import { collectValuesForScriptHeader } from './page.ts';
import { isAgentFile, selectPartsOfScript, selectPartsWithPurposes } from './parts.ts';

/**
 * The name of the checksum file in the output directory. `sha256sum -c kp2pcm.sha256` shows which generated files were
 * edited.
 */
export const checksumsName = 'kp2pcm.sha256';

/** Returns the SHA-256 checksum of a text in hexadecimal, as sha256sum prints it. */
export function computeSha256(text: string): string {
  return sha256(new TextEncoder().encode(text)).toHex();
}

/**
 * Returns the text of kp2pcm.sha256. That file lists the checksums of the generated files, and records the kp2pcm
 * version and command line that generated them.
 * @param commandLine The arguments with which kp2pcm was run. Omit them if the run cannot be repeated, for example
 * because the configuration came from standard input.
 */
export function checksumsFile(artefacts: readonly Artefact[], commandLine?: readonly string[]): string {
  const words =
    commandLine === undefined ? '' : ` ${formatTerminalSafeJson(commandLine).replace(/\n */g, '')}`;
  const sums = artefacts.map(({ name, text }) => `${computeSha256(text)}  ${name}\n`);
  // Do not add anything to the first line of kp2pcm.sha256, because its format is fixed.
  return `# kp2pcm ${thisBuild.version}${words}\n# script code ${thisBuild.scriptCode}\n${sums.join('')}`;
}

/**
 * Generates migrate.sh, backup.sh, rollback.sh and check.sh for a migration plan, or only the scripts in `names`. Each
 * script contains the ID of the plan.
 */
export function renderMigrationScripts(
  plan: Plan,
  names: readonly ScriptName[] = scriptNames,
  pcs: PcsDialect = 'portable',
): Artefact[] {
  const headerData = collectValuesForScriptHeader(plan, pcs);
  const embeddedNames = (['rollback.sh', 'check.sh'] as const).filter(
    (name) => names.includes(name) || names.includes('migrate.sh'),
  );
  const embeddedScripts = new Map<ScriptName, Script>(
    embeddedNames.map((name) => [
      name,
      assembleShellScript(name, headerData, selectPartsWithPurposes(plan, name)),
    ]),
  );
  return names.map((name) => {
    const generatedParts =
      name === 'migrate.sh' ? renderEmbeddedAgentsAndScripts(plan, [...embeddedScripts.values()]) : [];
    const script =
      embeddedScripts.get(name) ??
      assembleShellScript(name, headerData, selectPartsWithPurposes(plan, name), generatedParts);
    return { name, text: script.header + script.fixed, executable: true };
  });
}

/** A part of a generated script. `entries` stand for it in the list of parts above the fixed code. */
interface GeneratedPart {
  readonly entries: readonly ListedPart[];
  readonly text: string;
}

function assembleShellScript(
  name: ScriptName,
  page: ReturnType<typeof collectValuesForScriptHeader>,
  selected: readonly ListedPart[],
  generatedParts: readonly GeneratedPart[] = [],
): Script {
  const parts = selected.map((part) => part.name);
  const fixed = [...parts.map(renderScriptPart), ...generatedParts.map(({ text }) => text), lastLines].join(
    '',
  );
  const view = {
    ...page,
    version: formatVersionWithChecksum(thisBuild),
    parts: formatListOfParts(name, [...selected, ...generatedParts.flatMap(({ entries }) => entries)]),
    sum: computeChecksumWithCache(fixed),
  };
  return { name, header: renderTemplate(name, view), parts, fixed };
}

/**
 * Returns the parts that only migrate.sh has: the embedded resource agents, and the embedded rollback.sh and
 * check.sh.
 */
function renderEmbeddedAgentsAndScripts(plan: Plan, embeddedScripts: readonly Script[]): GeneratedPart[] {
  const parts = selectPartsOfScript(plan, 'migrate.sh');
  const agents = plan.files.filter(isAgentFile);
  const names = agents.map(({ path }) => path.split('/').at(-1));
  const agentPart: GeneratedPart = {
    entries: [{ name: `agents (${names.join(', ')})`, for: 'installed' }],
    text: formatScriptPart('agents', renderInstallAgentsFunction(agents)),
  };
  return [
    ...(agents.length > 0 ? [agentPart] : []),
    ...embeddedScripts.map(
      (script): GeneratedPart => ({
        entries: [{ name: `text of ${script.name}`, for: 'scripts' }],
        text: renderHelperScriptForEmbedding(script, parts),
      }),
    ),
  ];
}

/** Renders the shell function install_agents, which writes each agent from a here-document. */
function renderInstallAgentsFunction(agents: readonly PlanFile[]): string {
  const end = 'KP2PCM_END_OF_FILE';
  const files = agents.map(
    ({ path, mode, content }) => `  install_file ${path} ${mode} <<'${end}'\n${content}${end}\n`,
  );
  return `add_hook install_files install_agents\n\ninstall_agents() {\n${files.join('')}}\n`;
}

const checksumCache = new Map<string, string>();

/**
 * Returns the SHA-256 checksum of the fixed code in a generated script, and caches the result. The cache stays
 * small without a size limit, because most migration plans use the same fixed code.
 */
function computeChecksumWithCache(text: string): string {
  const sum = checksumCache.getOrInsertComputed(text, computeSha256);
  return sum;
}
