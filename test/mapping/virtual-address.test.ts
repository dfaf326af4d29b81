import { describe, expect, it } from 'vitest';
import type { AgentProfile, Plan } from '../../src/plan/plan.ts';
import { planNodes, translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

describe('the options of a VIP', () => {
  /** Translates an instance with this one VIP, and returns the parameters of the first primitive resource. */
  const getVipResourceParameters = (address: string, agents: AgentProfile) =>
    planNodes(renderVrrpPair({ addresses: [address] }), { agents }).plan.resources.flatMap((resource) =>
      resource.kind === 'primitive' ? [resource.attributes] : [],
    )[0] ?? {};

  it.each([
    ['10.0.0.5/24 dev eth1', { nic: 'eth1' }],
    ['10.0.0.5/24 label eth0:web', { iflabel: 'web' }],
    ['10.0.0.5/24 brd +', { broadcast: '10.0.0.255' }],
    ['10.0.0.5/24 noprefixroute', { noprefixroute: 'true' }],
    ['2001:db8::5', { cidr_netmask: '128', preferred_lft: '0' }],
    ['2001:db8::5/64', { cidr_netmask: '64' }],
    ['2001:db8::5/128 preferred_lft forever', { cidr_netmask: '128' }],
  ])('in %j become the resource parameters %j in the standard profile', (address, attributes) => {
    const actualAttributes = getVipResourceParameters(address, 'standard');
    expect(actualAttributes).toMatchObject(attributes);
    expect('preferred_lft' in actualAttributes).toBe('preferred_lft' in attributes);
  });

  it.each([
    ['10.0.0.5/24 dev eth1', { ip: '10.0.0.5/24', nic: 'eth1' }],
    ['10.0.0.5/24 label eth0:web', { ip: '10.0.0.5/24%eth0:web', nic: 'eth0' }],
    ['10.0.0.5/24 brd +', { ip: '10.0.0.5', cidr_netmask: '24', nic: 'eth0', broadcast: '10.0.0.255' }],
    ['10.0.0.5/24 noprefixroute', { ip: '10.0.0.5', cidr_netmask: '24', nic: 'eth0', noprefixroute: 'true' }],
    ['2001:db8::5', { ip: '2001:db8::5/128', nic: 'eth0', nodad: 'true' }],
    ['2001:DB8:0::5/64', { ip: '2001:db8::5/64', nic: 'eth0', nodad: 'true' }],
    [
      '2001:db8::5/128 preferred_lft forever',
      { ip: '2001:db8::5', cidr_netmask: '128', nic: 'eth0', nodad: 'true', preferred_lft: 'forever' },
    ],
  ])('in %j become the resource parameters %j in the fast profile', (address, all) => {
    expect(getVipResourceParameters(address, 'fast')).toEqual(all);
  });

  it.each(['10.0.0.5/24 label other', '10.0.0.5/24 label twelve-chars'])(
    'in %j have the outcome approximate, because the label cannot be kept',
    (address) => {
      const { fates } = planNodes(renderVrrpPair({ addresses: [address] })).plan;
      expect(fates.find(({ path }) => path === `vrrp_instance VI_1/virtual_ipaddress/${address}`)?.fate).toBe(
        'approximate',
      );
    },
  );
});

describe('a VIP', () => {
  it('that one node lists twice is reported as a duplicate, not as a difference between nodes', () => {
    const addresses = ['10.0.0.5/24', '10.0.0.5/32 label eth0:x'];
    const { plan, diagnostics } = translateNodes(renderVrrpPair({ addresses }));
    const found = diagnostics.find(({ code }) => code === 'KP212');
    expect(found?.summary).toBe('10.0.0.5 has prefix /24 here and /32 in another line of lb1');
    expect(found?.help).toBe('list it once');
    const reasons = plan?.fates
      .filter(({ path }) => path.includes('10.0.0.5/32'))
      .map(({ reason }) => reason);
    expect(reasons).toHaveLength(2);
    for (const reason of reasons ?? []) {
      expect(reason).toContain('An earlier line has a different prefix length, which will apply');
      expect(reason).toContain('Label eth0:x is left out: the label must be the same on all nodes');
    }
  });

  const buildInstanceBlock = (id: number, link: string, ...addresses: readonly string[]) =>
    renderVrrpInstance({ id, interface: link, addresses });

  const summarizePlannedVips = (plan: Plan | undefined) =>
    plan?.instances.flatMap(({ group, addresses }) =>
      addresses.map((address) => [
        group,
        address.resource,
        address.interfaces['lb1'],
        address.byInterface ?? false,
      ]),
    );

  it('on several interfaces gets one resource per interface', () => {
    const v10 = buildInstanceBlock(
      10,
      'eth0',
      '10.0.0.9/24',
      '10.0.0.9/24 dev eth1',
      '10.0.0.9/24 dev eth1',
      '10.0.0.8/24',
      '10.0.0.7/32 dev lo',
    );
    const v20 = buildInstanceBlock(20, 'eth2', 'fe80::1/64', 'fd00::1/64');
    const v30 = buildInstanceBlock(30, 'eth3', 'fe80:0:0::1/64');
    const { plan, diagnostics } = translateNodes(
      { lb1: v10 + v20 + v30 + buildInstanceBlock(40, 'eth1', '10.0.0.9/24') },
      { agents: 'fast' },
    );
    expect(summarizePlannedVips(plan)).toEqual([
      ['VI_10', 'vip-10.0.0.9', 'eth0', true],
      ['VI_10', 'vip-10.0.0.9-eth1', 'eth1', true],
      ['VI_10', 'ip-VI_10', 'eth0', false],
      ['VI_10', 'vip-10.0.0.7', 'lo', true],
      ['VI_20', 'vip-fe80-1', 'eth2', true],
      ['VI_20', 'ip-VI_20', 'eth2', false],
      ['VI_30', 'vip-fe80-0-0-1-eth3', 'eth3', true],
    ]);
    const agents = plan?.resources.flatMap((resource) =>
      resource.kind === 'primitive' && /^v?ip-/.test(resource.id) ? [resource.agent.replace('ocf:', '')] : [],
    );
    expect(agents).toEqual(Array(7).fill('kp2pcm:vip'));
    const fates = plan?.fates.filter(({ path }) => /ipaddress\/(10|f)/.test(path)).map(({ fate }) => fate);
    expect(fates).toEqual([...Array(8).fill('exact'), 'approximate']);
    expect(diagnostics.filter(({ code }) => code === 'KP312')).toEqual([]);
    expect(diagnostics.filter(({ code }) => code === 'KP302')).toHaveLength(1);
  });

  it('that two instances of one sync group share is equivalent and gets no warning', () => {
    const twice =
      buildInstanceBlock(10, 'eth0', '10.0.0.7/24') + buildInstanceBlock(20, 'eth0', '10.0.0.7/24');
    const { plan, diagnostics } = translateNodes({
      lb1: `vrrp_sync_group G {\ngroup {\nVI_10\nVI_20\n}\n}\n${twice}`,
    });
    expect(diagnostics.map(({ code }) => code)).not.toContain('KP302');
    expect(
      plan?.fates.find(({ path }) => path.startsWith('vrrp_instance VI_20/virtual_ipaddress/')),
    ).toMatchObject({
      fate: 'equivalent',
    });
  });

  it('on lo gets a resource group even if it is the only VIP', () => {
    const { plan } = translateNodes({ lb1: buildInstanceBlock(10, 'eth0', '10.0.0.7/32 dev lo scope host') });
    expect(summarizePlannedVips(plan)).toEqual([['VI_10', 'vip-10.0.0.7', 'lo', true]]);
    expect(plan?.resources.find(({ id }) => id === 'VI_10')).toMatchObject({ members: ['vip-10.0.0.7'] });
    expect(plan?.resources.find(({ id }) => id === 'vip-10.0.0.7')).toMatchObject({
      agent: 'ocf:kp2pcm:vip',
      attributes: { nic: 'lo', scope: 'host' },
    });
  });

  it.each([
    ['drop', 'manual', undefined],
    ['macvlan', 'exact', 'vrrp.20'],
  ] as const)(
    'that a use_vmac instance also has gets a second resource only with macvlan: --vmac %s',
    (vmac, fate, second) => {
      const v20 = buildInstanceBlock(20, 'eth2', '10.0.0.9/24').replace('{', '{\nuse_vmac');
      const text = buildInstanceBlock(10, 'eth0', '10.0.0.9/24') + v20;
      const { plan } = translateNodes({ lb1: text }, { agents: 'fast', vmac });
      expect(summarizePlannedVips(plan)?.[0]).toEqual(['VI_10', 'vip-10.0.0.9', 'eth0', true]);
      expect(summarizePlannedVips(plan)?.[1]?.[2]).toBe(second);
      expect(plan?.fates.find(({ line, path }) => line > 8 && path.includes('10.0.0.9'))?.fate).toBe(fate);
      const steps = plan?.manualSteps.map(({ instruction }) => instruction).join('\n');
      const step =
        'pcs resource create vip-10.0.0.9-eth2 ocf:kp2pcm:vip ip=10.0.0.9 cidr_netmask=24 nic=eth2';
      expect(steps?.includes(step)).toBe(vmac === 'drop');
      expect(plan?.files.map(({ path }) => path)).toContain('/usr/lib/ocf/resource.d/kp2pcm/vip');
    },
  );

  it('uses ocf:kp2pcm:vip in the standard profile only for options that IPaddr2 cannot set', () => {
    const entries: Record<string, [agent: 'IPaddr2' | 'retry-IPaddr2' | 'vip', fate: string, own?: object]> =
      {
        '10.0.0.1/24 home -nodad mngtmpaddr preferred_lft 60': ['IPaddr2', 'exact'],
        '10.0.0.2/24 scope global noprefixroute': ['IPaddr2', 'exact'],
        '10.0.0.3/24 scope 253': ['vip', 'equivalent', { scope: 'link' }],
        '10.0.0.4 peer 10.0.1.4': ['vip', 'equivalent', { peer: '10.0.1.4', cidr_netmask: '32' }],
        '10.0.0.5/24 autojoin': ['IPaddr2', 'approximate'],
        '224.0.0.5/32 autojoin': ['vip', 'equivalent', { autojoin: 'true' }],
        '10.0.0.6/24 scope link label "a b"': ['vip', 'approximate', { iflabel: undefined }],
        'fd00::1/64 -nodad': ['retry-IPaddr2', 'exact', { nodad: undefined }],
        'fd00::2/64 scope link preferred_lft 60': [
          'retry-IPaddr2',
          'exact',
          { nodad: 'true', scope: undefined },
        ],
        'fd00::3/64 home': ['vip', 'equivalent', { home: 'true', nodad: 'true' }],
        'fd00::4/64 mngtmpaddr -nodad': ['vip', 'equivalent', { mngtmpaddr: 'true', nodad: undefined }],
        'fd00::5/63 mngtmpaddr': ['retry-IPaddr2', 'approximate', { mngtmpaddr: undefined, nodad: 'true' }],
        'fe80::9/64': ['retry-IPaddr2', 'exact', { nodad: 'true' }],
        'fd00::6 peer FD00:0::7': ['vip', 'equivalent', { peer: 'fd00::7', preferred_lft: '0' }],
        'ff05::8/64 autojoin': ['vip', 'equivalent', { autojoin: 'true', nodad: 'true' }],
      };
    const list = Object.keys(entries).join('\n');
    const text = renderVrrpInstance({ lines: `virtual_ipaddress_excluded {\n${list}\n}` });
    const { plan, diagnostics } = translateNodes({ n1: text, n2: text.replace('10.0.1.4', '10.0.1.5') });
    for (const [entry, [agent, fate, expectedAttributes = {}]] of Object.entries(entries)) {
      const line = text.split('\n').indexOf(entry) + 1;
      expect([
        entry,
        plan?.fates.find((candidate) => candidate.file === 'n1.conf' && candidate.line === line)?.fate,
      ]).toEqual([entry, fate]);
      const ip = entry.replace(/[ /].*/, '');
      const found = plan?.resources.find(
        (resource) => resource.kind === 'primitive' && resource.attributes['ip'] === ip,
      );
      if (found?.kind !== 'primitive') throw new Error(entry);
      expect([entry, found.agent.split(':').at(-1)]).toEqual([entry, agent]);
      expect(found.attributes).toMatchObject(
        Object.fromEntries(Object.entries(expectedAttributes).filter(([, value]) => value !== undefined)),
      );
      for (const [name, value] of Object.entries(expectedAttributes))
        if (value === undefined) expect(found.attributes).not.toHaveProperty(name);
    }
    expect(plan?.files.map(({ path }) => path.split('/').at(-1))).toEqual(['vip', 'retry-IPaddr2']);
    const refused = diagnostics.filter(({ code }) => code === 'KP364').map(({ summary }) => summary);
    expect(refused).toEqual([
      'no node holds 10.0.0.5, because the kernel rejects it with autojoin',
      'no node holds fd00::5, because the kernel rejects it with mngtmpaddr',
    ]);
    const other = plan?.fates.find(({ file, path }) => file === 'n2.conf' && path.includes('10.0.1.5'));
    expect(other?.reason).toContain('The first node has a different set of options, which will apply');
  });
});

describe.each<AgentProfile>(['fast', 'standard'])('the label of a VIP in the %s profile', (agents) => {
  /**
   * Translates one node for each pair of interface name and virtual_ipaddress entry. Returns the VIP's `iflabel`, the
   * outcomes of the entries, and the warnings about dropped labels.
   */
  function translateLabeledVips(...entries: readonly (readonly [nic: string, entry: string])[]) {
    const texts = entries.map(([nic, entry], index) => [
      `lb${index + 1}`,
      renderVrrpInstance({ interface: nic, addresses: [entry] }),
    ]);
    const { plan, diagnostics } = planNodes(Object.fromEntries(texts), { agents });
    const address = plan.resources.find(({ id }) => id === 'vip-192.0.2.1');
    return {
      plan,
      iflabel: address?.kind === 'primitive' ? address.attributes['iflabel'] : undefined,
      fates: plan.fates.filter(({ path }) => path.includes('192.0.2.1')).map(({ fate }) => fate),
      left: diagnostics.filter(({ code }) => code === 'KP308').map(({ summary }) => summary),
    };
  }

  it('is kept if it has the form INTERFACE:NAME with the same name on every node', () => {
    const same = translateLabeledVips(
      ['eth0', '192.0.2.1/24 label eth0:web'],
      ['ens3', '192.0.2.1/24 label ens3:web'],
    );
    expect(same).toMatchObject({ iflabel: 'web', fates: ['exact', 'exact'], left: [] });
    const none = translateLabeledVips(['eth0', '192.0.2.1/24 label eth0'], ['ens3', '192.0.2.1/24']);
    expect(none).toMatchObject({ iflabel: undefined, fates: ['exact', 'exact'], left: [] });
  });

  const [lost, kept] = ['approximate', 'exact'];
  it.each([
    ['eth0 web', 'ens3 web', [lost, lost], 'label web is left out: IPaddr2 would change it to eth0:web'],
    [
      'eth0 eth0:web',
      'eth0',
      [lost, kept],
      'label eth0:web is left out: the label must be the same on all nodes, and another line has a different one or none',
    ],
    [
      'eth0',
      'eth0 eth0:web',
      [kept, lost],
      'label eth0:web is left out: the label must be the same on all nodes, and another line has a different one or none',
    ],
    [
      'eth0 eth0:1',
      'eth0 eth0:2',
      [lost, lost],
      'label eth0:1 is left out: the label must be the same on all nodes, and another line has a different one or none',
    ],
    [
      'eth0 eth0:webserver',
      'enp0s31f6',
      [lost, kept],
      'label eth0:webserver is left out: IPaddr2 would change it to enp0s31f6:webserver, more than 15 characters',
    ],
  ])(
    'is left out, with a warning, if the interface and label are "%s" on lb1 and "%s" on lb2',
    (first, second, fates, left) => {
      const [one, other] = [first, second].map((text) => {
        const [nic = '', label] = text.split(' ');
        return [nic, `192.0.2.1/24${label === undefined ? '' : ` label ${label}`}`] as const;
      });
      if (!one || !other) throw new Error('two nodes');
      expect(translateLabeledVips(one, other)).toMatchObject({ iflabel: undefined, fates, left: [left] });
    },
  );
});
