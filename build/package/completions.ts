import { series } from '../../grammar/source/release.ts';
import {
  commandDefinitions,
  commandNames,
  filesByEmitValue,
  listCommandOptions,
} from '../../src/cli/command-options.ts';
import { quoteText } from '../../src/shell/quote-text.ts';

/** The values to complete for options that have a custom parser. Commander has no list of choices for such options. */
const valuesByOption: Readonly<Record<string, readonly string[]>> = {
  '--emit': Object.keys(filesByEmitValue),
  '--keepalived': series,
};

const allCommands = commandNames.map((name) => ({
  name,
  does: commandDefinitions[name].does,
  options: listCommandOptions(name).map(parseOptionForCompletion),
}));
const subcommands = allCommands.filter(({ name }) => name !== 'translate');
const names = subcommands.map(({ name }) => name);

/**
 * Splits an option for completion. For example, `-o, --output <dir>` has the names `-o` and `--output` and the value
 * `dir`.
 */
function parseOptionForCompletion({ flags, meaning, takes }: ReturnType<typeof listCommandOptions>[number]) {
  const [, flagList = '', value = ''] = /^(.*?)(?: <(.*)>)?$/.exec(flags) ?? [];
  const spellings = flagList.split(', ');
  const words = typeof takes === 'object' ? takes : (valuesByOption[spellings.at(-1) ?? ''] ?? []);
  // A completion menu has room for only the first part of an option's help text.
  return { names: spellings, meaning: meaning.replace(/(?:: [^:]*)? \(.*|; .*/, ''), value, words };
}

/**
 * Returns shell code that finds the subcommand, such as `diff`, in the words typed so far. The default is `translate`.
 */
const renderSubcommandDetection = (typedWords: string) => `local word command=translate
  for word in ${typedWords}; do
    case $word in ${names.join(' | ')}) command=$word ;; esac
  done`;

export function renderBashCompletion(): string {
  const values = allCommands.flatMap(({ name, options }) =>
    options
      .filter(({ value }) => value !== '')
      .map(
        (option) =>
          `    ${option.names.map((word) => `${name}:${word}:*`).join(' | ')}) words='${option.words.join(' ')}' ;;`,
      ),
  );
  const flags = allCommands.map(
    ({ name, options }) =>
      `    ${name}:*:-*) words='${options.flatMap((option) => option.names).join(' ')}' ;;`,
  );
  return `_kp2pcm() {
  ${renderSubcommandDetection('"${COMP_WORDS[@]:1:COMP_CWORD-1}"')}
  local words=
  case $command:$3:$2 in
${[...values, ...flags].join('\n')}
    translate:kp2pcm:*) words='${names.join(' ')}' ;;
  esac
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$2")
}
complete -o default -F _kp2pcm kp2pcm
`;
}

export function renderZshCompletion(): string {
  const cases = allCommands.map(({ name, options }) => {
    const specs = options.flatMap(({ names: spellings, meaning, value, words }) => {
      const action = words.length > 0 ? `(${words.join(' ')})` : /file|dir/.test(value) ? '_files' : ' ';
      const takes = value && `:${value}:${action}`;
      return spellings.map((word) => quoteText(`${word}[${meaning.replace(/[[\]:]/g, '\\$&')}]${takes}`));
    });
    return `  ${name}) options=(\n    ${specs.join('\n    ')}\n  ) ;;`;
  });
  const commandDescriptions = subcommands.map(({ name, does }) => quoteText(`${name}:${does}`));
  return `#compdef kp2pcm
_kp2pcm_words() {
  local commands=(
    ${commandDescriptions.join('\n    ')}
  )
  if ((CURRENT == 2)); then _describe command commands; fi
  compset -P '*='
  _files
}
_kp2pcm() {
  ${renderSubcommandDetection('"${(@)words[2,CURRENT-1]}"')}
  local options
  case $command in
${cases.join('\n')}
  esac
  _arguments $options '*:file:_kp2pcm_words'
}
_kp2pcm "$@"
`;
}

export function renderFishCompletion(): string {
  const subcommandTest = '__fish_seen_subcommand_from';
  const lines = allCommands.flatMap(({ name, options }) => {
    const condition = quoteText(
      name === 'translate' ? `not ${subcommandTest} ${names.join(' ')}` : `${subcommandTest} ${name}`,
    );
    return options.map(({ names: spellings, meaning, value, words }) => {
      const flags = spellings.map((word) =>
        word.startsWith('--') ? `-l ${word.slice(2)}` : `-s ${word.slice(1)}`,
      );
      const takes = words.length > 0 ? [`-x -a '${words.join(' ')}'`] : value ? ['-r'] : [];
      return ['complete -c kp2pcm -n', condition, ...flags, ...takes, '-d', quoteText(meaning)].join(' ');
    });
  });
  const commandDescriptions = subcommands.map(
    ({ name, does }) => `complete -c kp2pcm -n __fish_use_subcommand -a ${name} -d ${quoteText(does)}`,
  );
  return `${[...commandDescriptions, ...lines].join('\n')}\n`;
}
