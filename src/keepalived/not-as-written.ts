import { parserFindings, readerFindings } from '../../grammar/reader/findings.ts';
import { codesOf, type Diagnostic } from '../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from './findings.ts';
import { mistakeFindings } from './mistakes/findings.ts';

/** What Keepalived ignores, or reads as something else, since it cannot use it as written. */
const refused = codesOf(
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

/** Whether a message is about a line that Keepalived does not use as written. */
export function isNotAsWritten({ code, suggestion }: Diagnostic): boolean {
  // An address without any prefix length is taken as it is, one with a netmask is not.
  return refused.has(code) || (code === mistakeFindings.prefixNotMeant.code && suggestion !== undefined);
}
