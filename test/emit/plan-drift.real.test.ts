import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { renderMigrationScripts } from '../../src/emit/scripts/scripts.ts';
import { emitTarget } from '../../src/emit/targets/target.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { planNodes } from '../memory-tree.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const ready = ['pcs', 'cibadmin'].every(requireTool) && requireRoot('pcs must find the agents');
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-drift-'));
const cib = join(folder, 'cib.xml');
afterAll(() => rmSync(folder, { recursive: true }));

const render = (priority: number) =>
  `vrrp_script web {\nscript /opt/check\nweight -60\n}\n${renderVrrpInstance({
    priority,
    addresses: ['192.0.2.5/24'],
    lines: [
      'virtual_routes {',
      '10.9.0.0/16 via 192.0.2.254',
      '}',
      'track_script {',
      'web',
      '}',
      'notify /opt/tell',
    ],
  })}`;
const { plan } = planNodes({ lb1: render(150), lb2: render(100) });

/** Runs shell commands in which pcs and cibadmin work on the CIB file. */
function runOnCib(commands: string): string {
  const script = join(folder, 'script');
  writeFileSync(script, commands);
  const env = { ...process.env, CIB_file: cib };
  const { status, stdout, stderr } = spawnSync('bash', [script], { encoding: 'utf8', env });
  expect(status, stderr).toBe(0);
  return stdout;
}

const runPcs = (commands: string) => runOnCib(`set -e; pcs() { command pcs -f ${cib} "$@"; }\n${commands}`);
const loadPlan = (loaded: Plan) => writeFileSync(cib, emitTarget(loaded, 'cib.xml').value ?? '');

function listComplaints(checked = plan): string[] {
  const text = renderMigrationScripts(checked, ['check.sh'])[0]?.text ?? '';
  const output = runOnCib(text.replace(/\nmain "\$@"\n$/, '\nread_plan\ncheck_changes_by_hand\n'));
  expect(output).toMatch(/^(?:ok|NOT OK) /m);
  return output.split('\n').filter((line) => line !== '' && !line.startsWith('ok '));
}

describe.skipIf(!ready)('check.sh', () => {
  it('accepts other intervals and timeouts', () => {
    loadPlan(plan);
    runPcs(`pcs resource update vip-192.0.2.5 op monitor interval=5s timeout=30s
      pcs resource update route-10.9.0.0-16 op monitor interval=3s timeout=30s`);
    expect(listComplaints()).toEqual([]);
  });

  it.each([
    ['pcs resource delete route-10.9.0.0-16', /route-10.9.0.0-16 of the plan is missing from VI_1/],
    ['pcs resource delete check-web', /resource check-web of the plan is missing/],
    ['pcs constraint delete VI_1-incomplete', /constraint VI_1-incomplete of the plan is missing/],
    [
      'pcs resource update vip-192.0.2.5 op start timeout=30s',
      /start of vip-192.0.2.5 has lost on-fail=ignore/,
    ],
    ['pcs resource update vip-192.0.2.5 ip=192.0.2.9', /has the address 192.0.2.9/],
    ['pcs constraint location VI_1 prefers lb1=1200', /VI_1-check-web no longer moves it/],
    ['pcs constraint location VI_1 prefers lb1=50 lb2=10', /lb2 can fall below zero/],
    ['pcs resource meta VI_1 resource-stickiness=1', /cannot start no longer moves it/],
    [
      'pcs constraint location VI_1 prefers lb1=1140',
      /parameter priority of notify-VI_1 .*priority=140 @lb2 100/,
    ],
    [
      "pcs constraint location VI_1 rule score=-INFINITY drained eq 1 and '#uname' eq lb2",
      /parameter rules of notify-VI_1 .*@lb2 drained eq 1 -INFINITY/,
    ],
  ])('notices `%s`, and its first command repairs that', (edit, complaint) => {
    loadPlan(plan);
    runPcs(edit);
    const [first = ''] = listComplaints();
    expect(first).toMatch(complaint);
    runPcs(first.replace(/^.*?\b[Rr]un: /, ''));
    expect(listComplaints()).toEqual([]);
  });

  it.runIf(process.env['KP2PCM_ALL'])('has no complaint about any fixture as it was migrated', async () => {
    const { fixturePlans } = await import('../docs/fixture-plans.ts');
    for (const [name, fixturePlan] of fixturePlans) {
      loadPlan(fixturePlan);
      expect.soft(listComplaints(fixturePlan), name).toEqual([]);
    }
  });
});
