// Usage: npm run outputs -- DIRECTORY [INDEX.JS]
// Writes kp2pcm's output for every fixture, and for every configuration in KP2PCM_CORPUS, into DIRECTORY. It uses the
// current sources, or the build that INDEX.JS names. Compare the directories of two versions with `diff -r`.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { corpusCases } from '../corpus.ts';
import { buildTranslateInputForFixture, translatedCases } from '../fixtures.ts';

type Library = typeof import('../../src/index.ts');

const [folder, build] = process.argv.slice(2);
if (folder === undefined) throw new Error('usage: npm run outputs -- DIRECTORY [INDEX.JS]');
const library: Library =
  build === undefined ? await import('../../src/index.ts') : await import(pathToFileURL(resolve(build)).href);

const fixtures = translatedCases.map((fixture) => ({
  name: fixture.name,
  input: buildTranslateInputForFixture(fixture),
}));
for (const { name, input } of [...fixtures, ...corpusCases]) {
  const { plan, diagnostics } = library.translate(input);
  const { document } = library.describeNodes(input);
  const texts = {
    'messages.json': JSON.stringify(diagnostics, null, 1),
    'config.json': document && library.emitConfig(document),
    'kp2pcm.yaml': library.initCompanion(input).text,
    ...(plan &&
      Object.fromEntries(
        library.targetNames.map((target) => [target, library.emitTarget(plan, target).value]),
      )),
  };
  const artefacts = plan ? library.emitArtefacts(plan, undefined, input.options.pcs) : [];
  const target = join(folder, name);
  mkdirSync(target, { recursive: true });
  for (const { name: file, text } of artefacts) writeFileSync(join(target, file), text);
  for (const [file, text] of Object.entries(texts)) if (text) writeFileSync(join(target, file), text);
}
