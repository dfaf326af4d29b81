import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { generateStaticNetworkScript } from '../../src/mapping/network/static-network.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { parseKeepalivedConf } from '../keepalived/understand-text.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { RoutingHost } from './routing-host.ts';

const configuration = `global_defs {
  default_interface eth1
}
static_ipaddress {
  192.0.2.100/24 dev eth0
  203.0.113.101/24
  198.18.7.102/24 brd 198.18.7.255 dev eth0 scope link label eth0:7
  198.18.8.103/24 dev eth0 preferred_lft 900
  198.18.9.104 peer 198.18.9.105 dev eth0
  2001:db8::100/64 dev eth0
  2001:db8::101/64 dev eth0 -nodad
  2001:db8::102/64 dev eth0 preferred_lft 900 home
  2001:db8::103/128 dev eth0
  2001:db8::104/64 dev eth0 noprefixroute
  2001:db8::105 peer 2001:db8::106 dev eth0
}
static_routes {
  198.51.100.0/24 via 192.0.2.254 dev eth0 src 192.0.2.100
  blackhole 198.51.101.0/24
  2001:db8:1::/48 via 2001:db8::2 dev eth0 metric 5
}
static_rules {
  from 192.0.2.100 table 100 preference 50
  from 2001:db8::100 to 2001:db8:9::/48 prohibit preference 51
}
vrrp_instance VI_1 {
  state MASTER
  interface eth0
  virtual_router_id 51
  priority 255
  virtual_ipaddress {
    192.0.2.10/24
  }
}
`;

const canUseNetworkNamespaces =
  requireTool('ip') && requireRoot('addresses are added in a network namespace');

let host: RoutingHost;
beforeAll(async () => {
  if (canUseNetworkNamespaces) host = await RoutingHost.open();
});
afterAll(() => host?.close());

/**
 * Returns the host's IP addresses except the VIP, as sorted lines. Details that change over time, such as lifetimes and
 * the `tentative` flag, are masked so that results can be compared.
 */
function listAddressesExceptVip(): string[] {
  const { output } = host.run(['ip', '-o', 'address', 'show']);
  const lines = output.split('\n').map((line) =>
    line
      .replace(/^\d+: |\\/g, '')
      .replace(/\b\d+sec/g, (time) => (time === '0sec' ? 'never' : 'for a time'))
      .replace(' tentative', '')
      .replace(/\s+/g, ' ')
      .trim(),
  );
  return lines.filter((line) => line !== '' && !line.includes(' 192.0.2.10/24 ')).sort();
}

const listEntries = () => [listAddressesExceptVip(), host.listRoutesAndRules()];

describe('the script for static addresses, routes and rules', () => {
  const script = generateStaticNetworkScript(parseKeepalivedConf(configuration).value) ?? '';

  it.skipIf(!requireTool('shellcheck') || !requireTool('shfmt'))(
    'passes ShellCheck, and shfmt has nothing to change',
    () => {
      execFileSync('shellcheck', ['-'], { input: script });
      expect(execFileSync('shfmt', ['-i', '2', '-ci'], { input: script, encoding: 'utf8' })).toBe(script);
    },
  );

  it.each(hostileTexts.filter((text) => text !== ''))('passes %j to ip unchanged', (text) => {
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-static-'));
    const { value } = parseKeepalivedConf(configuration);
    const [route] = value.staticRoutes;
    const hostile = route ? [{ ...route, device: text, table: text }] : [];
    const words = join(folder, 'words');
    writeFileSync(join(folder, 'ip'), `#!/bin/sh\nprintf '%s\\0' "$@" >>${words}\n`, { mode: 0o755 });
    const content =
      generateStaticNetworkScript({
        ...value,
        staticAddresses: [],
        staticRules: [],
        staticRoutes: hostile,
      }) ?? '';
    const PATH = `${folder}:${process.env['PATH']}`;
    execFileSync('bash', ['-s', 'start'], { input: content, env: { PATH, RUNTIME_DIRECTORY: folder } });
    expect(readFileSync(words, 'utf8')).toContain(
      ['table', text, 'via', '192.0.2.254', 'dev', text, ''].join('\0'),
    );
    expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
    rmSync(folder, { recursive: true });
  });

  it('is not generated if the configuration has no static entries', () => {
    expect(generateStaticNetworkScript(parseKeepalivedConf('vrrp_instance VI_1 {\n}').value)).toBeUndefined();
  });

  it.skipIf(!canUseNetworkNamespaces || !requireTool('keepalived'))(
    'adds the same entries as Keepalived, and none twice',
    async () => {
      const path = join(host.folder, 'static');
      writeFileSync(path, script);
      chmodSync(path, 0o755);
      const before = listEntries();
      await host.startKeepalived(configuration);
      const withDaemon = listEntries();
      await host.stopKeepalived();
      // Delete the address with a peer by hand, because Keepalived 2.2.7 fails to remove it when it stops.
      host.run('ip address del 198.18.9.104 peer 198.18.9.105/32 dev eth0'.split(' '));
      expect(listEntries()).toEqual(before);
      expect(withDaemon).not.toEqual(before);
      const start = () => host.run([path, 'start'], { RUNTIME_DIRECTORY: host.folder });
      for (const _ of ['missing', 'present']) {
        expect(start()).toMatchObject({ status: 0, log: '' });
        expect(listEntries()).toEqual(withDaemon);
      }
    },
  );
});

