import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import type { AcceptedMessage } from './companion.ts';
import { maskEstimatedTimes } from './earlier-wordings/estimated-times.ts';
import { laterCodes, listWordingsOfWarning } from './earlier-wordings/index.ts';
import { companionFindings } from './findings.ts';

/**
 * Turns each warning that is listed under `accepted` in kp2pcm.yaml into a note with the user's reason. Also reports
 * `accepted` entries that match no warning.
 */
export function turnAcceptedWarningsIntoNotes(
  diagnostics: readonly Diagnostic[],
  accepted: readonly AcceptedMessage[],
): Diagnostic[] {
  const entries = findAcceptedWarnings(diagnostics, accepted);
  const updatedDiagnostics = diagnostics.map((diagnostic): Diagnostic => {
    const entry = entries.get(diagnostic);
    if (!entry) return diagnostic;
    const note = { text: `accepted: ${entry.reason}`, at: entry.message.at };
    const { help: _, ...withoutHelp } = diagnostic;
    const kept = diagnostic.advisesAcceptance ? withoutHelp : diagnostic;
    return { ...kept, severity: 'note', isAccepted: true, notes: [...diagnostic.notes, note] };
  });
  const unusedEntries = accepted.filter((entry) => selectWarningsOfEntry(entry, diagnostics).length === 0);
  return [...updatedDiagnostics, ...unusedEntries.map(reportUnusedEntryInAcceptedWarnings)];
}

/**
 * Maps each accepted warning to the first entry that accepts it.
 * @param diagnostics All warnings with the same code must be given together, because an entry selects among them.
 */
export function findAcceptedWarnings(
  diagnostics: readonly Diagnostic[],
  accepted: readonly AcceptedMessage[] = [],
): Map<Diagnostic, AcceptedMessage> {
  const entries = new Map<Diagnostic, AcceptedMessage>();
  for (const entry of accepted)
    for (const warning of selectWarningsOfEntry(entry, diagnostics))
      if (!entries.has(warning)) entries.set(warning, entry);
  return entries;
}

/** These match two neighbouring characters of one name, and of one number. */
const [insideName, insideNumber] = [/^[\w-]{2}$/, /^\d{2}$/];

/**
 * `about: chk_web` means chk_web and not chk_web2. A part of a name counts only if no warning has it as a whole name. A
 * part of a number never counts, so an entry for VI_1 does not pass to VI_10 when the warning of VI_1 is gone.
 * A list has only whole names, which count in any order.
 */
function selectWarningsOfEntry(
  { message, about }: AcceptedMessage,
  diagnostics: readonly Diagnostic[],
): Diagnostic[] {
  const codes = [message.value, laterCodes.get(message.value)];
  const warnings = diagnostics.filter(({ severity, code }) => severity === 'warning' && codes.includes(code));
  if (about === undefined) return warnings;
  if (typeof about !== 'string')
    return warnings.filter(({ summary }) => about.every((name) => containsQuote(summary, name, insideName)));
  const select = (forbiddenCut: RegExp): Diagnostic[] =>
    warnings.filter(({ code, summary }) =>
      listWordingsOfWarning(code, summary).some(
        (text) =>
          containsQuote(text, about, forbiddenCut) ||
          containsQuote(maskEstimatedTimes(code, text), maskEstimatedTimes(code, about), forbiddenCut),
      ),
    );
  const withWholeName = select(insideName);
  return withWholeName.length > 0 ? withWholeName : select(insideNumber);
}

/** True if a text has the quote, and the quote neither begins nor ends between two characters that belong together. */
function containsQuote(text: string, quote: string, forbiddenCut: RegExp): boolean {
  const canCutAt = (index: number): boolean =>
    !forbiddenCut.test(text.charAt(index - 1) + text.charAt(index));
  for (let start = text.indexOf(quote); start >= 0; start = text.indexOf(quote, start + 1))
    if (canCutAt(start) && canCutAt(start + quote.length)) return true;
  return false;
}

function reportUnusedEntryInAcceptedWarnings({
  message: { value: code, at },
  about,
}: AcceptedMessage): Diagnostic {
  const which = about === undefined ? '' : ` about '${[about].flat().join("' and '")}'`;
  return report(companionFindings.acceptsNothing, {
    summary: `there is no warning ${code}${which} to accept`,
    at,
    help: 'remove the entry',
  });
}
