import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { nameFeaturesOutsideStableTier } from '../../src/emit/report/tiers.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { judgeNodes } from '../obstacles/judged-nodes.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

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

const companion = parseCompanion('nodes: { lb1: { addresses: [10.9.0.1] }, lb2: { addresses: [10.9.0.2] } }');
const limited = 'Limited: VRRP on a network without a Corosync link.';

it.each([
  ['outside the subnet of the VIP', { addresses: ['192.0.2.10/24'] }, limited],
  ['in the subnet of the VIP', { addresses: ['10.9.0.10/24'] }, ''],
  ['beside a VIP without a subnet', { addresses: ['192.0.2.10'] }, ''],
  ['beside a VIP of the other family', { addresses: ['2001:db8::10/64'] }, ''],
])('a plan whose only link is %s has a warning only if it is limited', (_, instance, tier) => {
  const { plan, diagnostics } = planNodes(renderVrrpPair(instance), { companion });
  expect(nameFeaturesOutsideStableTier(plan)).toBe(tier);
  expect(diagnostics.filter(({ code }) => code === 'KP224').map(({ summary }) => summary)).toEqual(
    tier ? ['VRRP runs on eth0, but Corosync has no link on eth0'] : [],
  );
});

it('the source address of the adverts shows the network of VRRP, unless it is link-local', () => {
  const nameTier = (source, vip, link) => {
    const render = (host) =>
      renderVrrpInstance({ priority: 150 - host, addresses: [vip], lines: `mcast_src_ip ${source}${host}` });
    const nodes = { lb1: { addresses: [`${link}1`] }, lb2: { addresses: [`${link}2`] } };
    const options = { companion: parseCompanion(stringify({ nodes })) };
    return nameFeaturesOutsideStableTier(planNodes({ lb1: render(1), lb2: render(2) }, options).plan);
  };
  expect(nameTier('192.0.2.', '192.0.2.10', '10.9.0.')).toBe(limited);
  expect(nameTier('fe80::', 'fe80::10/64', '2001:db8::')).toBe('');
});

it.each([
  [9, ['VRRP runs on eth0, but Corosync has no link on eth0']],
  [1, []],
])('a unicast pair on subnet 1 whose only link is on subnet %i has the warnings %j', (subnet, warnings) => {
  expect(translateInstances([['eth0', 'unicast']], [subnet]).warnings).toEqual(warnings);
});

it.each([
  ['eth0', ''],
  ['eth1', limited],
])('with facts that show the addresses of kp2pcm.yaml on %s, the plan is named %j', (device, tier) => {
  const facts = [1, 2].map((host) => ({
    addresses: [
      { interface: 'eth0', address: `10.5.0.${host}`, prefixLength: 24 },
      { interface: device, address: `10.9.0.${host}`, prefixLength: 24 },
    ],
  }));
  expect(nameFeaturesOutsideStableTier(judgeNodes({ facts }, { companion }).plan)).toBe(tier);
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