describe.skipIf(!canUseNetworkNamespaces || !requireTool('keepalived'))('a lost static entry', () => {
  const text = configuration.replace(/^static_ipaddress.*?(?=^vrrp_instance)/ms, () =>
    [
      'static_ipaddress {\n198.18.0.1/24 dev eth1\n2001:db8:5::1/64 dev eth1\n198.18.1.1/24 dev eth1 no_track\n}',
      'static_routes {\n198.51.100.0/24 via 198.18.0.2 dev eth1\n}',
      'static_rules {\nfrom 198.18.0.1 table 100 preference 50\n}\n',
    ].join('\n'),
  );
  const events = [
    ['link set eth1 down', 'link set eth1 up'],
    // Keepalived 2.2.7 does not restore these two.
    ['rule del preference 50'],
    ['route del 198.51.100.0/24'],
    [
      'address del 198.18.1.1/24 dev eth1',
      'address del 198.18.0.1/24 dev eth1',
      'link set eth1 down',
      'link set eth1 up',
    ],
  ];

  it.each(['Keepalived', 'the script'])('is restored by %s, unless it has no_track', async (keeper) => {
    host.close();
    host = await RoutingHost.open();
    if (keeper === 'Keepalived') await host.startKeepalived(text);
    else onTestFinished(watchInBackground(text));
    const read = () =>
      `${listEntries()}`
        .match(/198\.18\.\d\.1|198\.51\.100|2001:db8:5::1/g)
        ?.sort()
        .join(' ');
    await expect
      .poll(read, { timeout: 5000 })
      .toBe('198.18.0.1 198.18.0.1 198.18.1.1 198.51.100 2001:db8:5::1');
    for (const commands of events) {
      if (keeper === 'Keepalived' && /^(?:rule|route) /.test(`${commands}`)) continue;
      host.runIpCommands(commands);
      const untracked = commands === events.at(-1) ? '' : '198.18.1.1 ';
      await expect
        .poll(read, { timeout: 5000, message: `${commands}` })
        .toBe(`198.18.0.1 198.18.0.1 ${untracked}198.51.100 2001:db8:5::1`);
    }
  });
});

/** Starts the script as its unit does, and returns a function that stops it. */
function watchInBackground(text: string): () => void {
  const path = join(host.folder, 'static');
  writeFileSync(path, generateStaticNetworkScript(parseKeepalivedConf(text).value) ?? '');
  const { output } = host.run(['bash', '-c', 'setsid bash "$0" watch &>/dev/null & echo $!', path], {
    RUNTIME_DIRECTORY: host.folder,
  });
  expect(output).toMatch(/^\d+\n$/);
  return () => void process.kill(-Number(output));
}
