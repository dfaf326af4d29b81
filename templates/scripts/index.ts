import agentFiles from '../../build/agents.directory';
import files from '../../build/scripts.directory';

/** Returns the text of a file in templates/agents, or of the part `scripts/NAME`. */
export function getAgentFile(path: string): string {
  if (path.startsWith('scripts/')) return getScriptPart(path.slice('scripts/'.length));
  const text = agentFiles.get(path);
  if (text === undefined) throw new Error(`templates/agents has no file ${path}`);
  return text;
}

/**
 * Replaces each line such as `. parts/NAME.sh` with that file's text, because a program is installed as a single file.
 * `$(cat parts/NAME.py)` becomes the quoted Python program, and `. scripts/NAME` a part of the migration scripts.
 */
export function inlineSourcedFiles(text: string): string {
  return text
    .replace(/^\. ([\w-]+\/.+)\n\n?/gm, (_, path) => inlineSourcedFiles(`${getAgentFile(path)}\n`))
    .replace(
      /\$\(cat (parts\/[\w-]+\.py)\)/g,
      (_, path) => `'\n${getAgentFile(path).replaceAll("'", "'\\''")}'`,
    );
}

/** Wraps a Python program in a shell function. */
function embedPythonInShellFunction(functionName: string, pythonSource: string): string {
  return `${functionName}() {\n  run_with_pcs_python_interpreter /dev/fd/3 "$@" 3<<'END_OF_PYTHON'\n${pythonSource}END_OF_PYTHON\n}\n`;
}

/** Wraps a program that the scripts install in a shell function that prints it. */
function embedProgramInShellFunction(functionName: string, source: string): string {
  return `print_${functionName}() {\n  cat <<'END_OF_PROGRAM'\n${inlineSourcedFiles(source)}END_OF_PROGRAM\n}\n`;
}

/** The name of a part is that of its file, without the directory and the extension. */
export type PartName = string;

function collectParts(): Record<PartName, string> {
  const parts: Record<PartName, string> = {};
  for (const [path, text] of files) {
    const [, name, extension] = /([^/]+)\.(sh|py|bash)$/.exec(path) ?? [];
    if (name === undefined) continue;
    if (name in parts) throw new Error(`two files in templates/scripts have the name ${name}`);
    const embed = extension === 'py' ? embedPythonInShellFunction : embedProgramInShellFunction;
    parts[name] = extension === 'sh' ? text : embed(name.replaceAll('-', '_'), text);
  }
  return parts;
}

/** The shell code from which migrate.sh and the other scripts are assembled. Each part is included unchanged. */
export const scriptParts: Readonly<Record<PartName, string>> = collectParts();

export function getScriptPart(name: PartName): string {
  const text = scriptParts[name];
  if (text === undefined) throw new Error(`templates/scripts has no part ${name}`);
  return text;
}
