import { describe, expect, it } from 'vitest';
import type { Plan } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

const planFastProfile = (texts: Parameters<typeof planNodes>[0], options: TranslateOptions = {}) =>
  planNodes(texts, { agents: 'fast', ...options });

const listVipResources = (plan: Plan) =>
  plan.resources.flatMap((resource) =>
    resource.kind === 'primitive' && resource.attributes['ip'] !== undefined
      ? [{ ...resource, ip: resource.attributes['ip'] }]
      : [],
  );
const listLiveMigratingIds = ({ resources }: Plan) =>
  resources.filter(({ meta }) => meta['allow-migrate'] === 'true').map(({ id }) => id);
const listGroupMembers = ({ resources }: Plan) =>
  resources.flatMap((resource) => (resource.kind === 'group' ? [resource.members] : []));

describe('in the fast profile, the VIPs of an instance', () => {
  it('become one monitored, live-migrating resource in a group named after the instance', () => {
    const { plan } = planFastProfile(renderVrrpPair({ addresses: ['10.0.0.5/24', '10.0.0.6'] }));
    expect(listVipResources(plan)).toMatchObject([
      {
        attributes: { ip: '10.0.0.5/24 10.0.0.6/32', nic: 'eth0' },
        operations: [{ name: 'monitor', options: { interval: '30s', timeout: '20s' } }],
        meta: { 'allow-migrate': 'true' },
      },
    ]);
    expect(plan.resources).toContainEqual(
      expect.objectContaining({ kind: 'group', id: 'VI_1', members: ['ip-VI_1'] }),
    );
  });

  it('share one resource, even with different interfaces and labels', () => {
    const many = Array.from({ length: 30 }, (_, index) => `10.0.0.${index + 10}/24`);
    const addresses = ['10.0.0.5/24 label eth0:web', ...many, '10.9.0.1/16 dev eth1'];
    const { plan } = planFastProfile(renderVrrpPair({ addresses }));
    expect(listVipResources(plan)).toMatchObject([
      {
        id: 'ip-VI_1',
        agent: 'ocf:kp2pcm:vip',
        ip: ['10.0.0.5/24%eth0:web', ...many.map((each) => `${each}%eth0`), '10.9.0.1/16%eth1'].join(' '),
      },
    ]);
    expect(listGroupMembers(plan)).toEqual([['ip-VI_1']]);
    expect(plan.instances[0]?.addresses.map(({ resource }) => resource)).toEqual(
      addresses.map(() => 'ip-VI_1'),
    );
  });

  it('each get their own ocf:kp2pcm:vip resource if they have special options', () => {
    const entries: Record<string, [fate: string, own: Record<string, string>, left?: string]> = {
      '10.0.0.2/24 scope global noprefixroute': ['exact', { noprefixroute: 'true' }, 'scope'],
      '10.0.0.3/24 scope 253': ['exact', { scope: 'link' }],
      '10.0.0.4 peer 10.0.1.4': ['exact', { peer: '10.0.1.4', cidr_netmask: '32' }],
      '10.0.0.5/24 autojoin': ['approximate', {}, 'autojoin'],
      '224.0.0.5/32 autojoin': ['exact', { autojoin: 'true' }],
      '10.0.0.6/24 scope link label "a b"': ['approximate', { scope: 'link' }, 'iflabel'],
      'fd00::1/64 -nodad': ['exact', {}, 'nodad'],
      'fd00::2/64 preferred_lft 60': ['exact', { nodad: 'true', preferred_lft: '60' }],
      'fd00::3/64 home': ['exact', { home: 'true', nodad: 'true' }, 'preferred_lft'],
      'fd00::5/63 mngtmpaddr': ['approximate', { nodad: 'true' }, 'mngtmpaddr'],
      'fd00::6 peer FD00:0::7': ['exact', { peer: 'fd00::7', preferred_lft: '0', nodad: 'true' }],
    };
    const lines = ['virtual_ipaddress_excluded {', ...Object.keys(entries), '}'];
    const { plan } = planFastProfile(renderVrrpPair({ lines }));
    const [shared, ...others] = listVipResources(plan);
    expect(shared).toMatchObject({ id: 'ip-VI_1', ip: '192.0.2.1/24' });
    expect(others.map(({ ip }) => ip)).toEqual(
      Object.keys(entries).map((entry) => entry.replace(/[ /].*/, '')),
    );
    for (const [index, [entry, [fate, expectedAttributes, absentAttribute]]] of Object.entries(
      entries,
    ).entries()) {
      const fates = plan.fates.filter(({ path }) => path.includes(`/${entry.split(' ')[0]}`));
      expect([entry, ...fates.map((found) => found.fate)]).toEqual([entry, fate, fate]);
      expect(others[index]).toMatchObject({ agent: 'ocf:kp2pcm:vip', attributes: expectedAttributes });
      if (absentAttribute !== undefined)
        expect(others[index]?.attributes).not.toHaveProperty(absentAttribute);
    }
    expect(plan.files.map(({ path }) => path.split('/').at(-1))).toEqual(['vip', 'track', 'watcher.py']);
  });

  it('get a separate resource if another member of the sync group has different GARP settings', () => {
    const instances = [1, 2, 3].map((id) =>
      renderVrrpInstance({ id, ...(id === 2 && { lines: 'garp_master_repeat 9' }) }),
    );
    const text = `${instances.join('')}vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\nVI_3\n}\n}\n`;
    const { plan } = planFastProfile({ lb1: text, lb2: text });
    expect(listVipResources(plan).map(({ id, attributes }) => [id, attributes])).toEqual([
      ['ip-G', { ip: '192.0.2.1/24 192.0.2.3/24', nic: 'eth0' }],
      ['ip-G-2', { ip: '192.0.2.2/24', nic: 'eth0', arp_count: '9' }],
    ]);
  });
});

