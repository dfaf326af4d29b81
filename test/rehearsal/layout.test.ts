import { describe, expect, it } from 'vitest';
import { eventKinds, listFailureEvents } from '../../src/rehearsal/events.ts';
import { listWhatIsNotRehearsed } from '../../src/rehearsal/layout.ts';
import { writeStandInScript } from '../../src/rehearsal/stand-ins.ts';
import { listMachines } from '../../src/rehearsal/wiring.ts';
import { deriveLayoutOfNodes, derivePairLayout, writeConfiguration } from './sample-layout.ts';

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
  const events = listFailureEvents(layout, eventKinds);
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

describe('a feature that cannot be rehearsed', () => {
  it('makes the rehearsal refuse with KP591 if it is a virtual_server', () => {
    const server = 'virtual_server 10.1.0.2 80 {\n lb_algo rr\n real_server 10.1.0.9 80 {\n }\n}';
    const { layout, diagnostics } = deriveLayoutOfNodes({
      a: writeConfiguration(150, '', server),
      b: writeConfiguration(100, '', server),
    });
    expect(layout).toBeUndefined();
    expect(diagnostics).toMatchObject([
      { code: 'KP591', summary: expect.stringContaining('virtual_server') },
    ]);
  });

  it('is listed in the result if the rehearsal can run without it, such as use_vmac', () => {
    expect(listWhatIsNotRehearsed(derivePairLayout()).join()).toMatch(/scripts.*firewall.*distribution/);
    expect(listWhatIsNotRehearsed(derivePairLayout('use_vmac')).join()).toContain('virtual MAC address');
  });
});
