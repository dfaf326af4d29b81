/** Runs a function that reads or parses a file. Returns its result, or undefined if it throws. */
export function tryReadOrUndefined<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch {
    return undefined;
  }
}
