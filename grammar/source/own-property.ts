/**
 * Looks up a user-supplied key in an object, ignoring inherited properties. A plain `table[word]` would also find
 * `constructor`, `__proto__` and `toString`.
 */
export function getOwnProperty<Value>(
  table: Readonly<Record<string, Value>>,
  word: string,
): Value | undefined {
  return Object.hasOwn(table, word) ? table[word] : undefined;
}
