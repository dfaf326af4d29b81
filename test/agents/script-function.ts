import { renderMigrationScripts } from '../../src/emit/scripts/scripts.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { replaceMain } from '../script-loader.ts';

/** Returns the source code of one shell function from a generated script, such as migrate.sh. */
export function extractShellFunction(plan: Plan, name: string, script: string): string {
  const text = renderMigrationScripts(plan).find((artefact) => artefact.name === script)?.text ?? '';
  const [found] = new RegExp(`^${name}\\(\\) \\{[\\s\\S]*?^\\}$`, 'm').exec(text) ?? [];
  if (found === undefined) throw new Error(`${script} lacks ${name}`);
  return found;
}

/**
 * Returns the source code of a generated script, with the final call of `main` replaced by `read_plan`. A test can
 * append a command to it to call any function of the script.
 */
export function getScriptWithoutMainCall(plan: Plan, script: string): string {
  const text = renderMigrationScripts(plan).find(({ name }) => name === script)?.text ?? '';
  return replaceMain(text, 'read_plan');
}
