/** Matches an ordinary word of a sentence, but not a shell keyword or the name of a node, resource, file or option. */
const plainWord = /^(?!(?:fi|do|done|return|continue);?$)[(*]*[A-Z]?[a-z]+(?:[-'’][a-z]+)*[).,:;!?*]*$/;
const quoted = /“[^”]*”|`[^`]*`|"[^"]*"|'[^']*'(?![a-z])/g;

interface WordingOptions {
  /** Names that look like ordinary words and must be ignored. */
  readonly names?: ReadonlySet<string>;
  /** The minimum number of words that a text needs to count as a sentence. */
  readonly least?: number;
}

/**
 * Reduces a text to its ordinary words, so that the same sentence about different configurations compares equal.
 * Returns '' if the text is not a sentence.
 */
export function wordingOf(text: string, { names, least = 0 }: WordingOptions = {}): string {
  const words = text
    .replace(quoted, '#')
    .split(/\s+/)
    .filter((word) => plainWord.test(word) && !names?.has(word.replace(/[.,:;]$/, '')));
  return words.length < least ? '' : words.join(' ');
}

const jsonLine = /^\s*"(\w+)": "?(.*?)"?,?$/;
const proseOfJson = ['why', 'reason', 'wayOut', 'title', 'instruction'];

/** Splits a report, script or plan into sentences. Each table cell counts as a separate sentence. */
export function sentencesOf(text: string): string[] {
  return text
    .split('\n')
    .flatMap((line) => {
      const [, key = '', value = ''] = jsonLine.exec(line) ?? [];
      if (key) return proseOfJson.includes(key) ? value.replaceAll('\\"', '"') : [];
      return line
        .split(/<br>| \| /)
        .map((cell) => cell.replace(/^[-+\s#>|*]*(?:\[ \] )?/, '').replace(/ \|$/, ''));
    })
    .flatMap((line) => line.split(/(?<=[.!?:]\**) +(?=[“`*A-Z])/));
}
