import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ReactingWorld } from '../../emit/reacting-world.ts';
import { planOf } from './all-plays.ts';

/** Each test damages a migrated cluster in a different way, and checks how rollback.sh handles the damage. */
describe('rollback.sh, in a cluster that is not as it was,', () => {
  const world = new ReactingWorld(planOf('start/haproxy-pair'));
  const [address = ''] = world.addresses;
  const worlds = [world];
  const migrated = () => {
    const copy = world.copy();
    worlds.push(copy);
    return copy;
  };
  beforeAll(() => {
    const { status, output } = world.run('migrate.sh', ['--yes']);
    expect(status, output).toBe(0);
  });
  afterAll(() => {
    for (const each of worlds) each.remove();
  });

  it('ends a Keepalived that somebody has started beside Pacemaker', () => {
    const now = migrated();
    // Simulate a Keepalived that runs on lb1 but is in the FAULT state.
    now.lay('on/lb1-keepalived', 'yes\n');
    const { status, output } = now.run('rollback.sh', ['--yes']);
    expect(status, output).toBe(0);
    expect(now.holders(address)).toEqual(['lb1']);
    expect(now.calls().map(({ node, words }) => `${node} ${words.join(' ')}`)).toContain(
      'lb1 kill --signal=SIGKILL keepalived.service',
    );
  });

  it('stops the other part of a cluster that has split, which would take the addresses back', () => {
    const now = migrated();
    now.lay('split', '');
    now.lay('stored/cib.xml', now.read('primitives') ?? '');
    const [held = ''] = (now.read('addresses') ?? '').split('\n').filter((line) => line.includes(address));
    now.lay('addresses', `${now.read('addresses')}${held.replace('lb1', 'lb2')}\n`);
    const { status, output } = now.run('rollback.sh', ['--yes']);
    expect(output).toMatch(/have lost contact \(split brain\)/);
    expect(status, output).toBe(0);
    expect(now.holders(address)).toEqual(['lb1']);
    expect(now.units('on')).toEqual(['lb1-keepalived', 'lb2-keepalived']);
  });

  it('is not kept by a full disk', () => {
    const now = migrated();
    now.limitNotes();
    now.fillNotes();
    const { status, output } = now.run('rollback.sh', ['--yes']);
    expect(output).toMatch(/cannot be written\. Is the disk full\?/);
    expect(status, output).toBe(0);
    expect(now.holders(address)).toEqual(['lb1']);
  });

  it('gives the addresses to another node if Keepalived cannot start where they are, and says so', () => {
    const now = migrated();
    now.lay('fault-before', `if [[ "$STUB_NODE $*" == 'lb1 start keepalived.service' ]]; then exit 1; fi\n`);
    const { status, output } = now.run('rollback.sh', ['--yes']);
    expect(output).toMatch(/Keepalived does not run on lb1/);
    expect(output).not.toMatch(/Keepalived holds the VIPs/);
    expect(status).toBe(1);
    expect(now.holders(address)).toEqual(['lb2']);
    expect(now.units('boot')).toEqual(['lb1-keepalived', 'lb2-keepalived']);
  });
});
