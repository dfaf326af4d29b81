import { sha256 } from '@noble/hashes/sha2.js';
import migrationSteps from '../../../templates/steps/migrate.sh?raw';
import type { Plan } from '../../plan/plan.ts';
import type { PcsDialect } from '../../plan/translate-options.ts';
import { formatTerminalSafeJson } from '../../shell/quote-text.ts';
import { wrapText } from '../../text/wrap-text.ts';
import { thisBuild } from '../build-identity.ts';
import { type Artefact, libraryName, type ScriptName, scriptNames } from '../output-files.ts';
import { renderTemplate } from '../render.ts';
import { selectCode } from './conditional-code.ts';
import { listFeatures } from './features.ts';
import { renderFixedCode, renderLibrary, renderPartsOfMigration, startOfFixedCode } from './library.ts';
import { collectValuesForScriptHeader } from './page.ts';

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

/** The library is the same for all plans, and most plans have the same features. So these caches stay small. */
let library: { readonly text: string; readonly checksum: string } | undefined;
const partsByFeatures = new Map<string, { readonly text: string; readonly checksum: string }>();

const addChecksum = (text: string): { text: string; checksum: string } => ({
  text,
  checksum: computeSha256(text),
});

export function getLibrary(): NonNullable<typeof library> {
  library ??= addChecksum(renderLibrary());
  return library;
}

/**
 * Generates migrate.sh, backup.sh, rollback.sh and check.sh for a migration plan, or only the files in `names`. If the
 * library is among these, migrate.sh is only its first page. Otherwise the parts that the plan needs follow that page.
 */
export function renderMigrationScripts(
  plan: Plan,
  names: readonly (ScriptName | typeof libraryName)[] = scriptNames,
  pcs: PcsDialect = 'portable',
): Artefact[] {
  const values = collectValuesForScriptHeader(plan, pcs);
  const features = listFeatures(plan);
  return names.map((name) => {
    if (name === libraryName) return { name, text: getLibrary().text, executable: false };
    if (name !== 'migrate.sh') {
      // These scripts only read the commands, so they do without the reasons.
      const planCommands = values.planCommands.map((command) => ({ ...command, comments: [] }));
      const page = renderTemplate(name, { ...values, planCommands });
      return { name, text: page + selectCode(renderFixedCode(name), features), executable: true };
    }
    const parts = partsByFeatures.getOrInsertComputed(features.join(), () =>
      addChecksum(selectCode(renderPartsOfMigration(), features)),
    );
    const page = renderTemplate(name, {
      ...values,
      steps: selectCode(migrationSteps, features),
      features: wrapText(features.join(' '), 112).map((line) => line.split(' ')),
      librarySum: getLibrary().checksum,
      partsSum: parts.checksum,
      startOfFixedCode,
    });
    return { name, text: names.includes(libraryName) ? page : page + parts.text, executable: true };
  });
}
