import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { scriptParts } from '../../templates/scripts/index.ts';
import type { Plan, PlanFile } from '../plan/plan.ts';
import { visibleJson } from '../shell/quote-text.ts';
import type { Artefact, PcsDialect } from '../translation.ts';
import { describeBuild, thisBuild } from './build-identity.ts';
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
  const agents = plan.files.filter(isAgent);
  return names.map((name) => {
    const own = partsOf(plan, name);
    const installed = name === 'migrate.sh' ? agents : [];
    const fixed = [
      ...own.map((part) => scriptParts[part]),
      ...(installed.length > 0 ? [installing(installed)] : []),
      'collect_node_functions\nmain "$@"\n',
    ].join('\n');
    const titles = [...own, ...installed.map(({ path }) => `agent ${path.split('/').at(-1)}`)];
    const view = {
      ...page,
      version: describeBuild(thisBuild),
      parts: wrapText(titles.join(', '), 112),
      sum: sumOf(fixed),
    };
    return { name, text: renderTemplate(name, view) + fixed, executable: true };
  });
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
