import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ReactingWorld } from '../../emit/worlds/reacting-world.ts';
import { translateFixtureToPlan } from './all-plays.ts';

/** Each test damages a migrated cluster in a different way, and checks how rollback.sh handles the damage. */
describe('rollback.sh in a damaged cluster', () => {
  const world = new ReactingWorld(translateFixtureToPlan('start/haproxy-pair'));
  const [address = ''] = world.vips;
  const worlds = [world];
  const copyMigratedCluster = () => {
    const copy = world.copy();
    worlds.push(copy);
    return copy;
  };
  beforeAll(() => {
    const { status, output } = world.runScript('migrate.sh', ['--yes']);
    expect(status, output).toBe(0);
  });
  afterAll(() => {
    for (const each of worlds) each.remove();
  });

  it('kills a Keepalived that was started while Pacemaker was running', () => {
    const cluster = copyMigratedCluster();
    // Simulate a Keepalived that runs on lb1 but is in the FAULT state.
    cluster.writeFile('on/lb1-keepalived', 'yes\n');
    const { status, output } = cluster.runScript('rollback.sh', ['--yes']);
    expect(status, output).toBe(0);
    expect(cluster.listNodesWithVip(address)).toEqual(['lb1']);
    expect(cluster.listCalls().map(({ node, words }) => `${node} ${words.join(' ')}`)).toContain(
      'lb1 kill --signal=SIGKILL keepalived.service',
    );
  });

  it('stops Pacemaker in both partitions of a split brain, so that only one node keeps the VIP', () => {
    const cluster = copyMigratedCluster();
    cluster.writeFile('split', '');
    cluster.writeFile('stored/cib.xml', cluster.readFile('primitives') ?? '');
    const [vipLine = ''] = (cluster.readFile('addresses') ?? '')
      .split('\n')
      .filter((line) => line.includes(address));
    cluster.writeFile('addresses', `${cluster.readFile('addresses')}${vipLine.replace('lb1', 'lb2')}\n`);
    const { status, output } = cluster.runScript('rollback.sh', ['--yes']);
    expect(output).toMatch(/have lost contact \(split brain\)/);
    expect(status, output).toBe(0);
    expect(cluster.listNodesWithVip(address)).toEqual(['lb1']);
    expect(cluster.listSystemdUnits('on')).toEqual(['lb1-keepalived', 'lb2-keepalived']);
  });

  it('succeeds although the disk with the state files is full', () => {
    const cluster = copyMigratedCluster();
    cluster.moveStateFilesToSmallDisk();
    cluster.fillStateFileDisk();
    const { status, output } = cluster.runScript('rollback.sh', ['--yes']);
    expect(output).toMatch(/cannot be written\. Is the disk full\?/);
    expect(status, output).toBe(0);
    expect(cluster.listNodesWithVip(address)).toEqual(['lb1']);
  });

  it('moves the VIPs to the other node and exits with 1 if Keepalived cannot start on the active node', () => {
    const cluster = copyMigratedCluster();
    cluster.writeFile(
      'fault-before',
      `if [[ "$STUB_NODE $*" == 'lb1 start keepalived.service' ]]; then exit 1; fi\n`,
    );
    const { status, output } = cluster.runScript('rollback.sh', ['--yes']);
    expect(output).toMatch(/Keepalived does not run on lb1/);
    expect(output).not.toMatch(/Keepalived holds the VIPs/);
    expect(status).toBe(1);
    expect(cluster.listNodesWithVip(address)).toEqual(['lb2']);
    expect(cluster.listSystemdUnits('boot')).toEqual(['lb1-keepalived', 'lb2-keepalived']);
  });
});
