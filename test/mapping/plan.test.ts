import { describe, expect, it } from 'vitest';
import type { Plan, Primitive } from '../../src/plan/plan.ts';
import { listDiagnosticCodes, planNodes, translateNodes, translateSingleFile } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import {
  buildPlan,
  formatConstraints,
  getOutcomeByPath,
  getPrimitiveById,
  planTwoNodes,
} from './plan-queries.ts';

function getFirstGroupMeta(plan: Plan): Readonly<Record<string, string>> {
  return plan.resources.find(({ kind }) => kind === 'group')?.meta ?? {};
}

describe('VIPs', () => {
  it('become one IPaddr2 resource each, with prefix length and interface, in the standard profile', () => {
    const plan = planTwoNodes({ addresses: ['10.0.0.5/24', '10.0.0.6'] }, { agents: 'standard' });
    expect(getPrimitiveById(plan, 'vip-10.0.0.5')).toMatchObject({
      agent: 'ocf:heartbeat:IPaddr2',
      attributes: { ip: '10.0.0.5', cidr_netmask: '24', nic: 'eth0' },
      operations: [
        { name: 'monitor', options: { interval: '10s', timeout: '20s' } },
        { name: 'start', options: { timeout: '20s', 'on-fail': 'ignore' } },
      ],
    });
    expect(getPrimitiveById(plan, 'vip-10.0.0.6').attributes['cidr_netmask']).toBe('32');
    expect(plan.resources.find(({ kind }) => kind === 'group')).toMatchObject({
      id: 'VI_1',
      members: ['vip-10.0.0.5', 'vip-10.0.0.6'],
    });
  });

  it.each<[string, Primitive['attributes']]>([['ip-VI_1', { ip: '192.0.2.1/24', nic: 'eth0' }]])(
    'get a per-node nic parameter and link monitor if interface names differ: %s',
    (id, all) => {
      const other = renderVrrpInstance({ priority: 100, interface: 'ens3' });
      const plan = buildPlan({ lb1: renderVrrpInstance({ priority: 150 }), lb2: other }, { agents: 'fast' });
      expect(getPrimitiveById(plan, id)).toMatchObject({
        attributesOnNodes: [
          { node: 'lb1', attributes: { nic: 'eth0' } },
          { node: 'lb2', attributes: { nic: 'ens3' } },
        ],
      });
      expect(getPrimitiveById(plan, id).attributes).toEqual(all);
      expect(formatConstraints(plan.constraints)).toEqual(
        expect.arrayContaining([
          'interface-eth0-clone avoids lb2',
          'interface-ens3-clone avoids lb1',
          'VI_1 -INFINITY if kp_interface_eth0 eq 1 on lb1',
        ]),
      );
    },
  );

  it('that two instances share get only one resource, with a warning', () => {
    const [one, two] = [1, 2].map((id) => renderVrrpInstance({ id, addresses: ['10.0.0.5/24'] }));
    const { plan, diagnostics } = planNodes({ lb1: `${one}${two}${renderVrrpInstance({ id: 3 })}` });
    expect(listDiagnosticCodes({ diagnostics })).toContain('KP302');
    const ipByResource = plan.resources.flatMap((resource) =>
      resource.kind === 'primitive' ? [[resource.id, resource.attributes['ip']]] : [],
    );
    expect(ipByResource.filter(([, ip]) => ip !== undefined)).toEqual([
      ['vip-10.0.0.5', '10.0.0.5'],
      ['vip-192.0.2.3', '192.0.2.3'],
    ]);
  });
});

describe('priorities', () => {
  it('become location scores, and nodes without the instance are banned', () => {
    const other = renderVrrpInstance({ id: 2, priority: 90 });
    const plan = buildPlan({
      lb1: renderVrrpInstance({ priority: 150 }),
      lb2: renderVrrpInstance({ priority: 100 }),
      lb3: other,
    });
    expect(formatConstraints(plan.constraints).filter((line) => /prefers|avoids/.test(line))).toEqual([
      'VI_1 prefers lb1=150',
      'VI_1 prefers lb2=100',
      'VI_1 avoids lb3',
      'VI_2 prefers lb3=90',
      'VI_2 avoids lb1',
      'VI_2 avoids lb2',
    ]);
  });

  it('are raised together when negative weights could take a node below zero', () => {
    const before =
      'vrrp_script a {\nscript /bin/a\nweight -60\n}\nvrrp_script b {\nscript /bin/b\nweight -60\n}\n';
    const plan = planTwoNodes({ before, lines: 'track_script {\na\nb\n}' });
    expect(formatConstraints(plan.constraints)).toEqual(
      expect.arrayContaining(['VI_1 prefers lb1=1150', 'VI_1 prefers lb2=1100']),
    );
    expect(getOutcomeByPath(plan, 'vrrp_instance VI_1/priority').fate).toBe('equivalent');
  });

  it('stay as they are when the weights leave every node at zero or more', () => {
    const before = 'vrrp_script a {\nscript /bin/a\nweight -20\n}\n';
    const plan = planTwoNodes({ before, lines: 'track_script {\na\n}' });
    expect(formatConstraints(plan.constraints)).toEqual(
      expect.arrayContaining(['VI_1 prefers lb1=150', 'VI_1 prefers lb2=100']),
    );
  });
});

