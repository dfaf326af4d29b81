import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import Handlebars from 'handlebars';

/** The only helpers that templates may call besides Handlebars' own blocks; src/emit/render.ts defines them. */
const helperNames = ['sh', 'comment', 'md', 'literal', 'fenced', 'verbatim'];

/**
 * Without `noEscape` a quote in a shell script becomes an HTML entity; `strict` makes a misspelt field an error;
 * `preventIndent` keeps a partial on an indented line from shifting the text of heredocs; `knownHelpersOnly` makes
 * an unknown helper an error of the build.
 */
const options = {
  noEscape: true,
  strict: true,
  preventIndent: true,
  knownHelpers: Object.fromEntries(helperNames.map((name) => [name, true])),
  knownHelpersOnly: true,
};

/** The ES module that stands for `FILE?raw`: the text of the file as it is. */
export function textModule(path) {
  return `export default ${JSON.stringify(readFileSync(path, 'utf8'))};\n`;
}

/**
 * The ES module that stands for a template. Its default export is `{ main, partials }`: Handlebars' runtime form of the
 * template, and the modules of the partials that it includes, by name.
 */
export function templateModule(path) {
  const ast = Handlebars.parse(readFileSync(path, 'utf8'), { srcName: basename(path) });
  const partials = partialNames(ast);
  const folder = basename(dirname(path)) === 'partials' ? './' : './partials/';
  const imports = partials.map((partial, i) => `import p${i} from '${folder}${partial}.hbs';\n`).join('');
  const entries = partials.map((partial, i) => `${JSON.stringify(partial)}: p${i}`).join(', ');
  const main = Handlebars.precompile(ast, { ...options });
  return `${imports}export default { main: ${main}, partials: { ${entries} } };\n`;
}

/** The names in `{{> name}}`, sorted, each once. */
function partialNames(ast) {
  const names = new Set();
  const visitor = new Handlebars.Visitor();
  visitor.PartialStatement = ({ name }) => {
    if (name.type !== 'PathExpression') throw new Error('a partial is included by a computed name');
    names.add(name.original);
  };
  visitor.accept(ast);
  return [...names].sort();
}
