import { Command, CommanderError, Option } from 'commander';
import { libraryName, targetNames, targets } from '../emit/output-files.ts';
import { getLibrary } from '../emit/scripts/scripts.ts';
import { version } from '../version.ts';
import {
  type CommandName,
  commandDefinitions,
  commandNames,
  listCommandOptions,
  messages,
  type Options,
  toFlagName,
} from './command-options.ts';
import { examples, helpFooter } from './help-texts.ts';

/**
 * The subcommands that were added to kp2pcm later. A file of the same name takes precedence over them, for backward
 * compatibility: if a file named "survey" exists, `kp2pcm survey` still translates that file.
 */
const subcommandsAddedLater: readonly string[] = ['regenerate', 'survey', 'rehearse', 'collect', 'run'];

/** A parsed command line. */
export interface Invocation {
  readonly command: CommandName;
  /** The positional arguments: input files, the two sides of `diff`, or the word for `explain`. */
  readonly words: readonly string[];
  readonly options: Options;
}

/** The options that control how messages are shown. They apply to every command. */
export type Presentation = Required<Pick<Options, 'diagnostics' | 'color'>>;

type ParsedArguments =
  | { readonly kind: 'run'; readonly invocation: Invocation; readonly presentation: Presentation }
  /** The text of `--help` or `--version`, for standard output. */
  | { readonly kind: 'show'; readonly text: string }
  | {
      readonly kind: 'wrong';
      readonly problem: string;
      readonly help: string;
      readonly presentation: Presentation;
    };

/** The help has a fixed width, so that it does not depend on the terminal. */
const helpColumns = 94;

/**
 * Parses a command line, given without the program name. This function never prints and never exits.
 * @param isFile Tests whether an argument is an existing configuration file. The parser uses this test to decide
 * whether the word `survey` or `regenerate` is a file name or a subcommand.
 */
export function parseArguments(
  argv: readonly string[],
  isFile: (word: string) => boolean = () => false,
): ParsedArguments {
  let text = '';
  let invocation: Invocation | undefined;
  const program = new Command('kp2pcm')
    .usage('[options] [NODE=]FILE...')
    .enablePositionalOptions()
    .helpCommand('help [command]')
    .addHelpText('before', examples)
    .addHelpText('after', helpFooter)
    .commandsGroup('Commands (kp2pcm help COMMAND shows their options):')
    .configureHelp({
      // Leave out the list of choices that Commander appends to an option, because the help texts already name them.
      optionDescription: ({ description }) => description,
      subcommandTerm: (command) => `${command.name()} ${command.usage().replace('[options] ', '')}`,
      visibleCommands: ({ commands }) => [...commands],
    })
    .helpOption('-h, --help', 'print this help')
    .exitOverride()
    .configureOutput({
      writeOut: (more) => {
        text += more;
      },
      writeErr: () => {},
      getOutHelpWidth: () => helpColumns,
      getErrHelpWidth: () => helpColumns,
    });
  const isShadowed = (name: string): boolean =>
    subcommandsAddedLater.includes(name) && argv.includes(name) && isFile(name);
  for (const name of commandNames.filter((one) => !isShadowed(one))) {
    const command = name === 'translate' ? program : program.command(name);
    addArgumentsToCommand(command, name);
    if (name === 'run') command.passThroughOptions();
    // Defining options takes time, and only those of a subcommand that the command line names can matter.
    if (command === program || argv.includes(name)) addOptionsToCommand(command, name);
    command.action(() => {
      const words = command.processedArgs.flat().filter((word) => word !== undefined);
      invocation = { command: name, words, options: command.optsWithGlobals<Options>() };
    });
  }
  program.optionsGroup('Output:').version(version, '-V, --version', 'print the version');
  program.option('--library-checksum', `print the SHA-256 checksum of ${libraryName}, for any plan`);
  program.on('option:library-checksum', () => {
    text = `${getLibrary().checksum}  ${libraryName}\n`;
    throw new CommanderError(0, 'kp2pcm.libraryChecksum', text);
  });
  // Define --help a second time, so that Commander lists it under the heading "Output:", next to --version.
  program.helpOption('-h, --help', 'print this help');
  let problem: string | undefined;
  try {
    // Up to 1.0.0, --no-plain selected the scripts that are now the only ones.
    program.parse(
      argv.filter((word) => word !== '--no-plain'),
      { from: 'user' },
    );
    problem = invocation && findOptionConflict(invocation);
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode !== 0) problem = describeParseError(error, argv);
  }
  // Merge the options before and after the subcommand. An option after the subcommand takes precedence.
  const optionsPerCommand: Options[] = [program, ...program.commands].map((command) => command.opts());
  const { diagnostics = 'human', color = 'auto' }: Options = Object.assign({}, ...optionsPerCommand);
  const presentation = { diagnostics, color };
  if (problem === "unknown option '--plain'") {
    const help = 'leave it out, and review the first page of migrate.sh; see docs/guide/upgrading.md';
    return { kind: 'wrong', problem: "the option '--plain' has been removed", help, presentation };
  }
  if (problem !== undefined) {
    // Commander appends "(Did you mean …?)" to its error. Move that suggestion to the `help` field of our message.
    const [summary = '', suggestion] = problem.split(/\n\(Did you mean |\?\)$/);
    const command = program.commands.find((candidate) => argv.includes(candidate.name()))?.name();
    const more = `kp2pcm ${command === undefined ? '' : `${command} `}--help shows the usage`;
    const help = suggestion === undefined ? more : `did you mean ${suggestion}?`;
    return { kind: 'wrong', problem: summary, help, presentation };
  }
  return invocation ? { kind: 'run', invocation, presentation } : { kind: 'show', text };
}

