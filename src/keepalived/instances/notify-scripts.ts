import { isReleaseAtLeast } from '../../../grammar/source/release.ts';
import { hideFalseUser, userNamePattern } from '../shown-arguments.ts';
import {
  parseScriptLine,
  reportUnquotedCommand,
  type ScriptUser,
  startsWithUnsupportedShellSyntax,
} from '../tracking/vrrp-script.ts';
import { type BoundDirective, findLinesByKeyword } from '../words/bound-directive.ts';
import type { ReadingLog } from '../words/reading-log.ts';

const events = ['master', 'backup', 'fault', 'stop', 'deleted', 'any', 'master_rx_lower_pri'] as const;

const invalidCommandReason = 'Keepalived cannot split the command into words, and ignores the script.';

/** A notify script of an instance or sync group, with the event that triggers it. */
export type NotifyScript = ReturnType<typeof readNotifyScripts>[number];

/** Reads the notify scripts of an instance or sync group. If a keyword is repeated, the first line wins. */
export function readNotifyScripts(block: BoundDirective, inherited: ScriptUser | undefined, log: ReadingLog) {
  return events.flatMap((event) => {
    const keyword = event === 'any' ? 'notify' : `notify_${event}`;
    const [first, ...repeats] = findLinesByKeyword(block, keyword);
    if (!first) return [];
    for (const repeat of repeats) log.reportRepeatedLine(repeat, first, keyword);
    const script = readNotifyLine(first, inherited, log);
    const isDisabled = startsWithUnsupportedShellSyntax(script?.argv[0] ?? '', log.release);
    if (isDisabled)
      log.markDirectiveIgnored(first, 'Keepalived finds no program of this name, and disables the script.');
    else if (!script && keyword !== 'notify_deleted') log.markDirectiveIgnored(first, invalidCommandReason);
    return script && !isDisabled ? [{ event, ...script }] : [];
  });
}

/**
 * Reads a script keyword such as notify_up or quorum_down. The first line with a valid command is used, and later lines
 * are reported as repeated.
 */
export function readNotifyScriptForKeyword(
  block: BoundDirective,
  keyword: string,
  inherited: ScriptUser | undefined,
  log: ReadingLog,
) {
  let script: ReturnType<typeof readNotifyLine>;
  for (const line of findLinesByKeyword(block, keyword)) {
    if (script) log.reportRepeatedLine(line, script.from, keyword);
    else {
      script = readNotifyLine(line, inherited, log);
      if (!script) log.markDirectiveIgnored(line, invalidCommandReason);
    }
  }
  return script;
}

export interface NotifyCall {
  readonly argv: readonly string[];
  readonly user?: ScriptUser | undefined;
  readonly from: BoundDirective;
}

/** Parses a line of the form `KEYWORD COMMAND [USER [GROUP]]`. Returns undefined if the command is invalid. */
function readNotifyLine(
  line: BoundDirective,
  inherited: ScriptUser | undefined,
  log: ReadingLog,
): NotifyCall | undefined {
  const { argv, rest } = parseScriptLine(line.directive.text, log.release);
  if (argv.length === 0) return undefined;
  // Releases before 1.3.0 do not accept a user name after the command of a notify script.
  const [user, group] = isReleaseAtLeast(log.release, '1.3.0') ? rest : [];
  if (user === undefined) return { argv, user: inherited, from: line };
  // Warn if the word after the command looks like an argument rather than a user name. For example, in `notify_master
  // /bin/notify.sh master`, the quotes are missing, so Keepalived reads `master` as a user name.
  const isState = /^(?:master|backup|fault|stop)$/i.test(user);
  if (!userNamePattern.test(user) || rest.length > 2 || isState) {
    const summary = `'${hideFalseUser(user)}' after ${line.directive.words[0].value} is treated as a user`;
    const detail =
      'The word after the command is the user that runs it. If there is no such user, Keepalived drops the script.';
    reportUnquotedCommand(line, { argv, rest }, { summary, detail }, log);
  }
  return { argv, user: group === undefined ? { user } : { user, group }, from: line };
}
