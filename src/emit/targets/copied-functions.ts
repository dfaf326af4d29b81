// Copies shell functions from the parts of the scripts, so that install-files.sh runs the same code as migrate.sh.
import { scriptParts } from '../../../templates/scripts/index.ts';

/** Returns the definition of a shell function, with the comment above it. */
function findShellFunction(name: string): string {
  const definition = new RegExp(`^(?:#.*\\n)*${name}\\(\\) \\{(?:.*; \\}.*|[\\s\\S]*?^\\})\\n`, 'm');
  const part = Object.values(scriptParts).find((text) => `\n${text}`.includes(`\n${name}() {`));
  const [text] = definition.exec(part ?? '') ?? [];
  if (!text) throw new Error(`no script part defines ${name}`);
  return text;
}

/** Returns the definitions of these shell functions, and of the `node_…` functions that they call. */
export function copyShellFunctions(names: readonly string[]): string {
  const needed = new Set(names);
  // The loop also visits the names that it adds.
  return Array.from(needed.values(), (name) => {
    const text = findShellFunction(name);
    for (const [called] of text.replace(/^ *#.*/gm, '').matchAll(/(?<![$\w{])node_\w+(?=[ ;)\n])/g))
      needed.add(called);
    return text;
  }).join('\n');
}
