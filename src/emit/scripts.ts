import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import type { PartName } from '../../templates/scripts/index.ts';
import type { Plan, PlanFile } from '../plan/plan.ts';
import { visibleJson } from '../shell/quote-text.ts';
import type { Artefact, PcsDialect } from '../translation.ts';
import { describeBuild, thisBuild } from './build-identity.ts';
import { carryScript, formatPart, formatSection, lastLines, type Script } from './carried-scripts.ts';
import { wrapText } from './escaped-text.ts';
import { renderTemplate } from './render.ts';
import { isAgent, planPage } from './script-page.ts';
import { partsOf, type ScriptName, scriptNames } from './script-parts.ts';

/** Next to the generated files, for sha256sum: `sha256sum -c kp2pcm.sha256` shows which of them were edited. */
export const checksumsName = 'kp2pcm.sha256';

/** What sha256sum prints of a text. */
export function checksumOf(text: string): string {
  return bytesToHex(sha256(utf8ToBytes(text)));
}

/**
 * The file of checksums. Its first line, a comment for sha256sum, has the release that writes the files, and its arguments.
 * The checksum of the script code is a comment of its own, so that 0.2.0 can still read the first line.
 *
 * @param given the arguments, if the same files can be read again
 */
export function checksumsFile(artefacts: readonly Artefact[], given?: readonly string[]): string {
  const words = given === undefined ? '' : ` ${visibleJson(given).replace(/\n */g, '')}`;
  const sums = artefacts.map(({ name, text }) => `${checksumOf(text)}  ${name}\n`);
  return `# kp2pcm ${thisBuild.version}${words}\n# script code ${thisBuild.scriptCode}\n${sums.join('')}`;
}

/** The scripts of a plan, all four if not said otherwise, which carry its id and know of each other by it. */
export function emitScripts(
  plan: Plan,
  names: readonly ScriptName[] = scriptNames,
  pcs: PcsDialect = 'portable',
): Artefact[] {
  const page = planPage(plan, pcs);
  const carried = (['rollback.sh', 'check.sh'] as const).filter(
    (name) => names.includes(name) || names.includes('migrate.sh'),
  );
  const laidOut = new Map<ScriptName, Script>(
    carried.map((name) => [name, layOutScript(name, page, partsOf(plan, name))]),
  );
  return names.map((name) => {
    const parts = partsOf(plan, name);
    const more = name === 'migrate.sh' ? listSectionsOfMigrate(plan, parts, [...laidOut.values()]) : [];
    const script = laidOut.get(name) ?? layOutScript(name, page, parts, more);
    return { name, text: script.page + script.fixed, executable: true };
  });
}

/** A piece of a script below its first page, with its titles for the table of contents. */
interface Section {
  readonly titles: readonly string[];
  readonly text: string;
}

function layOutScript(
  name: ScriptName,
  page: ReturnType<typeof planPage>,
  parts: readonly PartName[],
  more: readonly Section[] = [],
): Script {
  const fixed = [...parts.map(formatPart), ...more.map(({ text }) => text), lastLines].join('');
  const titles = [...parts, ...more.flatMap((section) => section.titles)];
  const view = {
    ...page,
    version: describeBuild(thisBuild),
    parts: wrapText(titles.join(', '), 112),
    sum: sumOf(fixed),
  };
  return { name, page: renderTemplate(name, view), parts, fixed };
}

/** What migrate.sh has after its own parts: the agents that it installs, and the scripts that it writes. */
function listSectionsOfMigrate(plan: Plan, parts: readonly PartName[], others: readonly Script[]): Section[] {
  const agents = plan.files.filter(isAgent);
  const titles = agents.map(({ path }) => `agent ${path.split('/').at(-1)}`);
  return [
    ...(agents.length > 0 ? [{ titles, text: formatSection('agents', installing(agents)) }] : []),
    ...others.map((script) => ({ titles: [`text of ${script.name}`], text: carryScript(script, parts) })),
  ];
}

/** The function that installs the agents, each as it is. */
function installing(agents: readonly PlanFile[]): string {
  const end = 'KP2PCM_END_OF_FILE';
  const files = agents.map(
    ({ path, mode, content }) => `  install_file ${path} ${mode} <<'${end}'\n${content}${end}\n`,
  );
  return `install_agents() {\n${files.join('')}}\n`;
}

const sums = new Map<string, string>();

/** The same few texts for all plans. */
function sumOf(text: string): string {
  const sum = sums.get(text) ?? checksumOf(text);
  sums.set(text, sum);
  return sum;
}
