import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { isAtLeast, type Release } from '../../../grammar/source/release.ts';
import { shellPart } from '../tracking/needs-shell.ts';
import { isNoProgram, openedPath, readScriptCall } from '../tracking/script-string.ts';
import { type BoundDirective, walkBound } from '../words/bound-directive.ts';
import { sourceText } from '../words/word-text.ts';
import { mistakeFindings } from './findings.ts';

/** Commands as people write them for a shell, and what Keepalived says of all scripts together. */
export function scriptMistakes(directives: readonly BoundDirective[], release: Release): Diagnostic[] {
  const lines = [...walkBound(directives)].filter(
    ({ kind, spec, verdict }) => kind === 'keyword' && spec?.type === 'script' && !verdict,
  );
  return [
    isAtLeast(release, '1.3.0') ? scriptSecurity(directives, lines, release) : [],
    // Before 2.0 a shell runs what is more than words.
    isAtLeast(release, '2.0.0') ? lines.flatMap((line) => shellSyntax(line, release)) : [],
  ].flat();
}

function shellSyntax({ directive }: BoundDirective, release: Release): Diagnostic | [] {
  const { argv, rest } = readScriptCall(directive.text);
  const [command = ''] = argv;
  const part = shellPart([...argv, ...rest]) ?? (isNoProgram(command, release) ? command : undefined);
  const isDevice = /^\/dev\/(?:tcp|udp)\//.test(openedPath(command) ?? '');
  const word = directive.words[1];
  if ((part === undefined && !isDevice) || !word) return [];
  // What is behind the quotes is another mistake, with its own message. An escaped quote cuts the word, not the command.
  if (part !== undefined && !word.value.includes(part) && !word.value.endsWith('\\')) return [];
  const text = sourceText(word);
  const isPlain = word.quoted && text !== undefined && !/['\\]/.test(word.value);
  const line = isDevice ? `: ${word.value}` : word.value;
  const shell = isDevice ? '/bin/bash' : '/bin/sh';
  const suggestion = isPlain ? { at: word.span, text: `"${shell} -c '${line}'"` } : undefined;
  return report(mistakeFindings.shellSyntax, {
    summary: isDevice
      ? `${word.value} works only in bash`
      : `'${part}' needs a shell, but Keepalived runs this command without one`,
    detail: isDevice
      ? 'Keepalived opens it with /bin/sh. If that is dash, as on Debian, there is no such file, and the check always fails.'
      : isNoProgram(command, release)
        ? `Keepalived finds no program called ${command}, and disables the script: a check has no effect, and a notify script never runs.`
        : `Keepalived runs ${command} and gives it '${part}' as an argument.`,
    at: word.span,
    help: 'put the line into a script file, or let a shell run it',
    suggestion,
  });
}

/** One message for the file; of several files the first one's is shown. */
function scriptSecurity(
  directives: readonly BoundDirective[],
  lines: readonly BoundDirective[],
  release: Release,
): Diagnostic | [] {
  // What it disables, or only has opened, Keepalived does not complain of.
  const [first] = lines.filter(({ directive }) => {
    const [command = ''] = readScriptCall(directive.text, release).argv;
    return command !== '' && openedPath(command) === undefined && !isNoProgram(command, release);
  });
  const isSecure = directives.some(
    ({ keywords, children }) =>
      keywords[0] === 'global_defs' &&
      children.some(({ directive }) => directive.words[0].value === 'enable_script_security'),
  );
  if (!first || isSecure) return [];
  return report(mistakeFindings.scriptSecurity, {
    summary: 'scripts run without enable_script_security',
    detail: 'Keepalived logs a SECURITY VIOLATION and runs them, even if non-root users can write to them.',
    isMinor: true,
    at: first.directive.span,
    help: 'make sure that only root can write to the scripts and their directories; they run as before, many of them as root',
  });
}
