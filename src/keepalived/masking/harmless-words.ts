// A name such as apache2 looks like a password. This file finds the words whose place shows that they are none.

import { systemDirectory } from './harmless-arguments.ts';

/** In each pattern, the first group is the name of a unit, a process, a host, a function or a variable. */
const placesOfNames: readonly RegExp[] = [
  /\bsystemctl(?: +-[\w-]+)* +(?:(?:re)?start|stop|reload|status|is-\w+)(?: +-[\w-]+)* +([\w@.-]+)/g,
  /\bservice +([\w.-]+) +(?:(?:re)?start|stop|reload|status)\b/g,
  /\b(?:pidof|pgrep|pkill|killall|ps +-C)(?: +-\w+)* +([a-z][a-z\d_-]*)/g,
  /(?: -h |\b(?:HOST|SERVICE|CONTAINER|PROCESS)(?:_?NAME)?=)["']?([a-z][a-z\d_.-]*)/g,
  /^[ \t]*(?:function +)?(\w+) *\(\)/gm,
  /\$\{(\w+)[}:]/g,
];

/** Returns the words that shell code uses as names, outside its comments. */
export function findNames(script: string): Set<string> {
  const code = script.replace(/(?:^|\s)#.*/g, '');
  const list = (pattern: RegExp): string[] => [...code.matchAll(pattern)].map(([, name = '']) => name);
  const used = new Set(list(/\$(\w+)/g));
  return new Set([...placesOfNames.flatMap(list), ...list(/\b(\w+)=/g).filter((name) => used.has(name))]);
}

const harmlessText = new RegExp(
  [
    // The file of a TLS key, and a locale.
    String.raw`--key[ =]${systemDirectory}[\w./-]*|\b[a-z]{2}_[A-Z]{2}\.(?:utf|UTF)-?8\b`,
    // The header of a script has an author, a date and a version.
    String.raw`^#+\s*(?:[Aa]uthor|[Ee]-?mail)\s*:\s*[\w.@-]+\s*$`,
    String.raw`\b(?:[Dd]ate|[Cc]reated|[Uu]pdated)[: ]+20\d{6}\b|(?<= )v\d(?:\.\d\d?){2}(?!\S)`,
    // These are technical terms and log levels.
    String.raw`(?<=[\s"])(?:apache2|x86_64|(?:DHCP|ICMP|VRRP)v\d|DEBUG\d)(?![^\s":])`,
  ].join('|'),
  'g',
);

export function omitHarmlessText(line: string): string {
  return line.replace(harmlessText, '');
}

const localPath = new RegExp(String.raw`(?<=^|[\s"'=<>(\`])${systemDirectory}[\w./-]*(?::/[\w./-]*)*`, 'g');

export function omitLocalPaths(line: string): string {
  return line.replace(localPath, '');
}

/** Matches a link to a home page, a licence, a manual or a repository, where it cannot be the argument of a command. */
const publicLink =
  /(?:^\s*|<|(?::|\b(?:[Ss]ee|[Ff]rom|at))\s+)https?:\/\/(?:(?:www\.)?(?:github\.com|(?:gnu|apache|opensource|keepalived)\.org)\/[\w./-]*|[a-z.-]+\/?)>?\.?\s*$/;

/** Removes the links and the options of kill, which would make a sentence look like a command. */
export function omitLinksAndSignals(comment: string): string {
  return comment.replace(publicLink, '').replace(/\bkill(?:all)? -\d\d?\b/g, '');
}
