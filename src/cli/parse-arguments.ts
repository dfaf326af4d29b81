import { Command, CommanderError, Option } from 'commander';
import { targetNames, targets } from '../translation.ts';
import { version } from '../version.ts';
import { commandForms, type Options, unlisted } from './options.ts';

/** A parsed command line. */
export interface Invocation {
  readonly command: keyof typeof commandForms;
  /** `FILE`, `NAME=FILE`, `-`; the sides of `diff`; the code or keyword for `explain`. */
  readonly words: readonly string[];
  readonly options: Options;
}

/** How diagnostics are shown: every command has this. */
export type Presentation = Required<Pick<Options, 'diagnostics' | 'color'>>;

export type ParsedArguments =
  | { readonly kind: 'run'; readonly invocation: Invocation; readonly presentation: Presentation }
  /** `--help` and `--version`: text for stdout. */
  | { readonly kind: 'show'; readonly text: string }
  | ({ readonly kind: 'wrong'; readonly presentation: Presentation } & Refusal);

/** What is wrong with a command line, and what to do. */
interface Refusal {
  readonly problem: string;
  readonly help: string;
}

/** A fixed width, so that the help does not depend on the terminal. */
const helpColumns = 94;

/** Parses a command line (without the program's own name). Never prints, never exits. */
export function parseArguments(argv: readonly string[]): ParsedArguments {
  let text = '';
  let invocation: Invocation | undefined;
  const program = new Command('kp2pcm')
    .usage('[options] [NODE=]FILE...    one keepalived.conf per node; - is standard input')
    .enablePositionalOptions()
    .helpCommand('help [command]')
    .addHelpText('after', helpBelow)
    .commandsGroup('Commands (kp2pcm help COMMAND shows their options):')
    .configureHelp({
      // The descriptions name the choices themselves.
      optionDescription: ({ description }) => description,
      subcommandTerm: (command) => `${command.name()} ${command.usage().replace('[options] ', '')}`,
      visibleCommands: ({ commands }) => [...commands],
      visibleArguments: ({ parent, registeredArguments }) => (parent ? [...registeredArguments] : []),
    })
    .exitOverride()
    .configureOutput({
      writeOut: (more) => {
        text += more;
      },
      writeErr: () => {},
      getOutHelpWidth: () => helpColumns,
      getErrHelpWidth: () => helpColumns,
    });
  for (const name of Object.keys(commandForms) as Invocation['command'][]) {
    const command = name === 'translate' ? program : program.command(name);
    describe(command, name);
    command.action(() => {
      const words = command.processedArgs.flat().filter((word) => word !== undefined);
      const options = command.optsWithGlobals<{ -readonly [Name in keyof Options]: Options[Name] }>();
      if (!options.keepalived) delete options.keepalived;
      invocation = { command: name, words, options };
    });
  }
  program
    .optionsGroup('Output:')
    .version(version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help');
  let problem: string | undefined;
  try {
    program.parse([...argv], { from: 'user' });
    problem = invocation && problemOf(invocation);
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode !== 0) problem = problemIn(error, argv);
  }
  // Options are allowed before and after a sub-command; the later ones win.
  const given: Options[] = [program, ...program.commands].map((command) => command.opts());
  const { diagnostics = 'human', color = 'auto' }: Options = Object.assign({}, ...given);
  const presentation = { diagnostics, color };
  if (problem !== undefined) {
    // Commander adds the name that it takes an unknown one for.
    const [summary = '', meant] = problem.split(/\n\(Did you mean |\?\)$/);
    const command = program.commands.find((candidate) => argv.includes(candidate.name()))?.name();
    const more = `kp2pcm ${command === undefined ? '' : `${command} `}--help shows the usage`;
    const help = meant === undefined ? more : `did you mean ${meant}?`;
    return { kind: 'wrong', problem: summary, help, presentation };
  }
  return invocation ? { kind: 'run', invocation, presentation } : { kind: 'show', text };
}

function problemIn({ code, message }: CommanderError, argv: readonly string[]): string {
  if (code === 'commander.help') return `there is no command '${argv.at(-1)}'`;
  return message.replace(/^error: /, '').replace(/\.$/, '');
}

function describe(command: Command, name: Invocation['command']): void {
  const { does, takes, options } = commandForms[name];
  if (name !== 'translate') {
    if ('Input:' in options) command.addHelpText('after', '\nOptions for input and cluster: kp2pcm --help\n');
  }
  command.description(does);
  for (const [argument, meaning] of Object.entries(takes)) command.argument(argument, meaning);
  for (const [heading, rows] of Object.entries(options)) {
    command.optionsGroup(heading);
    for (const [flags, row] of Object.entries(rows)) {
      const [meaning, value] = typeof row === 'string' ? [row] : row;
      const option = new Option(flags, meaning);
      if (typeof value === 'function') option.argParser(value);
      else if (value) option.choices(value);
      // The commands show their own options; all have those of the translation.
      if (name === 'translate' ? unlisted.has(flags) : heading !== 'Options:') option.hideHelp();
      command.addOption(option);
    }
  }
}

/** Options that are valid, but not together. */
function problemOf({ command, words, options }: Invocation): string | undefined {
  const { output, emit, check, overwrite, nodes, pcs, strict, texts } = options;
  if (command === 'explain') return undefined;
  if (output === '') return "'-o' needs the name of a directory, and got an empty one";
  if (command !== 'translate' && (output !== undefined || emit !== undefined || check || overwrite))
    return `'-o', '--emit', '--overwrite' and '--check' cannot be used with '${command}'`;
  if (check && output === undefined) return "'--check' needs '-o DIR', the directory to check";
  if (overwrite && (check || output === undefined))
    return "'--overwrite' needs '-o DIR', and cannot be used with '--check'";
  if (output !== undefined && emit !== undefined)
    return "'-o' writes all files and '--emit' prints one: use only one of them";
  if (pcs !== undefined && emit !== targets.pcs && targetNames.some((target) => target === emit))
    return `'--pcs' sets the syntax of pcs commands, and ${emit} has none`;
  if (texts && command !== 'diff' && !check) return "'--texts' is for 'diff' and '--check'";
  // A bundle remembers from which files it was written.
  if (words.length === 0 && !check && command !== 'page')
    return 'no configuration file is given, as in: kp2pcm lb1=lb1.conf lb2=lb2.conf > migrate.sh';
  if (command !== 'diff' && nodes && (words.length > 1 || words[0]?.includes('=')))
    return "'--nodes' reads one file for several nodes: give one FILE without a name";
  if (strict && emit === 'config')
    return "'--strict' checks a translation, and '--emit config' does not translate";
  return undefined;
}

/** What most people want. */
export const examples = `  kp2pcm -o migration/ lb1=lb1.conf lb2=lb2.conf    write all scripts and the report
  kp2pcm lb1=lb1.conf lb2=lb2.conf > migrate.sh     write only migrate.sh
`;

/** The end of the help, below the commands. */
const helpBelow = `
Example:
${examples.split('\n', 1)}

More options: ${[...unlisted].map((flags) => flags.split(' ')[0]).join(', ')} (see docs/usage.md or the man page)
Exit codes: 0 done, 1 differs, 2 wrong use, 3 not translatable, 4 tool missing or failed, 70 bug`;
