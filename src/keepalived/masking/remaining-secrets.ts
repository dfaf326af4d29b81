// No list of patterns finds every secret. So this file lists what is known to be harmless, and reports all the rest.

import type { Assignment, Command, Pipeline, Redirection } from 'unbash';
import { getFileName } from '../../../grammar/reader/paths.ts';
import { factsFileName } from '../node-facts.ts';
import { isStackOverflow, parseShell } from '../scripts/parse-shell.ts';
import { getProgramName } from '../scripts/script-run.ts';
import { shownCharacters } from '../shown-source.ts';
import type { Masker, Secret } from './mask-files.ts';

/** A masked file that may still hold a secret. Without `lines`, kp2pcm cannot read its language. */
export interface UncertainFile {
  readonly path: string;
  readonly lines: readonly number[] | undefined;
}

/** Matches the programs that log in nowhere, and that start no other program with their arguments. */
const programWithoutSecrets = new RegExp(
  String.raw`^(?:\[|:|test|true|false|exit|return|break|continue|shift|set|local|readonly|cd|sleep|echo|printf|logger|date|` +
    'hostname|cat|e?grep|wc|cut|tr|head|tail|rm|touch|mkdir|ps|pidof|pgrep|p?kill|killall|systemctl|service|ip|ss|netstat|(?:ar)?ping)$',
);

/** Matches the commands of those programs that do take a secret. */
const commandWithSecret = /\b(?:set-environment|xfrm)\b/;

/** Matches the standard streams, and a file or a variable that has the name of a log or of a state. */
const harmlessTarget =
  /^(?:[12]|\/dev\/(?:null|stdout|stderr|tty)|\/var\/log\/.*)$|(?:log|stat(?:e|us))(?:_?file)?\}?$/i;

/** Matches a short option, a small number, an IPv4 address, a path of the system, an action or a local health check. */
const harmlessArgument = new RegExp(
  String.raw`^(?:\w+=)?(?:|-[a-z]{1,3}|--[a-z-]+|\d{1,3}|(?:\d+\.){3}\d+(?:[:/]\d+)?|KP2PCM_MASKED|` +
    String.raw`/(?:etc|usr|s?bin|opt|var|run|srv|tmp|dev|proc|sys|root|home)\b[\w./:-]*|master|backup|fault|stop|(?:re)?start|reload|status|` +
    String.raw`https?://(?:localhost|[\d.]+)(?::\d+)?/?(?:(?:health|ready|live|status|ping)z?)?)$`,
  'i',
);

/** Matches text that speaks of a secret. */
const wordAboutSecrets =
  /pass(?!ed|ive)|pwd?\b|secret|token|credential|key\b|login|kennwort|senha|contrase|парол|密码|口令/i;

/** Matches a word with digits and letters, with many digits, or with capitals inside, unless it names an interface or a file. */
const unusualWord =
  /^(?!(?:eth|en[ops]|wlp|bond|vlan)\d|.*\.(?:sh|py|pl|php|conf|log|pid|jsp|html)$)(?:(?=.*\d)(?=.*[a-zA-Z]).{6}|.*\d{6}|.*[a-z][A-Z].*[a-z][A-Z])/;

