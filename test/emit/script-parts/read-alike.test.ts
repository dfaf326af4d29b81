import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { findReleasesWithSameParsing, type Release } from '../../../grammar/source/release.ts';

/**
 * Returns the output of preflight on a node that has the Keepalived version `installed`, when the plan was translated
 * for the version `plannedRelease`.
 */
function runKeepalivedVersionCheck(plannedRelease: Release, installed: string): string {
  const { from, before = '' } = findReleasesWithSameParsing(plannedRelease);
  // Stub everything else that node_run_preflight_checks checks, so that only the Keepalived version can cause a message.
  const program = `set -euo pipefail
    node_list_missing_programs() { :; }; command() { false; }; systemctl() { echo LoadState=loaded; }; pgrep() { :; }
    firewall-cmd() { false; }
    keepalived() { echo 'Keepalived v${installed} (01/01,2024)'; }
    . templates/scripts/migrate/preflight.sh
    requirements=() nodes=() needed_files=() lacking='' naming='' links='' joining='' this_node=lb1 KEEPALIVED_UNIT=keepalived.service
    READ_AS=(${plannedRelease} ${from} ${before})
    node_run_preflight_checks :`;
  return execFileSync('bash', ['-c', program], { encoding: 'utf8' });
}

it.each<[Release, string, boolean]>([
  ['1.2.19', '1.2.13', true],
  ['1.2.19', '1.2.24', false],
  ['2.0.20', '2.0.10', false],
  ['2.0.10', '2.0.10', true],
  ['2.2.8', '2.2.0', true],
  ['2.2.8', '2.2.7', true],
  ['2.2.8', '2.3.0', false],
  ['2.3.4', '2.3.1', false],
  ['2.4.3', '2.4.10', true],
])(
  'preflight accepts a plan for Keepalived %s on a node with %s only if both parse the file alike (accepted: %s)',
  (readAs, installed, isAlike) => {
    const text = runKeepalivedVersionCheck(readAs, installed);
    if (isAlike) expect(text).toBe('');
    else expect(text).toContain(`Translate again with --keepalived ${installed},`);
  },
);
