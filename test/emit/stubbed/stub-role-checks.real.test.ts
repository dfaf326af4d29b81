import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { planDatabasePair, roleDeclarations } from '../../companion/database-pair.ts';
import { requireRoot } from '../../require-tool.ts';
import { buildHealthyCrmMonXml } from '../worlds/healthy-status.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

/** The values of the two checks on db1 and db2. For example, '01' means that a check fails only on db2. */
interface Results {
  readonly primary: string;
  readonly replica: string;
}
const usualResults: Results = { primary: '01', replica: '10' };

/** Returns migrated nodes. Pacemaker moves WRITE only if it simulates a CIB without the results of is_primary. */
function simulateCluster(plan: Plan, results = usualResults): StubWorld {
  const world = new StubWorld(plan);
  worlds.push(world);
  let status = buildHealthyCrmMonXml(plan, 'db1');
  for (const [role, digits] of Object.entries(results)) {
    const values = [...digits];
    status = status.replace(
      new RegExp(`(?<=kp_check_is_${role}" value=")0`, 'g'),
      () => values.shift() ?? '',
    );
  }
  world.setKeepalivedUnitState('inactive', 'disabled');
  world.writeFile('status', status);
  world.writeFile('nothing-found', '');
  world.writeFile('stonith-enabled', 'false\n');
  world.writeFile(
    'failover',
    ['vip-192.0.2.22', 'READ-service'].map((id) => ` * Move ${id} ( db1 -> db2 )\n`).join(''),
  );
  world.writeFile(
    'hook',
    `if [[ "$name $*" == 'cibadmin --query' ]]; then printf '%s\\n' '<cib>' '<nvpair name="kp_check_is_primary"/>'; fi
    if [[ $* == *--xml-pipe* && $(cat) == '<cib>' ]]; then printf ' * Move %s ( db1 -> db2 )\\n' vip-192.0.2.21 WRITE-service; fi`,
  );
  return world;
}

describe('check.sh with role checks', () => {
  const plan = planDatabasePair(roleDeclarations);

  it('accepts the failures that kp2pcm.yaml allows, and names the check that a failover waits for', () => {
    const { status, output } = simulateCluster(plan).runScript('check.sh', []);
    expect(output).toContain('check-is_primary is failing on db2, as kp2pcm.yaml allows');
    expect(output).toContain('WRITE moves to db2, but only when check-is_primary succeeds there');
    expect(status).toBe(0);
  });

  it.each([
    [
      'a primary check that succeeds on both nodes',
      { primary: '00', replica: '10' },
      'check-is_primary succeeds on db1 db2',
    ],
    [
      'a replica check that fails on both nodes',
      { primary: '01', replica: '11' },
      'check-is_replica is not healthy on any node',
    ],
  ])('warns of %s', (_, results, message) => {
    const { status, output } = simulateCluster(plan, results).runScript('check.sh', ['--brief']);
    expect(output).toContain(message);
    expect(status).toBe(1);
  });

  it('still warns if something other than a role check prevents the failover', () => {
    const world = simulateCluster(plan);
    world.writeFile('hook', '');
    expect(world.runScript('check.sh', ['--brief']).output).toMatch(/^WARNING - no failover: if db1 fails/);
  });

  it('does not put the only node that can hold a VIP on standby in a --drill', () => {
    const world = simulateCluster(plan);
    const { output } = world.runScript('check.sh', ['--drill', '--yes']);
    expect(output).toContain('db1 is not tested, because a role check keeps WRITE off all other nodes');
    expect(world.listCalls('pcs').map(({ words }) => words.join(' '))).not.toContain('node standby db1');
  });

  it('warns of a failing check, and proposes its declaration as a role check if kp2pcm.yaml lacks it', () => {
    const { status, output } = simulateCluster(planDatabasePair('')).runScript('check.sh', []);
    expect(output).toMatch(/^NOT OK +check-is_replica is failing on db1.*\n.*\n.* checks: \{ is_replica: /m);
    expect(status).toBe(1);
  });
});

describe('rollback.sh', () => {
  const prelude = 'find_this_node; cache_shell_functions_for_nodes; read_cluster_status db1';

  it.each([
    ['db1 is the primary', usualResults, 'db1\ndb2\n'],
    ['db2 is the primary', { primary: '10', replica: '01' }, 'db2\ndb1\n'],
  ])(
    'uses the results of the checks to find the nodes that Keepalived will elect: %s',
    (_, results, expected) => {
      const commands = `${prelude}; find_preferred_node WRITE; find_preferred_node READ`;
      expect(
        simulateCluster(planDatabasePair(''), results).callScriptFunctions('rollback.sh', commands).output,
      ).toBe(expected);
    },
  );
});

describe.skipIf(!requireRoot('preflight runs the checks with chroot'))('migrate.sh', () => {
  /** Returns nodes with Keepalived, on which is_replica fails. */
  function simulateFailingCheck(yaml: string): StubWorld {
    const files = simulateCluster(planDatabasePair(''));
    files.writeFile('role', '#!/bin/sh\n[ "$1" = primary ]\n');
    chmodSync(join(files.folder, 'role'), 0o755);
    const world = simulateCluster(planDatabasePair(yaml, {}, join(files.folder, 'role')), {
      primary: '00',
      replica: '11',
    });
    world.setKeepalivedUnitState('active', 'enabled');
    world.writeFile('hook', '');
    return world;
  }

  it('warns in preflight of a check that fails on a standby node, and proposes to declare it as a role check', () => {
    const { status, output } = simulateFailingCheck('').runScript('migrate.sh', ['--step', 'preflight']);
    expect(output).toMatch(
      /Warning: db2: check-is_replica fails, .* checks: \{ is_replica: \{ succeeds-on: one-node/,
    );
    expect(status).toBe(0);
  });

  it('compares the results of role checks in preflight with what kp2pcm.yaml declares', () => {
    const { output } = simulateFailingCheck(roleDeclarations).runScript('migrate.sh', [
      '--step',
      'preflight',
    ]);
    expect(output).toContain('\ndb2: check-is_replica fails, as kp2pcm.yaml allows.');
    expect(output).toContain('Warning: check-is_primary succeeds on db1 db2, but');
  });

  it('simulates the cutover with the current results of the checks', () => {
    const world = simulateFailingCheck(roleDeclarations);
    world.writeFile('maintenance-mode', 'true\n');
    world.writeFile('work/backup/SHA256SUMS', 'sums\n');
    world.writeFile('simulation', '  * Stop       vip-192.0.2.21     ( db1 )\n');
    world.runScript('migrate.sh', ['--step', 'prepare,cutover', '--yes']);
    const calls = world.listCalls().map(({ node, words }) => `${node} ${words.join(' ')}`);
    expect(calls).toContain('db2 -n kp_check_is_replica -U 1 -d 0');
    expect(calls.find((call) => call.includes('transient_attributes'))).toMatch(
      /not\(contains\(' kp_check_is_primary kp_check_is_replica /,
    );
  });

  it('does not fail because of a check that has already failed before the cutover', () => {
    const commands = `find_this_node; cache_shell_functions_for_nodes; read_cluster_status db1
      report_failure_before_cutover kp_check_is_primary db2; report_failure_before_cutover kp_check_is_replica db1
      report_track_check_results; check_failover; echo "$problems problems"`;
    const { output } = simulateCluster(planDatabasePair('')).callScriptFunctions('migrate.sh', commands);
    expect(output).toContain('check-is_primary is failing on db2, as it was before the cutover');
    expect(output).toMatch(/^0 problems$/m);
  });
});
