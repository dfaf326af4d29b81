import { catalogue, commandLineFindings } from '../diagnostics/catalogue.ts';
import {
  findBlocksAcceptingOption,
  findKeywordsByNameOrPath,
  renderHelpForKeepalivedConfOption,
  renderKeywordPages,
  suggestKeywords,
} from '../emit/keyword-page.ts';
import { wrapText } from '../text/wrap-text.ts';
import { type CommandResult, failWithUsageError, type Session, toCommandResult } from './session.ts';

const columns = 92;

/**
 * Runs `kp2pcm explain`, which explains a message code or a keyword. Without an argument, it lists all message codes.
 */
export function runExplainCommand({ words: [word] }: Session): CommandResult {
  if (word === undefined)
    return toCommandResult(
      catalogue.map(({ code, severity, title }) => `${code}  ${severity.padEnd(8)} ${title}\n`).join(''),
    );
  return /^(?:KP)?\d\w*$|^KP/i.test(word) ? showHelpForMessageCode(word) : showHelpForKeepalivedKeyword(word);
}

function showHelpForMessageCode(word: string): CommandResult {
  const requestedCode = word.toUpperCase().replace(/^(?:KP)?(?=\d{3}$)/, 'KP');
  const finding = catalogue.find(({ code }) => code === requestedCode);
  if (finding) {
    const { code, severity, title, explanation } = finding;
    const text = explanation.split('\n').flatMap((line) => wrapText(line, columns));
    return toCommandResult(`${severity}[${code}]: ${title}\n\n${text.join('\n')}\n`);
  }
  // For an unknown message code, suggest the first existing code that differs in exactly one character.
  const similarMessage = catalogue.find(
    ({ code }) =>
      code.length === requestedCode.length &&
      [...code].filter((character, index) => character !== requestedCode[index]).length === 1,
  );
  return failWithUsageError(commandLineFindings.unknownCode, {
    summary: `there is no message '${word}'`,
    help: similarMessage
      ? `did you mean ${similarMessage.code} (${similarMessage.title})?`
      : 'kp2pcm explain lists all messages',
  });
}

function showHelpForKeepalivedKeyword(word: string): CommandResult {
  const found = findKeywordsByNameOrPath(word);
  if (found.length > 0) return toCommandResult(renderKeywordPages(found));
  const lists = findBlocksAcceptingOption(word);
  if (lists.length > 0) return toCommandResult(renderHelpForKeepalivedConfOption(word, lists));
  const [, form] = lineForms.find(([pattern]) => pattern.test(word)) ?? [];
  const [summary, help] = form
    ? [
        `${form} is not a keyword: Keepalived processes such a line before it reads keywords`,
        "grammar/README.md in kp2pcm's source explains include, definitions, conditions (@id), ~SEQ and ~LST",
      ]
    : [`there is no keyword and no message '${word}'`, suggestSimilarWord(word)];
  return failWithUsageError(commandLineFindings.unknownKeyword, { summary, help });
}

function suggestSimilarWord(word: string): string {
  // Suggest an option that needs a leading dash, such as `-nodad`, if the user typed it without the dash.
  if (findBlocksAcceptingOption(`-${word}`).length > 0)
    return `did you mean -${word}? kp2pcm explain -- -${word} explains it`;
  const similarKeywords = suggestKeywords(word).slice(0, 3);
  return similarKeywords.length > 0
    ? `did you mean ${similarKeywords.join(' or ')}?`
    : 'kp2pcm explain vrrp_instance lists the keywords of an instance; kp2pcm explain lists the messages';
}

/** Patterns for syntax that Keepalived processes before it reads keywords: includes, loops, definitions and `@id`. */
const lineForms = [
  [/^include[rmwba]?$/, 'include'],
  [/^~?(?:SEQx?|LST)\b/i, 'a sequence (~SEQ, ~LST)'],
  [/^\$/, 'a definition ($NAME)'],
  [/^@/, 'a condition (@id)'],
] as const;
