import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { copyForTest, describeHealthyState, PlainWorld } from './plain-world.ts';

const pair = PlainWorld.create(renderVrrpPair());
const withDevice = PlainWorld.create(renderVrrpPair(), { quorumDevice: 'witness' });
afterAll(() => {
  for (const world of [pair, withDevice]) world.remove();
});

const agents = 'nodes/lb2/usr/lib/ocf/resource.d/heartbeat';
const vipOnLb1 = 'lb1 192.0.2.1 eth0 24\n';

function expectRefusalWithoutChanges(world: PlainWorld, message: string, node = 'lb1'): void {
  const filesBefore = world.listLeftoverFiles();
  const { status, output } = world.run('migrate.sh', { node });
  expect(output).toContain(message);
  expect(output).toMatch(/\nNothing has been changed\. .*\n$/);
  expect([status, world.listChanges(), world.listLeftoverFiles()]).toEqual([1, [], filesBefore]);
}

function expectStopBeforeCutover(world: PlainWorld, message: string): void {
  const { status, output } = world.run('migrate.sh');
  expect(output).toContain(message);
  expect(output).toMatch(/\nKeepalived is still in charge\. .*rollback\.sh.*\n$/);
  expect([status, world.listChanges().filter((call) => call.includes('keepalived'))]).toEqual([1, []]);
}

it('the plain migrate.sh refuses to start beside a rollback.sh that is cut off', () => {
  const world = copyForTest(pair);
  world.writeFile('scripts/rollback.sh', world.readFile('scripts/rollback.sh')?.split('echo "4.')[0] ?? '');
  expectRefusalWithoutChanges(world, 'rollback.sh is incomplete');
});

describe('the plain migrate.sh stops in step 1 and changes nothing', () => {
  it.each([
    [
      'ssh cannot reach a node',
      'unreachable',
      'lb2\n',
      'reach lb2. Run it from your workstation: kp2pcm run',
    ],
    ['a node name resolves to 127.0.1.1', 'hosts', '127.0.1.1 lb2\n', 'resolves to a loopback address'],
    [
      'a node is in a cluster',
      'nodes/lb2/etc/corosync/corosync.conf',
      'ring0_addr: db1\n',
      'lb2 is in a cluster',
    ],
    [
      'a node has stored resources',
      'nodes/lb2/var/lib/pacemaker/cib/cib.xml',
      '<primitive id="db"/>\n',
      'lb2 is in a cluster',
    ],
    ['Keepalived is stopped on a node', 'on/lb2-keepalived', '', 'Keepalived must run on lb2'],
    ['a second Keepalived runs', 'units-of-keepalived-lb2', 'docker.service\n', 'only as keepalived.service'],
    ['the VIP is on two nodes', 'addresses', `${vipOnLb1}lb2 192.0.2.1 eth0 24\n`, 'has a split brain'],
    [
      'the VIP is on two interfaces',
      'addresses',
      `${vipOnLb1}lb1 192.0.2.1 lo 32\n`,
      'must be up exactly once',
    ],
    ['the VIP is down', 'addresses', '', 'must be up exactly once'],
    ['the monitor of IPaddr2 fails', `${agents}/IPaddr2`, '#!/bin/sh\nexit 1\n', 'IPaddr2 cannot monitor'],
    [
      'keepalived.conf has changed since the translation',
      'nodes/lb2/etc/keepalived/keepalived.conf',
      renderVrrpInstance({ priority: 200 }),
      'keepalived.conf differs from the plan',
    ],
    ['rollback.sh belongs to another plan', 'scripts/rollback.sh', 'state=/other #\n', 'has another plan'],
  ])('if %s', (_, file, text, message) => {
    const world = copyForTest(pair);
    world.writeFile(file, text);
    expectRefusalWithoutChanges(world, message);
  });

  it('if a node lacks a resource agent', () => {
    const world = copyForTest(pair);
    rmSync(join(world.folder, agents, 'ethmonitor'));
    expectRefusalWithoutChanges(world, 'lb2 lacks the programs above');
  });

  it('if it runs on a machine that is not one of the nodes', () => {
    expectRefusalWithoutChanges(copyForTest(pair), 'this machine is not one of lb1 lb2', 'witness');
  });

  it.each([
    [
      'the quorum device is one of the nodes',
      'local-addresses',
      'lb2 192.0.2.99\n',
      'lb2: the quorum device witness has the address 192.0.2.99, which is on this node',
    ],
    [
      'pcsd on the quorum device does not answer',
      'closed-ports',
      'lb2 2224\n',
      'lb2: pcsd on the quorum device witness does not answer on TCP port 2224',
    ],
    [
      'qnetd on the quorum device does not answer',
      'closed-ports',
      'lb1 5403\n',
      'lb1: corosync-qnetd on the quorum device witness does not answer on TCP port 5403',
    ],
  ])('if %s', (_, file, text, message) => {
    const world = copyForTest(withDevice);
    world.writeFile(file, text);
    expectRefusalWithoutChanges(world, message);
  });
});

