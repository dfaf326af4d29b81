import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import {
  generateNetworkdFiles,
  generateStaticNetworkScript,
} from '../../src/mapping/network/static-network.ts';
import { parseKeepalivedConf } from '../keepalived/understand-text.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { createTestHost, destroyTestHosts, listHostAddresses } from './address-hosts.ts';
import type { RoutingHost } from './routing-host.ts';

const networkd = '/lib/systemd/systemd-networkd';
const canRunNetworkd =
  ['ip', networkd].every(requireTool) && requireRoot('networkd runs in namespaces of its own');

const entries = `static_ipaddress {
  192.0.2.100/24 dev eth0
  198.18.7.102/24 brd 198.18.7.255 dev eth0 scope link label eth0:7
  198.18.8.103/24 dev eth1
  198.18.9.104 peer 198.18.9.105 dev eth0
  2001:db8::100/64 dev eth0
  2001:db8::102/64 dev eth0 home
  2001:db8::103/128 dev eth0
  2001:db8::104/64 dev eth0 noprefixroute
}
static_routes {
  198.51.100.0/24 via 192.0.2.254 dev eth0 src 192.0.2.100
  198.51.102.0/24 dev eth1 table 100 metric 7 mtu 1400 initcwnd 20 quickack 1
  198.51.103.0/24 dev eth0 scope link
  blackhole 198.51.101.0/24
  unreachable 198.51.104.0/24
  default via 203.0.113.254 dev eth1 table 101 onlink
  2001:db8:1::/48 via 2001:db8::2 dev eth0 metric 5 pref high
}
static_rules {
  from 192.0.2.100 table 100 preference 50
  from 2001:db8::100 to 2001:db8:9::/48 prohibit preference 51
  not iif eth1 fwmark 0x10/0xff table 101 preference 52
  to 198.51.100.0/24 ipproto tcp dport 80-90 sport 1024-2048 table 100 preference 53
  tos 0x10 oif eth0 uidrange 10-20 table 100 suppress_prefixlength 8 preference 54
}
`;
const entriesUnsupportedByNetworkd = `static_ipaddress {
  198.18.8.103/24 dev eth0 preferred_lft 900
  2001:db8::103/64 dev eth0 preferred_lft 900
}
static_routes {
  198.51.100.0/24 dev eth0 tos 16
  198.51.101.0/24 nexthop via 192.0.2.1 dev eth0 nexthop via 192.0.2.2 dev eth0
  198.51.102.0/24 via 192.0.2.1
  198.51.103.0/24 dev eth0 mtu lock 1400 hoplimit 5
  198.51.104.0/24 dev eth0 table office
}
static_rules {
  from 192.0.2.1 goto 200 preference 50
  from 192.0.2.2 table office preference 51
}
`;
const translateToNetworkdFiles = (text: string) => generateNetworkdFiles(parseKeepalivedConf(text).value);

afterEach(destroyTestHosts);

/**
 * Runs systemd-networkd on the test host until it has configured both interfaces, with the drop-in files that kp2pcm
 * generates from the given keepalived.conf. Private mounts hide the network configuration of the real machine. As in a
 * container, there is no udev and /sys is read-only.
 */
function runNetworkd(host: RoutingHost, text: string): void {
  const baseAddressSettings: Readonly<Record<string, string>> = {
    eth0: 'Address=192.0.2.1/24\n[Address]\nAddress=2001:db8::1/64\nDuplicateAddressDetection=none\n',
    eth1: 'Address=203.0.113.1/24\n',
  };
  for (const [link, lines] of Object.entries(baseAddressSettings)) {
    const network = `[Match]\nName=${link}\n[Network]\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n${lines}`;
    writeFileSync(join(host.folder, `${link}.network`), network);
  }
  for (const { interface: link, content } of translateToNetworkdFiles(text))
    writeFileSync(join(host.folder, `${link}.conf`), content);
  const copies = Object.keys(baseAddressSettings).map(
    (link) =>
      `mkdir ${link}.network.d; cp '${host.folder}/${link}.network' .; cp '${host.folder}/${link}.conf' ${link}.network.d/50.conf`,
  );
  const script = `set -e
mount -t tmpfs none /run
mkdir -p /run/systemd/netif/links /run/systemd/netif/leases /run/systemd/netif/lldp
chown -R systemd-network:systemd-network /run/systemd/netif
mount -t sysfs -o ro none /sys
mkdir -p /etc/systemd/network
mount -t tmpfs none /etc/systemd/network
cd /etc/systemd/network
${copies.join('\n')}
${networkd} &
trap "kill -KILL $!" EXIT
cd /run/systemd/netif/links
timeout 60 sh -c 'until [ "$(grep -sl ^ADMIN_STATE=configured [0-9]* | wc -l)" = 2 ]; do sleep 0.1; done'`;
  const { status, log } = host.run(['unshare', '-m', '/bin/sh', '-c', script]);
  expect(status, log).toBe(0);
  // Check that the log has no warning about a line of the generated files. networkd does not fail on an invalid line,
  // but only logs a warning.
  expect(log).not.toMatch(/\.conf:\d+/);
}

