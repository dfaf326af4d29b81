import { afterEach, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { samplePlans } from '../sample-plans.ts';
import { buildHealthyCrmMonXml } from '../worlds/healthy-status.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

const pair = samplePlans['pair'] as Plan;

/** The sample plan for two nodes, changed so that the VIPs may not run on a node where chk_haproxy fails. */
const planWithMandatoryCheck: Plan = {
  ...pair,
  constraints: pair.constraints.map((constraint) =>
    constraint.kind === 'rule' && constraint.attribute === 'kp_chk_haproxy'
      ? { ...constraint, score: '-INFINITY' }
      : constraint,
  ),
};

/**
 * Runs check.sh on a healthy cluster whose crm_mon status has been edited by `change`. Returns the exit status and the
 * output lines about chk_haproxy.
 */
function runCheckWithEditedStatus(
  change: (status: string) => string,
  plan = pair,
): { readonly lines: string[]; readonly status: number | null } {
  const world = new StubWorld(plan);
  worlds.push(world);
  world.setKeepalivedUnitState('inactive', 'disabled');
  world.writeFile('status', change(buildHealthyCrmMonXml(plan, 'lb1')));
  world.writeFile('nothing-found', '');
  world.writeFile('stonith-enabled', 'false\n');
  const { output, status } = world.runScript('check.sh', []);
  return { lines: output.match(/^\S.*chk_haproxy.*/gm) ?? [], status };
}

const attribute = /<attribute name="kp_chk_haproxy" value="0"\/>/;

it('check.sh names each check on each node, and reports a weighted check that fails on a single node', () => {
  const { lines, status } = runCheckWithEditedStatus((text) =>
    text.replace(attribute, (found) => found.replace('0', '1')),
  );
  expect(lines).toEqual([
    expect.stringMatching(/^NOT OK {2}chk_haproxy is failing on lb1/),
    'ok      chk_haproxy is healthy on lb2',
  ]);
  expect(status).toBe(1);
});

it('check.sh fails if a check is failing on one node and has no result on the other', () => {
  const { lines, status } = runCheckWithEditedStatus((text) =>
    text.replace(attribute, (found) => found.replace('0', '1')).replace(attribute, ''),
  );
  expect(lines).toEqual([
    expect.stringMatching(/^NOT OK {2}chk_haproxy is failing on lb1/),
    expect.stringMatching(/^NOT OK {2}chk_haproxy has no result on lb2/),
    expect.stringMatching(/^NOT OK {2}chk_haproxy is not healthy on any node/),
  ]);
  expect(status).toBe(1);
});

it('check.sh fails if a mandatory check leaves no node to fail over to, or cannot run', () => {
  const bad = runCheckWithEditedStatus(
    (text) => text.replace(attribute, (found) => found.replace('0', '1')),
    planWithMandatoryCheck,
  );
  expect(bad.lines[1]).toMatch(/^NOT OK {2}chk_haproxy is healthy only on lb2/);
  expect(bad.status).toBe(1);
  const absent = runCheckWithEditedStatus(
    (text) => text.replace(attribute, (found) => found.replace('0', 'absent')),
    planWithMandatoryCheck,
  );
  expect(absent.lines[0]).toMatch(/^NOT OK {2}chk_haproxy cannot run on lb1/);
  expect(absent.status).toBe(1);
});
