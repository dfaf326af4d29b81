import { afterEach, describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';
import { createTestHost, destroyTestHosts } from './address-hosts.ts';
import { getAgentPath } from './agent-sandbox.ts';
import type { RoutingHost } from './routing-host.ts';
import {
  buildKeepalivedConf,
  canRunKeepalived,
  failed,
  getVmacAgentParameters,
  notConfigured,
  notRunning,
  oneAddress,
  runVmacAgent,
  success,
} from './vmac-host.ts';

afterEach(destroyTestHosts);

/**
 * Returns the `ip link` details of a VMAC interface, and the sysctl settings of that interface and its parent eth0.
 * The rp_filter setting of other interfaces is left out because of a bug in Keepalived 2.2.7. It copies the value of
 * `all` to every interface except the last one.
 */
function readInterfaceSettings(host: RoutingHost, name: string): string[] {
  const link = host.run(['ip', '-o', '-d', 'link', 'show', 'dev', name]).output;
  const settings = host.run([
    'bash',
    '-c',
    `cd /proc/sys/net && grep -s . ipv[46]/conf/${name}/* ipv[46]/conf/eth0/* ipv4/conf/{all,default}/rp_filter`,
  ]).output;
  return [
    link
      .replace(/^\d+: /, '')
      .replace(/\\ +alias .*/, '')
      .trim(),
    ...settings.trimEnd().split('\n'),
  ];
}

describe.skipIf(!canRunKeepalived)('ocf:kp2pcm:vmac, compared with Keepalived,', () => {
  it.each([
    ['an IPv4 instance', 'use_vmac', oneAddress, 'ipv4'],
    ['an instance with vmac_xmit_base', 'use_vmac\nvmac_xmit_base', oneAddress, 'ipv4'],
    [
      'a configured name and a MAC address of five octets',
      'use_vmac gateway 02:00:5e:10:00',
      oneAddress,
      'ipv4',
    ],
    ['an IPv6 instance', 'use_vmac', 'virtual_ipaddress {\n2001:db8::10/64\n}', 'ipv6'],
    [
      'IPv4 and IPv6 VIPs',
      'use_vmac',
      `${oneAddress}\nvirtual_ipaddress_excluded {\n2001:db8::10/64\n}`,
      'ipv4 ipv6',
    ],
  ])('creates an identical interface with identical sysctls for %s', async (_, use, addresses, families) => {
    const configuration = buildKeepalivedConf(use, addresses);
    const parameters = getVmacAgentParameters(configuration, families);
    const name = parameters['interface'] ?? '';
    const prepare = ['sh', '-c', 'echo 1 >/proc/sys/net/ipv4/conf/all/rp_filter'];
    const keepalivedHost = await createTestHost();
    const agentHost = await createTestHost();
    for (const host of [keepalivedHost, agentHost]) {
      host.run(prepare);
      // Add a link-local address, because Keepalived needs it as the source address of IPv6 VRRP adverts.
      host.runIpCommands(['address add fe80::1/64 dev eth0 nodad']);
    }
    await keepalivedHost.startKeepalived(configuration);
    expect(runVmacAgent(agentHost, 'start', parameters)).toMatchObject({ status: success, log: '' });
    expect(readInterfaceSettings(keepalivedHost, name)[0]).toMatch(/macvlan mode private/);
    expect(readInterfaceSettings(agentHost, name)).toEqual(readInterfaceSettings(keepalivedHost, name));
    expect(runVmacAgent(agentHost, 'monitor', parameters).status).toBe(success);
    expect(runVmacAgent(agentHost, 'stop', parameters).status).toBe(success);
    expect(agentHost.run(['ip', 'link', 'show', 'dev', name]).status).not.toBe(0);
  });

  it('reports the existing interface as running only once Keepalived is MASTER', async () => {
    const host = await createTestHost();
    const backup = buildKeepalivedConf('use_vmac', oneAddress, 'BACKUP', 100);
    await host.startKeepalived(backup, 'Entering BACKUP STATE');
    expect(runVmacAgent(host, 'monitor', getVmacAgentParameters(backup)).status).toBe(notRunning);
    await host.waitForLogMessage('Entering MASTER STATE');
    await expect
      .poll(() => runVmacAgent(host, 'monitor', getVmacAgentParameters(backup)).status)
      .toBe(success);
  });
});

describe.skipIf(!canRunKeepalived)('ocf:kp2pcm:vmac', () => {
  const parameters = { interface: 'vrrp.51', base: 'eth0', mac: '00:00:5E:00:01:33' };

  it('can be started, monitored and stopped while the base interface is down', async () => {
    const host = await createTestHost();
    expect(runVmacAgent(host, 'start', parameters).status).toBe(success);
    host.runIpCommands(['link set eth0 down']);
    expect(runVmacAgent(host, 'monitor', parameters).status).toBe(success);
    expect(runVmacAgent(host, 'stop', parameters).status).toBe(success);
    expect(runVmacAgent(host, 'stop', parameters).status).toBe(success);
    expect(runVmacAgent(host, 'start', parameters).status).toBe(success);
    expect(runVmacAgent(host, 'monitor', parameters).status).toBe(success);
  });

  it('stops successfully although a running Keepalived recreates the interface', async () => {
    const host = await createTestHost();
    await host.startKeepalived(buildKeepalivedConf('use_vmac', oneAddress));
    const readIndex = () => host.run(['ip', '-o', 'link', 'show', 'dev', 'vrrp.51']).output.split(':')[0];
    const deletedIndex = Number(readIndex());
    expect(runVmacAgent(host, 'stop', parameters)).toMatchObject({ status: success, log: '' });
    await expect.poll(() => Number(readIndex())).toBeGreaterThan(deletedIndex);
  });

  it('reports "not running" if its interface is down, and brings it up at its start', async () => {
    const host = await createTestHost();
    runVmacAgent(host, 'start', parameters);
    host.runIpCommands(['link set vrrp.51 down']);
    expect(runVmacAgent(host, 'monitor', parameters).status).toBe(notRunning);
    expect(runVmacAgent(host, 'start', parameters).status).toBe(success);
    expect(runVmacAgent(host, 'monitor', parameters).status).toBe(success);
  });

  it.each([
    ['another MAC address', 'link add link eth0 name vrrp.51 type macvlan mode private'],
    [
      'another base interface',
      'link add link eth1 name vrrp.51 address 00:00:5e:00:01:33 type macvlan mode private',
    ],
  ])('refuses to adopt an interface that has the same name but %s', async (_, command) => {
    const host = await createTestHost();
    host.runIpCommands([command, 'link set vrrp.51 up', 'address add 192.0.2.10/24 dev vrrp.51']);
    expect(runVmacAgent(host, 'monitor', parameters).status).toBe(notRunning);
    expect(runVmacAgent(host, 'start', parameters)).toMatchObject({
      status: failed,
      log: expect.stringContaining('vrrp.51 already exists'),
    });
  });

  it('rejects invalid parameters, and can still be stopped with them', async () => {
    const host = await createTestHost();
    const refused = [
      { mac: '00:00:5e:00:01' },
      { mac: '' },
      { interface: '../all' },
      { interface: 'sixteen-letters1' },
      { families: 'ipx' },
    ];
    for (const wrong of refused) {
      const getActionStatus = (action: string) =>
        runVmacAgent(host, action, { ...parameters, ...wrong }).status;
      const answers = ['validate-all', 'start', 'stop'].map(getActionStatus);
      expect({ wrong, answers }).toEqual({ wrong, answers: [notConfigured, notConfigured, success] });
    }
  });

  it('reports "not running", and fails its start with "not installed", on a node without the parameter base', async () => {
    const host = await createTestHost();
    const getActionStatus = (action: string) =>
      runVmacAgent(host, action, { ...parameters, base: '' }).status;
    expect(['monitor', 'start', 'stop'].map(getActionStatus)).toEqual([7, 5, success]);
  });

  it.skipIf(!requireTool('ocf-tester'))('passes ocf-tester', async () => {
    const host = await createTestHost();
    const options = Object.entries(parameters).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
    expect(host.run(['ocf-tester', '-n', 'vmac', ...options, getAgentPath('vmac')]).output).toMatch(
      /passed all tests/,
    );
  });
});