function describeParseError({ code, message }: CommanderError, argv: readonly string[]): string {
  if (code === 'commander.help') return `there is no command '${argv.at(-1)}'`;
  return message.replace(/^error: /, '').replace(/\.$/, '');
}

function addArgumentsToCommand(command: Command, name: CommandName): void {
  const { does, takes } = commandDefinitions[name];
  command.description(does);
  for (const [argument, meaning] of Object.entries(takes)) command.argument(argument, meaning);
}

function addOptionsToCommand(command: Command, name: CommandName): void {
  for (const { heading, flags, meaning, takes: value } of listCommandOptions(name)) {
    const option = new Option(flags, meaning);
    if (typeof value === 'function') option.argParser(value);
    else if (value) option.choices(value);
    command.optionsGroup(heading).addOption(option);
  }
}

/** Describes an invalid combination of options, or returns undefined if there is none. */
function findOptionConflict({ command, words, options }: Invocation): string | undefined {
  const { output, emit, check, overwrite, nodes, pcs, strict, texts } = options;
  if (command === 'explain') return undefined;
  if (options.recursive && words.length > 2)
    return "too many arguments: 'diff --recursive' compares two directories";
  if (options.recursive && options.unset) return "'--unset' cannot be used with 'diff --recursive'";
  if (command === 'regenerate' || command === 'survey' || command === 'run' || options.recursive)
    return findUnsupportedOption(command, options);
  if (options.quick && options.events)
    return "'--quick' selects the events itself: use only one of '--quick' and '--events'";
  if (options.stop && (words.length > 0 || options.enter !== undefined))
    return "'--stop' takes no files or command";
  if (options.stop || options.enter !== undefined) return undefined;
  if (output === '') return "the directory name after '-o' is empty";
  if (command === 'collect') return findUnsupportedOption(command, options);
  if (command !== 'translate' && (output !== undefined || emit !== undefined || check || overwrite))
    return `'-o', '--emit', '--overwrite' and '--check' cannot be used with '${command}'`;
  const setAndUnset = options.unset?.find((name) => name in options);
  if (setAndUnset) return `'--unset ${toFlagName(setAndUnset)}' cannot be used with that option itself`;
  if (options.unset && command !== 'diff' && output === undefined)
    return "'--unset' needs '-o DIR', the output directory that keeps the option";
  if (check && output === undefined) return "'--check' needs '-o DIR', the directory to check";
  if (overwrite && (check || output === undefined))
    return "'--overwrite' needs '-o DIR', and cannot be used with '--check'";
  if (output !== undefined && emit !== undefined)
    return "'-o' writes all files and '--emit' prints one: use only one of them";
  if (pcs !== undefined && emit !== targets.pcs && targetNames.some((target) => target === emit))
    return `'--pcs' sets the syntax of pcs commands, but ${emit} contains no pcs commands`;
  if (texts && command !== 'diff' && !check) return "'--texts' can be used only with 'diff' or '--check'";
  // --check needs no file arguments, because the output directory records the files from which it was generated.
  if (words.length === 0 && !check && command !== 'page')
    return 'no configuration file is given; for example: kp2pcm lb1=lb1.conf lb2=lb2.conf > migrate.sh';
  if (command !== 'diff' && nodes && (words.length > 1 || words[0]?.includes('=')))
    return "'--nodes' reads one file for several nodes: give exactly one FILE, without NODE=";
  if ((strict || options.failOnRisk) && emit === 'config')
    return `'${strict ? '--strict' : '--fail-on-risk'}' checks a translation, but '--emit config' does not translate`;
  return undefined;
}

/**
 * Returns an error text if `collect`, `run`, `regenerate`, `survey` or `diff --recursive` is given an option that it does not support.
 * The Commander library does not catch such an option if it comes before the subcommand, as in `kp2pcm --strict survey`.
 */
function findUnsupportedOption(command: CommandName, options: Options): string | undefined {
  const commandOptions = listCommandOptions(command).filter(({ heading }) => heading === 'Options:');
  const allowedNames = [...commandOptions.map(({ flags }) => flags), ...Object.keys(messages)].map((flags) =>
    new Option(flags).attributeName(),
  );
  const unsupportedOption = listCommandOptions('translate')
    .map(({ flags }) => new Option(flags))
    .find((option) => option.attributeName() in options && !allowedNames.includes(option.attributeName()));
  if (unsupportedOption)
    return `'${unsupportedOption.long}' cannot be used with '${options.recursive ? 'diff --recursive' : command}'`;
  return options.check && options.overwrite ? "'--overwrite' cannot be used with '--check'" : undefined;
}
