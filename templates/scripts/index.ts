import files from '../../build/script-parts.directory';

/** Wraps a Python program in a shell function. */
function embedPythonInShellFunction(functionName: string, pythonSource: string): string {
  return `${functionName}() {\n  run_with_pcs_python_interpreter /dev/fd/3 "$@" 3<<'END_OF_PYTHON'\n${pythonSource}END_OF_PYTHON\n}\n`;
}

/** The name of a part is that of its file, without the directory and the extension. */
export type PartName = string;

/** The shell code from which migrate.sh and the other scripts are assembled. Each part is included unchanged. */
export const scriptParts: Readonly<Record<PartName, string>> = Object.fromEntries(
  files.map(({ name, extension, text }) => [
    name,
    extension === '.py' ? embedPythonInShellFunction(name.replaceAll('-', '_'), text) : text,
  ]),
);

export function getScriptPart(name: PartName): string {
  const text = scriptParts[name];
  if (text === undefined) throw new Error(`templates/scripts has no part ${name}`);
  return text;
}
