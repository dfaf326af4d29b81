import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import { getProgramName } from './script-run.ts';
import { unknownWords } from './shell-values.ts';

/** A program whose arguments are another command. */
interface Wrapper {
  /** Matches the options that take the next word as their value. */
  readonly valued?: RegExp;
  /** The number of operands before the command, such as the duration of `timeout`. */
  readonly operands?: number;
  /** True if the program has an effect besides running the command, so that it counts as a command too. */
  readonly acts?: boolean;
}

const wrappers: Readonly<Record<string, Wrapper>> = {
  sudo: { valued: /^(?:-[A-Za-z]*[ugCDpRT]|--user|--group)$/ },
  env: { valued: /^(?:-[uC]|--unset|--chdir)$/ },
  timeout: { valued: /^(?:-[sk]|--signal|--kill-after)$/, operands: 1 },
  nice: { valued: /^(?:-n|--adjustment)$/ },
  ionice: { valued: /^-[cn]$/ },
  chrt: { operands: 1 },
  stdbuf: { valued: /^-[ioe]$/ },
  nohup: {},
  setsid: {},
  flock: { valued: /^(?:-[wE]|--timeout|--wait)$/, operands: 1, acts: true },
  runuser: { valued: /^-[ugG]$/, acts: true },
  'systemd-run': { valued: /^(?:-[upEM]|--unit|--property)$/, acts: true },
  xargs: { valued: /^-[adEILnPs]$/, acts: true },
  ssh: { valued: /^-[A-Za-z]*[BbcDEeFIiJLlmOopQRSWw]$/, operands: 1, acts: true },
};

/** The command that a wrapper such as sudo runs. It is either a list of words, or code for a shell. */
export type WrappedCommand = ({ readonly words: readonly string[] } | { readonly code: string }) & {
  readonly acts: boolean;
  readonly isRemote?: boolean;
};

/** Returns the command that a wrapper program runs, or undefined if the words are no such call. */
export function findWrappedCommand(words: readonly string[]): WrappedCommand | undefined {
  const name = getProgramName(words);
  if (/^(?:su|runuser|flock)$/.test(name)) {
    const index = words.findIndex((word) => /^(?:-[lm]?c|--command)$/.test(word));
    const code = words[index + 1];
    if (index > 0 && code !== undefined && !words.slice(0, index).includes('--')) return { code, acts: true };
  }
  const wrapper = getOwnProperty(wrappers, name);
  if (!wrapper) return undefined;
  let index = 1;
  const skipOptions = () => {
    for (let word = words[index] ?? ''; /^(?:-|\w+=)/.test(word); word = words[index] ?? '')
      index += wrapper.valued?.test(word) ? 2 : 1;
  };
  skipOptions();
  index += wrapper.operands ?? 0;
  if (name === 'ssh' || words[index] === '--') skipOptions();
  const inner = words.slice(index);
  if (inner.length === 0) return undefined;
  if (name === 'ssh') return { code: inner.join(' '), acts: true, isRemote: true };
  // An unknown word among the wrapper's own arguments may contain another command.
  const acts = wrapper.acts === true || words.slice(0, index).some((word) => word.includes(unknownWords));
  return { words: name === 'xargs' ? [...inner, unknownWords] : inner, acts };
}

/** Matches common programs that take the name of a program or a script only as data, or run it in a container. */
const programThatStartsNothing = new RegExp(
  '^(?:echo|printf|logger|mailx?|wall|[efz]?grep|[gm]?awk|sed|cat|head|tail|wc|cut|tr|tee|diff|cmp|\\w+sum|' +
    'test|ls|stat|file|rm|cp|mv|ln|touch|ch(?:mod|own|grp)|install|scp|rsync|tar|dirname|basename|realpath|readlink|' +
    'which|whereis|ps|pgrep|pidof|pkill|killall|fuser|lsof|systemctl|service|journalctl|docker|podman|kubectl)$',
);

/** Matches the programs whose calls kp2pcm looks for. */
const programOfInterest =
  /^(?:(?:ba|da)?sh|su|sudo|systemctl|pkill|killall|pgrep|pidof|mount(?:\.\w+)?|umount|zpool|drbdadm|mysql|mariadb|psql)$/;

/**
 * Returns the command that an unknown program may run. It starts at the first argument that is a script or a program
 * of interest.
 */
export function guessWrappedCommand(
  words: readonly string[],
  isScript: (path: string) => boolean,
): readonly string[] | undefined {
  if (programThatStartsNothing.test(getProgramName(words)) || words[0]?.includes('/init.d/'))
    return undefined;
  // The last word is more likely the name of a database or a user than a command without arguments.
  const start = words.findIndex(
    (word, index) =>
      index > 0 &&
      ((programOfInterest.test(getProgramName([word])) &&
        index < words.length - 1 &&
        !/^-[a-zA-Z]$/.test(words[index - 1] ?? '')) ||
        (word.startsWith('/') && isScript(word))),
  );
  return start < 0 ? undefined : words.slice(start);
}

/** Returns the kind of language that an interpreter runs, or undefined if the program is no known interpreter. */
export function classifyInterpreter(program: string): 'shell' | 'other shell' | 'other' | undefined {
  const name = program.replace(/^\/(?:usr\/)?(?:local\/)?bin\//, '');
  if (/^(?:ba|da)?sh$/.test(name)) return 'shell';
  if (/^[kz]sh$/.test(name)) return 'other shell';
  return /^(?:python|perl|ruby|php|node)[\d.]*$/.test(name) ? 'other' : undefined;
}
