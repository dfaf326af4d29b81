import { describe, expect, it } from 'vitest';
import { translate } from '../../src/pipeline/run-stages.ts';
import { eventCauses } from '../../src/plan/failover-events.ts';
import type { Resource } from '../../src/plan/plan.ts';
import { findAnnouncedHolders } from '../../src/rehearsal/announced-holders.ts';
import { listFailureEvents } from '../../src/rehearsal/events.ts';
import { deriveLayout, listWhatIsNotRehearsed } from '../../src/rehearsal/layout.ts';
import { parseRoutes } from '../../src/rehearsal/probed-vips.ts';
import {
  findUnitOfCheck,
  stopsKeepalived,
  writeCheckSwitch,
  writeStandInScript,
} from '../../src/rehearsal/stand-ins.ts';
import { listMachines } from '../../src/rehearsal/wiring.ts';
import { removeVirtualServers } from '../../src/rehearsal/without-virtual-servers.ts';
import { createInput, deriveLayoutOfNodes, derivePairLayout, writeConfiguration } from './sample-layout.ts';

const check = 'vrrp_script chk {\n script "/opt/check it"\n interval 2\n fall 3\n}';
const tracking = 'track_script {\n chk\n}';

describe('the networks of a rehearsal', () => {
  it('give the nodes and the client free addresses in the subnet of the VIP', () => {
    expect(derivePairLayout().networks).toMatchObject([
      {
        interfaces: ['eth0', 'eth0'],
        vips: ['10.1.0.2'],
        subnets: [
          { prefixLength: 24, nodeAddresses: [['10.1.0.3'], ['10.1.0.4']], clientAddress: '10.1.0.5' },
        ],
      },
    ]);
  });

  it('give a node the address that the other node names as its unicast peer', () => {
    const { layout } = deriveLayoutOfNodes({
      a: writeConfiguration(150, 'unicast_peer {\n 10.1.0.22\n}'),
      b: writeConfiguration(100, 'unicast_peer {\n 10.1.0.21\n}'),
    });
    expect(layout?.networks[0]?.subnets[0]?.nodeAddresses).toEqual([['10.1.0.21'], ['10.1.0.22']]);
  });

  it('connect interfaces that have different names on the two nodes', () => {
    const { layout } = deriveLayoutOfNodes({
      a: writeConfiguration(150),
      b: writeConfiguration(100).replace('eth0', 'ens3'),
    });
    expect(layout?.networks.map(({ interfaces }) => interfaces)).toEqual([['eth0', 'ens3']]);
  });

  it('include a third machine if there is a quorum device', () => {
    expect(listMachines(derivePairLayout('', '', { quorumDevice: 'judge' }))).toEqual([
      'lb1',
      'lb2',
      'qnetd',
    ]);
  });
});

it('a rehearsal has a failure event for each check and tracked interface, and waits for interval times fall', () => {
  const layout = derivePairLayout(`${tracking}\ntrack_interface {\n eth1\n}`, check);
  const events = listFailureEvents(layout, eventCauses);
  expect(events.map(({ titles }) => titles[0])).toEqual([
    'chk fails',
    'eth1 goes down',
    'The active node leaves',
    'The active node loses its link',
    'The active node dies',
    'The nodes lose contact',
  ]);
  expect(events[0]?.reactionMs[0]).toBeGreaterThan(6000);
});

it('a rehearsal replaces track and notify scripts with stubs, and quotes their arguments', () => {
  const layout = derivePairLayout(`${tracking}\nnotify_master "/opt/up $(reboot)"`, check);
  const script = layout.nodes.map((node) => writeStandInScript(layout, node))[0];
  expect(script).toMatch(/^add_stub .*act_as_check.* '?\/opt\/check'? '?it'?$/m);
  expect(script).toMatch(/^add_stub .*MASTER.* '?\/opt\/up'? '\$\(reboot\)'$/m);
});

it('a script behind an interpreter exists on the nodes', () => {
  const layout = derivePairLayout(
    tracking,
    'vrrp_script chk {\n script "/bin/bash /etc/keepalived/chk.sh"\n}',
  );
  expect(layout.nodes.map((node) => writeStandInScript(layout, node))[0]).toContain(
    'add_placeholder /etc/keepalived/chk.sh',
  );
});

it.each([
  ['weight 0', '', 254],
  ['weight 1', '', -254],
  ['weight -1', '', 254],
  ['weight 1 reverse', '', 254],
  ['weight 1', 'weight -1', 254],
  ['weight -1\n init_file 5', '', 254],
])(
  'a tracked file with "%s" and the entry "%s" fails with a value that lowers the priority',
  (own, entry, value) => {
    const { nodes } = derivePairLayout(
      `track_file {\n f ${entry}\n}`,
      `track_file f {\n file /run/f\n ${own}\n}`,
    );
    expect(nodes.map((node) => writeCheckSwitch(node, { kind: 'file', name: 'f' }, true))[0]).toBe(
      `switch_file /run/f ${value}`,
    );
  },
);

