// rollback.sh and check.sh compare keepalived.conf on the nodes with the plan and with each other.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { renderCibXml } from '../../../src/emit/targets/cib.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { planNodes } from '../../memory-tree.ts';
import { mismatchedPairs } from '../../nodes/mismatched-pairs.ts';
import { requireTool } from '../../require-tool.ts';
import { type InstanceOptions, renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

type Files = Readonly<Record<string, string>>;
const addresses = ['192.0.2.10/24'];
const render = (options: InstanceOptions = {}) => renderVrrpInstance({ addresses, ...options });
const withPassword = (password: string) =>
  render({ lines: `authentication {\nauth_type PASS\nauth_pass ${password}\n}` });
const pairPlan = planNodes(renderVrrpPair({ addresses })).plan;

function writeFiles<World extends StubWorld>(world: World, files: Files): World {
  if (!worlds.includes(world)) worlds.push(world);
  for (const [node, text] of Object.entries(files)) world.writeFile(`etc/${node}/keepalived.conf`, text);
  return world;
}

/** Returns nodes with the addresses 192.0.2.N on eth0, and a further network on eth1. */
function simulateNodes(files: Files, plan: Plan = pairPlan): StubWorld {
  const world = writeFiles(new StubWorld(plan), files);
  const nodes = Object.keys(files);
  world.writeFile('addresses', nodes.map((node, at) => `${node} 192.0.2.${at + 1} eth0 24\n`).join(''));
  for (const node of nodes)
    world.writeFile(`networks-${node}`, '192.0.2.0/24 dev eth0\n198.51.100.0/24 dev eth1\n');
  return world;
}

/** Returns the findings without their consequences and remedies. */
function listObstacles(world: StubWorld, resources = '', isShort = true): string[] {
  world.writeFile('resources.xml', resources);
  const { status, output } = world.callScriptFunctions(
    'rollback.sh',
    `find_this_node; find_reachable_nodes
    find_rollback_obstacles "$(<"$STUB_WORLD/resources.xml")" "\${planned_ids[*]}"; echo "$rollback_obstacles"`,
  );
  expect(status, output).toBe(0);
  const lines = output.split('\n').filter((line) => line !== '' && !line.startsWith('takes '));
  return isShort ? lines.map((line) => line.replace(/(?:, so a rollback|\. ).*/, '')) : lines;
}

describe('the comparison predicts that two real Keepalived daemons', () => {
  it.each(mismatchedPairs)('%s', (_, lb1, lb2, expected) => {
    const found = listObstacles(simulateNodes({ lb1, lb2 }), '', false);
    if (expected === 'one holds') expect(found).toEqual([]);
    else expect(found.join('\n')).toMatch(/^loss keepalived\.conf .* would cause a split brain\. /);
  });
});

describe('the comparison', () => {
  it('accepts other priorities, names, layouts, line ends and spellings of an address', () => {
    const both = ['2001:db8::10/64', '2001:db8:0:1::/64'];
    const { plan } = planNodes(renderVrrpPair({ addresses: both }));
    const lb2 = `! The standby\r\n$ID=1\r\nvrrp_instance OTHER\r\n{\r\n\tpriority\t20 # low\r\nstate BACKUP\r\nnopreempt
      interface eth0\nvirtual_router_id $ID\nadvert_int 3\n@lb1 virtual_router_id 9
      virtual_ipaddress { 2001:DB8:0:1:0:0:0:0/64\n2001:0db8:0::0010/64 dev eth0 }\n}`;
    expect(listObstacles(simulateNodes({ lb1: render({ addresses: both }), lb2 }, plan))).toEqual([]);
  });

  it('names each node that lacks a VIP, although another node has it', () => {
    const excluded = 'virtual_ipaddress_excluded {\n192.0.2.11/24\n}';
    const { plan } = planNodes(renderVrrpPair({ addresses, lines: excluded }));
    const files = { lb1: render({ lines: excluded }), lb2: render({ lines: '# 192.0.2.11' }) };
    expect(listObstacles(simulateNodes(files, plan))).toEqual([
      'loss keepalived.conf on lb2 lacks 192.0.2.11',
    ]);
  });

  it('expects no VIP on a node that the plan bans', () => {
    const files = { lb1: render() + renderVrrpInstance({ id: 20 }), lb2: render() };
    expect(listObstacles(simulateNodes(files, planNodes(files).plan))).toEqual([]);
  });

  it('finds the unicast lists that lack a third node', () => {
    const withPeers = (...peers: number[]) =>
      render({ lines: ['unicast_peer {', ...peers.map((peer) => `192.0.2.${peer}`), '}'] });
    const { plan } = planNodes({ lb1: withPeers(2, 3), lb2: withPeers(1, 3), lb3: withPeers(1, 2) });
    const files = { lb1: withPeers(2), lb2: withPeers(1), lb3: withPeers(1, 2) };
    expect(listObstacles(simulateNodes(files, plan))).toEqual(
      ['lb1', 'lb2'].map(
        (node) => `loss keepalived.conf on ${node} lacks the address of lb3 in unicast_peer of VI_1`,
      ),
    );
  });

  it('finds an instance and a VIP on another network, but accepts a renamed interface', () => {
    const world = simulateNodes({ lb1: render(), lb2: render({ interface: 'eth1' }) });
    expect(listObstacles(world)).toEqual([
      'loss keepalived.conf on lb2 has 192.0.2.10 on eth1 instead of eth0',
      'loss keepalived.conf has VI_1 on eth0 of lb1, but on eth1 of lb2, which is another network',
    ]);
    world.writeFile('networks-lb2', '192.0.2.0/24 dev eth1\n');
    expect(listObstacles(world)).toEqual([]);
  });

  it('accepts a further VIP on one node only if Keepalived 2.3.3 or later does', () => {
    const world = simulateNodes({ lb1: render(), lb2: render({ addresses: [...addresses, '192.0.2.11'] }) });
    expect(listObstacles(world)).toEqual(['loss keepalived.conf has other VIPs in VI_1 on lb1 than on lb2']);
    world.writeFile(
      'hook',
      `if [[ $name == keepalived ]]; then stub_status=0; [[ $1 != --version ]] || echo 'Keepalived v2.3.3 (03/30,2025)'; fi`,
    );
    expect(listObstacles(world)).toEqual([]);
  });

  it('says that a disk could be mounted twice, if the plan or a notify script mounts one', () => {
    const lines = 'notify_master "/bin/sh -c \'mount /data\'"';
    const notified = simulateNodes({ lb1: render({ lines }), lb2: render({ lines, id: 2 }) });
    const planned = simulateNodes({ lb1: render(), lb2: render({ id: 2 }) });
    expect(listObstacles(planned, '', false).join()).not.toContain('disk');
    planned.editScript(
      'rollback.sh',
      /^plan\(\) \{$/m,
      '$&\n  pcs resource create disk ocf:heartbeat:Filesystem',
    );
    planned.writeFile('take-over', 'mount /dev/sdb1 /data\n');
    const shell = `notify_master "/bin/bash ${join(planned.folder, 'take-over')}"`;
    const scripted = simulateNodes({ lb1: render({ lines: shell }), lb2: render({ id: 2 }) });
    for (const world of [notified, planned, scripted])
      expect(listObstacles(world, '', false).join()).toContain('could mount a disk on two nodes');
  });

  it('wants the address that the cluster has, after a change with pcs', () => {
    const changed = renderCibXml(pairPlan).replace('value="192.0.2.10"', 'value="192.0.2.60"');
    const world = simulateNodes({ lb1: render(), lb2: render() });
    expect(listObstacles(world, changed)).toEqual(
      ['lb1', 'lb2'].map((node) => `loss keepalived.conf on ${node} lacks 192.0.2.60`),
    );
    const file = render({ addresses: ['192.0.2.60/24'] });
    expect(listObstacles(writeFiles(world, { lb1: file, lb2: file }), changed)).toEqual([]);
  });

  it.each(['lb1', 'lb2'])('finds a second instance for a VIP on %s', (node) => {
    const files = { lb1: render(), lb2: render(), [node]: render() + render({ id: 2 }) };
    expect(listObstacles(simulateNodes(files))).toEqual([
      expect.stringMatching(/^loss .* virtual_router_id /),
    ]);
  });

  it('accepts files that it cannot resolve only while they mean the same as in the backup', () => {
    const file = render({ priority: 100, lines: 'garp_master_delay ${_RANDOM 1 5}' });
    const world = simulateNodes({ lb1: file, lb2: file });
    world.editScript('rollback.sh', /configuration \/\)/, 'configuration "$STUB_WORLD/root-$STUB_NODE")');
    for (const node of ['lb1', 'lb2'])
      for (const root of [`root-${node}`, `work/backup/${node}`])
        world.writeFile(`${root}/etc/keepalived/keepalived.conf`, file);
    world.writeFile('work/backup/lb1/addresses', '2: eth0 inet 192.0.2.10/24\n');
    world.writeFile('root-lb2/etc/keepalived/keepalived.conf', `# Lower.\n${file.replace('100', '90')}`);
    expect(listObstacles(world)).toEqual([]);
    world.writeFile('root-lb2/etc/keepalived/more.conf', 'global_defs {\nvrrp_version 3\n}\n');
    expect(listObstacles(world)).toEqual([expect.stringMatching(/^doubt keepalived\.conf on lb1 lb2 /)]);
  });

  it.skipIf(!requireTool('pcs'))(
    'names a resource that was added to a group, until its advice is followed',
    () => {
      const world = simulateNodes({ lb1: render(), lb2: render() });
      world.writeFile('live.xml', renderCibXml(pairPlan));
      const runPcs = (command: string) => {
        execFileSync('pcs', ['-f', join(world.folder, 'live.xml'), ...command.split(' ')], { stdio: 'pipe' });
        return listObstacles(world, world.readFile('live.xml'), false);
      };
      const [finding = '', ...others] = runPcs('resource create mine ocf:pacemaker:Dummy --group VI_1');
      expect([finding, others]).toEqual([
        expect.stringMatching(/^added mine was added to the group VI_1 /),
        [],
      ]);
      expect(runPcs(finding.replace(/.*run: pcs /, ''))).toEqual([]);
      expect(world.readFile('live.xml')).toContain('id="mine"');
    },
  );
});

describe('after a migration,', () => {
  function migrate(): ReactingWorld {
    const world = writeFiles(new ReactingWorld(pairPlan), {});
    world.writeFile('password', 'secret\n');
    const { status, output } = world.runScript('migrate.sh', [
      '--yes',
      '--password-file',
      join(world.folder, 'password'),
    ]);
    expect(status, output).toBe(0);
    world.writeFile('calls', '');
    return world;
  }

  it('another auth_pass is a warning of check.sh, and stops rollback.sh unless its option is given', () => {
    const world = writeFiles(migrate(), { lb1: withPassword('Heron12'), lb2: withPassword('Heron13') });
    const text =
      'keepalived.conf has another auth_pass for VI_1 on lb1 than on lb2, so a rollback would cause a split brain.';
    const runs = [
      world.runScript('check.sh', []),
      world.runScript('check.sh', ['--brief']),
      world.runScript('rollback.sh', ['--yes']),
    ];
    expect(runs).toEqual(
      ['NOT OK  ', 'WARNING - ', '!! '].map((start) => ({
        status: 1,
        output: expect.stringContaining(start + text),
      })),
    );
    expect(runs[2]?.output).toMatch(/Nothing has been changed\. .* add --accept-losses\.\n$/);
    expect(world.listChangingCommands()).toEqual([]);
    const accepted = world.runScript('rollback.sh', ['--yes', '--accept-losses']);
    expect([accepted.status, world.listSystemdUnits('on')], accepted.output).toEqual([
      0,
      ['lb1-keepalived', 'lb2-keepalived'],
    ]);
    const written =
      [...runs, accepted].map(({ output }) => output).join() +
      ['calls', 'work/check.log', 'work/rollback.log'].map((name) => world.readFile(name));
    expect(written).not.toContain('Heron1');
    // Keepalived is in charge again, so a further run changes nothing that depends on the files.
    expect(world.runScript('rollback.sh', ['--yes']).status).toBe(0);
  });

  it('a resource that was added to a group is a warning of check.sh, and stops rollback.sh', () => {
    const world = migrate();
    world.writeFile(
      'primitives',
      `<group id="VI_1">\n${world.readFile('primitives')}<primitive id="mine">\n</group>\n`,
    );
    expect(world.runScript('check.sh', [])).toEqual({
      status: 0,
      output: expect.stringContaining('Warning: mine was added'),
    });
    expect(world.runScript('rollback.sh', ['--yes'])).toEqual({
      status: 1,
      output: expect.stringContaining('!! mine was added'),
    });
    expect(world.listChangingCommands()).toEqual([]);
  });
});