describe('the plain migrate.sh stops before the cutover and leaves Keepalived alone', () => {
  it.each([
    ['a node is offline', 'cluster-status', '  * OFFLINE: [ lb2 ]\n', 'the cluster is not healthy'],
    [
      'Pacemaker would move the VIP',
      'simulation',
      '  * Move  vip-192.0.2.1  ( lb1 -> lb2 )\n',
      'would do what',
    ],
    ['the simulation fails', 'no-simulation', '', 'failed or was interrupted'],
  ])('if %s', (_, file, text, message) => {
    const world = copyForTest(pair);
    world.writeFile(file, text);
    expectStopBeforeCutover(world, message);
  });
});

it('the plain migrate.sh changes nothing and advises no rollback if the answer is not yes', () => {
  const world = copyForTest(withDevice);
  const { status, output } = world.run('migrate.sh', { typed: 'y' });
  expect(output).toMatch(/not yes\. Nothing has been changed\.\n$/);
  expect([status, world.listChanges(), world.listLeftoverFiles()]).toEqual([1, [], []]);
});

describe('with a quorum device, the plain migrate.sh', () => {
  it('adds the device before it sets the quorum policy, and check.sh notices a lost vote', () => {
    const world = copyForTest(withDevice).runToEnd('migrate.sh');
    expect(world.describeState()).toEqual(describeHealthyState('pacemaker'));
    expect(world.listCallsOfLastRun().join('\n')).toMatch(
      /cluster setup .*host auth witness .*quorum device add .*corosync-quorumtool .*no-quorum-policy=stop/s,
    );
    expect(world.readFile(`nodes/lb2${world.stateDirectory}/quorum-device`)).toBe('witness\n');
    world
      .runToEnd('check.sh')
      .writeFile('corosync-quorumtool', '  1  1  A,V,NMW lb1\n  2  1  A,NV,NMW lb2\n');
    expect(world.run('check.sh')).toEqual({
      status: 1,
      output: expect.stringContaining('witness does not vote for every node'),
    });
  });

  it('does not set the quorum policy if the device votes for only one node', () => {
    const world = copyForTest(withDevice);
    world.writeFile('votes', '  1  1  A,V,NMW lb1\n  2  1  A,NV,NMW lb2\n');
    expectStopBeforeCutover(world, 'witness does not vote');
    expect(world.listCallsOfLastRun().join()).not.toContain('no-quorum-policy');
  });

  it('does not set the quorum policy if corosync-qnetd is older than 3.0.1', () => {
    const world = copyForTest(withDevice);
    world.writeFile('qdevice-status', 'KAP Tie-breaker:\tUnsupported by QNetd\n');
    expectStopBeforeCutover(world, 'must be 3.0.1 or later');
    expect(world.listCallsOfLastRun().join()).not.toContain('no-quorum-policy');
  });

  it('changes nothing if the device serves another cluster of the same name', () => {
    const world = copyForTest(withDevice);
    world.writeFile('qnetd-clients', 'Cluster "lb1-lb2":\n    Node ID 1:\n');
    expectRefusalWithoutChanges(world, 'serves another cluster with the same name');
  });

  it('warns and continues if the device allows no ssh', () => {
    const world = copyForTest(withDevice);
    world.writeFile('unreachable', 'witness\n');
    expect(world.run('migrate.sh')).toEqual({
      status: 0,
      output: expect.stringContaining('Warning: witness allows no ssh'),
    });
  });
});
