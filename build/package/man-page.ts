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
    ...formatHelp(helpOf(), '.SH'),
    ...commands.flatMap((name) => [
      `.SH KP2PCM ${name.toUpperCase()}`,
      ...formatHelp(readCommandHelp(name), '.SS'),
    ]),
    '.SH SEE ALSO',
    'The documents in share/doc/kp2pcm, first README.md.',
    '',
  ].join('\n');
}

/** Returns the help of a command. The options that it shares with the translation are replaced by a reference. */
function readCommandHelp(name: string): string {
  return helpOf(name).replace(/^Input:\n[\s\S]*/m, 'The Input and Cluster options above apply too.\n');
}

function formatItem(term: string, meaning: string): string[] {
  return ['.TP', `\\fB${escapeRoff(term)}\\fR`, escapeRoff(meaning)];
}

function helpOf(...command: string[]): string {
  const parsed = parseArguments([...command, '--help']);
  if (parsed.kind !== 'show') throw new Error(`no help: ${command}`);
  return parsed.text;
}

/** Lines of a help text in the language of man pages. */
function formatHelp(help: string, heading: '.SH' | '.SS'): string[] {
  return help.split('\n').flatMap((line) => {
    const [, title] = /^(\S.*):$/.exec(line) ?? [];
    if (title) return `${heading} ${title === 'Exit codes' ? 'EXIT STATUS' : escapeRoff(title)}`;
    const [, term, meaning = ''] = /^ {2}(\S.*?)(?: {2,}(.*))?$/.exec(line) ?? [];
    if (term) return formatItem(term, meaning);
    if (line === '') return [];
    return line.startsWith(' ')
      ? escapeRoff(line.trim())
      : ['.PP', escapeRoff(line.replace(/^Usage: +/, ''))];
  });
}

function escapeRoff(text: string): string {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replace(/^(?=[.'])/, '\\&');
}
