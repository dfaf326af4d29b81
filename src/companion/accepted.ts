import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { maskEstimatedTimes } from '../earlier-releases/warning-lines/estimated-times.ts';
import { listWordingsOfWarning } from '../earlier-releases/warning-lines/index.ts';
import type { AcceptedMessage } from './companion.ts';
import { companionFindings } from './findings.ts';

/**
 * Turns each warning that is listed under `accepted` in kp2pcm.yaml into a note with the user's reason. Also reports
 * `accepted` entries that match no warning.
 */
export function turnAcceptedWarningsIntoNotes(
  diagnostics: readonly Diagnostic[],
  accepted: readonly AcceptedMessage[],
): Diagnostic[] {
  const updatedDiagnostics = diagnostics.map((diagnostic): Diagnostic => {
    const entry = accepted.find((candidate) => isWarningAcceptedByYamlEntry(candidate, diagnostic));
    if (!entry) return diagnostic;
    const note = { text: `accepted: ${entry.reason}`, at: entry.message.at };
    return { ...diagnostic, severity: 'note', notes: [...diagnostic.notes, note] };
  });
  const unusedEntries = accepted.filter(
    (entry) => !diagnostics.some((diagnostic) => isWarningAcceptedByYamlEntry(entry, diagnostic)),
  );
  return [...updatedDiagnostics, ...unusedEntries.map(reportUnusedEntryInAcceptedWarnings)];
}

/** True if one of the `accepted` entries of kp2pcm.yaml matches the message. */
export function isAcceptedWarning(
  diagnostic: Diagnostic,
  accepted: readonly AcceptedMessage[] = [],
): boolean {
  return accepted.some((entry) => isWarningAcceptedByYamlEntry(entry, diagnostic));
}

function isWarningAcceptedByYamlEntry(
  { message, about = '' }: AcceptedMessage,
  { code, severity, summary }: Diagnostic,
): boolean {
  if (severity !== 'warning' || code !== message.value) return false;
  return listWordingsOfWarning(code, summary).some(
    (text) =>
      text.includes(about) || maskEstimatedTimes(code, text).includes(maskEstimatedTimes(code, about)),
  );
}

function reportUnusedEntryInAcceptedWarnings({
  message: { value: code, at },
  about,
}: AcceptedMessage): Diagnostic {
  const which = about === undefined ? '' : ` about '${about}'`;
  return report(companionFindings.acceptsNothing, {
    summary: `there is no warning ${code}${which} to accept`,
    at,
    help: 'remove the entry',
  });
}
