import { afterAll, describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { runsEverything } from '../../all-inputs.ts';
import { translateSingleFile } from '../../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { copyForTest, describeHealthyState, PlainWorld } from './plain-world.ts';

const pair = PlainWorld.create(renderVrrpPair());
const migrated = pair.copy();
const migration = migrated.run('migrate.sh');
const state = pair.stateDirectory;
const worlds = [pair, migrated];
afterAll(() => {
  for (const world of worlds) world.remove();
});

const onBothNodes = (...commands: readonly string[]) =>
  ['lb1', 'lb2'].flatMap((node) => commands.map((command) => `${node}: ${command}`));

describe('the plain migrate.sh', () => {
  it('hands the VIP to Pacemaker without downtime or a split brain', () => {
    expect(migration.status, migration.output).toBe(0);
    expect(migrated.describeState()).toEqual(describeHealthyState('pacemaker'));
  });

  it.runIf(runsEverything)('names an untested system, and continues', () => {
    const world = copyForTest(pair);
    world.writeFile('nodes/lb2/etc/os-release', 'ID=ubuntu\nVERSION_ID=24.04\n');
    const { status, output } = world.run('migrate.sh');
    expect([status, output.match(/.* is tested only/g)]).toEqual([
      0,
      ['lb2: Warning: this node has ubuntu 24.04, but kp2pcm is tested only'],
    ]);
  });

  it('freezes Keepalived on all nodes, and then kills it, before Pacemaker manages the VIP', () => {
    const changes = migrated.listChanges();
    expect(changes.slice(changes.indexOf('lb1: pcs cluster cib-push new.xml --config') + 1)).toEqual([
      ...onBothNodes(`touch ${state}/cutover-begun`, 'systemctl disable keepalived'),
      ...onBothNodes('systemctl kill --signal=SIGSTOP keepalived.service'),
      ...onBothNodes('systemctl kill --signal=SIGKILL keepalived.service'),
      'lb1: pcs resource manage VI_1',
      ...onBothNodes('systemctl reset-failed keepalived.service'),
      ...onBothNodes('systemctl mask keepalived'),
      ...onBothNodes(`pcs cluster cib ${state}/new.xml`, `touch ${state}/pushed`),
      ...onBothNodes('nft delete table ip keepalived', 'nft delete table ip6 keepalived'),
    ]);
  });

  it('copies the backup and rollback.sh to every node before it changes the cluster', () => {
    expect(migrated.listChanges().slice(0, 8)).toEqual([
      ...onBothNodes(`mkdir -p -m 700 ${state}`),
      ...['./backup', 'scripts/rollback.sh scripts/check.sh'].flatMap((files) =>
        ['lb1', 'lb2'].map((node) => `lb1: scp ${files} ${node}:${state}/`),
      ),
      ...onBothNodes(`touch ${state}/made-cluster`),
    ]);
    expect(migrated.readFile(`nodes/lb2${state}/backup/lb1/keepalived.tar`)).toContain('priority 150');
  });

  it('kills no Keepalived if the VIP has moved since the first step', () => {
    const world = copyForTest(pair);
    world.injectFault('lb2: systemctl disable keepalived', { code: 'in_turn swap_nodes' });
    expect(world.run('migrate.sh')).toEqual({
      status: 1,
      output: expect.stringContaining(
        'Keepalived has moved a VIP since step 1.\nThe VIP 192.0.2.1 is on lb2.',
      ),
    });
    expect(world.listChanges().join()).not.toContain('systemctl kill');
  });

  it('resumes Keepalived on all nodes if the VIP moves just before the kill', () => {
    const world = copyForTest(pair);
    world.injectFault('lb1: systemctl kill --signal=SIGSTOP keepalived.service', {
      code: 'in_turn swap_nodes; in_turn take_away lb1 192.0.2.1 eth0',
    });
    expect(world.run('migrate.sh').status).toBe(1);
    expect(world.listChanges().join()).not.toContain('SIGKILL');
    expect(world.describeState()).toMatchObject({ frozen: [], vips: ['lb2 192.0.2.1 eth0 24'] });
  });

  it('tries the kill again if a node has answered too late', () => {
    const world = copyForTest(pair);
    world.injectFault('lb1: timeout 2 head -n 2');
    expect(world.runToEnd('migrate.sh').describeState()).toEqual(describeHealthyState('pacemaker'));
    expect(world.listChanges()).toContain('lb2: systemctl kill --signal=SIGCONT keepalived.service');
  });

  it('deletes the state files that the agents of an earlier cluster have left', () => {
    const world = copyForTest(pair);
    const file = 'nodes/lb2/run/resource-agents/notify-release-VI_1.state';
    world.writeFile(file, 'started\n');
    expect(world.runToEnd('migrate.sh').readFile(file)).toBeUndefined();
  });

  it('causes no split brain if the standby reboots in the middle of the cutover', () => {
    const world = copyForTest(pair);
    world.injectFault('lb1: pcs resource manage VI_1', { code: 'in_turn restart_node lb2' });
    expect(world.runToEnd('migrate.sh').describeState()).toEqual(describeHealthyState('pacemaker'));
  });
});

describe('the plain rollback.sh', () => {
  it('keeps the VIP on lo while Keepalived starts, and destroys the cluster in maintenance mode', () => {
    const world = copyForTest(migrated).runToEnd('rollback.sh');
    expect(world.describeState()).toEqual(describeHealthyState('keepalived'));
    expect(world.listChanges()).toEqual([
      ...onBothNodes(`touch ${state}/rollback-begun`),
      ...onBothNodes('pcs property set maintenance-mode=true'),
      ...onBothNodes('systemctl reset-failed keepalived.service'),
      ...onBothNodes('systemctl unmask keepalived'),
      'lb1: ip addr add 192.0.2.1/32 dev lo',
      'lb1: ip -4 route replace 192.0.2.0/24 dev eth0 metric 4242',
      'lb1: ip addr del 192.0.2.1/24 dev eth0',
      'lb1: systemctl start keepalived.service',
      'lb1: ip addr del 192.0.2.1/32 dev lo',
      'lb1: ip -4 route del 192.0.2.0/24 dev eth0 metric 4242',
      'lb1: rm -f /run/kp2pcm.undo',
      ...onBothNodes('systemctl enable --now keepalived'),
      ...onBothNodes('pcs cluster destroy'),
      ...onBothNodes('systemctl stop kp2pcm-own-address'),
      ...onBothNodes(
        'rm -f /etc/systemd/system/kp2pcm-own-address.service /etc/systemd/system/corosync.service.d/kp2pcm.conf',
      ),
      ...onBothNodes(
        'rm -f /etc/systemd/system/pcsd.service.d/kp2pcm.conf /etc/systemd/system/pcsd-ruby.service.d/kp2pcm.conf',
      ),
      ...onBothNodes(
        'rm -f /usr/local/sbin/kp2pcm-own-address /etc/kp2pcm-own-address.conf /etc/sysctl.d/60-kp2pcm.conf',
      ),
      ...onBothNodes('systemctl daemon-reload', 'rm -rf /run/resource-agents/* /run/ping-kp_*'),
      ...onBothNodes('rm -f pushed new.xml cutover-begun rollback-begun made-cluster'),
    ]);
  });

  it('changes nothing in a second run, and leaves the nodes ready for another migration', () => {
    const world = copyForTest(migrated).runToEnd('rollback.sh');
    expect(world.listLeftoverFiles()).toEqual([]);
    expect(world.runToEnd('rollback.sh').listChanges()).toEqual([]);
    expect(world.runToEnd('migrate.sh').describeState()).toEqual(describeHealthyState('pacemaker'));
  });

  it('works from its copy on the other node, and starts Keepalived first where the VIP has moved', () => {
    const world = copyForTest(migrated);
    world.writeFile('pins', "rsc='VI_1' node='lb2'");
    world.injectFault('lb2: flock 9', { code: 'in_turn react' });
    world.runToEnd(`../nodes/lb2${state}/rollback.sh`, { node: 'lb2' });
    expect(world.readFile('loads')).toMatch(/^lb2 starts .*\nlb1 starts .*\n$/);
    expect(world.describeState()).toEqual(describeHealthyState('keepalived'));
  });

  it('keeps the VIP on lo and keeps the cluster if Keepalived does not take the VIP', () => {
    const world = copyForTest(migrated);
    world.writeFile(
      'fault',
      'if [[ $name == systemctl && $1 == @(start|enable) ]]; then in_turn take_away lb1 192.0.2.1 eth0; fi\n',
    );
    expect(world.run('rollback.sh')).toEqual({
      status: 1,
      output: expect.stringContaining('no Keepalived has taken 192.0.2.1.'),
    });
    expect(world.describeState()).toMatchObject({ vips: ['lb1 192.0.2.1 lo 32'], incidents: [] });
    expect(world.listChanges().join()).not.toContain('destroy');
    expect(world.run('check.sh').output).toMatch(/^NOT OK: the rollback is half done\.\n.*rollback\.sh\n$/);
    world.removeInjectedFault();
    expect(world.run('rollback.sh').output).toContain('This run continues a rollback');
  });

  it('stops and changes nothing if the answer is not yes', () => {
    const world = copyForTest(migrated);
    expect(world.run('rollback.sh', { typed: 'no' }).status).toBe(1);
    expect(world.listChanges()).toEqual([]);
  });

  it.each([
    ['a node is down', 'unreachable', 'lb2\n', 'lb2 is down'],
    [
      'the full migrate.sh has taken over',
      `nodes/lb1${state}/backup/SHA256SUMS`,
      `${'0'.repeat(64)}  taken-over\n`,
      'The full migrate.sh has taken over',
    ],
  ])('stops and changes nothing if %s', (_, file, text, message) => {
    const world = copyForTest(migrated);
    world.writeFile(file, text);
    expect(world.run('rollback.sh')).toEqual({
      status: 1,
      output: expect.stringContaining(message),
    });
    expect(world.listChanges()).toEqual([]);
  });
});

describe('the plain check.sh', () => {
  it('accepts a migrated pair, and changes nothing', () => {
    expect(copyForTest(migrated).runToEnd('check.sh').listChanges()).toEqual([]);
  });

  it('begins with a standby and its remedy', () => {
    const world = copyForTest(migrated);
    world.writeFile('cluster-status', '  * Node lb2: standby\n');
    expect(world.run('check.sh').output).toMatch(
      /^NOT OK: lb2 is on standby, .*\n.*pcs node unstandby lb2\n/,
    );
  });

  it('begins with a stopped Pacemaker and its remedy', () => {
    const world = copyForTest(migrated);
    world.writeFile('on/lb1-pacemaker', '');
    expect(world.run('check.sh')).toEqual({
      status: 1,
      output: expect.stringMatching(
        /^NOT OK: Pacemaker does not run on this machine.\n.*pcs cluster start\n/,
      ),
    });
  });

  it('needs no ssh, not even to its own node', () => {
    const world = copyForTest(migrated);
    world.writeFile('unreachable', 'lb1\nlb2\n');
    expect(world.run('check.sh').status).toBe(0);
    world.injectFault('lb2: crm_resource --locate --resource vip-192.0.2.1', {
      code: "echo 'resource vip-192.0.2.1 is running on: lb1'",
    });
    expect(world.run('check.sh', { node: 'lb2' })).toEqual({
      status: 0,
      output: expect.stringContaining('lb1 has 192.0.2.1, as Pacemaker reports'),
    });
  });

  it.each([
    [
      'a split brain',
      'addresses',
      'lb1 192.0.2.1 eth0 24\nlb2 192.0.2.1 eth0 24\n',
      'was not found exactly once',
    ],
    ['a running Keepalived', 'on/lb2-keepalived', 'yes\n', 'Keepalived runs on lb2'],
    ['a Pacemaker that is not enabled', 'boot/lb2-pacemaker', '', 'Pacemaker does not start on lb2 at boot'],
  ])('reports %s as the only problem', (_, file, text, message) => {
    const world = copyForTest(migrated);
    world.writeFile(file, text);
    const { status, output } = world.run('check.sh');
    expect([status, output.match(/^NOT OK.*/gm)]).toEqual([1, [expect.stringContaining(message)]]);
  });
});

it('the plain check.sh advises to stop Keepalived beside Pacemaker, but not after a rollback', () => {
  const world = copyForTest(migrated);
  world.writeFile('on/lb2-keepalived', 'yes\n');
  world.writeFile('cluster-status', '    * vip-192.0.2.1\t(ocf:heartbeat:IPaddr2):\t Started lb1\n');
  expect(world.run('check.sh').output).toContain('disable --now keepalived; systemctl restart pacemaker');
  const { output } = copyForTest(migrated).runToEnd('rollback.sh').run('check.sh');
  expect(output).toContain('Keepalived runs on lb2.');
  expect(output).not.toContain('disable --now');
});

it('the plain backup.sh refuses to overwrite the backup after the cutover', () => {
  const world = copyForTest(migrated);
  expect(world.run('backup.sh')).toEqual({ status: 1, output: expect.stringContaining('already migrated') });
  expect(world.listChanges()).toEqual([]);
});

it('the plain scripts leave each VIP of an active/active pair on its node, in a migration and a rollback', () => {
  const render = (first: number, second: number) =>
    renderVrrpInstance({ priority: first }) + renderVrrpInstance({ id: 2, priority: second });
  const world = PlainWorld.create({ lb1: render(150, 100), lb2: render(100, 150) });
  worlds.push(world);
  const vips = ['lb1 192.0.2.1 eth0 24', 'lb2 192.0.2.2 eth0 24'];
  expect(world.runToEnd('migrate.sh').describeState()).toEqual(describeHealthyState('pacemaker', { vips }));
  world.injectFault('lb2: systemctl start keepalived.service', {
    code: 'cp "$node_root/etc/keepalived/keepalived.conf" "$STUB_WORLD/at-start"',
  });
  expect(world.runToEnd('rollback.sh').describeState()).toEqual(describeHealthyState('keepalived', { vips }));
  expect(world.readFile('at-start')?.match(/VI_\d|advert_int 40/g)).toEqual([
    'VI_1',
    'advert_int 40',
    'VI_2',
  ]);
  expect(world.listLeftoverFiles()).toEqual([]);
});

it('a plain migrate.sh that was made from one file takes the node names, and writes a working rollback.sh', () => {
  const node1 = renderVrrpInstance({ priority: 150, lines: 'state MASTER' });
  const plan = translateSingleFile(node1, { plain: true }).plan as Plan;
  const world = new PlainWorld(plan, { node1, node2: renderVrrpInstance({ priority: 100 }) }, ['migrate.sh']);
  worlds.push(world);
  const expected = { nodes: ['node1', 'node2'], vips: ['node1 192.0.2.1 eth0 24'] };
  world.runToEnd('migrate.sh', { words: expected.nodes });
  expect(world.describeState()).toEqual(describeHealthyState('pacemaker', expected));
  expect(world.runToEnd('rollback.sh').describeState()).toEqual(describeHealthyState('keepalived', expected));
  // The second run finds the rollback.sh of the first one, which had replaced that of the full scripts.
  world.runToEnd('migrate.sh', { words: expected.nodes });
  expect(world.readFile('scripts/rollback.sh.~2~')).toBe(world.readFile('scripts/rollback.sh'));
});
