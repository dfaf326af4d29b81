// Usage: npm run outputs -- DIRECTORY
// Writes kp2pcm's output for every fixture, and for every configuration in KP2PCM_CORPUS, into DIRECTORY. Compare the
// directories of two checkouts with `diff -r`.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { emitConfig } from '../../src/emit/config-document.ts';
import { targetNames } from '../../src/emit/output-files.ts';
import { emitTarget } from '../../src/emit/targets/target.ts';
import { describeNodes, initCompanion, translate } from '../../src/pipeline/run-stages.ts';
import { corpusCases } from '../corpus.ts';
import { buildTranslateInputForFixture, translatedCases } from '../fixtures.ts';

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error('usage: npm run outputs -- DIRECTORY');

const fixtures = translatedCases.map((fixture) => ({
  name: fixture.name,
  input: buildTranslateInputForFixture(fixture),
}));
for (const { name, input } of [...fixtures, ...corpusCases]) {
  const { plan, diagnostics } = translate(input);
  const { document } = describeNodes(input);
  const texts = {
    'messages.json': JSON.stringify(diagnostics, null, 1),
    'config.json': document && emitConfig(document),
    'kp2pcm.yaml': initCompanion(input).text,
    ...(plan && Object.fromEntries(targetNames.map((target) => [target, emitTarget(plan, target).value]))),
  };
  const artefacts = plan ? emitArtefacts(plan, undefined, input.options.pcs) : [];
  const target = join(folder, name);
  mkdirSync(target, { recursive: true });
  for (const { name: file, text } of artefacts) writeFileSync(join(target, file), text);
  for (const [file, text] of Object.entries(texts)) if (text) writeFileSync(join(target, file), text);
}