describe('live migration (allow-migrate) in the fast profile', () => {
  const routes = ['virtual_routes {', '10.1.0.0/16 via 192.0.2.9 dev eth0', '}'];
  const buildExcludedVipsBlock = (...entries: readonly string[]) => [
    'virtual_ipaddress_excluded {',
    ...entries,
    '}',
  ];

  it('is enabled for every VIP and for the routes after them', () => {
    const { plan } = planFastProfile(
      renderVrrpPair({
        lines: [...buildExcludedVipsBlock('fd00::1/64', '10.0.0.3/24 scope link'), ...routes],
      }),
    );
    expect(plan.resources.find(({ id }) => id === 'route-10.1.0.0-16')).toMatchObject({
      agent: 'ocf:kp2pcm:ip-route',
    });
    expect(listGroupMembers(plan)).toEqual([['ip-VI_1', 'vip-10.0.0.3', 'route-10.1.0.0-16']]);
    expect(listLiveMigratingIds(plan)).toEqual(listGroupMembers(plan).flat());
  });

  it('is disabled for an IPv6 VIP with duplicate address detection, and for all but the first group member', () => {
    const lines = [
      ...buildExcludedVipsBlock('10.0.0.3/24 scope link', 'fd00::1/64 -nodad', '10.0.0.4/24 scope link'),
      ...routes,
    ];
    const { plan } = planFastProfile(renderVrrpPair({ lines }));
    expect(listGroupMembers(plan)).toEqual([
      ['ip-VI_1', 'vip-10.0.0.3', 'vip-fd00-1', 'vip-10.0.0.4', 'route-10.1.0.0-16'],
    ]);
    expect(listLiveMigratingIds(plan)).toEqual(['ip-VI_1']);
  });

  it('is enabled for a macvlan interface and its VIPs', () => {
    const { plan } = planFastProfile(renderVrrpPair({ lines: 'use_vmac' }), { vmac: 'macvlan' });
    expect(listGroupMembers(plan)).toEqual([['vmac-vrrp.1', 'ip-VI_1']]);
    expect(listLiveMigratingIds(plan)).toEqual(['vmac-vrrp.1', 'ip-VI_1']);
  });

  it('is disabled for all but the first member of a group with a service', () => {
    const lines = [
      'notify_master "systemctl start squid"',
      'notify_backup "systemctl stop squid"',
      ...routes,
    ];
    const { plan } = planFastProfile(renderVrrpPair({ lines }), { manageServices: true });
    const [members = []] = listGroupMembers(plan);
    expect(members).toContain('squid');
    expect(listLiveMigratingIds(plan)).toEqual(['ip-VI_1']);
    expect(plan.cluster.downtime?.fast.plannedMoveMs).toBe(0);
  });

  it('is not promised for a second VIP resource in a group with a service', () => {
    const lines = [
      'notify_master "systemctl start squid"',
      'notify_backup "systemctl stop squid"',
      ...buildExcludedVipsBlock('10.0.0.3/24 scope link'),
    ];
    const { plan } = planFastProfile(renderVrrpPair({ lines }), { manageServices: true });
    expect(listLiveMigratingIds(plan)).toEqual(['ip-VI_1']);
    expect(plan.cluster.downtime?.fast.plannedMoveMs).toBeGreaterThan(0);
  });

  it('is disabled if the instance follows another cluster resource', () => {
    const companion = parseCompanion('instances:\n  VI_1:\n    follows: db-clone\n');
    const { plan } = planFastProfile(renderVrrpPair({ lines: routes }), { companion });
    expect(listGroupMembers(plan).flat()).toContain('ip-VI_1');
    expect(listLiveMigratingIds(plan)).toEqual([]);
  });

  it('is disabled in the standard profile', () => {
    const { plan } = planFastProfile(renderVrrpPair({ lines: routes }), { agents: 'standard' });
    expect(plan.resources.find(({ id }) => id === 'route-10.1.0.0-16')).toMatchObject({
      agent: 'ocf:kp2pcm:retry-Route',
    });
    expect(listLiveMigratingIds(plan)).toEqual([]);
  });
});
