import { type ChildProcess, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { translate } from '../../src/pipeline/run-stages.ts';
import type { Plan } from '../../src/plan/plan.ts';
import {
  closeNamespace,
  createNetworkNamespace,
  runIpInNamespaceSync,
} from '../daemon/election/namespace.ts';
import { requireTool } from '../require-tool.ts';
import { createTestHost, destroyTestHosts } from './address-hosts.ts';
import type { RoutingHost } from './routing-host.ts';
import { extractShellFunction } from './script-function.ts';
import {
  buildKeepalivedConf,
  canRunKeepalived,
  getVmacAgentParameters,
  notRunning,
  oneAddress,
  runVmacAgent,
  success,
} from './vmac-host.ts';

const addressAgent = '/usr/lib/ocf/resource.d/heartbeat/IPaddr2';
const canRunIpaddr2 = canRunKeepalived && [addressAgent, 'ping', 'crm_resource'].every(requireTool);

const clientMac = '02:00:5e:10:00:99';
const clients: ChildProcess[] = [];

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
  await destroyTestHosts();
});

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
  const files = { read: () => ({ kind: 'text', text }) as const, match: () => [] };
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
