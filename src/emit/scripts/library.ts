// The fixed code of the scripts, with the optional lines of all plans. No value of a plan reaches this module.

import { agentText } from '../../../templates/agents/index.ts';
import libraryHead from '../../../templates/library-head.sh?raw';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import rollbackSteps from '../../../templates/steps/rollback.sh?raw';
import { formatVersionWithChecksum, thisBuild } from '../build-identity.ts';
import type { ScriptName } from '../output-files.ts';
import { renderTemplate } from '../render.ts';
import { markAsOptional } from './conditional-code.ts';
import { listPartsOfScript, type ScriptPart } from './parts.ts';

/** kp2pcm and the scripts look for the beginnings of these two lines in stored scripts, so they are frozen. */
export const startOfFixedCode = `# Below this line nothing depends on the plan: it is fixed code, and the plan only selects its parts.
# kp2pcm ${formatVersionWithChecksum(thisBuild)}:
`;

const lastLines = 'cache_shell_functions_for_nodes\nmain "$@"\n';

/** templates/scripts/migrate/write-scripts.sh finds the parts by this heading. */
const addHeading = (title: string, code: string): string => `${`# === ${title} `.padEnd(119, '=')}\n${code}`;

const renderPart = ({ name }: ScriptPart): string => addHeading(name, getScriptPart(name));

const renderParts = (script: ScriptName): string =>
  listPartsOfScript(script)
    .map((part) => markAsOptional(part.when, renderPart(part)))
    .join('');

const printLiterally = (text: string): string => `  cat <<'KP2PCM_END_OF_FILE'\n${text}KP2PCM_END_OF_FILE\n`;

type OtherScript = Exclude<ScriptName, 'migrate.sh'>;

const renderEndOfPage = (script: OtherScript): string =>
  `\n${script === 'rollback.sh' ? `${rollbackSteps}\n` : ''}${startOfFixedCode}`;

/** Returns all that follows the plan in one of the scripts that do not use the library. */
export function renderFixedCode(script: OtherScript): string {
  return renderEndOfPage(script) + renderParts(script) + lastLines;
}

/**
 * Returns the shell function with which migrate.sh prints rollback.sh or check.sh. The function copies the plan and the
 * shared parts from migrate.sh, so that no code is there twice.
 */
function renderPrintingFunction(script: OtherScript): string {
  const opening = renderTemplate(script, { summary: { vips: ['VIPs'] }, planId: null });
  const commands = [
    opening
      .split('# VIPs\n#\n')
      .map(printLiterally)
      .join(`  sed -n '/^#/!d; /^# VIPs /,/^#$/p; /^#$/q' "$0"\n`),
    '  print_shared_script_header\n',
    printLiterally(renderEndOfPage(script).slice(1)),
  ];
  let shared: string[] = [];
  const addText = (command: string): void => {
    if (shared.length > 0) commands.push(`  print_script_sections ${shared.join(' ')}\n`);
    commands.push(command);
    shared = [];
  };
  for (const part of listPartsOfScript(script))
    if (part.in.includes('migrate.sh')) shared.push(part.name);
    else addText(printLiterally(markAsOptional(part.when, renderPart(part))));
  addText(printLiterally(lastLines));
  const body = commands.join('').replaceAll(`KP2PCM_END_OF_FILE\n  cat <<'KP2PCM_END_OF_FILE'\n`, '');
  return addHeading(`text of ${script}`, `print_${script.replace('.sh', '')}_script() {\n${body}}\n`);
}

export const nameFunctionOfAgent = (agent: string): string => `print_${agent.replaceAll(/\W/g, '_')}_agent`;

const renderAgent = ([name, text]: readonly [string, string]): string =>
  markAsOptional(
    `agent-${name}`,
    addHeading(`agent-${name}`, `${nameFunctionOfAgent(name)}() {\n${printLiterally(text)}}\n`),
  );

/** Returns the code that the page of migrate.sh runs with. */
export function renderPartsOfMigration(): string {
  return [
    renderParts('migrate.sh'),
    ...Object.entries(agentText).map(renderAgent),
    renderPrintingFunction('rollback.sh'),
    renderPrintingFunction('check.sh'),
    lastLines,
  ].join('');
}

/** Returns the text of kp2pcm-library.sh. */
export function renderLibrary(): string {
  return libraryHead + renderPartsOfMigration();
}
