import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';
import { canUseNetworkNamespaces, createTestHost, destroyTestHosts, listTestVips } from './address-hosts.ts';
import { getAgentPath, ocfStatuses } from './agent-sandbox.ts';
import type { RoutingHost } from './routing-host.ts';

afterEach(destroyTestHosts);

/**
 * Polling options for a link change that must be reported quickly. The test runs no monitor action, so only the watcher
 * process can report the change.
 */
const fastPollOptions = { timeout: 2_500, interval: 20 };

/**
 * Starts a resource of ocf:kp2pcm:track for each interface. Returns a function that lists the node attribute values
 * reported so far for an interface.
 */
function startTrackingInterfaces(host: RoutingHost, names: readonly string[]): (name: string) => string[] {
  const record = join(host.folder, 'attributes');
  const updater = join(host.folder, 'attrd_updater');
  writeFileSync(updater, `#!/bin/sh\necho "$2 $4" >>${record}\n`, { mode: 0o755 });
  // Mount a new /sys for the agent, because /sys shows the interfaces of the network namespace in which it was mounted.
  const start = ['unshare', '--mount', 'sh', '-c', 'mount -t sysfs none /sys && exec /bin/sh "$0" start'];
  for (const [place, name] of names.entries()) {
    const started = host.run([...start, getAgentPath('track')], {
      PATH: `${host.folder}:${process.env['PATH']}`,
      OCF_RESOURCE_INSTANCE: `link-${place}`,
      OCF_RESKEY_CRM_meta_on_node: 'lb1',
      OCF_RESKEY_interface: name,
      OCF_RESKEY_name: `kp_${place}`,
    });
    expect(started).toMatchObject({ status: 0, log: '' });
  }
  return (name) => {
    const lines = existsSync(record) ? readFileSync(record, 'utf8').split('\n') : [];
    const start = `kp_${names.indexOf(name)} `;
    return lines.filter((line) => line.startsWith(start)).map((line) => line.slice(start.length));
  };
}

const route = { destination: '203.0.113.0/24', options: 'dev eth0 src 198.51.100.7' };

/**
 * Starts the VIPs with the vip agent, and installs a crm_mon stub that reports them as running on this node. With
 * `unmanagedState`, the stub also reports that Pacemaker does not manage them. Returns a function that runs the monitor
 * action.
 */
function startVipsWithStubCluster(
  host: RoutingHost,
  list: string,
  unmanagedState?: 'in maintenance' | 'unmanaged',
): () => number | null {
  const clusterStatusXml = `<pacemaker-result>
<cluster_options maintenance-mode="${unmanagedState === 'in maintenance'}"/>
<node name="lb1" online="true" maintenance="false"/>
<group id="VI_1">
<resource id="ip-VI_1" resource_agent="ocf:kp2pcm:vip" managed="${unmanagedState !== 'unmanaged'}"><node name="lb1"/></resource>
<resource id="way-out" resource_agent="ocf:kp2pcm:ip-route" managed="true"><node name="lb1"/></resource>
</group>
</pacemaker-result>`;
  writeFileSync(join(host.folder, 'crm_mon'), `#!/bin/sh\ncat <<'END'\n${clusterStatusXml}\nEND\n`, {
    mode: 0o755,
  });
  const check = `#!/bin/sh
[ "$*" = '--force-check --resource way-out' ] || exit
OCF_RESOURCE_INSTANCE=way-out OCF_RESKEY_CRM_meta_interval=0 OCF_RESKEY_destination=${route.destination} \\
  OCF_RESKEY_options='${route.options}' exec ${getAgentPath('ip-route')} monitor\n`;
  writeFileSync(join(host.folder, 'crm_resource'), check, { mode: 0o755 });
  const variables = {
    PATH: `${host.folder}:${process.env['PATH']}`,
    OCF_RESKEY_CRM_meta_on_node: 'lb1',
  };
  const call = (action: string, more = {}) => {
    const parameters = { ip: list, nic: 'eth0', nodad: 'true', ...more };
    return host.runAgent('vip', action, 'ip-VI_1', parameters, variables).status;
  };
  expect(call('start')).toBe(0);
  return () => call('monitor', { CRM_meta_interval: '30000' });
}

