import { afterEach, describe, expect, it } from 'vitest';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { StubCorosyncCluster } from '../worlds/corosync-world.ts';
import { buildHealthyCrmMonXml } from '../worlds/healthy-status.ts';

const worlds: StubCorosyncCluster[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

/**
 * Returns simulated nodes for a failover drill. The resource group starts on gw1 and moves to gw2 when gw1 goes on
 * standby. It fails back after check.sh has called `sleep` the given number of times.
 */
function simulateDelayedFailback(sleepsBeforeFailback: number): StubCorosyncCluster {
  const plan = getFixturePlan('pairs/preempt-delay');
  const world = new StubCorosyncCluster(plan);
  world.editScript('check.sh', /(?<=^ {2}declare_preempt_delay GATEWAY )60$/m, '4');
  worlds.push(world);
  world.setKeepalivedUnitState('inactive', 'disabled');
  world.writeFile('nothing-found', '');
  for (const { name } of plan.nodes) {
    world.writeFile(`status-${name}`, buildHealthyCrmMonXml(plan, name));
    world.writeFile(`addresses-${name}`, world.formatVipsOnNode(name));
  }
  world.writeFile('status', buildHealthyCrmMonXml(plan, 'gw1'));
  world.writeFile(
    'hook',
    `holds() { for file in status addresses; do cp "$STUB_WORLD/$file-$1" "$STUB_WORLD/$file"; done; }
     case "$name $*" in
       'pcs node standby gw1') holds gw2 ;;
       'sleep 2') echo >>"$STUB_WORLD/slept"; if (($(wc -l <"$STUB_WORLD/slept") == ${sleepsBeforeFailback})); then holds gw1; fi ;;
     esac
`,
  );
  return world;
}

describe('check.sh --drill with preempt_delay', () => {
  it('waits for the delay before it checks the failback', () => {
    const { status, output } = simulateDelayedFailback(3).runScript('check.sh', ['--drill', '--yes']);
    expect(output).toMatch(/gw1 takes GATEWAY back after up to 4 s \(preempt_delay\)/);
    expect(output).toMatch(/ok +GATEWAY went to gw2 and is on gw1, as it should be/);
    // Check that the drill does not wait for a failback to gw2, which did not hold the group at the start.
    expect(output).not.toMatch(/gw2 takes/);
    expect(status).toBe(0);
  });

  it('reports a group that has not failed back after the delay', () => {
    const { status, output } = simulateDelayedFailback(99).runScript('check.sh', ['--drill', '--yes']);
    expect(output).toMatch(/NOT OK +GATEWAY went to gw2 and is on gw2, but should be on gw1/);
    expect(status).toBe(1);
  });
});
