// Replaces the commands of a script that stop Keepalived with a standby of the node. Patterns only propose the edits.
// The reader then follows the edited script, which must run the same other commands as the original.

import { resolvePath } from '../../../grammar/reader/paths.ts';
import {
  applyLineEdits,
  copySuffix,
  type LineEdit,
  type StandbyCommand,
  standbyProgram,
} from '../scripts/line-edits.ts';
import { createScriptReader } from '../scripts/script-reader.ts';
import {
  getProgramName,
  isMessageCommand,
  type ReadScript,
  type ScriptFile,
  type ScriptRun,
} from '../scripts/script-run.ts';
import { findKeepalivedCalls, listCommandsThatControlKeepalived } from './keepalived-commands.ts';
import { mayMatchKeepalivedProcess } from './keepalived-names.ts';

type Words = readonly string[];

/** The script files of one node. */
export interface NodeScripts {
  readonly readScript: ReadScript;
  /** The path on the node for the name of each file that has been read. */
  readonly pathsOnNode: ReadonlyMap<string, string>;
}

/** A script with the words of keepalived.conf, all command lines that begin with them, and the run of each. */
export interface StoppingScript {
  readonly what: string;
  readonly argv: Words;
  readonly commandLines: readonly Words[];
  readonly runs: readonly ScriptRun[];
}

const directory = String.raw`(?:/[\w/.]{0,32}/)?`;
const argument = String.raw`[ \t]{1,16}(?!\d[<>])(?:"[^"]{0,128}"|'[^']{0,128}'|\$\([^()]{0,128}\)|\x60[^\x60]{0,128}\x60|[\w@.:/=*^$\{\}-]{1,128})`;
const processSearch = String.raw`(?:ps|pgrep|pidof|cat) (?:[^;&|]{1,128}\|){1,6} {0,4}xargs`;

/** Matches a command that may control a service or send a signal, without its wrappers and redirections. */
const controlCommand = new RegExp(
  String.raw`(?<![\w/.$-])(?:${directory}(?:${processSearch}|systemctl|service|invoke-rc\.d|killall|p?kill|init\.d/keepalived)|\$\{?\w{1,32}\}?(?= +(?:stop|keepalived|-\d)))(?:${argument}){1,12}`,
  'g',
);

