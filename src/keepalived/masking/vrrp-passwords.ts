// This file replaces the passwords of keepalived.conf with labels, so that the nodes can still be compared.

import { compareText } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { secretKeyword } from '../secrets.ts';

/** A line of a configuration in pieces. `rest` is a part of a password that Keepalived does not use as such. */
export interface LinePiece {
  readonly kind: 'code' | 'comment' | 'syntax' | 'password' | 'rest';
  readonly text: string;
}

const definitionStart = /^\s*(?:@\S+\s+)?\$(\w+)\s*=\s*/;

/** Splits each line of each file. This also finds the passwords in lines that no given node reads. */
export function splitAtPasswords(texts: ReadonlyMap<string, string>): Map<string, LinePiece[][]> {
  const files = [...texts].map(([path, text]) => ({ path, lines: text.split('\n') }));
  // Only a line with a dollar sign can define or use a variable.
  const all = files.flatMap(({ lines }) => lines.filter((line) => line.includes('$')));
  const definitions = groupByKey(all, (line) => definitionStart.exec(line)?.[1]);
  const variables = new Set<string>();
  const addVariables = (line: string): void => {
    for (const { kind, text } of splitLine(line, variables))
      if (kind === 'password') for (const [, name = ''] of text.matchAll(/\$\{?(\w+)/g)) variables.add(name);
  };
  all.forEach(addVariables);
  // This loop also visits the variables that it adds.
  for (const name of variables) definitions.get(name)?.forEach(addVariables);
  // Without a definition, $NAME is the password itself.
  const isVariable = (text: string): boolean =>
    /^\$\{\w+\}$/.test(text) || (text.startsWith('$') && definitions.has(text.slice(1)));
  const keepVariable = (piece: LinePiece): LinePiece =>
    piece.kind === 'password' && isVariable(piece.text) ? { ...piece, kind: 'syntax' } : piece;
  return new Map(
    files.map(({ path, lines }) => [path, lines.map((line) => splitLine(line, variables).map(keepVariable))]),
  );
}

function splitLine(line: string, passwordVariables: ReadonlySet<string>): LinePiece[] {
  const [comment] = /^[ \t]*[#!]/.exec(line) ?? [];
  if (comment)
    return [
      { kind: 'syntax', text: comment },
      { kind: 'comment', text: line.slice(comment.length) },
    ];
  const [definition = '', variable = ''] = definitionStart.exec(line) ?? [];
  const hmacKey = /^\s*(?:@\S+\s+)?key\s+\d+\s/.exec(line)?.[0];
  const start = hmacKey ?? definition;
  let expected: LinePiece['kind'] = hmacKey || passwordVariables.has(variable) ? 'password' : 'code';
  const pieces: LinePiece[] = [{ kind: 'code', text: start }];
  const add = (kind: LinePiece['kind'], text: string): void => {
    const earlier = kind === 'code' && pieces.at(-1)?.kind === kind ? pieces.pop() : undefined;
    if (text !== '') pieces.push({ kind, text: (earlier?.text ?? '') + text });
  };
  const rest = line.slice(start.length);
  const tokens = /[#!].*|"[^"\r]*"?|[{}]|[ \t\r]+|(?:\$\{\w+\}|[^ \t\r"{}#!]){1,9999}/gs;
  for (const { index, 0: token } of rest.matchAll(tokens)) {
    const isAttached = /\S/.test(rest.charAt(index - 1));
    if (/^[#!]/.test(token)) {
      // In `auth_pass pa#ss`, the comment is the second half of the password.
      const isCut = expected === 'password' || (expected === 'rest' && isAttached);
      const half = isCut ? token.slice(1).replace(/\s.*/s, '') : '';
      add('syntax', token.charAt(0));
      add('rest', half);
      add('comment', token.slice(1 + half.length));
    } else if (expected === 'code') {
      add('code', token);
      if (secretKeyword.test(token)) expected = 'password';
    } else if (/^(?:[{}\\]|\s+)$/.test(token)) {
      add('syntax', token);
      const isInsideWord = isAttached && /\S/.test(rest.charAt(index + 1));
      if (/[{}]/.test(token) && !isInsideWord) expected = 'code';
    } else {
      for (const part of token.split(/(")/)) add(part === '"' ? 'syntax' : expected, part);
      expected = 'rest';
    }
  }
  return pieces;
}

/** Keepalived compares only the first eight bytes of a password. */
export function getComparedBytes(password: string): string {
  return new TextEncoder().encode(password).slice(0, 8).join(' ');
}

export const passwordLabelPattern = /^[M']ASK[a-z\d]{4}/;

/**
 * Returns a function that gives each password a label such as MASK3k9a. The label depends only on which files have the
 * password, so nobody can test a guess against it. Nodes that are masked separately get different labels, so an equal
 * label shows that the passwords were compared.
 */
export function createPasswordLabeller(
  passwordsOfFiles: ReadonlyMap<string, readonly string[]>,
): (password: string) => string {
  const uses = [...passwordsOfFiles].flatMap(([path, passwords]) =>
    [...new Set(passwords.map(getComparedBytes))].map((bytes, number) => ({
      bytes,
      place: `${path} ${number}`,
    })),
  );
  const idsByBytes = new Map<string, string>();
  const taken = new Set<number>();
  uses.sort((one, other) => compareText(one.place, other.place));
  for (const [bytes, group] of groupByKey(uses, (use) => use.bytes)) {
    let id = 0;
    for (const character of group.map(({ place }) => place).join())
      id = (id * 131 + character.charCodeAt(0)) % labelCount;
    while (taken.has(id)) id++;
    taken.add(id);
    idsByBytes.set(bytes, id.toString(36).padStart(4, '0'));
  }
  return (password) => {
    const id = idsByBytes.get(getComparedBytes(password));
    // The label has the mistakes of the password, so that `findPasswordMistakes` reports the same.
    const isLong = new TextEncoder().encode(password).length > 8;
    const end = /['“”‘’]$/.test(password) ? "'" : isLong ? 'long' : '';
    return `${/^['“”‘’„]/.test(password) ? "'" : 'M'}ASK${id}${end}`;
  };
}

/** A prime number below 36 to the power of four. */
const labelCount = 1_000_003;
