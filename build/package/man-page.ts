import { commandNames, parseArguments } from '../../src/cli/parse-arguments.ts';
import { version } from '../../src/version.ts';

/** The man page of kp2pcm: what `--help` prints, of the program and then of each command. */
export function manPage(): string {
  const commands = commandNames.filter((name) => name !== 'translate');
  return [
    `.TH KP2PCM 1 "" "kp2pcm ${version}"`,
    '.SH NAME',
    'kp2pcm \\- translate keepalived.conf into a Pacemaker migration',
    '.SH SYNOPSIS',
    ...pageLines(helpOf(), '.SH'),
    ...commands.flatMap((name) => [`.SH KP2PCM ${name.toUpperCase()}`, ...pageLines(helpOf(name), '.SS')]),
    '.SH SEE ALSO',
    'The documents in share/doc/kp2pcm, first README.md.',
    '',
  ].join('\n');
}

/** `Exit codes: 0 done, 1 differs` */
function exitCodes(line: string): string[] {
  return [...line.matchAll(/(\d+) ([^,]+)/g)].flatMap(([, code = '', meaning = '']) => item(code, meaning));
}

function item(term: string, meaning: string): string[] {
  return ['.TP', `\\fB${escaped(term)}\\fR`, escaped(meaning)];
}

function helpOf(...command: string[]): string {
  const parsed = parseArguments([...command, '--help']);
  if (parsed.kind !== 'show') throw new Error(`no help: ${command}`);
  return parsed.text;
}

/** Lines of a help text in the language of man pages. */
function pageLines(help: string, heading: '.SH' | '.SS'): string[] {
  return help.split('\n').flatMap((line) => {
    const [, title] = /^(\S.*):$/.exec(line) ?? [];
    if (title) return `${heading} ${escaped(title)}`;
    if (line.startsWith('Exit codes: ')) return ['.SH EXIT STATUS', ...exitCodes(line)];
    const [, term, meaning = ''] = /^ {2}(\S.*?)(?: {2,}(.*))?$/.exec(line) ?? [];
    if (term) return item(term, meaning);
    if (line === '') return [];
    return line.startsWith(' ') ? escaped(line.trim()) : ['.PP', escaped(line.replace(/^Usage: +/, ''))];
  });
}

function escaped(text: string): string {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replace(/^(?=[.'])/, '\\&');
}
