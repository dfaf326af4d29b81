import { parserFindings, readerFindings } from '../../grammar/reader/findings.ts';
import { collectMessageCodes, type Diagnostic } from '../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from './findings.ts';
import { mistakeFindings } from './mistakes/findings.ts';

/** The codes of the messages about text that Keepalived ignores, or reads differently than it is written. */
const refused = collectMessageCodes(
  readerFindings.definitionNotSubstituted,
  readerFindings.undefinedDefinition,
  readerFindings.badSequence,
  readerFindings.nulByte,
  readerFindings.lineDropped,
  parserFindings.strayOpen,
  parserFindings.unterminatedQuote,
  keepalivedFindings.blockClosesParent,
  keepalivedFindings.skippedBlock,
  keepalivedFindings.valueNotUsed,
  keepalivedFindings.entryDropped,
  keepalivedFindings.wrongFamily,
  keepalivedFindings.notTracked,
  keepalivedFindings.scriptArguments,
  keepalivedFindings.scriptRemoved,
  keepalivedFindings.surplusWords,
  keepalivedFindings.unknownMember,
  keepalivedFindings.optionDropped,
  keepalivedFindings.lostWord,
  keepalivedFindings.definitionRemoved,
  keepalivedFindings.missingWordIgnored,
  keepalivedFindings.serverSkipped,
  keepalivedFindings.orderDependent,
  keepalivedFindings.checkerDropped,
  keepalivedFindings.groupEntryDropped,
  mistakeFindings.mergeConflict,
  mistakeFindings.typographicQuotes,
  mistakeFindings.hiddenCharacter,
  mistakeFindings.foreignPunctuation,
  mistakeFindings.singleQuotes,
  mistakeFindings.secondNode,
  mistakeFindings.trackedTooEarly,
  mistakeFindings.trackedNameMisspelt,
);

/** True if the message is about a line that Keepalived does not use as written. */
export function reportsIgnoredOrMisreadLine({ code, suggestion }: Diagnostic): boolean {
  // The message code prefixNotMeant is used both for a netmask, which Keepalived refuses, and for a missing prefix
  // length, which Keepalived accepts. Only the message about a netmask has a suggestion.
  return refused.has(code) || (code === mistakeFindings.prefixNotMeant.code && suggestion !== undefined);
}