/**
 * Returns the host's routes and policy rules, without two harmless differences between networkd and the `ip` command.
 * networkd sets its own `proto` value. It also adds `lookup main` to `prohibit` rules, where it has no effect.
 */
const listNormalisedRoutesAndRules = (host: RoutingHost) =>
  host
    .listRoutesAndRules()
    .map((line) => line.replace(/ proto (?:static|keepalived|18)(?= |$)/, ''))
    .map((line) => line.replace(/ lookup main (prohibit)$/, ' $1'));

describe('the drop-in files for systemd-networkd', () => {
  it.skipIf(!canRunNetworkd)(
    'create the same addresses, routes and rules as the static network script',
    async () => {
      const byScript = await createTestHost();
      const path = join(byScript.folder, 'static');
      writeFileSync(path, generateStaticNetworkScript(parseKeepalivedConf(entries).value) ?? '');
      const { log } = byScript.run(['/bin/sh', path, 'start']);
      expect(log).toBe('');
      expect(translateToNetworkdFiles(entries).map(({ needsUnit }) => needsUnit)).toEqual([false, false]);
      const byNetworkd = await createTestHost();
      // Remove the existing addresses first, because networkd 252 cannot take them over. It reports "Numerical result
      // out of range".
      byNetworkd.runIpCommands(['address flush dev eth0', 'address flush dev eth1']);
      runNetworkd(byNetworkd, entries);
      const listSortedAddresses = (host: RoutingHost) =>
        listHostAddresses(host)
          .map((line) => line.replace(/ brd 192.0.2.255| brd 203.0.113.255| secondary/g, ''))
          .toSorted();
      expect(listSortedAddresses(byNetworkd)).toEqual(listSortedAddresses(byScript));
      expect(listNormalisedRoutesAndRules(byNetworkd)).toEqual(listNormalisedRoutesAndRules(byScript));
    },
  );

  it('name each option that networkd cannot express, and leave its entry to the systemd unit', () => {
    const [file, ...others] = translateToNetworkdFiles(entriesUnsupportedByNetworkd);
    expect(others).toEqual([]);
    expect(file).toMatchObject({ interface: 'eth0', needsUnit: true });
    const named = [...(file?.content.matchAll(/^# systemd.network\(5\) cannot express: (.*)$/gm) ?? [])];
    expect(named.map(([, words]) => words)).toEqual([
      'preferred_lft 900',
      'tos',
      'no interface is named, nexthop',
      'no interface is named',
      'mtu lock, hoplimit',
      'table office by its name',
      'goto',
      'table office by its name',
    ]);
    expect(file?.content.match(/^\[/gm)).toHaveLength(1);
    expect(file?.content).toMatch(/enable --now kp2pcm-static-network\.service$/m);
    expect(file?.content).not.toContain('leave the unit disabled');
  });

  it.each([
    ['one interface', 'static_ipaddress {\n192.0.2.1/24 dev eth0\n}\n', [true]],
    [
      'two interfaces',
      'static_ipaddress {\n192.0.2.1/24 dev eth0\n192.0.2.2/24 dev eth1\n}\n',
      [false, false],
    ],
    [
      'a route that networkd cannot express',
      'static_ipaddress {\n192.0.2.1/24 dev eth0\n}\nstatic_routes {\n198.51.100.0/24 via 192.0.2.9\n}\n',
      [false],
    ],
  ])('advise disabling the systemd unit only if one file has all entries: %s', (_, text, alone) => {
    const files = translateToNetworkdFiles(text);
    expect(files.map(({ content }) => content.includes('leave the unit disabled'))).toEqual(alone);
    expect(
      files.map(({ content }) => !content.includes('from /usr/local/sbin/kp2pcm-static-network')),
    ).toEqual(alone);
  });
});
