/** Runs a function that reads or parses a file. Returns its result, or undefined if it throws. */
export function tryReadOrUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
