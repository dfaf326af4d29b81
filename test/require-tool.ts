import { execFileSync } from 'node:child_process';

const installedByName = new Map<string, boolean>();

/**
 * True if a program that a test needs is installed. Use it as `describe.skipIf(!requireTool('pcs'))`. If the program is
 * missing, this throws in CI and prints a warning elsewhere.
 */
export function requireTool(name: string): boolean {
  const cachedResult = installedByName.get(name);
  if (cachedResult !== undefined) return cachedResult;
  let found = true;
  try {
    execFileSync('/bin/sh', ['-c', 'command -v "$1"', 'sh', name], { stdio: 'pipe' });
  } catch {
    found = false;
  }
  installedByName.set(name, found);
  if (!found && process.env['CI'])
    throw new Error(`${name} is not installed, and CI must not skip its tests`);
  if (!found)
    process.stderr.write(`\n*** ${name} is not installed: the tests that need it are SKIPPED ***\n\n`);
  return found;
}

/**
 * True if the tests run as root. If they do not, this throws in CI and prints a warning about skipped tests elsewhere.
 */
export function requireRoot(reason: string): boolean {
  if (process.getuid?.() === 0) return true;
  if (process.env['CI']) throw new Error(`CI must run as root: ${reason}`);
  process.stderr.write(`\n*** not root (${reason}): tests are SKIPPED ***\n\n`);
  return false;
}
