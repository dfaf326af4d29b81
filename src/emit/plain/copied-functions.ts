// Copies parts and single shell functions from the full scripts, so that the plain scripts run the same code.
import { getScriptPart, type PartName, scriptParts } from '../../../templates/scripts/index.ts';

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
  // The loop also visits the names that it adds. A function that is looked up with compgen is optional.
  return Array.from(needed.values(), (name) => {
    const text = findShellFunction(name);
    for (const [called] of text
      .replace(/^ *#.*/gm, '')
      .matchAll(/(?<![$\w{]|-A function )node_\w+(?=[ ;)\n])/g))
      needed.add(called);
    return text;
  }).join('\n');
}

/** Returns a part without its calls of add_hook. The plain scripts have no hooks, and call the functions by name. */
export function copyScriptPart(name: PartName): string {
  return getScriptPart(name)
    .replace(/^add_hook .*\n/gm, '')
    .trimStart();
}
