import { parserFindings, readerFindings } from '../../grammar/reader/findings.ts';
import { collectMessageCodes, type Diagnostic } from '../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from './findings.ts';
import { mistakeFindings } from './mistakes/findings.ts';

/** The codes of the messages about text that Keepalived ignores, or reads differently than it is written. */
const ignoredOrMisreadCodes = collectMessageCodes(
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

/**
 * True if the message says that Keepalived ignores a line of keepalived.conf, or reads it differently than it is
 * written.
 */
export function isIgnoredOrMisreadByKeepalived({ code, suggestion }: Diagnostic): boolean {
  return (
    ignoredOrMisreadCodes.has(code) ||
    // Keepalived also misreads a VIP with a netmask, such as 10.0.0.1/255.255.255.0. Two warnings share that message
    // code, and the netmask warning is the one with a suggested fix.
    (code === mistakeFindings.prefixNotMeant.code && suggestion !== undefined)
  );
}
