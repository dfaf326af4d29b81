import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

/**
 * Describes a VRRP instance for a test. The Nth instance uses the subnet 10.0.N.0/24. With `unicast`, its configuration
 * contains the fixed addresses of both nodes.
 */
type Instance = readonly [nic: string, transport?: 'unicast'];

function translateInstances(instances: readonly Instance[], subnetsInYaml: readonly number[] = []) {
  const buildNodeConfig = (host: number) =>
    instances
      .map(([nic, transport], index) => {
        const subnet = `10.0.${index + 1}`;
        const lines = transport
          ? `unicast_src_ip ${subnet}.${host}\nunicast_peer {\n${subnet}.${3 - host}\n}`
          : '';
        const addresses = [`${subnet}.100/24`];
        return renderVrrpInstance({ id: index + 1, interface: nic, priority: 150 - host, lines, addresses });
      })
      .join('');
  const listNodeAddresses = (host: number) => subnetsInYaml.map((subnet) => `10.0.${subnet}.${host}`);
  const nodes = { lb1: { addresses: listNodeAddresses(1) }, lb2: { addresses: listNodeAddresses(2) } };
  const options = subnetsInYaml.length > 0 ? { companion: parseCompanion(stringify({ nodes })) } : {};
  const { plan, diagnostics } = planNodes({ lb1: buildNodeConfig(1), lb2: buildNodeConfig(2) }, options);
  return { plan, warnings: diagnostics.filter(({ code }) => code === 'KP224').map(({ summary }) => summary) };
}

it('each VRRP interface with known node addresses gets a Corosync link, without a warning', () => {
  const { plan, warnings } = translateInstances([
    ['eth0', 'unicast'],
    ['eth1', 'unicast'],
  ]);
  expect([plan.nodes[0]?.addresses, warnings]).toEqual([['10.0.1.1', '10.0.2.1'], []]);
});

it('a second interface gets a Corosync link even if the first one could fill all eight', () => {
  const onEth0 = Array.from({ length: 8 }, (): Instance => ['eth0', 'unicast']);
  const { plan, warnings } = translateInstances([...onEth0, ['eth1', 'unicast']]);
  expect(plan.nodes[0]?.addresses).toContain('10.0.9.1');
  expect(warnings).toEqual([]);
});

it.each<[string, readonly Instance[], readonly number[], string]>([
  ['no address is known', [['eth0'], ['eth1']], [], 'has only one link'],
  ['only one interface has addresses', [['eth0', 'unicast'], ['eth1']], [], 'has no link on eth1'],
  ['kp2pcm.yaml covers only one interface', [['eth0'], ['eth1']], [2], 'has no link on eth0'],
])('a warning and a manual step ask for the missing Corosync link if %s', (_, instances, subnets, lack) => {
  const { plan, warnings } = translateInstances(instances, subnets);
  expect(warnings).toEqual([`VRRP runs on eth0, eth1, but Corosync ${lack}`]);
  expect(plan.manualSteps).toContainEqual(
    expect.objectContaining({
      when: 'before',
      instruction: expect.stringContaining('one fixed address on each of eth0, eth1'),
    }),
  );
});

it.each<[string, readonly Instance[], readonly number[]]>([
  ['VRRP uses one interface', [['eth0'], ['eth0']], []],
  ['kp2pcm.yaml has an address in each subnet', [['eth0'], ['eth1']], [1, 2]],
  ['kp2pcm.yaml has two links outside the subnets of the VIPs', [['eth0'], ['eth1']], [8, 9]],
])('there is no warning about a missing Corosync link if %s', (_, instances, subnets) => {
  expect(translateInstances(instances, subnets).warnings).toEqual([]);
});

it('a partition is said to behave as with Keepalived only if each interface has a Corosync link', () => {
  const getLineOnPartition = (file: string, instances: readonly Instance[]) => {
    const page = emitArtefacts(translateInstances(instances).plan).find(({ name }) => name === file);
    return /Network partition.*/.exec(page?.text ?? '')?.[0];
  };
  expect(getLineOnPartition('RUNBOOK.md', [['eth0']])).toContain('as with Keepalived');
  const unlinked = getLineOnPartition('MIGRATION.md', [['eth0'], ['eth1']]);
  expect(unlinked).not.toContain('as with Keepalived');
  expect(unlinked).toContain('Unlike with Keepalived');
});