/** True if a comment or a message may hold a secret. A comment with an option or an assignment is a disabled command. */
function isSuspicious(line: string): boolean {
  const text = line.replace(/auth_type\s+\w+|(?:\w+[\s=]+["']?)?KP2PCM_MASKED|^#!.*/g, '');
  return (
    wordAboutSecrets.test(text) ||
    /(?:^!|(?:^|\s)#).*(?:\s-\w|\w=|\w:\/\/)/.test(text) ||
    text
      .split(/[^!-~]|["'`/;|&<>(){}=:,]/)
      .some((word) => unusualWord.test(word.replace(/^[#!]+|^\$[A-Z\d_]+$/, '')))
  );
}

/**
 * Returns the positions of all that may pass a secret to a program, or undefined if the code is not valid shell code.
 * @param isSourced True if another script can pass on the variables of this code, and what its functions print.
 */
function findUncertainCode(code: string, isSourced = false): number[] | undefined {
  const functions = new Set([...code.matchAll(/^\s*(?:function +(\w+)|(\w+) *\(\))/gm)].flat());
  const variables = new Set([...code.matchAll(/\$\{?(\w+)/g)].map(([, name]) => name));
  const isListed = ({ name, pos, end }: Command): boolean => {
    if (!name || functions.has(name.value)) return true;
    const program = getProgramName([name.value]);
    if (isSourced && /^(?:echo|printf)$/.test(program)) return false;
    return programWithoutSecrets.test(program) && !commandWithSecret.test(code.slice(pos, end));
  };
  const isUncertain = (node: Command | Pipeline | Assignment | Redirection): boolean => {
    if (node.type === 'Command')
      return !(
        isListed(node) ||
        (/^[\w./-]+$/.test(node.name?.value ?? '') &&
          [...node.prefix, ...node.suffix].every((part) =>
            part.type === 'Redirect' ? part.operator.includes('>') : 'text' in part && isHarmless(part.text),
          ))
      );
    if (node.type === 'Pipeline')
      return node.commands.slice(1).some((one) => one.type !== 'Command' || !isListed(one));
    // A variable that this file does not use is meant for another file or program.
    if (node.type === 'Assignment') return (isSourced || !variables.has(node.name)) && !isHarmless(node.text);
    if (node.type === 'Redirect') return !harmlessTarget.test(node.target?.value ?? '');
    return node.type === 'HereDoc' || node.type === 'HereString';
  };
  const positions: number[] = [];
  const script = parseShell(code);
  try {
    // This visits every node of the syntax tree, also in functions and branches that never run.
    JSON.stringify(script, (_, node) => {
      if (node?.type && isUncertain(node)) positions.push(node.pos);
      return node;
    });
  } catch (error) {
    if (isStackOverflow(error)) return undefined;
    throw error;
  }
  return script && !script.errors?.length ? positions : undefined;
}

const isHarmless = (word: string): boolean => harmlessArgument.test(word.replace(/["']/g, ''));

const commandInConfiguration =
  /(?:^|[\s{=])(?:script|\w*(?:startup|shutdown|fifo)_script|notify\w*|misc_path|quorum_(?:up|down))\s+(?:"([^"]*)"(?=[\s\w}]*$)|(.*))/;

/** Matches a line such as `auth_pas WORD`, whose value has not become a label. */
const misspeltPasswordLine = /^\s*[\w-]*(?:pas|pw|secret)\w*\s+(?!["']?M?ASK|\$)\S/i;

function isUncertainSetting(line: string): boolean {
  const [, code = '', comment = ''] =
    /^((?:"[^"]*"|[^#!])*)(.*)/s.exec(line.replace(/\$\{_PWD\}/g, '/etc')) ?? [];
  const [, quoted, command = quoted] = commandInConfiguration.exec(code) ?? [];
  if (isSuspicious(comment) || misspeltPasswordLine.test(code)) return true;
  if (command !== undefined) return isSuspicious(command) || findUncertainCode(command)?.length !== 0;
  // This is a definition, or the path of an HTTP check, whose query can have a token.
  return /\?.*=/.test(code) || (/=|^\s*path\s/.test(code) && isSuspicious(code));
}

function listUncertainLines(
  text: string,
  isConfiguration: boolean,
  isSourced: boolean,
): number[] | undefined {
  const lines = text.split(/\r?\n/);
  const select = (test: (line: string) => boolean): number[] =>
    lines.flatMap((line, index) => (line.length > shownCharacters || test(line) ? index + 1 : []));
  if (isConfiguration) return select(isUncertainSetting);
  const isOtherLanguage = /^\ufeff?#!(?!\s*\S*\/(?:env\s+)?(?:ba|da)?sh\s)|\r(?!\n)/.test(text);
  const code = lines.join('\n');
  const positions = isOtherLanguage
    ? undefined
    : findUncertainCode(code, isSourced || !text.startsWith('#!'));
  return positions
    ?.map((position) => code.slice(0, position).split('\n').length)
    .concat(select(isSuspicious));
}

/** @param kept The words that were taken for a secret, and were not masked because the plan needs them. */
export function listUncertainFiles(
  masked: ReadonlyMap<string, string>,
  { configurationPaths, locate }: Masker,
  kept: readonly Secret[],
): UncertainFile[] {
  const sourced = new Set(
    [...masked.values()].flatMap((text) =>
      [...text.matchAll(/(?:^|[\s;&|])(?:\.|source)[ \t]+([^\n;&|]*)/g)].flatMap(([, words = '']) =>
        words.split(/[\s/"']/),
      ),
    ),
  );
  return [...masked].flatMap(([path, text]) => {
    if (path.endsWith(factsFileName)) return [];
    const keptLines = kept.flatMap((secret) =>
      secret.path === path ? locate(secret).map(({ line }) => line) : [],
    );
    const found = listUncertainLines(text, configurationPaths.has(path), sourced.has(getFileName(path)));
    const lines = found && [...new Set([...found, ...keptLines])].sort((one, other) => one - other);
    return lines?.length === 0 ? [] : { path, lines };
  });
}
