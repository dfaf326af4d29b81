import { describe, expect, it } from 'vitest';
import { renderMigrationScripts } from '../../src/emit/scripts/scripts.ts';
import { emitTarget } from '../../src/emit/targets/target.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { type InstanceOptions, renderVrrpPair } from '../vrrp-instance.ts';

const planPair = (instance: InstanceOptions, yaml?: string) =>
  planNodes(renderVrrpPair(instance), {
    agents: 'standard',
    ...(yaml && { companion: parseCompanion(yaml) }),
  }).plan;
const listMembers = (instance: InstanceOptions, prefix: string, yaml?: string) =>
  getResourceLookupTables(planPair(instance, yaml)).primitives.filter(({ id }) => id.startsWith(prefix));

describe('a plan in the standard profile', () => {
  it('ignores a failed start of IPaddr2, and bans that VIP from the node without naming an interval', () => {
    expect(listMembers({}, 'vip-')[0]?.operations).toEqual([
      { name: 'monitor', options: { interval: '10s', timeout: '20s' } },
      { name: 'start', options: { timeout: '20s', 'on-fail': 'ignore' } },
    ]);
    expect(planPair({}).constraints).toContainEqual(
      expect.objectContaining({
        resource: 'vip-192.0.2.1',
        score: '-INFINITY',
        attribute: 'last-failure-vip-192.0.2.1#start_0',
        operation: 'gte',
        value: '1',
      }),
    );
  });

  it('monitors one VIP on each untracked link every 2 s, so that a deleted interface is noticed', () => {
    const addresses = ['192.0.2.1/24', '192.0.2.2/24', '203.0.113.1/24 dev eth1', '198.51.100.1/32 dev lo'];
    const instance = { addresses, lines: ['dont_track_primary'] };
    const intervals = listMembers(instance, 'vip-').map(
      ({ operations }) => operations[0]?.options['interval'],
    );
    expect(intervals).toEqual(['2s', '10s', '10s', '10s']);
  });

  it('wraps exactly the VIPs and routes that can fail on a node which Keepalived would use', () => {
    const excluded = ['2001:db8::1/64', '203.0.113.1/24 dev eth1 no_track', '198.51.100.1/24 dev eth2'];
    const routes = ['10.0.0.0/8 via 192.0.2.254'];
    const lines = ['virtual_ipaddress_excluded {', ...excluded, '}', 'virtual_routes {', ...routes, '}'];
    const wrapped = listMembers({ lines }, '').filter(({ agent }) => agent.includes(':retry-'));
    expect(wrapped.map(({ id }) => id)).toEqual(['vip-2001-db8-1', 'vip-203.0.113.1', 'route-10.0.0.0-8']);
    const listRules = (instance: InstanceOptions) =>
      planPair(instance).constraints.filter(({ origin }) => origin.rule === 'incomplete-group');
    expect(listRules({ lines })).toMatchObject([
      { kind: 'score-attribute', attribute: 'kp_incomplete_vi_1' },
    ]);
    expect(listRules({})).toEqual([]);
  });

  it('shows the parameters for newer agents on the first page of migrate.sh', () => {
    const [{ text = '' } = {}] = renderMigrationScripts(planPair({}), ['migrate.sh']);
    const [commands = ''] = /^plan\(\) \{$[\s\S]*?^\}$/m.exec(text) ?? [];
    expect(commands.replace(/\\\n */g, '')).toMatch(/create vip-.* check_link_status=false proto=255 /);
  });

  it.each([
    ['dont_track_primary', '2s'],
    ['dont_track_primary\ngarp_master_refresh_repeat 6', '10s'],
    ['', '10s'],
  ])('with garp_master_refresh and %j, monitors and announces the VIP every %s', (line, interval) => {
    const instance = { lines: ['garp_master_refresh 60', line] };
    expect(listMembers(instance, 'vip-')[0]).toMatchObject({
      attributes: { arp_count_refresh: expect.any(String) },
      operations: { 0: { name: 'monitor', options: { interval } } },
    });
    const outcome = planPair(instance).fates.find(({ path }) => path.endsWith('/garp_master_refresh'));
    expect(outcome?.reason.includes('announced every 2 s')).toBe(interval === '2s');
  });

  it('starts a group after the link monitors of its VIPs', () => {
    expect(
      planPair({ addresses: ['192.0.2.1/24', '203.0.113.1/24 dev eth1'] }).orders.slice(0, 2),
    ).toMatchObject(
      ['eth0', 'eth1'].map((link) => ({
        first: `interface-${link}-clone`,
        second: 'VI_1',
        strength: 'Optional',
      })),
    );
  });

  it('uses kp2pcm agents where IPaddr2 or Route would get a value twice that pcs requires to be unique', () => {
    const addresses = ['192.0.2.1/24 dev eth0', '192.0.2.1/24 dev eth1'];
    expect(listMembers({ addresses }, 'vip-').map(({ agent }) => agent)).toEqual([
      'ocf:heartbeat:IPaddr2',
      'ocf:kp2pcm:vip',
    ]);
    const routes = [
      '10.0.0.0/8 via 192.0.2.254 table 1',
      '10.0.0.0/8 via 192.0.2.254 table 2',
      '172.16.0.0/12 via 192.0.2.254',
    ];
    expect(
      listMembers({ lines: ['virtual_routes {', ...routes, '}'] }, 'route-').map(({ agent }) => agent),
    ).toEqual(['ocf:kp2pcm:ip-route', 'ocf:kp2pcm:ip-route', 'ocf:kp2pcm:retry-Route']);
  });

  it('gives exportfs an IPv6 client in brackets', () => {
    const exports = ['2001:db8::/64', '[2001:db8:1::]/64', '192.0.2.0/24'].map((clients) => ({
      directory: '/srv',
      clients,
    }));
    const yaml = JSON.stringify({ services: { nfs: { follows: 'VI_1', nfs: { exports } } } });
    expect(listMembers({}, 'nfs-export', yaml).map(({ attributes }) => attributes['clientspec'])).toEqual([
      '[2001:db8::]/64',
      '[2001:db8:1::]/64',
      '192.0.2.0/24',
    ]);
  });

  it('forces the parameters of newer agents in the pcs commands, and omits them for Ansible and crmsh', () => {
    const plan = planPair({ addresses: ['2001:db8::10/64'] });
    expect(emitTarget(plan, 'configure.sh').value?.replace(/\\\n */g, '')).toMatch(
      /^pcs resource create vip-.* check_link_status=false proto=255 .*--force$/m,
    );
    for (const name of ['ha_cluster.yml', 'configure.crm'] as const) {
      const { value = '' } = emitTarget(plan, name);
      expect(value.replace(/^#.*/gm, ''), name).not.toContain('nodad');
      expect(value.replaceAll('\n# ', ' '), name).toContain('Also add nodad=true to vip-2001-db8-10');
    }
  });
});
