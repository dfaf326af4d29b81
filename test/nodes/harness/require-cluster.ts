import { findMissingRequirement } from '../../../src/cli/nodes/requirements.ts';
import { isUserModeLinux } from './test-programs.ts';

/** Says why this machine cannot run test nodes. User-Mode Linux lacks nftables for IP, which its tests do not use. */
export function describeMissingRequirement(): string | undefined {
  return findMissingRequirement(isUserModeLinux ? ['nftables'] : [])?.summary;
}

/**
 * True if this machine can run test clusters. Use it as `describe.skipIf(!canRunClusterTests())`. If the machine
 * cannot, the function throws in CI. Outside CI it prints a warning and returns false.
 */
export function canRunClusterTests(): boolean {
  const reason = describeMissingRequirement();
  if (reason === undefined) return true;
  if (process.env['CI']) throw new Error(`CI must run the tests on real machines: ${reason}`);
  process.stderr.write(`\n*** no test cluster, since ${reason}: its tests are SKIPPED ***\n\n`);
  return false;
}
