// The browser page translates its files itself, so that the reader can edit them. This file gives it all that the
// command has read, without the secrets, and tests whether those copies still give the result of the command.

import { isDeepStrictEqual } from 'node:util';
import { memoryFileTree } from '../../../grammar/reader/memory-file-tree.ts';
import type { FileContent } from '../../../grammar/source/file-tree.ts';
import { judgePlan } from '../../emit/report/gain-and-cost/verdict.ts';
import { createMasker } from '../../keepalived/masking/mask-files.ts';
import { hideArgumentsInFiles, maskAllButNeededGuesses } from '../../keepalived/masking/needed-words.ts';
import { recordReadFiles } from '../../keepalived/masking/read-files.ts';
import { listUncertainFiles, type UncertainFile } from '../../keepalived/masking/remaining-secrets.ts';
import type { ReadInput } from '../../keepalived/node-input.ts';
import { maskedSecret, maskWordsInCommand } from '../../keepalived/secrets.ts';
import { findWordsWithPasswords } from '../../keepalived/shown-source.ts';
import type { PageFile, PageOptions } from '../../page/file-set.ts';
import type { EmbeddedPageData } from '../../page/translated.ts';
import { translateGiven } from '../../pipeline/check-and-translate.ts';
import { describeTranslation } from '../../pipeline/comparable-result.ts';
import type { Plan } from '../../plan/plan.ts';
import {
  getCliArgumentsForRegeneration,
  unrecordedOptions,
} from '../output-directory/output-directory-origin.ts';
import type { TranslatedArguments } from '../output-directory/recorded-translation.ts';
import { adaptAdviceToCommandLine } from '../translate/advised-command.ts';

type Contents = ReadonlyMap<string, FileContent>;

export async function buildPageData(
  translated: TranslatedArguments,
): Promise<Required<EmbeddedPageData> & { uncertainFiles: UncertainFile[] }> {
  const { input, plan, command, settings } = translated;
  const { contents, plan: maskedPlan, uncertainFiles } = await maskInputFiles(translated);
  const files = [...contents].map(([path, content]): PageFile => {
    const givenNodes = input.nodes
      .filter((node) => node.path === path)
      .map(({ givenAs: _, ...node }) => node);
    return { path, content, givenNodes };
  });
  if (settings)
    files.push({ path: settings.name, content: toContent(settings.lines.join('\n')), isSettings: true });
  const words = getCliArgumentsForRegeneration(command);
  const { warnings = [] } = plan;
  return {
    uncertainFiles,
    files,
    options: {
      ...selectPageOptions(translated),
      // The stored plan can have passwords in its commands. The masked one passes on the same settings.
      ...(input.options.earlierPlan && maskedPlan && { earlierPlan: maskedPlan }),
    },
    original: {
      verdict: judgePlan(adaptAdviceToCommandLine(plan, command)),
      warnings,
      ...(words && { words }),
      output: command.options.output ?? 'migration',
      isChangedByMasks: !isDeepStrictEqual({ ...maskedPlan, warnings }, { ...plan, warnings }),
    },
  };
}

const toContent = (text: string): FileContent => ({ kind: 'text', text });

function selectPageOptions({ input, plan }: TranslatedArguments): PageOptions {
  // The files carry the node names.
  const omitted = [
    'nodes',
    'earlierPlan',
    'ignoresCompanion',
    ...unrecordedOptions,
    ...(plan.isCollected ? [] : ['ignoreReleaseInFacts']),
  ];
  return Object.fromEntries(Object.entries(input.options).filter(([name]) => !omitted.includes(name)));
}

/** Returns the masked files, and the plan that they give. */
async function maskInputFiles(
  translated: TranslatedArguments,
): Promise<{ contents: Contents; plan: Plan | undefined; uncertainFiles: UncertainFile[] }> {
  const { input, settings, command } = translated;
  const { originals, texts, configurations } = recordReadFiles(input);
  const masker = createMasker(input, texts, maskedSecret);
  const { masked: withArguments, kept } = maskAllButNeededGuesses(input, masker, describeTranslation);
  // The YAML parser is loaded only if it is needed.
  const yaml =
    settings &&
    (await import('../../companion/companion.ts')).readCompanion(settings.lines.join('\n'), settings.name);
  const read = yaml && { companion: yaml.value, diagnostics: yaml.diagnostics, sources: [] };
  const translate = ({ files }: ReadInput) =>
    translateGiven({ ...input, files }, { read, bystander: command.options.bystander }).plan;
  const masked = hideArgumentsInFiles(input, withArguments, masker, (some) => translate(some)?.planId ?? '');
  const uncertainFiles = listUncertainFiles(masked, masker, kept);
  const translateWithout = (words: ReadonlySet<string>) => {
    const contents = new Map(originals);
    for (const [path, content] of originals)
      if (content.kind === 'text')
        contents.set(path, { ...content, text: maskWordsInCommand(masked.get(path) ?? '', words) });
    return { contents, plan: translate({ ...input, files: memoryFileTree(contents) }), uncertainFiles };
  };
  const usual = translateWithout(new Set());
  // A VRRP password that is an ordinary word may be repeated in a comment or an argument. It is masked there too,
  // unless the cluster depends on that word, as with the password nginx and a check of nginx.
  const repetitions = findWordsWithPasswords([...masked.values()], configurations);
  const thorough = repetitions.length > 0 ? translateWithout(new Set(repetitions)) : usual;
  return identifyResult(thorough.plan) === identifyResult(usual.plan) ? thorough : usual;
}

function identifyResult(plan: Plan | undefined): string {
  return JSON.stringify(plan && [plan.planId, judgePlan(plan), plan.warnings?.map(({ code }) => code)]);
}