/** Matches a line that keeps the whole command in a variable. */
const assignedStop = /^\s*\w+=(["'])[\w/. -]{0,64}keepalived[\w. ]{0,32}\1\s*$/;

/** Proposes the replacements in one line of shell code that stops Keepalived. */
function proposeReplacements(code: string, standby: string): Omit<LineEdit, 'line'>[] {
  const commands = [...new Set(code.replace(/\s#[^'"]{0,256}$/, '').match(controlCommand))].filter((text) =>
    /stop|kill|^\$/.test(text),
  );
  const named = commands.filter((text) => /eepalive|vrrp\.pid/.test(text));
  return (named.length > 0 ? named : commands.filter((text) => text.includes('$')).slice(-1)).map((old) => {
    const others = old.replace(/\s+keepalived(?:\.service)?(?!\S)/, '');
    const hasOtherTargets = others !== old && listOtherTargets(old.split(/\s+/)).length > 0;
    return { old, new: hasOtherTargets ? `{ ${standby}; ${others}; }` : standby };
  });
}

/** Returns what a command stops besides Keepalived, such as nginx for `systemctl stop nginx keepalived`. */
function listOtherTargets(words: Words): Words {
  if (!/^(?:systemctl|killall|pidof|pkill|pgrep)$/.test(getProgramName(words))) return [];
  return words
    .slice(1)
    .flatMap((word) => word.split('|'))
    .filter((word) => !/^(?:-|(?:stop|kill|show|MainPID|root|\d+|[A-Z]+)$)|eepalived/.test(word))
    .filter((word) => !mayMatchKeepalivedProcess(word));
}

/** The name needs no quotes, because the command may stand within any kind of them. */
const simplifyName = (script: string): string => script.replace(/[^\w./@+-]/g, '_');

const formatStandby = (script: string): string => `${standbyProgram} --by=${simplifyName(script)}`;

/**
 * An inline command is among the arguments of its shell, where `pgrep -f [n]ginx` would find the name chk_nginx. So the
 * name gets a comma between its letters, which the program removes.
 */
function formatInlineStandby(what: string): string {
  const nameAt = what.lastIndexOf(' ') + 1;
  return formatStandby(what.slice(0, nameAt)) + [...simplifyName(what.slice(nameAt))].join(',');
}

/** Proposes to call the copies where a line of code names their originals. */
function proposeCallsOfCopies(code: string, paths: Iterable<string>): Omit<LineEdit, 'line'>[] {
  const names = new Set([...paths].map((path) => path.slice(path.lastIndexOf('/'))));
  const called = /^\s*#/.test(code) ? [] : (code.match(/\/[^\s/'"`;&|()<>]+(?![^\s'"`;&|()<>])/g) ?? []);
  return [...new Set(called)].filter((old) => names.has(old)).map((old) => ({ old, new: old + copySuffix }));
}

/** Returns the edits for the files that stop Keepalived, and for the files through which those are reached. */
function proposeFileEdits(runs: readonly ScriptRun[], { pathsOnNode }: NodeScripts): Map<string, LineEdit[]> {
  const stops = runs.flatMap(findKeepalivedCalls).filter(({ call }) => call.verb === 'stop');
  const files = new Map<string, ScriptFile>(
    runs.flatMap((run) => run.files).map((file) => [pathsOnNode.get(file.name) ?? file.name, file]),
  );
  const edited = new Map<string, LineEdit[]>();
  for (let known = -1; known < edited.size;) {
    known = edited.size;
    for (const [path, { name, text }] of files) {
      const stopLines = new Set(stops.flatMap(({ at }) => (at?.file === name ? at.line : [])));
      const copied = [...edited.keys()].filter((other) => other !== path);
      const edits = text
        .split('\n')
        .flatMap((code, index) =>
          [
            ...proposeCallsOfCopies(code, copied),
            ...(stopLines.has(index + 1) || (stopLines.size > 0 && assignedStop.test(code))
              ? proposeReplacements(code, formatStandby(path))
              : []),
          ].map((edit) => ({ line: index + 1, ...edit })),
        );
      if (edits.length > 0) edited.set(path, edits);
    }
  }
  return edited;
}

function proposeCommandLine({ what, argv, runs }: StoppingScript, copied: readonly string[]): Words {
  const standby = formatInlineStandby(what);
  const isInline = runs.flatMap(findKeepalivedCalls).some(({ call, at }) => call.verb === 'stop' && !at);
  const isOneCommand = isInline && argv.every((word) => /^[\w./@=-]+$/.test(word));
  return (isOneCommand ? ['/bin/sh', '-c', argv.join(' ')] : argv).map((word) => {
    if (copied.includes(word)) return word + copySuffix;
    const edits = [
      ...proposeCallsOfCopies(word, copied),
      ...(isInline ? proposeReplacements(word, standby) : []),
    ];
    return applyLineEdits(
      word,
      edits.map((edit) => ({ line: 1, ...edit })),
    );
  });
}

/** Describes all that a run does, apart from its messages and from giving up the VIPs. */
function describeOtherWork(run: ScriptRun): string {
  const controlling = listCommandsThatControlKeepalived(run);
  const lines = run.commands.flatMap((command): Words => {
    const { words } = command;
    const program = getProgramName(words);
    if (controlling.has(command) || /^(?:systemctl|killall)$/.test(program)) return listOtherTargets(words);
    if (program === standbyProgram || program === 'xargs' || isMessageCommand(words)) return [];
    // A script may look for its own process or directory, and may name its log after itself.
    const mayNameCopy = /^(?:[ef]?grep|pgrep|pidof|dirname|basename|readlink|realpath|flock|mailx?|>>)$/.test(
      program,
    );
    return [mayNameCopy ? words.join(' ').replaceAll(copySuffix, '') : words.join(' ')];
  });
  return JSON.stringify([[...new Set(lines)].sort(), run.doubts.length]);
}

interface Refusal {
  /** A clause that says why no standby can replace the stop. */
  readonly reason: string;
  readonly remedy?: string;
}

/** Returns why the edited script cannot take the place of the original, if there is a reason. */
function compareRuns(original: ScriptRun, edited: ScriptRun): Refusal | undefined {
  const stops = findKeepalivedCalls(original).filter(({ call }) => call.verb === 'stop');
  const left = new Map(
    findKeepalivedCalls(edited).map(({ call, at }) => [
      call.verb,
      at ? `${at.file}:${at.line}` : 'the command',
    ]),
  );
  if (stops.some(({ command }) => command?.isRemote))
    return { reason: 'it stops Keepalived on another host' };
  if (left.has('stop')) return { reason: 'the command is not a plain stop on one line of shell code' };
  if (left.has('ask'))
    return {
      reason: 'the script first looks for the process of Keepalived',
      remedy: `remove the test for Keepalived in ${left.get('ask')}, which always succeeds today, and keep the stop`,
    };
  if (left.has('name') && edited.doubts.length > 0)
    return {
      reason: `${left.get('name')} names Keepalived too, and the script is not understood completely`,
    };
  const hasStandby = edited.commands.some(({ words }) => words[0] === standbyProgram);
  return hasStandby === stops.length > 0 && describeOtherWork(original) === describeOtherWork(edited)
    ? undefined
    : { reason: 'a copy under another name, or without that command, would do other things' };
}

/** Returns the command that takes the node out, or says why there is none. */
export function replaceStopsWithStandby(script: StoppingScript, node: NodeScripts): StandbyCommand | Refusal {
  const edited = proposeFileEdits(script.runs, node);
  const argv = proposeCommandLine(script, [...edited.keys()]);
  const readEdited = createScriptReader((path, isGuess) => {
    const original = resolvePath('/', path.slice(0, -copySuffix.length));
    const edits = path.endsWith(copySuffix) ? edited.get(original) : undefined;
    if (path === standbyProgram) return undefined;
    const file = node.readScript(edits ? original : path, isGuess);
    return edits && file && 'text' in file ? { ...file, text: applyLineEdits(file.text, edits) } : file;
  });
  const [obstacle] = script.runs.flatMap((run, at) => {
    const appended = script.commandLines[at]?.slice(script.argv.length) ?? [];
    return compareRuns(run, readEdited([...argv, ...appended])) ?? [];
  });
  return obstacle ?? { argv, files: [...edited].map(([path, edits]) => ({ path, edits })) };
}
