import { uptime } from 'node:os';
import { afterEach, describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { samplePlans } from '../sample-plans.ts';
import { buildHealthyCrmMonXml } from '../worlds/healthy-status.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

const pair = samplePlans['pair'] as Plan;

/**
 * Runs `check.sh --brief` on two healthy simulated nodes. `files` replaces files from which the stubs answer, so that a
 * test can inject a fault.
 */
function runBriefCheck(files: Readonly<Record<string, string>>, plan = pair) {
  const world = new StubWorld(plan);
  worlds.push(world);
  world.setKeepalivedUnitState('inactive', 'disabled');
  world.writeFile('status', buildHealthyCrmMonXml(plan, 'lb1'));
  world.writeFile('nothing-found', '');
  for (const [name, text] of Object.entries(files)) world.writeFile(name, text);
  return world.runScript('check.sh', ['--brief']);
}

/** Returns shell code for the stubs' hook file. The code prints `text` when the command `call` runs on lb2. */
const buildHookForStandbyNode = (call: string, text: string) =>
  `if [[ "$STUB_NODE $name $*" == 'lb2 ${call}' ]]; then echo '${text}'; fi\n`;

const members = ['VI_1_ip1', 'VI_1_ip2', 'VI_1-service'];
const buildCrmSimulateOutput = (line: (id: string) => string) =>
  members.map((id) => `  * ${line(id)}\n`).join('');

describe('check.sh --brief', () => {
  it.each([
    ['moves', buildCrmSimulateOutput((id) => `Move       ${id}     ( lb1 -> lb2 )`)],
    ['starts', buildCrmSimulateOutput((id) => `Start      ${id}     (        lb2 )`)],
  ])(
    'is OK if, in a simulated failure of the active node, Pacemaker %s the group elsewhere',
    (_, failover) => {
      expect(runBriefCheck({ failover })).toMatchObject({ status: 0, output: expect.stringMatching(/^OK/) });
    },
  );

  it.each<[string, Record<string, string>, string]>([
    ['the scheduler does nothing', { failover: '' }, 'if lb1 fails, Pacemaker starts VI_1_ip1 on no other'],
    [
      'the move is blocked',
      {
        failover: buildCrmSimulateOutput(
          (id) => `Move ${id} ( lb1 -> lb2 )  due to unrunnable stop (blocked)`,
        ),
      },
      'Pacemaker starts VI_1_ip1 on no other',
    ],
    [
      'the service cannot follow its VIP',
      {
        failover: buildCrmSimulateOutput((id) =>
          id.endsWith('service') ? `Stop ${id} ( lb1 )` : `Start ${id} ( lb2 )`,
        ),
      },
      'Pacemaker starts VI_1-service on no other',
    ],
    [
      'a resource is unmanaged',
      { status: buildHealthyCrmMonXml(pair, 'lb1').replace('id="VI_1_ip1"', '$& managed="false"') },
      'Pacemaker does not manage VI_1_ip1',
    ],
    [
      'a check reports nothing on one node',
      { status: buildHealthyCrmMonXml(pair, 'lb1').replace(/<attribute name="kp_chk_haproxy".*\n/, '') },
      'chk_haproxy has no result on lb1',
    ],
    [
      'the quorum depends on each node',
      { 'corosync-quorumtool': 'Total votes:      2\nQuorum:           2\n' },
      'the cluster loses its quorum',
    ],
    [
      '/dev/shm is full',
      {
        df: 'Filesystem 1024-blocks Used Available Capacity Mounted on\ntmpfs 65536 65536 0 100% /dev/shm\n',
      },
      'lb2: the file system /dev/shm is full',
    ],
    [
      'the standby node has no link',
      {
        hook: buildHookForStandbyNode('ip -o link show dev eth0', '2: eth0: <NO-CARRIER,UP> state DOWN mode'),
      },
      'lb2: the link of eth0 is down',
    ],
    [
      'the standby node has no such interface',
      { hook: `if [[ "$STUB_NODE $name $*" == 'lb2 ip -o link show dev eth0' ]]; then exit 1; fi\n` },
      'lb2: there is no interface eth0',
    ],
    [
      'a move would delete the own address of a node',
      {
        promote_secondaries: '0\n',
        hook:
          buildHookForStandbyNode('ip -o -4 addr show dev eth0 primary', '2: eth0 inet 192.0.2.50/24') +
          buildHookForStandbyNode(
            'ip -o -4 addr show dev eth0 secondary to 192.0.2.50/24',
            '2: eth0 inet 192.0.2.2/24',
          ),
      },
      "the next move of 192.0.2.50/24 would also delete the node's own address",
    ],
  ])('warns that a failover would go wrong if %s', (_, files, text) => {
    const { status, output } = runBriefCheck(files);
    expect(output).toContain(text);
    expect(status).toBe(1);
  });

  it('is CRITICAL if a node that has left the cluster and that ssh cannot reach still answers ARP for the VIP', () => {
    const reply = 'Unicast reply from 192.0.2.50 [02:00:00:00:00:02]  0.5ms';
    const hook = `if [[ $name == arping ]]; then echo '${reply}'; fi\n`;
    const lost = {
      unreachable: 'lb2\n',
      status: buildHealthyCrmMonXml(pair, 'lb1').replace(/(?<="lb2" id="1" online=")true/, 'false'),
    };
    const { status, output } = runBriefCheck({ ...lost, hook });
    expect(output).toMatch(/CRITICAL - .*192\.0\.2\.50 is on more than one node/);
    expect(status).toBe(2);
    expect(runBriefCheck(lost).status).toBe(1);
  });

  it('is CRITICAL if a renamed interface on the standby node has kept the VIP', () => {
    const addresses = 'lb1 192.0.2.50 eth0 24\nlb1 192.0.2.51 eth0 32\nlb2 192.0.2.50 lan0 24\n';
    expect(runBriefCheck({ addresses })).toMatchObject({
      status: 2,
      output: 'CRITICAL - 192.0.2.50 is on more than one node: lb1 lb2\n',
    });
  });

  it('reports a leftover VIP of an earlier plan, but does not advise deleting it', () => {
    const { output } = runBriefCheck({
      'work/places': 'lb1 192.0.2.73 eth0/24\n',
      addresses: 'lb1 192.0.2.50 eth0 24\nlb1 192.0.2.51 eth0 32\nlb1 192.0.2.73 eth0 24\n',
    });
    expect(output).toContain('192.0.2.73 of an earlier plan is still on lb1');
    expect(output).not.toContain('ip addr del');
  });
});

describe('check.sh in the fast profile', () => {
  const { plan } = planNodes(renderVrrpPair({ addresses: ['192.0.2.50/24'] }), { agents: 'fast' });
  // A heartbeat holds the system uptime. Give the healthy watcher a heartbeat in the future, so that it does not expire
  // on a slow test machine.
  const now = Math.floor(uptime());

  it.each([
    ['works', `${process.pid} ${now + 3600}\n`, 0],
    ['hangs', `${process.pid} ${now - 10}\n`, 1],
    ['is dead', `0 ${now + 3600}\n`, 1],
    ['has been stopped', '', 1],
  ])('warns unless the watcher process works: the watcher %s', (_, heartbeat, expected) => {
    const { status, output } = runBriefCheck({ heartbeat }, plan);
    expect(output.includes('the watcher is dead or hangs on lb1')).toBe(expected === 1);
    expect(status).toBe(expected);
  });
});

it('check.sh expects no failover of a group that the plan bans from all other nodes', () => {
  const [{ origin }] = pair.constraints as [Plan['constraints'][number]];
  const ban = { kind: 'avoids', id: 'ban', resource: 'VI_1', node: 'lb2', origin } as const;
  const banned = { ...pair, constraints: [...pair.constraints, ban] };
  expect(runBriefCheck({ failover: '\n' }).output).toContain('no failover');
  expect(runBriefCheck({ failover: '\n' }, banned).output).toMatch(/^OK/);
});

describe('check.sh, for a group without a VIP,', () => {
  const buildInstanceWithoutVip = (priority: number) =>
    `vrrp_instance STORE {\ninterface eth0\nvirtual_router_id 5\npriority ${priority}\nnotify /bin/true\n}\n`;
  const { plan } = planNodes(
    { lb1: buildInstanceWithoutVip(150), lb2: buildInstanceWithoutVip(100) },
    { agents: 'standard' },
  );
  const stopped = buildHealthyCrmMonXml(plan, 'lb1').replace(/>\n<node.*\n<\/resource>/, '/>');

  it.each<[string, Record<string, string>, RegExp]>([
    ['OK if the group runs', {}, /^OK/],
    [
      'CRITICAL if the group is stopped',
      { status: stopped },
      /^CRITICAL - STORE must run on exactly one node, .*: no node/,
    ],
    ['WARNING if the group cannot fail over', { failover: '' }, /^WARNING - no failover: if lb1 fails/],
  ])('reports %s', (_, files, result) => {
    expect(runBriefCheck(files, plan).output).toMatch(result);
  });
});