describe('preemption', () => {
  it.each([
    ['', '', '0', 0],
    ['nopreempt', 'nopreempt', '10000', 0],
    ['nopreempt', '', '10000', 0],
    ['', 'nopreempt', '0', 0],
  ])(
    'with %j on the preferred node and %j on the other gives resource-stickiness %s',
    (first, second, stickiness) => {
      const plan = buildPlan({
        lb1: renderVrrpInstance({ priority: 150, lines: first }),
        lb2: renderVrrpInstance({ priority: 100, lines: second }),
      });
      expect(getFirstGroupMeta(plan)['resource-stickiness']).toBe(stickiness);
    },
  );

  it('with nopreempt only on the preferred one of three nodes is approximate, with a warning', () => {
    const texts = {
      lb1: renderVrrpInstance({ priority: 150, lines: 'nopreempt' }),
      lb2: renderVrrpInstance({ priority: 100 }),
      lb3: renderVrrpInstance({ priority: 50 }),
    };
    const { plan, diagnostics } = translateNodes(texts);
    expect(listDiagnosticCodes({ diagnostics })).toContain('KP304');
    expect(plan && getOutcomeByPath(plan, 'vrrp_instance VI_1/nopreempt').fate).toBe('approximate');
  });

  it('with nopreempt and 150 VIPs has a total stickiness above 254 and below INFINITY', () => {
    const addresses = Array.from({ length: 150 }, (_, index) => `10.0.1.${index} scope link`);
    const stickiness = Number(
      getFirstGroupMeta(planTwoNodes({ addresses, lines: 'nopreempt' }))['resource-stickiness'],
    );
    expect(stickiness * 150).toBeLessThan(1_000_000);
    expect(stickiness * 150).toBeGreaterThan(254);
  });
});

describe('in a sync group,', () => {
  const second = renderVrrpInstance({ id: 2, priority: 100, interface: 'eth1' });
  const buildSyncGroup = (rest = '') => `vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n${rest}\n}\n`;
  const script = 'vrrp_script chk {\nscript /bin/chk\nweight -5\n}\n';
  it('all VIPs form one resource group, which needs the link of every member', () => {
    const plan = buildPlan({
      lb1: renderVrrpInstance({ priority: 150 }) + second + buildSyncGroup(),
      lb2: renderVrrpInstance({ priority: 100 }) + second + buildSyncGroup(),
    });
    expect(plan.resources.filter(({ kind }) => kind === 'group')).toMatchObject([
      { id: 'G', members: ['vip-192.0.2.1', 'vip-192.0.2.2'] },
    ]);
    expect(getPrimitiveById(plan, 'vip-192.0.2.2').attributes).toMatchObject({ nic: 'eth1' });
    expect(formatConstraints(plan.constraints)).toEqual(
      expect.arrayContaining(['G -INFINITY if ethmonitor_eth0 eq 0', 'G -INFINITY if ethmonitor_eth1 eq 0']),
    );
  });

  it.each([
    ['in a member is dropped', 'track_script {\nchk\n}', '', false],
    [
      'in a member applies with sync_group_tracking_weight',
      'track_script {\nchk\n}',
      'sync_group_tracking_weight',
      true,
    ],
    ['in the group itself applies', '', 'track_script {\nchk\n}', true],
  ])('a weight %s', (_, inMember, inGroup, counts) => {
    const buildNodeConfig = (priority: number) =>
      script + buildSyncGroup(inGroup) + renderVrrpInstance({ priority, lines: inMember }) + second;
    const plan = buildPlan({ lb1: buildNodeConfig(150), lb2: buildNodeConfig(100) });
    expect(formatConstraints(plan.constraints).includes('G -5 if kp_check_chk eq 1')).toBe(counts);
  });
});