describe('the service of a VIP', () => {
  const nginx =
    'notify_master "/usr/bin/systemctl start nginx"\nnotify_backup "/usr/bin/systemctl stop nginx"';

  it.each([
    [false, 'kept'],
    [true, 'replaced'],
  ])('follows a unit that a notify script starts, with --manage-services %s', (manageServices, fate) => {
    const layout = derivePairLayout(nginx, '', { manageServices });
    expect(layout.units).toEqual([
      { name: 'nginx', isManaged: manageServices, isEnabled: false, stopS: 0, groups: ['VI_1'] },
    ]);
    const [script] = layout.nodes.map((node) => writeStandInScript(layout, node));
    expect(script).toContain(`act_as_notify_script VI_1 MASTER ${fate} start nginx`);
    expect(script).toMatch(/^add_service .*61000:\/run\/rehearsal\/nginx\/running/m);
  });

  it('keeps its unit if a check fails that only lies in a directory of the same name', () => {
    const checks = `vrrp_script web {\n script "pidof haproxy"\n}\nvrrp_script chk {\n script /etc/haproxy/disk.sh\n}`;
    const layout = derivePairLayout('track_script {\n chk\n web\n}', checks, { manageServices: true });
    const findUnit = (name: string) =>
      layout.nodes.map((node) => findUnitOfCheck(layout, node, { kind: 'script', name })?.unit)[0];
    expect([findUnit('web'), findUnit('chk')]).toEqual(['haproxy', undefined]);
  });

  it('loses Keepalived only with a check whose real script stops it', () => {
    const stopping = `vrrp_script web {\n script "/bin/sh -c 'pidof haproxy || systemctl stop keepalived'"\n}`;
    const [node] = derivePairLayout('track_script {\n chk\n web\n}', `${check}\n${stopping}`).nodes;
    expect(['web', 'chk'].map((name) => node && stopsKeepalived(node, name))).toEqual([true, false]);
  });

  it('follows a managed unit, which fails together with its check', () => {
    const haproxy = 'vrrp_script chk {\n script "/usr/bin/killall -0 haproxy"\n}';
    const layout = derivePairLayout(tracking, haproxy, { manageServices: true });
    expect(layout.vips).toMatchObject([{ units: ['haproxy'] }]);
    expect(
      layout.nodes.map((node) => findUnitOfCheck(layout, node, { kind: 'script', name: 'chk' }))[0],
    ).toEqual({
      unit: 'haproxy',
      isReplaced: false,
    });
  });

  it('does not follow a unit that the node itself needs', () => {
    expect(derivePairLayout('notify_master "/usr/bin/systemctl restart ssh"').units).toEqual([]);
  });
});

it('the virtual routes of a VIP are named as those that ip prints', () => {
  const { vips } = derivePairLayout(
    'virtual_routes {\n 0.0.0.0/0 via 10.1.0.1\n 10.9.0.1/32 dev eth0 table 7\n}',
  );
  expect(vips[0]?.routes).toEqual(parseRoutes('[{"dst":"default"},{"dst":"10.9.0.1","table":"7"}]', 'ipv4'));
});

it('the holder after a loss of contact is an announced difference only if the pair has a quorum device', () => {
  const findHolders = (options: Parameters<typeof derivePairLayout>[2]) => {
    const layout = derivePairLayout('', '', options);
    return findAnnouncedHolders(
      layout,
      listFailureEvents(layout, ['contact']).map((event) => ({ event, node: 'a' })),
    );
  };
  expect(findHolders({})).toEqual([[], []]);
  expect(findHolders({ quorumDevice: 'judge' })).toMatchObject([
    [{ address: '10.1.0.2', holders: ['a'] }],
    [],
  ]);
});

describe('a feature that cannot be rehearsed', () => {
  it('is left out if it is a virtual_server, and all other lines keep their numbers', () => {
    const server =
      'global_defs {\n lvs_flush\n}\nvirtual_server 10.1.0.2 80 {\n lb_algo rr\n real_server 10.1.0.9 80 {\n }\n}';
    const input = createInput({
      a: writeConfiguration(150, '', server),
      b: writeConfiguration(100, '', server),
    });
    const reduced = removeVirtualServers(input);
    expect(reduced?.files.read('a.conf')).toMatchObject({
      text: writeConfiguration(150, '', 'global_defs {\n\n}\n\n\n\n\n'),
    });
    expect(reduced && translate(reduced).plan).not.toHaveProperty('balancers');
    expect(removeVirtualServers(createInput({ a: writeConfiguration(150) }))).toBeUndefined();
  });

  it('makes the rehearsal refuse with KP591 and name the page of the manual if it is a database', () => {
    const { plan, subject } = derivePairLayout();
    const [{ origin }] = plan.resources as [Resource];
    const followed = [{ id: 'db', origin, group: 'VI_1', resource: 'db-clone' }];
    const input = createInput({ a: writeConfiguration(150), b: writeConfiguration(100) });
    expect(deriveLayout(input, { ...subject, plan: { ...plan, followed } })).toEqual({
      diagnostics: [
        expect.objectContaining({ code: 'KP591', help: expect.stringContaining('docs/guide/database.md') }),
      ],
    });
  });

  it('is listed in the result if the rehearsal can run without it, such as use_vmac', () => {
    expect(listWhatIsNotRehearsed(derivePairLayout()).join()).toMatch(/scripts.*firewall.*distribution/);
    expect(listWhatIsNotRehearsed(derivePairLayout('use_vmac')).join()).toContain('virtual MAC address');
  });
});