describe.skipIf(!canUseNetworkNamespaces || !requireTool('python3'))('the watcher', () => {
  it('reports a link that goes down, loses its carrier or is deleted, and its return once it stays up', async () => {
    const host = await createTestHost();
    const unusualName = "a;b'$(x)ü";
    const buildVethPairCommands = (name: string) => [
      `link add ${name} type veth peer name peer`,
      'link set peer up',
      `link set ${name} up`,
    ];
    host.runIpCommands(buildVethPairCommands(unusualName));
    const getReportedValues = startTrackingInterfaces(host, ['eth0', 'eth1', unusualName, 'none']);
    for (const name of ['eth0', 'eth1', unusualName])
      await expect.poll(() => getReportedValues(name)).toEqual(['0']);
    await expect.poll(() => getReportedValues('none')).toEqual(['1']);
    host.runIpCommands(['link set eth0 down', 'link set far1 down', 'link del peer']);
    for (const name of ['eth0', 'eth1', unusualName])
      await expect.poll(() => getReportedValues(name), fastPollOptions).toEqual(['0', '1']);
    // Make the link flap. The watcher must not report a link as up until it stays up.
    host.run(['sh', '-c', 'for state in up down up down; do ip link set eth0 $state; sleep 0.1; done']);
    host.runIpCommands(['link set eth0 up', 'link set far1 up', ...buildVethPairCommands('none')]);
    for (const name of ['eth0', 'eth1'])
      await expect.poll(() => getReportedValues(name)).toEqual(['0', '1', '0']);
    await expect.poll(() => getReportedValues('none')).toEqual(['1', '0']);
  });

  it('restores deleted VIPs and their routes without waiting for its periodic check', async () => {
    const host = await createTestHost();
    const list = Array.from({ length: 20 }, (_, number) => `198.51.100.${number + 1}/24`);
    startVipsWithStubCluster(host, [...list, '2001:db8:9::1/64'].join(' '));
    expect(host.runAgent('ip-route', 'start', 'way-out', route).status).toBe(0);
    await expect.poll(() => existsSync(join(host.folder, 'state/kp2pcm/heartbeat'))).toBe(true);
    for (const deleted of [
      ['address del 198.51.100.7/24 dev eth0'],
      ['address flush dev eth0 to 198.51.100.0/24'],
      ['address del 2001:db8:9::1/64 dev eth0'],
    ]) {
      host.runIpCommands(deleted);
      await expect.poll(() => listTestVips(host).length).toBe(21);
      await expect.poll(() => host.run(['ip', 'route']).output).toContain(route.destination);
    }
  });

  it.each(['in maintenance', 'unmanaged'] as const)(
    'does not restore a deleted VIP that is %s',
    async (left) => {
      const host = await createTestHost();
      const monitor = startVipsWithStubCluster(host, '198.51.100.1/24', left);
      await expect.poll(() => existsSync(join(host.folder, 'state/kp2pcm/heartbeat'))).toBe(true);
      const crmMonCallLog = join(host.folder, 'asked');
      const crmMon = readFileSync(join(host.folder, 'crm_mon'), 'utf8');
      writeFileSync(join(host.folder, 'crm_mon'), crmMon.replace('cat', `echo >>${crmMonCallLog}; cat`));
      host.runIpCommands(['address del 198.51.100.1/24 dev eth0']);
      await expect.poll(() => existsSync(crmMonCallLog)).toBe(true);
      const watcher = readFileSync(join(host.folder, 'state/kp2pcm/heartbeat'), 'utf8').split(' ')[0] ?? '';
      expect(host.run(['pgrep', '-P', watcher, '-f', 'AGENT. monitor']).output).toBe('');
      expect(monitor()).toBe(ocfStatuses.notRunning);
      expect(listTestVips(host)).toEqual([]);
    },
  );

  it('does not restore a VIP that the agent has stopped or replaced in the meantime', async () => {
    const host = await createTestHost();
    const state = join(host.folder, 'state/vip-ip-VI_1.state');
    const waitForMonitorCommand = `until [ -z "$(pgrep -f '^/bin/sh .*(/IPaddr2|AGENT.) monitor' -P "$(cut -d' ' -f1 ${host.folder}/state/kp2pcm/heartbeat)")" ]; do sleep 0.05; done`;
    for (const stateFileChange of [`rm ${state}`, `sed -i '1s/.*/198.51.100.2\\/24%eth0/' ${state}`]) {
      startVipsWithStubCluster(host, '198.51.100.1/24');
      await expect.poll(() => existsSync(join(host.folder, 'state/kp2pcm/heartbeat'))).toBe(true);
      // Delete the VIP while holding the lock of the state file, as the vip agent does. Wait until the watcher's
      // monitor call blocks on that lock, and then remove or change the state file.
      const stopped = host.run([
        'sh',
        '-c',
        `exec 9>${state}.lock; flock 9
ip address del 198.51.100.1/24 dev eth0
until grep -q -- "-> FLOCK.*:$(stat -c %i ${state}.lock) " /proc/locks; do sleep 0.02; done
${stateFileChange}; flock -u 9; exec 9>&-; ${waitForMonitorCommand}`,
      ]);
      expect(stopped).toMatchObject({ status: 0, log: '' });
      expect(listTestVips(host)).toEqual([]);
    }
  });
});
