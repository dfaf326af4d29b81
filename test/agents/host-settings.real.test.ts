import { afterEach, describe, expect, it } from 'vitest';
import { translateNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { vrrpInstance } from '../vrrp-instance.ts';
import { addresses, closeHosts, isPossible, openHost } from './address-hosts.ts';
import { statuses } from './agent-stage.ts';
import type { RoutingHost } from './routing-host.ts';

afterEach(closeHosts, 60_000);

const node = { CRM_meta_on_node: 'lb1' };
const master = ['state MASTER', 'priority 200'];
const repeated = { ...node, CRM_meta_interval: '10000' };

const values = ['eth0', 'eth1'];
function sysctls(host: RoutingHost): string[] {
  return values.map((name) =>
    host.run(['cat', `/proc/sys/net/ipv4/conf/${name}/promote_secondaries`]).output.trim(),
  );
}
function setSysctl(host: RoutingHost, name: string, value: string): void {
  host.run(['/bin/sh', '-c', `echo ${value} >/proc/sys/net/ipv4/conf/${name}/promote_secondaries`]);
}

describe.skipIf(!isPossible)('ocf:kp2pcm:promote-secondaries', () => {
  const call = (host: RoutingHost, action: string, parameters: Record<string, string> = repeated) =>
    host.call('promote-secondaries', action, 'promote:0', { interfaces: 'eth0 none', ...parameters }).status;
  const off = (host: RoutingHost) => {
    for (const name of values) setSysctl(host, name, '0');
  };

  it('sets the sysctl of its interfaces, and sets back what it has set', async () => {
    const host = await openHost();
    off(host);
    expect(call(host, 'monitor')).toBe(statuses.notRunning);
    for (const _ of [1, 2]) expect(call(host, 'start')).toBe(0);
    expect([call(host, 'monitor'), ...sysctls(host)]).toEqual([0, '1', '0']);
    for (const _ of [1, 2]) expect(call(host, 'stop')).toBe(0);
    expect([call(host, 'monitor'), ...sysctls(host)]).toEqual([statuses.notRunning, '0', '0']);
  });

  it('leaves alone what was on before, and what is for another node', async () => {
    const host = await openHost();
    off(host);
    setSysctl(host, 'eth1', '1');
    const parameters = { ...repeated, interfaces: 'eth1 @lb2 eth0' };
    call(host, 'start', parameters);
    expect(sysctls(host)).toEqual(['0', '1']);
    call(host, 'stop', parameters);
    expect(sysctls(host)).toEqual(['0', '1']);
  });

  it('sets it again where an interface has come back', async () => {
    const host = await openHost();
    off(host);
    call(host, 'start');
    setSysctl(host, 'eth0', '0');
    expect([call(host, 'monitor'), ...sysctls(host)]).toEqual([0, '1', '0']);
  });

  it('refuses words with an open quote, which do not keep it from stopping', async () => {
    const host = await openHost();
    expect(call(host, 'start', { ...node, interfaces: "eth0 '" })).toBe(statuses.notConfigured);
    expect(call(host, 'stop', { ...node, interfaces: "eth0 '" })).toBe(0);
  });

  it('keeps the other addresses of a subnet when the first one goes', async () => {
    const host = await openHost();
    off(host);
    const left = () => {
      host.ip(['address add 198.51.100.1/24 dev eth0', 'address add 198.51.100.2/24 dev eth0']);
      host.ip(['address del 198.51.100.1/24 dev eth0']);
      const found = addresses(host).filter((line) => line.includes('198.51.100.')).length;
      host.run(['ip', 'address', 'del', '198.51.100.2/24', 'dev', 'eth0']);
      return found;
    };
    expect(left()).toBe(0);
    call(host, 'start');
    expect(left()).toBe(1);
  });

  it.skipIf(!requireTool('keepalived'))('does what Keepalived does while it runs', async () => {
    const host = await openHost();
    off(host);
    await host.startDaemon(
      vrrpInstance({
        lines: [...master, 'promote_secondaries'],
        addresses: ['192.0.2.10/24', '198.51.100.10/24 dev eth1'],
      }),
    );
    const byDaemon = sysctls(host);
    await host.stopDaemon();
    const afterDaemon = sysctls(host);
    call(host, 'start');
    expect(sysctls(host)).toEqual(byDaemon);
    call(host, 'stop');
    expect(sysctls(host)).toEqual(afterDaemon);
  });
});

describe.skipIf(!isPossible || !requireTool('nft') || !requireTool('ping'))('ocf:kp2pcm:no-accept', () => {
  const call = (host: RoutingHost, action: string, parameters: Record<string, string> = {}) =>
    host.call('no-accept', action, 'no-accept:0', {
      ...node,
      addresses: '192.0.2.10 2001:db8::10 @lb2 192.0.2.1',
      ...parameters,
    }).status;
  const tables = (host: RoutingHost) => host.run(['nft', 'list', 'tables']).output;
  const targets = ['192.0.2.1', '192.0.2.10', '192.0.2.11', '2001:db8::1', '2001:db8::10', '2001:db8::11'];
  /** Pings each test address from the host itself, and returns the addresses that reply. */
  const answering = (host: RoutingHost) =>
    targets.filter((target) => host.run(['ping', '-q', '-c', '1', '-W', '1', target]).status === 0);
  const withAddresses = async () => {
    const host = await openHost();
    for (const number of ['10', '11'])
      host.ip([
        `address add 192.0.2.${number}/24 dev eth0`,
        `address add 2001:db8::${number}/64 dev eth0 nodad`,
      ]);
    return host;
  };
  const others = ['192.0.2.1', '192.0.2.11', '2001:db8::1', '2001:db8::11'];

  it('drops packets to its addresses and to no others, until it stops', async () => {
    const host = await withAddresses();
    expect(answering(host)).toEqual(targets);
    expect(call(host, 'monitor')).toBe(statuses.notRunning);
    for (const _ of [1, 2]) expect(call(host, 'start')).toBe(0);
    expect(call(host, 'monitor')).toBe(0);
    expect(answering(host)).toEqual(others);
    for (const _ of [1, 2]) expect(call(host, 'stop')).toBe(0);
    expect(call(host, 'monitor')).toBe(statuses.notRunning);
    expect(tables(host)).toBe('');
    expect(answering(host)).toEqual(targets);
  }, 60_000);

  it('leaves the tables of others alone, and says that it does not run when its own has gone', async () => {
    const host = await openHost();
    host.run(['nft', 'add', 'table', 'inet', 'filter']);
    call(host, 'start');
    call(host, 'stop');
    expect(tables(host)).toBe('table inet filter\n');
    call(host, 'start');
    host.run(['nft', 'flush', 'ruleset']);
    expect(call(host, 'monitor')).toBe(statuses.notRunning);
    expect(call(host, 'stop')).toBe(0);
  });

  it('takes for an address nothing else', async () => {
    const host = await openHost();
    for (const words of ['192.0.2.10; }', "'192.0.2.10 drop; #'", 'fe80::1%', "'fe80::1%a\"b'", "'", '']) {
      expect([words, call(host, 'start', { addresses: words })]).toEqual([words, statuses.notConfigured]);
      expect(tables(host)).toBe('');
    }
  });

  it.skipIf(!requireTool('keepalived'))(
    'lets through and drops what Keepalived does',
    async () => {
      const host = await withAddresses();
      const daemon = await openHost();
      await daemon.startDaemon(
        vrrpInstance({ id: 10, lines: [...master, 'no_accept'] }) +
          vrrpInstance({ id: 11, lines: [...master, 'accept'] }) +
          vrrpInstance({
            ...{ id: 6, addresses: ['2001:db8::10/64', 'fe80::10/64'] },
            lines: [
              ...[...master, 'no_accept', 'native_ipv6', 'unicast_src_ip 2001:db8::1'],
              'unicast_peer {\n2001:db8::2\n}',
            ],
          }),
        '(VI_6) Entering MASTER STATE',
      );
      daemon.ip(['address add 2001:db8::11/64 dev eth0 nodad']);
      call(host, 'start', { addresses: '192.0.2.10 2001:db8::10 fe80::10%eth0' });
      await expect.poll(() => answering(daemon)).toEqual(others);
      expect(answering(host)).toEqual(others);
      const shown = (routingHost: RoutingHost) => routingHost.run(['nft', 'list', 'ruleset']).output;
      for (const text of [shown(daemon), shown(host)]) {
        expect(text).toMatch(/hook input priority filter - 1; policy accept;/);
        expect(text).toMatch(/nd-neighbor-solicit,\s+nd-neighbor-advert/);
        // Check that the rule that accepts IPv6 neighbour discovery comes before the rules that drop packets.
        expect(text).toMatch(/chain in(?:put)? \{[^}]*icmpv6 type (?:[@\w-]+|\{[^}]*\}) accept\s+ip/);
      }
    },
    60_000,
  );

  it.skipIf(!requireTool('keepalived'))(
    'has of strict mode the addresses on which Keepalived does not answer',
    async () => {
      const strict = (id: number, priority: number, lines = '') => vrrpInstance({ id, priority, lines });
      const text = [
        'global_defs {\nvrrp_strict\n}\n',
        strict(10, 150),
        strict(11, 150, 'strict_mode off'),
        strict(12, 255),
        strict(13, 150, 'version 3\naccept'),
        strict(14, 150, 'version 2\naccept'),
        strict(15, 150, 'version 3\nno_accept'),
      ].join('');
      const ids = [10, 11, 12, 13, 14, 15];
      const answers = (routingHost: RoutingHost) =>
        ids.filter(
          (id) => routingHost.run(['ping', '-q', '-c', '1', '-W', '1', `192.0.2.${id}`]).status === 0,
        );
      const daemon = await openHost();
      await daemon.startDaemon(text, '(VI_15) Entering MASTER STATE');
      const host = await openHost();
      for (const id of ids) host.ip([`address add 192.0.2.${id}/24 dev eth0`]);
      expect(answers(host)).toEqual(ids);
      const clone = translateNodes({ lb1: text }).plan?.resources.find(({ id }) => id === 'no-accept');
      const words = clone?.kind === 'primitive' ? clone.attributes['addresses'] : undefined;
      expect(call(host, 'start', { addresses: words ?? '' })).toBe(0);
      await expect.poll(() => answers(daemon)).toEqual([11, 12, 13]);
      expect(answers(host)).toEqual([11, 12, 13]);
    },
    60_000,
  );
});
