import { afterEach, describe, expect, it } from 'vitest';
import { translateNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import {
  canUseNetworkNamespaces,
  createTestHost,
  destroyTestHosts,
  listHostAddresses,
} from './address-hosts.ts';
import { ocfStatuses } from './agent-sandbox.ts';
import type { RoutingHost } from './routing-host.ts';

afterEach(destroyTestHosts);

const node = { CRM_meta_on_node: 'lb1' };
const master = ['state MASTER', 'priority 200'];
const recurringMonitorParameters = { ...node, CRM_meta_interval: '10000' };

const interfaceNames = ['eth0', 'eth1'];
function readPromoteSecondaries(host: RoutingHost): string[] {
  return interfaceNames.map((name) =>
    host.run(['cat', `/proc/sys/net/ipv4/conf/${name}/promote_secondaries`]).output.trim(),
  );
}
function setPromoteSecondaries(host: RoutingHost, name: string, value: string): void {
  host.run(['/bin/sh', '-c', `echo ${value} >/proc/sys/net/ipv4/conf/${name}/promote_secondaries`]);
}

describe.skipIf(!canUseNetworkNamespaces)('ocf:kp2pcm:promote-secondaries', () => {
  const runAgent = (
    host: RoutingHost,
    action: string,
    parameters: Record<string, string> = recurringMonitorParameters,
  ) =>
    host.runAgent('promote-secondaries', action, 'promote:0', { interfaces: 'eth0 none', ...parameters })
      .status;
  const disablePromoteSecondaries = (host: RoutingHost) => {
    for (const name of interfaceNames) setPromoteSecondaries(host, name, '0');
  };

  it('turns the sysctl on for its interfaces, and turns it off again at its stop', async () => {
    const host = await createTestHost();
    disablePromoteSecondaries(host);
    expect(runAgent(host, 'monitor')).toBe(ocfStatuses.notRunning);
    for (const _ of [1, 2]) expect(runAgent(host, 'start')).toBe(0);
    expect([runAgent(host, 'monitor'), ...readPromoteSecondaries(host)]).toEqual([0, '1', '0']);
    for (const _ of [1, 2]) expect(runAgent(host, 'stop')).toBe(0);
    expect([runAgent(host, 'monitor'), ...readPromoteSecondaries(host)]).toEqual([
      ocfStatuses.notRunning,
      '0',
      '0',
    ]);
  });

  it('does not change a sysctl that was already on, or an interface that is listed for another node', async () => {
    const host = await createTestHost();
    disablePromoteSecondaries(host);
    setPromoteSecondaries(host, 'eth1', '1');
    const parameters = { ...recurringMonitorParameters, interfaces: 'eth1 @lb2 eth0' };
    runAgent(host, 'start', parameters);
    expect(readPromoteSecondaries(host)).toEqual(['0', '1']);
    runAgent(host, 'stop', parameters);
    expect(readPromoteSecondaries(host)).toEqual(['0', '1']);
  });

  it('turns the sysctl on again at the next monitor if it has been reset', async () => {
    const host = await createTestHost();
    disablePromoteSecondaries(host);
    runAgent(host, 'start');
    setPromoteSecondaries(host, 'eth0', '0');
    expect([runAgent(host, 'monitor'), ...readPromoteSecondaries(host)]).toEqual([0, '1', '0']);
  });

  it('refuses to start with an unclosed quote in its interfaces, but can still be stopped', async () => {
    const host = await createTestHost();
    expect(runAgent(host, 'start', { ...node, interfaces: "eth0 '" })).toBe(ocfStatuses.notConfigured);
    expect(runAgent(host, 'stop', { ...node, interfaces: "eth0 '" })).toBe(0);
  });

  it('keeps the other addresses of a subnet when the primary address is removed', async () => {
    const host = await createTestHost();
    disablePromoteSecondaries(host);
    const countSurvivingAddresses = () => {
      host.runIpCommands(['address add 198.51.100.1/24 dev eth0', 'address add 198.51.100.2/24 dev eth0']);
      host.runIpCommands(['address del 198.51.100.1/24 dev eth0']);
      const found = listHostAddresses(host).filter((line) => line.includes('198.51.100.')).length;
      host.run(['ip', 'address', 'del', '198.51.100.2/24', 'dev', 'eth0']);
      return found;
    };
    expect(countSurvivingAddresses()).toBe(0);
    runAgent(host, 'start');
    expect(countSurvivingAddresses()).toBe(1);
  });

  it.skipIf(!requireTool('keepalived'))('sets and resets the same sysctls as Keepalived', async () => {
    const host = await createTestHost();
    disablePromoteSecondaries(host);
    await host.startKeepalived(
      renderVrrpInstance({
        lines: [...master, 'promote_secondaries'],
        addresses: ['192.0.2.10/24', '198.51.100.10/24 dev eth1'],
      }),
    );
    const byDaemon = readPromoteSecondaries(host);
    await host.stopKeepalived();
    const afterDaemon = readPromoteSecondaries(host);
    runAgent(host, 'start');
    expect(readPromoteSecondaries(host)).toEqual(byDaemon);
    runAgent(host, 'stop');
    expect(readPromoteSecondaries(host)).toEqual(afterDaemon);
  });
});

describe.skipIf(!canUseNetworkNamespaces || !requireTool('nft') || !requireTool('ping'))(
  'ocf:kp2pcm:no-accept',
  () => {
    const runAgent = (host: RoutingHost, action: string, parameters: Record<string, string> = {}) =>
      host.runAgent('no-accept', action, 'no-accept:0', {
        ...node,
        addresses: '192.0.2.10 2001:db8::10 @lb2 192.0.2.1',
        ...parameters,
      }).status;
    const listNftTables = (host: RoutingHost) => host.run(['nft', 'list', 'tables']).output;
    const targets = ['192.0.2.1', '192.0.2.10', '192.0.2.11', '2001:db8::1', '2001:db8::10', '2001:db8::11'];
    /** Pings all addresses at the same time from the host itself, and returns those that reply. */
    const listPingableAddresses = (host: RoutingHost, addresses: readonly string[] = targets) => {
      const pingAll =
        'for address; do ping -q -c 1 -W 1 "$address" >/dev/null && echo "$address" & done; wait';
      const replies = host.run(['sh', '-c', pingAll, 'sh', ...addresses]).output.split('\n');
      return addresses.filter((address) => replies.includes(address));
    };
    const createHostWithVips = async () => {
      const host = await createTestHost();
      for (const number of ['10', '11'])
        host.runIpCommands([
          `address add 192.0.2.${number}/24 dev eth0`,
          `address add 2001:db8::${number}/64 dev eth0 nodad`,
        ]);
      return host;
    };
    const others = ['192.0.2.1', '192.0.2.11', '2001:db8::1', '2001:db8::11'];

    it('drops packets to its addresses and to no others, until it stops', async () => {
      const host = await createHostWithVips();
      expect(listPingableAddresses(host)).toEqual(targets);
      expect(runAgent(host, 'monitor')).toBe(ocfStatuses.notRunning);
      for (const _ of [1, 2]) expect(runAgent(host, 'start')).toBe(0);
      expect(runAgent(host, 'monitor')).toBe(0);
      expect(listPingableAddresses(host)).toEqual(others);
      for (const _ of [1, 2]) expect(runAgent(host, 'stop')).toBe(0);
      expect(runAgent(host, 'monitor')).toBe(ocfStatuses.notRunning);
      expect(listNftTables(host)).toBe('');
      expect(listPingableAddresses(host)).toEqual(targets);
    });

    it('leaves other nftables tables alone, and reports "not running" after its own table is deleted', async () => {
      const host = await createTestHost();
      host.run(['nft', 'add', 'table', 'inet', 'filter']);
      runAgent(host, 'start');
      runAgent(host, 'stop');
      expect(listNftTables(host)).toBe('table inet filter\n');
      runAgent(host, 'start');
      host.run(['nft', 'flush', 'ruleset']);
      expect(runAgent(host, 'monitor')).toBe(ocfStatuses.notRunning);
      expect(runAgent(host, 'stop')).toBe(0);
    });

    it('refuses to start with a value that is not an IP address, and creates no table', async () => {
      const host = await createTestHost();
      for (const words of ['192.0.2.10; }', "'192.0.2.10 drop; #'", 'fe80::1%', "'fe80::1%a\"b'", "'", '']) {
        expect([words, runAgent(host, 'start', { addresses: words })]).toEqual([
          words,
          ocfStatuses.notConfigured,
        ]);
        expect(listNftTables(host)).toBe('');
      }
    });

    it.skipIf(!requireTool('keepalived'))('accepts and drops the same packets as Keepalived', async () => {
      const host = await createHostWithVips();
      const daemon = await createTestHost();
      await daemon.startKeepalived(
        renderVrrpInstance({ id: 10, lines: [...master, 'no_accept'] }) +
          renderVrrpInstance({ id: 11, lines: [...master, 'accept'] }) +
          renderVrrpInstance({
            ...{ id: 6, addresses: ['2001:db8::10/64', 'fe80::10/64'] },
            lines: [
              ...[...master, 'no_accept', 'native_ipv6', 'unicast_src_ip 2001:db8::1'],
              'unicast_peer {\n2001:db8::2\n}',
            ],
          }),
        '(VI_6) Entering MASTER STATE',
      );
      daemon.runIpCommands(['address add 2001:db8::11/64 dev eth0 nodad']);
      runAgent(host, 'start', { addresses: '192.0.2.10 2001:db8::10 fe80::10%eth0' });
      await expect.poll(() => listPingableAddresses(daemon)).toEqual(others);
      expect(listPingableAddresses(host)).toEqual(others);
      const showNftRuleset = (routingHost: RoutingHost) => routingHost.run(['nft', 'list', 'ruleset']).output;
      for (const text of [showNftRuleset(daemon), showNftRuleset(host)]) {
        expect(text).toMatch(/hook input priority filter - 1; policy accept;/);
        expect(text).toMatch(/nd-neighbor-solicit,\s+nd-neighbor-advert/);
        // Check that the rule that accepts IPv6 neighbour discovery comes before the rules that drop packets.
        expect(text).toMatch(/chain in(?:put)? \{[^}]*icmpv6 type (?:[@\w-]+|\{[^}]*\}) accept\s+ip/);
      }
    });

    it.skipIf(!requireTool('keepalived'))(
      'blocks the same VIPs as Keepalived does with vrrp_strict',
      async () => {
        const buildInstance = (id: number, priority: number, lines = '') =>
          renderVrrpInstance({ id, priority, lines });
        const text = [
          'global_defs {\nvrrp_strict\n}\n',
          buildInstance(10, 150),
          buildInstance(11, 150, 'strict_mode off'),
          buildInstance(12, 255),
          buildInstance(13, 150, 'version 3\naccept'),
          buildInstance(14, 150, 'version 2\naccept'),
          buildInstance(15, 150, 'version 3\nno_accept'),
        ].join('');
        const ids = [10, 11, 12, 13, 14, 15];
        const vips = ids.map((id) => `192.0.2.${id}`);
        const listPingableIds = (routingHost: RoutingHost) =>
          listPingableAddresses(routingHost, vips).map((address) => ids[vips.indexOf(address)]);
        const daemon = await createTestHost();
        await daemon.startKeepalived(text, '(VI_15) Entering MASTER STATE');
        const host = await createTestHost();
        for (const id of ids) host.runIpCommands([`address add 192.0.2.${id}/24 dev eth0`]);
        expect(listPingableIds(host)).toEqual(ids);
        const clone = translateNodes({ lb1: text }).plan?.resources.find(({ id }) => id === 'no-accept');
        const words = clone?.kind === 'primitive' ? clone.attributes['addresses'] : undefined;
        expect(runAgent(host, 'start', { addresses: words ?? '' })).toBe(0);
        await expect.poll(() => listPingableIds(daemon)).toEqual([11, 12, 13]);
        expect(listPingableIds(host)).toEqual([11, 12, 13]);
      },
    );
  },
);
