import { readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { useFindings } from '../diagnostics/catalogue.ts';
import type { Compared } from '../diff/compare-bundles.ts';
import type { ComparedArtefact } from '../diff/compare-plans.ts';
import { addMissingLists } from '../earlier-releases/stored-plans.ts';
import { type Plan, planFormat } from '../plan/plan.ts';
import { artefactNames } from '../translation.ts';
import { readBuild } from './bundle-origin.ts';
import { damageOf, savedText } from './disk-file-tree.ts';
import { ifReadable } from './if-readable.ts';
import { type CommandResult, type Session, wrongUse } from './session.ts';
import type { TranslationRequest } from './translate-files.ts';
import { alteredFiles } from './write-bundle.ts';

/** Returns the request for a translation into an output directory, which keeps its profile, cluster name and token. */
export function withEarlierPlan(session: Session, directory: string): TranslationRequest {
  return { ...session, earlierPlan: ifReadable(() => readBundle(directory).plan) };
}

/** Reads the bundle in a directory that the command line names. */
export function loadBundle(directory: string, { io }: Session): Bundle | CommandResult {
  try {
    const path = resolve(io.cwd, directory);
    const edited = alteredFiles(path).map((name) => join(directory, name));
    const build = readBuild(path);
    return { ...readBundle(path), ...(build && { build }), ...(edited.length > 0 && { edited }) };
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error);
    return wrongUse(useFindings.notComparable, {
      summary: `the directory '${directory}' cannot be read`,
      detail,
    });
  }
}

/** A directory that `-o` wrote, as far as it can be read. */
interface Bundle extends Compared {
  /** Why there is no plan although there is a plan.json. */
  readonly planProblem?: string;
}

/** Reads a bundle. What is missing is missing in the result; throws when a file is there and cannot be read. */
export function readBundle(directory: string): Bundle {
  const artefacts = artefactNames.flatMap((name): ComparedArtefact[] => {
    const path = join(directory, name);
    const stats = statSync(path, { throwIfNoEntry: false });
    if (!stats) return [];
    // Another encoding, a byte order mark or other line ends do harm to a script only.
    const text = name === 'plan.json' ? savedText(path) : readFileSync(path, 'utf8');
    // Windows has no run bit that could be compared.
    const mode = process.platform === 'win32' ? {} : { executable: (stats.mode & 0o111) !== 0 };
    return [{ name, text, ...mode }];
  });
  const plan = artefacts.find(({ name }) => name === 'plan.json');
  return { artefacts, ...(plan && parsePlan(plan.text)) };
}

/** Checks only that a plan has the lists that a comparison reads; the format's number defines their content. */
function parsePlan(text: string): Pick<Bundle, 'plan' | 'planProblem'> {
  const plan = ifReadable((): Plan | null => JSON.parse(text));
  if (plan === undefined) return { planProblem: damageOf(text) ?? 'it is not JSON' };
  if (plan?.format !== planFormat) return { planProblem: `its format is not ${planFormat}` };
  const names = 'nodes instances properties resources constraints files manualSteps fates commands';
  const isList = (list: unknown) => Array.isArray(list) && list.every((element) => element instanceof Object);
  const hasLists = names.split(' ').every((name) => isList(plan[name as keyof Plan]));
  return hasLists && typeof plan.cluster?.origins?.token?.why === 'string'
    ? { plan: addMissingLists(plan) }
    : { planProblem: 'parts of it are missing' };
}
