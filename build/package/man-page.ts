import { commandNames } from '../../src/cli/command-options.ts';
import { examples } from '../../src/cli/help-texts.ts';
import { parseArguments } from '../../src/cli/parse-arguments.ts';
import { version } from '../../src/version.ts';

/** Returns the man page of kp2pcm. It consists of the `--help` text of the program and of each subcommand. */
export function renderManPage(): string {
  const commands = commandNames.filter((name) => name !== 'translate');
  return [
    `.TH KP2PCM 1 "" "kp2pcm ${version}"`,
    '.SH NAME',
    'kp2pcm \\- translate keepalived.conf into a Pacemaker migration',
    '.SH SYNOPSIS',
    ...convertHelpToRoff(getHelpText().replace(examples, ''), '.SH'),
    '.SH EXAMPLES',
    ...convertHelpToRoff(examples, '.SS'),
    ...commands.flatMap((name) => [
      `.SH KP2PCM ${name.toUpperCase()}`,
      ...convertHelpToRoff(getShortenedSubcommandHelp(name), '.SS'),
    ]),
    '.SH SEE ALSO',
    'The documents in share/doc/kp2pcm, first README.md.',
    '',
  ].join('\n');
}

/**
 * Returns the `--help` text of a subcommand for the man page. The option groups "Input" and "Cluster" are replaced by
 * one sentence, because the man page already lists them for the main command.
 */
function getShortenedSubcommandHelp(name: string): string {
  return getHelpText(name).replace(/^Input:\n[\s\S]*/m, 'The Input and Cluster options above apply too.\n');
}

function formatRoffListItem(term: string, meaning: string): string[] {
  return ['.TP', `\\fB${escapeRoff(term)}\\fR`, escapeRoff(meaning)];
}

function getHelpText(...command: string[]): string {
  const parsed = parseArguments([...command, '--help']);
  if (parsed.kind !== 'show') throw new Error(`no help: ${command}`);
  return parsed.text;
}

/** Converts a `--help` text into lines of roff, the markup language of man pages. */
function convertHelpToRoff(help: string, heading: '.SH' | '.SS'): string[] {
  return help.split('\n').flatMap((line) => {
    const [, title] = /^(\S.*):$/.exec(line) ?? [];
    if (title) return `${heading} ${title === 'Exit codes' ? 'EXIT STATUS' : escapeRoff(title)}`;
    const [, term, meaning = ''] = /^ {2}(\S.*?)(?: {2,}(.*))?$/.exec(line) ?? [];
    if (term) return formatRoffListItem(term, meaning);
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