describe('with the file of only one node,', () => {
  it.each([
    ['state MASTER\npriority 150', ['VI_1 prefers node1=150', 'VI_1 prefers node2=149']],
    ['state MASTER\npriority 150\nstrict_mode', ['VI_1 prefers node1=150', 'VI_1 prefers node2=149']],
    ['state BACKUP\npriority 100', ['VI_1 prefers node1=100', 'VI_1 prefers node2=101']],
    ['state BACKUP\npriority 100\nnopreempt', ['VI_1 prefers node1=100', 'VI_1 prefers node2=100']],
    ['priority 100', ['VI_1 prefers node1=100', 'VI_1 prefers node2=100']],
  ])('%j gives the assumed peer the location scores %j', (state, expected) => {
    const { plan, diagnostics } = translateSingleFile(renderVrrpInstance({ lines: state }));
    expect(formatConstraints(plan?.constraints ?? []).filter((line) => line.includes('prefers'))).toEqual(
      expected,
    );
    expect(plan?.nodes.map(({ variable }) => variable)).toEqual(['NODE1', 'NODE2']);
    expect(listDiagnosticCodes({ diagnostics })).toContain('KP202');
  });

  it('a stored plan keeps its equal scores, so that an update moves no VIP', () => {
    const earlierPlan = translateSingleFile(renderVrrpInstance()).plan;
    const { plan } = translateSingleFile(
      renderVrrpInstance({ lines: 'state BACKUP' }),
      earlierPlan && { earlierPlan },
    );
    expect(plan?.instances[0]?.nodes.map(({ score }) => score)).toEqual([100, 100]);
  });

  it.each([
    ['state MASTER\npriority 150\ntrack_script {\na weight -51\n}', undefined],
    ['state MASTER\npriority 20\ntrack_script {\na weight -20\n}', undefined],
    ['state BACKUP\npriority 100\ntrack_script {\na weight -60\n}', undefined],
    ['state MASTER\npriority 150\ntrack_script {\na weight -50\n}', 'whether the weights move VI_1'],
    ['state MASTER\npriority 101\ntrack_script {\na weight 2\n}', 'whether the weights move VI_1'],
    ['state BACKUP\npriority 100\ntrack_script {\na weight -20\n}', 'whether the weights move VI_1'],
    ['state BACKUP\npriority 100\ntrack_script {\na weight 2\n}', 'whether the weights move VI_1'],
    [
      'state MASTER\npriority 150\ntrack_script {\na weight -30\nb weight -30\n}',
      'whether the weights move VI_1',
    ],
    ['state BACKUP\nnopreempt', 'whether the peer has nopreempt in VI_1'],
    ['state BACKUP\npreempt_delay 30', 'which node VI_1 prefers'],
    ['priority 100', 'which node VI_1 prefers'],
    ['state MASTER\npriority 150\nunicast_peer {\n10.0.0.2\n10.0.0.3\n}', 'the order of the peers'],
  ])('%j leaves open: %s', (lines, unknown) => {
    const before = 'vrrp_script a {\nscript /bin/a\n}\nvrrp_script b {\nscript /bin/b\n}\n';
    expect(translateSingleFile(renderVrrpInstance({ before, lines })).plan).toSatisfy(
      (plan) => plan.unknownAboutPeers === unknown,
    );
  });
});

describe('the outcome of a line', () => {
  it('is ignored if it is overridden, unknown for an unknown keyword, and approximate for use_vmac', () => {
    const plan = planTwoNodes({
      lines: 'priority 1\nnonsense 3\ngarp_master_delay 7\nuse_vmac',
    });
    const all = plan.fates.filter(({ file }) => file === 'lb1.conf');
    const fates = Object.fromEntries(all.map(({ path, fate }) => [path, fate]));
    expect(all.filter(({ path }) => path.endsWith('/priority')).map(({ fate }) => fate)).toEqual([
      'ignored',
      'exact',
    ]);
    expect(fates['vrrp_instance VI_1/nonsense']).toBe('unknown');
    expect(fates['vrrp_instance VI_1/use_vmac']).toBe('approximate');
    expect(plan.manualSteps.some(({ instruction }) => instruction.includes('static ARP'))).toBe(true);
  });

  it('is listed once if two nodes read the same file', () => {
    const text = renderVrrpInstance({
      lines: ['@lb1 priority 150', '@lb2 priority 100', '@lb3 priority 50'],
    });
    const shared = { read: () => ({ kind: 'text', text }) as const, match: () => [] };
    return import('../../src/pipeline/run-stages.ts').then(({ translate }) => {
      const nodes = ['lb1', 'lb2'].map((name) => ({ name, path: 'k.conf', named: true }));
      const { plan } = translate({ nodes, files: shared, options: {} });
      const found = plan?.fates
        .filter(({ path }) => /priority|@/.test(path))
        .map(({ path, fate }) => `${path} ${fate}`);
      expect(found).toEqual([
        'vrrp_instance VI_1/priority exact',
        'vrrp_instance VI_1/priority exact',
        '@lb3 ignored',
      ]);
      expect(plan?.sources).toEqual(['k.conf']);
    });
  });
});

it('instances whose names differ only in punctuation get different group IDs', () => {
  const { plan } = translateNodes({
    lb1:
      renderVrrpInstance({ id: 1, name: '"a b"' }) +
      renderVrrpInstance({ id: 2, name: 'a/b' }) +
      renderVrrpInstance({ id: 3, name: '-a-b' }),
  });
  expect(plan?.instances.map(({ group }) => group)).toEqual(['a-b', 'a-b-2', 'a-b-3']);
});
