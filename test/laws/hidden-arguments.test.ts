import { expect, it } from 'vitest';
import type { FileTree } from '../../grammar/source/file-tree.ts';
import { renderJson } from '../../src/diagnostics/render-for-programs.ts';
import { compareBundles } from '../../src/diff/compare-output-directories.ts';
import { renderMarkdown, renderText } from '../../src/diff/render.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { initCompanion } from '../../src/pipeline/run-stages.ts';
import { buildTranslateInputForFixture, translatedCases } from '../fixtures.ts';
import { translate } from '../lazy-advice.ts';

const secret = 'Larch58cone';
const commandLine =
  /^(\s*(?:script|\w+(?:up|down|fifo)_script|notify(?!_fifo |_prio)\w*|misc_path|quorum_(?:up|down))\s+)(?:"([^"\n]+)"|(\/\S+.*))/gm;

/** Appends the secret to each command, unless its program is known to take no secret there. */
function addSecret(files: FileTree): FileTree {
  const read: FileTree['read'] = (path) => {
    const content = files.read(path);
    if (content.kind !== 'text' || content.text.startsWith('#!/')) return content;
    const text = content.text.replace(commandLine, (whole, start, quoted, plain) => {
      if (
        /\b(?:systemctl|service|p?kill|killall|pidof|p?grep|test|true|false|logger|ping6?|ip|nc|dig|pg_isready|conntrackd)\b|\[/.test(
          quoted ?? plain,
        )
      )
        return whole;
      return quoted ? `${start}"${quoted} ${secret}"` : `${start}${plain} ${secret}`;
    });
    return { ...content, text };
  };
  return { ...files, read };
}

it.each(translatedCases)('no reader sees an unknown argument of a command in $name', (fixture) => {
  const original = buildTranslateInputForFixture(fixture);
  const input = { ...original, files: addSecret(original.files) };
  const { plan, diagnostics, sources } = translate(input);
  const shown = [renderJson(diagnostics), ...sources.flatMap(({ lines }) => lines)];
  if (plan && JSON.stringify(plan).includes(secret)) {
    const artefacts = emitArtefacts(plan);
    const before = translate(original).plan ?? plan;
    const comparison = compareBundles({ plan: before, artefacts: [] }, { plan, artefacts: [] });
    shown.push(renderText(comparison), renderMarkdown(comparison), initCompanion(input).text ?? '');
    for (const { name, text } of artefacts)
      shown.push(name.endsWith('.md') ? text : (text.match(/^\s*#.*/gm) ?? []).join('\n'));
  }
  const lines = shown.join('\n').split('\n');
  expect(lines.filter((line) => line.includes(secret))).toEqual([]);
});
