import { type ChildProcess, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { getVirtualInterfaceOfEachInstance } from '../../src/keepalived/instances/interfaces.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import type { Plan } from '../../src/plan/plan.ts';
import {
  closeNamespace,
  createNetworkNamespace,
  runIpInNamespaceSync,
} from '../daemon/election/namespace.ts';
import { parseKeepalivedConf } from '../keepalived/understand-text.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { getAgentPath } from './agent-sandbox.ts';
import { RoutingHost } from './routing-host.ts';
import { extractShellFunction } from './script-function.ts';

const success = 0;
const failed = 1;
const notConfigured = 6;
const notRunning = 7;
const addressAgent = '/usr/lib/ocf/resource.d/heartbeat/IPaddr2';
const canRunKeepalived =
  ['ip', 'keepalived'].every(requireTool) && requireRoot('interfaces are made in a network namespace');
const canRunIpaddr2 = canRunKeepalived && [addressAgent, 'ping', 'crm_resource'].every(requireTool);

const clientMac = '02:00:5e:10:00:99';
const hosts: RoutingHost[] = [];
const clients: ChildProcess[] = [];

async function createTestHost(): Promise<RoutingHost> {
  const host = await RoutingHost.open();
  hosts.push(host);
  return host;
}

/**
 * Creates a client machine on the network of the host's eth0.
 * The host gets a permanent ARP entry for the client, so that it never sends an ARP request. Such a request would go
 * out from eth0 with the VIP as its sender. The client would then learn the MAC address of eth0 instead of the virtual
 * MAC address. Keepalived has the same problem.
 */
async function createTestClient(host: RoutingHost): Promise<ChildProcess> {
  const client = await createNetworkNamespace();
  clients.push(client);
  host.runIpCommands([
    `link set far0 address ${clientMac}`,
    `link set far0 netns ${client.pid}`,
    `neighbour add 192.0.2.99 lladdr ${clientMac} dev eth0 nud permanent`,
  ]);
  runIpInNamespaceSync(client, ['link set far0 up', 'address add 192.0.2.99/24 dev far0']);
  return client;
}

afterEach(async () => {
  for (const client of clients.splice(0)) closeNamespace(client);
  for (const host of hosts.splice(0)) await host.close();
});

/**
 * Returns a keepalived.conf with one VRRP instance. `vmacLines` is its use_vmac directive, and `addressBlocks` has its
 * blocks of VIPs.
 */
const buildKeepalivedConf = (vmacLines: string, addressBlocks: string, state = 'MASTER', priority = 255) =>
  renderVrrpInstance({
    id: 51,
    priority,
    lines: [`state ${state}`, vmacLines, addressBlocks],
    addresses: [],
  });

const oneAddress = 'virtual_ipaddress {\n192.0.2.10/24\n}';

/** Returns the parameters of the vmac agent for the first VMAC interface in a keepalived.conf. */
function getVmacAgentParameters(configuration: string, families = 'ipv4'): Record<string, string> {
  const [vmacInterface] = getVirtualInterfaceOfEachInstance(
    parseKeepalivedConf(configuration).value,
  ).values();
  if (vmacInterface?.mac === undefined) throw new Error('no virtual MAC address is read');
  return { interface: vmacInterface.name, base: vmacInterface.base, mac: vmacInterface.mac, families };
}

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

const runVmacAgent = (host: RoutingHost, action: string, parameters: Record<string, string>) =>
  host.runAgent('vmac', action, 'vmac-1', parameters);

const address = { ip: '192.0.2.10', cidr_netmask: '24' };

function runIpaddr2Agent(host: RoutingHost, action: string, nic: string) {
  const parameters = Object.entries({ ...address, nic }).map(([key, value]) => [`OCF_RESKEY_${key}`, value]);
  return host.run([addressAgent, action], {
    OCF_ROOT: '/usr/lib/ocf',
    OCF_RESOURCE_INSTANCE: 'vip',
    OCF_RESKEY_CRM_meta_timeout: '20000',
    ...Object.fromEntries(parameters),
  });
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

/** Starts to ping the VIP from the client every 10 ms. The ping runs until the test calls `stop()` on the result. */
function startPingingVip(client: ChildProcess) {
  const words = ['-t', `${client.pid}`, '-n', 'ping', '-i', '0.01', '192.0.2.10'];
  const pinger = spawn('nsenter', words, { stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  pinger.stdout.on('data', (text) => {
    output += text;
  });
  const countReplies = () => output.split(' bytes from ').length - 1;
  return {
    /**
     * Waits for more than 20 further ping replies. This ensures that pings are sent after the previous test step, even
     * on a fast machine.
     */
    async waitForMoreReplies() {
      const before = countReplies();
      await expect.poll(countReplies).toBeGreaterThan(before + 20);
    },
    /**
     * Stops the ping and returns the number of lost packets. Packets sent after the last reply do not count as lost,
     * because they may still be in transit.
     */
    async stop() {
      const ended = new Promise((resolve) => pinger.once('close', resolve));
      pinger.kill('SIGINT');
      await ended;
      const numbers = new Set(
        [...output.matchAll(/ bytes from .*icmp_seq=(\d+)/g)].map(([, seq]) => Number(seq)),
      );
      return { lost: Math.max(...numbers) - numbers.size };
    },
  };
}

function readClientArpEntry(host: RoutingHost, client: ChildProcess): string {
  const words = ['nsenter', '-t', `${client.pid}`, '-n', 'ip', 'neighbour', 'show', '192.0.2.10'];
  return host.run(words).output;
}

describe.skipIf(!canRunIpaddr2)('the cutover of a virtual MAC address', () => {
  const configuration = buildKeepalivedConf('use_vmac', oneAddress);
  const parameters = getVmacAgentParameters(configuration);

  it('loses no packet and keeps the MAC address when the agent adopts the interface of a killed Keepalived', async () => {
    const host = await createTestHost();
    const client = await createTestClient(host);
    await host.startKeepalived(configuration);
    const probes = startPingingVip(client);
    await probes.waitForMoreReplies();
    expect(readClientArpEntry(host, client)).toMatch(/00:00:5e:00:01:33/);
    await host.killKeepalived();
    expect(runVmacAgent(host, 'monitor', parameters).status).toBe(success);
    expect(runIpaddr2Agent(host, 'monitor', 'vrrp.51').status).toBe(success);
    expect(runVmacAgent(host, 'start', parameters).status).toBe(success);
    expect(runIpaddr2Agent(host, 'start', 'vrrp.51').status).toBe(success);
    expect(runVmacAgent(host, 'monitor', { ...parameters, CRM_meta_interval: '10000' }).status).toBe(success);
    await probes.waitForMoreReplies();
    expect(await probes.stop()).toEqual({ lost: 0 });
    expect(readClientArpEntry(host, client)).toMatch(/00:00:5e:00:01:33/);
    // Simulate a failover away from this node and a failback. The VIP and the VMAC interface stop and start in the
    // order of their resource group.
    expect(runIpaddr2Agent(host, 'stop', 'vrrp.51').status).toBe(success);
    expect(runVmacAgent(host, 'monitor', parameters).status).toBe(success);
    expect(runVmacAgent(host, 'stop', parameters).status).toBe(success);
    expect(runVmacAgent(host, 'monitor', parameters).status).toBe(notRunning);
    expect(runIpaddr2Agent(host, 'monitor', 'vrrp.51').status).toBe(notRunning);
    expect(runVmacAgent(host, 'start', parameters).status).toBe(success);
    expect(runIpaddr2Agent(host, 'start', 'vrrp.51').status).toBe(success);
    const again = startPingingVip(client);
    await again.waitForMoreReplies();
    expect(readClientArpEntry(host, client)).toMatch(/00:00:5e:00:01:33/);
    expect(await again.stop()).toEqual({ lost: 0 });
  });

  it('loses no packet when the VIP moves to the base interface, and the client learns the new MAC address', async () => {
    const host = await createTestHost();
    const client = await createTestClient(host);
    await host.startKeepalived(configuration);
    const probes = startPingingVip(client);
    await probes.waitForMoreReplies();
    expect(readClientArpEntry(host, client)).toMatch(/00:00:5e:00:01:33/);
    await host.killKeepalived();
    // Write a CIB file that defines the VIP resource. The script starts the VIP with crm_resource, which reads the
    // parameters from the CIB.
    const cib = join(host.folder, 'cib.xml');
    writeFileSync(cib, buildCibWithVip({ ...address, nic: 'eth0' }));
    const { status, log } = host.run(['bash', '-euc', buildScriptToMoveVipOffVmac(host.folder)], {
      CIB_file: cib,
    });
    expect({ status, log }).toMatchObject({ status: success });
    expect(runIpaddr2Agent(host, 'monitor', 'eth0').status).toBe(success);
    expect(host.run(['ip', 'link', 'show', 'dev', 'vrrp.51']).status).not.toBe(0);
    await expect.poll(() => readClientArpEntry(host, client)).not.toMatch(/00:00:5e:00:01:33/);
    await probes.waitForMoreReplies();
    expect(await probes.stop()).toEqual({ lost: 0 });
  });
});

describe.skipIf(!canRunKeepalived)('before it kills Keepalived, migrate.sh', () => {
  it('deletes only the macvlans that have a virtual MAC address and no VIP', async () => {
    const host = await createTestHost();
    host.runIpCommands([
      'link add link eth0 name backup address 00:00:5e:00:01:33 type macvlan',
      'link add link eth0 name master address 00:00:5e:00:01:34 type macvlan',
      'link add link eth0 name foreign address 02:00:00:00:01:35 type macvlan',
      'address add 192.0.2.10/24 dev master',
    ]);
    const { plan } = translateForTwoNodes(buildKeepalivedConf('use_vmac', oneAddress));
    const functions = ['node_delete_unused_interfaces', 'node_delete_idle_vmac_interfaces'].map((name) =>
      extractShellFunction(plan, name, 'migrate.sh'),
    );
    const script = [...functions, 'node_delete_idle_vmac_interfaces', 'ip -br link show type macvlan'];
    const { output } = host.run(['bash', '-euc', script.join('\n')]);
    expect(output.match(/^\w+/gm)).toEqual(['master', 'foreign']);
  });
});

/** Builds a shell script that moves the VIP from the VMAC interface to eth0, using the functions of migrate.sh. */
function buildScriptToMoveVipOffVmac(folder: string): string {
  const { plan } = translateForTwoNodes(buildKeepalivedConf('use_vmac', oneAddress));
  const names = [
    'move_vips_to_base_interface',
    'set_arp_ignore',
    'undo_temporary_network_changes',
    'list_temporary_vips_on_lo',
    'remove_address',
    'delete_unused_interfaces',
  ];
  const functions = names.map((name) => extractShellFunction(plan, `node_${name}`, 'migrate.sh')).join('\n');
  // Redirect /run to a temporary directory, because the test host shares /run with the real machine.
  return `${functions.replaceAll('/run/', `${folder}/`)}\nnode_move_vips_to_base_interface vip 192.0.2.10 eth0`;
}

function translateForTwoNodes(text: string): { readonly plan: Plan } {
  const nodes = ['lb1', 'lb2'].map((name) => ({ name, path: `${name}.conf`, named: true }));
  const files = { read: () => ({ kind: 'text', text, encoding: 'utf-8' }) as const, match: () => [] };
  const { plan } = translate({ nodes, files, options: {} });
  if (!plan) throw new Error('not translated');
  return { plan };
}

function buildCibWithVip(parameters: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(parameters).map(
    ([name, value]) => `<nvpair id="vip-${name}" name="${name}" value="${value}"/>`,
  );
  return `<cib crm_feature_set="3.16.2" validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes/><resources><group id="VI_1">
<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
<instance_attributes id="vip-parameters">${pairs.join('')}</instance_attributes>
</primitive></group></resources><constraints/></configuration><status/></cib>
`;
}
