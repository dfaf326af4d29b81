import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { renderCibXml } from '../../../src/emit/targets/cib.ts';
import { runsEverything } from '../../all-inputs.ts';
import { requireTool } from '../../require-tool.ts';
import { replaceMain } from '../../script-loader.ts';
import { translateFollowingCluster } from '../../verify/following-clusters.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-drift-'));
const cib = join(folder, 'cib.xml');
afterAll(() => rmSync(folder, { recursive: true }));

const { plan } = translateFollowingCluster({
  weights: { pool: 0, uplink: -30 },
  service: 'clone: true, needed-by: { VI_1: INFINITY }',
});
const check = emitArtefacts(plan, ['check.sh'])[0]?.text ?? '';

function runOnCib(commands: string): string[] {
  const script = join(folder, 'script');
  writeFileSync(script, commands);
  const { status, stdout, stderr } = spawnSync('bash', ['-e', script], {
    encoding: 'utf8',
    env: { ...process.env, CIB_file: cib },
  });
  expect(status, stderr).toBe(0);
  return stdout.trimEnd().split('\n');
}

const compareWithPlan = (): string[] => runOnCib(replaceMain(check, 'read_plan\ncheck_changes_by_hand'));
const addMeta = (name: string, value: string): string =>
  `$&<meta_attributes id="new-${name}"><nvpair id="new-${name}-1" name="${name}" value="${value}"/></meta_attributes>`;

const edits: readonly (readonly [pattern: RegExp, replacement: string, complaint: string])[] = [
  [/(name="notify" value=)"true"/, '$1"false"', 'db-clone no longer has notify=true'],
  [/<nvpair [^>]*"priority-fencing-delay"[^>]*>/, '', 'no longer has priority-fencing-delay=4s'],
  [/<nvpair [^>]*"wait_last_known_master"[^>]*>/, '', 'db no longer has wait_last_known_master=true'],
  [/<nvpair id="db-clone[^>]*"failure-timeout"[^>]*>/, '', 'no longer has failure-timeout=15s'],
  [/(first-action="promote".*)Mandatory/, '$1Optional', 'and has kind=Optional'],
  [/ with-rsc-role="Promoted"/, '', 'and lacks with-rsc-role=Promoted'],
  [/"ne" value="current"/, '"eq" value="old"', 'db-only-current no longer has its planned form'],
  [/<rsc_order id="db-guard-before-demote"[^>]*>/, '', 'db-guard-before-demote of the plan is missing'],
  [/(name="max_lag" value=)"15"/, '$1"900"', 'db-guard no longer has max_lag=15'],
  [/(<op id="db-guard-monitor.*interval=)"3s"/, '$1"1h"', 'db-guard is no longer monitored every 3s'],
  [
    /<primitive id="db-guard"[^>]*>/,
    addMeta('target-role', 'Stopped'),
    'db-guard no longer has target-role=Started',
  ],
  [/<primitive id="db"[^>]*>/, addMeta('is-managed', 'false'), 'db no longer has is-managed=true'],
  [
    /<constraints>/,
    '$&<rsc_location id="off" rsc="db-guard-clone" node="n1" score="-INFINITY"/>',
    'with the constraint off',
  ],
  [/(<op id="pool-monitor.*interval=)"\w+"/, '$1"7s"', 'pool is no longer monitored every'],
  [/(name="resource-stickiness" value=)"\d+"/, '$1"0"', 'VI_1 no longer has resource-stickiness'],
];
const editedCib = edits.reduce(
  (text, [pattern, replacement]) => text.replace(pattern, replacement),
  renderCibXml(plan),
);

describe.skipIf(!['cibadmin', 'pcs'].every(requireTool))('check.sh of a database', () => {
  it('accepts the cluster of the plan', () => {
    writeFileSync(cib, renderCibXml(plan));
    expect(compareWithPlan()).toEqual([expect.stringMatching(/^ok /)]);
  });

  it('reports each edit that removes a protection once', () => {
    writeFileSync(cib, editedCib);
    const lines = compareWithPlan();
    for (const [, , complaint] of edits) expect(lines.join('\n')).toContain(complaint);
    expect(lines).toEqual(edits.map(() => expect.stringMatching(/^NOT OK /)));
  });

  it.runIf(runsEverything)('prints commands that restore all protections', { timeout: 600_000 }, () => {
    writeFileSync(cib, editedCib);
    const repairs = compareWithPlan().map((line) => line.replace(/^.*\b[Rr]un: /, ''));
    // The agents need not be installed on this machine.
    const forced = repairs.map((command) => command.replace('resource update', '$& --force'));
    runOnCib([`pcs() { command pcs -f ${cib} "$@"; }`, ...forced].join('\n'));
    expect(compareWithPlan()).toEqual([expect.stringMatching(/^ok /)]);
  });
});
