import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import {
  canUseNetworkNamespaces,
  createTestHost,
  destroyTestHosts,
  listHostAddresses,
  listTestVips,
  runVipAgent,
} from './address-hosts.ts';
import { ocfStatuses } from './agent-sandbox.ts';
import { readFileOrEmpty } from './watching-process.ts';

afterEach(destroyTestHosts);

describe.skipIf(!canUseNetworkNamespaces)('ocf:kp2pcm:vip', () => {
  it('reports "not running", and fails its start with "not installed", on a node without the parameter nic', async () => {
    const host = await createTestHost();
    const getActionStatus = (action: string) => runVipAgent(host, action, { ip: '198.51.100.1/24' }).status;
    const { notRunning, notInstalled, notConfigured } = ocfStatuses;
    const answers = ['monitor', 'start', 'stop', 'validate-all'].map(getActionStatus);
    expect(answers).toEqual([notRunning, notInstalled, 0, notConfigured]);
  });

  it('leaves the node’s own address when it stops a VIP that has become the primary address', async () => {
    const host = await createTestHost();
    const getSysctlPath = (name: string) => `/proc/sys/net/ipv4/conf/${name}/promote_secondaries`;
    host.run(['sh', '-c', `echo 0 | tee ${getSysctlPath('all')} ${getSysctlPath('eth0')}`]);
    expect(runVipAgent(host, 'start', '198.51.100.1/24').status).toBe(0);
    host.runIpCommands(['address add 198.51.100.200/24 dev eth0']);
    expect(runVipAgent(host, 'stop', '198.51.100.1/24')).toMatchObject({ status: 0, log: '' });
    expect([listTestVips(host), host.run(['cat', getSysctlPath('all')]).output]).toEqual([
      ['198.51.100.200/24'],
      '0\n',
    ]);
  });

  it('removes its VIP from an interface that has been renamed', async () => {
    const host = await createTestHost();
    expect(runVipAgent(host, 'start', '198.51.100.1/24').status).toBe(0);
    host.runIpCommands(['link set eth0 down', 'link set eth0 name wan', 'link set wan up']);
    expect(runVipAgent(host, 'stop', '198.51.100.1/24').status).toBe(0);
    expect(listTestVips(host)).toEqual([]);
    expect(listHostAddresses(host).join()).toContain('192.0.2.1/24');
  });

  it('removes a VIP that it did not add itself, in any IPv6 notation', async () => {
    const host = await createTestHost();
    host.runIpCommands(['address add 2001:db8:9::a/64 dev eth0 nodad']);
    expect(runVipAgent(host, 'stop', '2001:DB8:9:0::A/64').status).toBe(0);
    expect(listTestVips(host)).toEqual([]);
  });

  it('sends no gratuitous ARP through a tunnel interface', async () => {
    const host = await createTestHost();
    host.runIpCommands([
      'tuntap add dev tun0 mode tun',
      'link set tun0 addrgenmode none',
      'link set tun0 up',
    ]);
    expect(runVipAgent(host, 'start', { ip: '198.51.100.1/24', nic: 'tun0' }).status).toBe(0);
    const [{ stats64 }] = JSON.parse(host.run(['ip', '-j', '-s', 'link', 'show', 'tun0']).output);
    expect(stats64.tx.packets + stats64.tx.dropped).toBe(0);
  });

  it('does not pass its locks on to ip', async () => {
    const host = await createTestHost();
    const record = join(host.folder, 'descriptors');
    const wrapper = `#!/bin/sh\nls -l /proc/$$/fd >>${record}\nPATH=\${PATH#*:} exec ip "$@"\n`;
    writeFileSync(join(host.folder, 'ip'), wrapper, { mode: 0o755 });
    const variables = { PATH: `${host.folder}:${process.env['PATH']}` };
    for (const action of ['start', 'stop'])
      expect(
        host.runAgent('vip', action, 'ip-VI_1', { ip: '198.51.100.1/24', nic: 'eth0' }, variables).status,
      ).toBe(0);
    expect(readFileSync(record, 'utf8')).not.toMatch(/(?:state|promote)\.lock/);
  });

  it('restores a deleted VIP for the watcher without relying on the output of stat, which differs in uutils', async () => {
    const host = await createTestHost();
    const parameters = { ip: '198.51.100.1/24', nic: 'eth0', CRM_meta_interval: '10000' };
    writeFileSync(join(host.folder, 'stat'), '#!/bin/sh\necho 1.000000000\n', { mode: 0o755 });
    expect(runVipAgent(host, 'start', parameters).status).toBe(0);
    host.runIpCommands(['address del 198.51.100.1/24 dev eth0']);
    const state = join(host.folder, 'state/vip-ip-VI_1.state');
    expect(readFileOrEmpty(state)).toContain('198.51.100.1/24');
    const [checksum = ''] = host.run(['sha256sum', state]).output.split(' ');
    const variables = { PATH: `${host.folder}:${process.env['PATH']}`, STATE_CHECKSUM: checksum };
    expect(host.runAgent('vip', 'monitor', 'ip-VI_1', parameters, variables).status).toBe(0);
    expect(listTestVips(host)).toEqual(['198.51.100.1/24']);
  });
});
