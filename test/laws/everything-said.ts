import { renderGithubAnnotations, renderJson } from '../../src/diagnostics/render-for-programs.ts';
import { renderHuman } from '../../src/diagnostics/render-human.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { emitTarget } from '../../src/emit/target.ts';
import { type Translation, targetNames } from '../../src/translation.ts';

/** All that anybody gets to see of a translation. */
export function everythingSaid({ plan, diagnostics, sources }: Translation): string {
  return [
    // Any line may be shown next to a message.
    ...sources.flatMap(({ lines }) => lines),
    renderHuman(diagnostics, { sources }),
    renderJson(diagnostics),
    renderGithubAnnotations(diagnostics),
    ...(plan ? emitArtefacts(plan).map(({ text }) => text) : []),
    ...(plan ? targetNames.map((name) => emitTarget(plan, name).value ?? '') : []),
  ].join('\n');
}
