/** Matches an ordinary English word. It does not match shell keywords, or names like `lb1`, `VI_1` and `--force`. */
const plainWord = /^(?!(?:fi|do|done|return|continue);?$)[(*]*[A-Z]?[a-z]+(?:[-'’][a-z]+)*[).,:;!?*]*$/;
const quotedTextPattern = /“[^”]*”|`[^`]*`|"[^"]*"|'[^']*'(?![a-z])/g;

interface WordingOptions {
  /** Node and resource names to remove from the text, because they would otherwise be taken for ordinary words. */
  readonly names?: ReadonlySet<string>;
  /** The minimum number of words that a text needs to count as a sentence. */
  readonly least?: number;
}

/**
 * Removes names, numbers and quoted values from a text and keeps only its ordinary words. The same sentence about two
 * different configurations then compares equal. Returns '' if fewer than `minWords` words remain.
 */
export function keepOnlyOrdinaryWords(
  text: string,
  { names, least: minWords = 0 }: WordingOptions = {},
): string {
  const words = text
    .replace(quotedTextPattern, '#')
    .split(/\s+/)
    .filter((word) => plainWord.test(word) && !names?.has(word.replace(/[.,:;]$/, '')));
  return words.length < minWords ? '' : words.join(' ');
}

const jsonLine = /^\s*"(\w+)": "?(.*?)"?,?$/;
const jsonKeysWithProse = ['why', 'reason', 'wayOut', 'title', 'instruction'];

/** Splits a report, script or plan into sentences. Each table cell counts as a separate sentence. */
export function splitIntoSentences(text: string): string[] {
  return text
    .split('\n')
    .flatMap((line) => {
      const [, key = '', value = ''] = jsonLine.exec(line) ?? [];
      if (key) return jsonKeysWithProse.includes(key) ? value.replaceAll('\\"', '"') : [];
      return line
        .split(/<br>| \| /)
        .map((cell) => cell.replace(/^[-+\s#>|*]*(?:\[ \] )?/, '').replace(/ \|$/, ''));
    })
    .flatMap((line) => line.split(/(?<=[.!?:]\**) +(?=[“`*A-Z])/));
}
