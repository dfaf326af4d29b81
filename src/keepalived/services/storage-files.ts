import type { ExportEntry, MountEntry } from '../node-configuration.ts';

/**
 * Splits /etc/fstab or /etc/exports into lines of words. Comments and double quotes are removed, and continued lines
 * are joined.
 */
function splitFileIntoLinesOfWords(text: string): string[][] {
  return text
    .replace(/\\\r?\n/g, ' ')
    .split('\n')
    .map((line) => line.replace(/(?:^|\s)#.*/, '').match(/"[^"]*"|\S+/g) ?? [])
    .map((words) => words.map((word) => decodeOctalEscapes(word.replaceAll('"', ''))));
}

/** Decodes octal escapes. For example, /etc/fstab and /etc/exports write a space as \040. */
function decodeOctalEscapes(word: string): string {
  return word.replace(/\\([0-7]{3})/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 8)),
  );
}

/** Parses a file in the format of fstab(5). */
export function parseFstab(text: string): MountEntry[] {
  return splitFileIntoLinesOfWords(text).flatMap(([device, directory, type, options]) =>
    device === undefined || directory === undefined ? [] : [{ device, directory, type, options }],
  );
}

/** Parses a file in the format of exports(5) into one entry for each directory and client. */
export function parseExports(text: string): ExportEntry[] {
  return splitFileIntoLinesOfWords(text).flatMap(([directory, ...words]) => {
    if (!directory?.startsWith('/')) return [];
    // In /etc/exports, `-OPTIONS` after the directory sets the default options for all clients on the line.
    const defaults = words[0]?.startsWith('-') ? (words.shift() ?? '').slice(1) : '';
    return (words.length > 0 ? words : ['*']).map((word) => {
      const [clients, clientOptions] = word.split(/[()]/);
      return {
        directory,
        clients: clients || '*',
        options: [defaults, clientOptions].filter(Boolean).join(','),
      };
    });
  });
}

export const ganeshaConfPath = '/etc/ganesha/ganesha.conf';

/** Stands for the exports of other files, which kp2pcm does not read. */
const unknownFsal = 'UNKNOWN';

/** Returns the name of the FSAL, which is the kind of storage, of each export in a ganesha.conf. */
export function listGaneshaFsals(text: string): string[] {
  const code = text.replace(/"[^"\n]*"|#.*/g, (part) => /^"(\w+)"$/.exec(part)?.[1] ?? '');
  const blocks = code.match(/\bFSAL\s*\{[^{}]*/gi) ?? [];
  return [
    ...blocks.map((block) => /\bName\s*=\s*(\w+)/i.exec(block)?.[1]?.toUpperCase() ?? unknownFsal),
    ...(/%(?:include|dir|url)\b/i.test(code) ? [unknownFsal] : []),
  ];
}

/** Returns all that a translation uses of a ganesha.conf. The rest can have keys, and must reach no output. */
export function reduceGaneshaConf(text: string): string {
  const blocks = listGaneshaFsals(text).map((name) => `FSAL { Name = ${name}; }\n`);
  return `# kp2pcm has kept only the names of the FSALs.\n${blocks.join('')}`;
}
