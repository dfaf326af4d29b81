import { afterEach, describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

function simulateNodes(plan: Plan, files: Readonly<Record<string, string>>): StubWorld {
  const world = new StubWorld(plan);
  worlds.push(world);
  for (const [node, text] of Object.entries(files)) world.writeFile(`etc/${node}/keepalived.conf`, text);
  return world;
}

const runPreflight = (world: StubWorld, ...options: readonly string[]) =>
  world.runScript('migrate.sh', ['--step', 'preflight', ...options]);

const pair = renderVrrpPair();
const strictPair = renderVrrpPair({ before: 'global_defs {\nvrrp_strict\n}\n' });

/** The rules of Keepalived 2.2.7, as nft lists them. */
const renderRuleset = (
  rule = 'ip daddr @vips drop',
  elements = '192.0.2.7,\n\t\t\t     192.0.2.1',
) => `table ip keepalived {
\tset vips {
\t\ttype ipv4_addr
\t\telements = { ${elements} }
\t}

\tchain in {
\t\ttype filter hook input priority filter - 1; policy accept;
\t\t${rule}
\t}
}
`;

describe.each(['standard', 'fast'] as const)(
  'preflight of a plan with vrrp_strict, in the %s profile,',
  (agents) => {
    const { plan } = planNodes(strictPair, { agents });

    it('stops if the VIP answers now, unless --accept-drops is given', () => {
      const world = simulateNodes(plan, strictPair);
      const { status, output } = runPreflight(world);
      expect(status, output).toBe(1);
      expect(output).toMatch(/no firewall rule does so now: 192\.0\.2\.1 on lb1\..* remove vrrp_strict/);
      expect(runPreflight(world, '--accept-drops').status).toBe(0);
    });

    it('continues if Keepalived’s firewall rules already drop packets to the VIP', () => {
      const world = simulateNodes(plan, strictPair);
      world.writeFile('nft-lb1', renderRuleset());
      const { status, output } = runPreflight(world);
      expect(status, output).toBe(0);
    });
  },
);

describe('migrate.sh, reading the firewall rules of a node,', () => {
  const { plan } = planNodes(strictPair, { agents: 'standard' });
  const filter = (...rules: readonly string[]) =>
    `*filter\n:INPUT ACCEPT [0:0]\n${rules.join('\n')}\nCOMMIT\n`;
  const drop = '-d 192.0.2.1/32 -j DROP';

  it.each([
    ['finds the VIP reachable if the nftables chain is empty', 'nft', renderRuleset(''), false],
    [
      'finds the VIP reachable if nftables drops another address',
      'nft',
      renderRuleset(undefined, '192.0.2.11'),
      false,
    ],
    [
      'finds the VIP blocked by an nftables rule for its address',
      'nft',
      renderRuleset('ip daddr 192.0.2.1 counter packets 1 bytes 2 drop'),
      true,
    ],
    [
      'finds the VIP reachable if nftables drops only one port',
      'nft',
      renderRuleset('ip daddr 192.0.2.1 tcp dport 22 drop'),
      false,
    ],
    [
      'finds the VIP reachable if nftables accepts a port before the drop',
      'nft',
      renderRuleset('tcp dport 80 accept\n\t\tip daddr @vips drop'),
      false,
    ],
    [
      'finds the VIP reachable if nftables drops only forwarded packets',
      'nft',
      renderRuleset().replace('hook input', 'hook forward'),
      false,
    ],
    ['finds the VIP blocked by an iptables rule in INPUT', 'iptables-save', filter(`-A INPUT ${drop}`), true],
    [
      'finds the VIP blocked by the chain of vrrp_iptables',
      'iptables-legacy-save',
      filter('-A INPUT -j KA', `-A KA ${drop}`),
      true,
    ],
    [
      'finds the VIP reachable if the iptables chain is unused',
      'iptables-save',
      filter(`-A KA ${drop}`),
      false,
    ],
    [
      'finds the VIP reachable if iptables accepts TCP before the drop',
      'iptables-save',
      filter('-A INPUT -p tcp -j ACCEPT', `-A INPUT ${drop}`),
      false,
    ],
    [
      'finds the VIP blocked by an ipset',
      'iptables-save',
      filter('-A INPUT -m set --match-set keepalived dst -j DROP'),
      true,
    ],
  ])('%s', (_, program, rules, isDropped) => {
    const world = simulateNodes(plan, {});
    world.writeFile(`${program}-lb1`, rules);
    world.writeFile('ipset-lb1', 'create keepalived hash:ip family inet\nadd keepalived 192.0.2.1\n');
    expect(world.callScriptFunctions('migrate.sh', 'node_list_dropped_vips 192.0.2.1')).toEqual({
      status: 0,
      output: isDropped ? '192.0.2.1\n' : '',
    });
  });
});

describe('a pair without vrrp_strict in its plan', () => {
  const { plan } = planNodes(pair, { agents: 'standard' });

  it('stops in preflight if a file has changed, unless --accept-differences is given', () => {
    const world = simulateNodes(plan, { ...pair, lb2: strictPair.lb2 });
    const { status, output } = runPreflight(world);
    expect(status, output).toBe(1);
    expect(output).toMatch(
      /lb2: keepalived.conf differs .*\n.*:2 has: global_defs > vrrp_strict\n +Translate /,
    );
    expect(output).not.toContain('lb1: keepalived.conf');
    expect(runPreflight(world, '--accept-differences').status).toBe(0);
  });

  it('has its VIP removed from Keepalived’s leftover nftables set when Pacemaker takes over', () => {
    const world = simulateNodes(plan, pair);
    world.writeFile('nft-lb2', renderRuleset());
    const commands =
      'find_this_node; find_reachable_nodes\nfind_state_of_cutover() { :; }; check_adopted_vips() { exit 0; }; run_cutover_step';
    world.callScriptFunctions('migrate.sh', commands);
    expect(world.listCalls('nft').filter(({ words }) => words[0] === 'delete')).toMatchObject([
      { node: 'lb2', words: ['delete', 'element', 'ip', 'keepalived', 'vips', '{ 192.0.2.1 }'] },
    ]);
  });

  it('is not rolled back if keepalived.conf now has vrrp_strict, so that Keepalived would drop packets', () => {
    const world = simulateNodes(plan, strictPair);
    world.setKeepalivedUnitState('inactive', 'disabled');
    expect(world.runScript('rollback.sh', []).output).toMatch(
      /on lb1 has vrrp_strict.* drops all packets to 192\.0\.2\.1,[\s\S]*Nothing has been changed/,
    );
  });

  it('is told in preflight which Keepalived to stop if it has a split brain, and can still be rolled back', () => {
    const world = simulateNodes(plan, pair);
    world.writeFile('addresses', world.formatVipsOnNode('lb1') + world.formatVipsOnNode('lb2'));
    expect(runPreflight(world).output).toMatch(
      /more than one node: lb1 lb2\. Keepalived has a split brain.* stop keepalived\.service on lb2, /,
    );
    const { status, output } = world.runScript('rollback.sh', ['--yes']);
    expect(status, output).toBe(0);
    expect(output).toMatch(/\nKeepalived holds the VIPs, but has 192\.0\.2\.1 on several nodes\.\n/);
    expect(output).not.toMatch(/No Keepalived has taken|has not taken/);
  });
});

it('a node answers neighbour solicitations for an IPv6 VIP that the rollback moves to lo', () => {
  const world = simulateNodes(planNodes(renderVrrpPair({ addresses: ['2001:db8::10/64'] })).plan, {});
  world.callScriptFunctions('rollback.sh', 'node_move_vips_to_lo 2001:db8::10 eth0/64');
  expect(world.listCalls('ip').map(({ words }) => words.join(' '))).toContain(
    '-6 neigh replace proxy 2001:db8::10 dev eth0',
  );
});
