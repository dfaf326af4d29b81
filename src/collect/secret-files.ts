import { factsFileName } from '../keepalived/node-facts.ts';
import { listVariablesUsedAsPasswords, maskPasswordsInLine } from '../keepalived/secrets.ts';

/** Matches secrets that are typical of script files: settings in any language, and webhooks. */
const secretInScript =
  /(?:pass(?:w(?:or)?d)?|pwd?|secret|token|auth|(?:api|access|secret)_?key)["']? {0,9}[=:] {0,9}["']?[^\s"'$/]|\b(?:masterauth|requirepass) |https:\/\/\S{0,99}hook/i;

/** A longer line is cut, because the patterns for commands are slow on it. */
const maxLineLength = 1000;

/** Returns the paths of the copied files that seem to contain a password or token, also in a comment. */
export function listFilesWithSecrets(files: ReadonlyMap<string, Uint8Array>): string[] {
  const texts = [...files]
    .filter(([path]) => path !== factsFileName)
    .map(([path, bytes]) => ({
      path,
      lines: new TextDecoder()
        .decode(bytes)
        .split('\n')
        .map((line) => line.slice(0, maxLineLength)),
    }));
  // One file may set the variable that another one passes as a password.
  const variables = new Set(texts.flatMap(({ lines }) => lines.flatMap(listVariablesUsedAsPasswords)));
  const hasSecret = (line: string): boolean =>
    maskPasswordsInLine(line) !== line ||
    secretInScript.test(line) ||
    variables.has(/\b(\w+)=["']?[^\s"'$`]/.exec(line)?.[1] ?? '');
  return texts.filter(({ lines }) => lines.some(hasSecret)).map(({ path }) => path);
}
