import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { closeNamespace, createNetworkNamespace } from '../daemon/election/namespace.ts';
import { requireTool } from '../require-tool.ts';
import { canUseNetworkNamespaces } from './address-hosts.ts';
import { getAgentPath } from './agent-sandbox.ts';
import { buildAttrdUpdaterStub } from './attrd-updater-stub.ts';
import { readFileOrEmpty } from './watching-process.ts';

const machines = ['switch', 'lb1', 'lb2', 'client'];
const families = { IPv4: '192.0.2.', IPv6: '2001:db8::' };

/** Connects two nodes and a client to a switch. Their addresses end with 1, 2 and 3. Their neighbour tables are empty. */
async function createNetwork(prefix: string) {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-neighbours-'));
  const namespaces = await Promise.all(machines.map(() => createNetworkNamespace()));
  onTestFinished(() => {
    for (const namespace of namespaces) closeNamespace(namespace);
    rmSync(folder, { recursive: true });
  });
  const getPid = (machine: string): string => `${namespaces[machines.indexOf(machine)]?.pid}`;
  const run = (machine: string, script: string): string =>
    execFileSync('nsenter', ['-t', getPid(machine), '-n', 'sh', '-ec', script], {
      encoding: 'utf8',
      env: {
        PATH: `${folder}:${process.env['PATH']}`,
        HA_RSCTMP: join(folder, machine),
        OCF_RESKEY_CRM_meta_on_node: machine,
        OCF_RESKEY_CRM_meta_interval: '2000',
        OCF_RESKEY_interface: 'eth0',
        OCF_RESKEY_attribute: 'cut',
      },
    });
  writeFileSync(join(folder, 'attrd_updater'), buildAttrdUpdaterStub(folder, 'lb1'), { mode: 0o755 });
  run('switch', 'ip link add segment up type bridge');
  for (const [index, name] of machines.slice(1).entries()) {
    run('switch', `ip link add ${name} up master segment type veth peer name eth0 netns ${getPid(name)}`);
    const address = `${prefix}${index + 1}${prefix.includes(':') ? '/64 nodad' : '/24'}`;
    run(name, `ip link set lo up; ip link set eth0 addrgenmode none up; ip address add ${address} dev eth0`);
  }
  return {
    run,
    /** Runs an action on these nodes, one after the other, and returns the nodes that are marked afterwards. */
    act(action: string, ...nodes: string[]): string[] {
      for (const node of nodes) run(node, `${getAgentPath('neighbours')} ${action}`);
      return machines.filter((node) => readFileOrEmpty(join(folder, 'cut', node)).trim() === '1');
    },
  };
}

const canRun = canUseNetworkNamespaces && requireTool('arping') && requireTool('ping');

describe.skipIf(!canRun)('ocf:kp2pcm:neighbours', { timeout: 90_000 }, () => {
  it.each(Object.entries(families))(
    'marks a cut-off node with %s, although only that node knows a neighbour, until it is back',
    async (_, prefix) => {
      const { run, act } = await createNetwork(prefix);
      run('client', `ping -c 1 ${prefix}1`);
      expect(act('start', 'lb1')).toEqual([]);
      run('switch', 'ip link set lb1 nomaster');
      expect(act('monitor', 'lb1')).toEqual([]);
      expect(act('start', 'lb2')).toEqual([]);
      expect(act('monitor', 'lb1', 'lb2')).toEqual(['lb1']);
      run('switch', 'ip link set lb1 master segment');
      run('lb1', 'ip neighbour flush dev eth0');
      expect(act('monitor', 'lb1')).toEqual([]);
    },
  );

  it.each(Object.entries(families))(
    'does not mark a standby that has no %s address in the network of the gateway',
    async (_, prefix) => {
      const { run, act } = await createNetwork(prefix);
      run('lb1', `ip route add default via ${prefix}3`);
      run('lb2', 'ip address flush dev eth0');
      act('start', 'lb1', 'lb2');
      expect(act('monitor', 'lb1', 'lb2')).toEqual([]);
    },
  );

  it('starts at once if no node knows a host', async () => {
    const { act } = await createNetwork(families.IPv4);
    const beganMs = Date.now();
    expect(act('start', 'lb1')).toEqual([]);
    expect(Date.now() - beganMs).toBeLessThan(5000);
  });

  it('takes no old answer for a proof when the whole network fails and returns', async () => {
    const { run, act } = await createNetwork(families.IPv4);
    for (const node of ['lb1', 'lb2']) run(node, 'ip route add default via 192.0.2.3');
    act('start', 'lb1', 'lb2');
    run('switch', 'ip link set segment down');
    expect(act('monitor', 'lb1')).toEqual([]);
    run('switch', 'ip link set segment up');
    expect(act('monitor', 'lb2', 'lb1')).toEqual([]);
  });

  it('does not hear its own IPv6 address, and loses its mark when no other node reaches the network', async () => {
    const { run, act } = await createNetwork(families.IPv6);
    const vip = '2001:db8::50';
    run('lb2', `ip address add ${vip}/64 dev eth0 nodad; ip route add default via 2001:db8::3`);
    run('lb1', `ping -c 1 ${vip}`);
    act('start', 'lb1');
    run('lb2', `ip address delete ${vip}/64 dev eth0; ip neighbour flush dev eth0`);
    run('switch', 'ip link set lb1 nomaster');
    run('lb1', `ip address add ${vip}/64 dev eth0 nodad`);
    act('monitor', 'lb1');
    act('start', 'lb2');
    expect(act('monitor', 'lb1')).toEqual(['lb1']);
    act('stop', 'lb2');
    expect(act('monitor', 'lb1')).toEqual([]);
  });
});
