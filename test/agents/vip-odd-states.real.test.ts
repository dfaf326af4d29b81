import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { addresses, call, closeHosts, isPossible, openHost, ownOf } from './address-hosts.ts';
import { statuses } from './agent-stage.ts';
import { readOrEmpty } from './watching-process.ts';

afterEach(closeHosts);

describe.skipIf(!isPossible)('ocf:kp2pcm:vip in odd states', () => {
  it('is stopped, and cannot start, only on a node for which no rule sets its interface', async () => {
    const host = await openHost();
    const answer = (action: string) => call(host, action, { ip: '198.51.100.1/24' }).status;
    const { notRunning, notInstalled, notConfigured } = statuses;
    const answers = ['monitor', 'start', 'stop', 'validate-all'].map(answer);
    expect(answers).toEqual([notRunning, notInstalled, 0, notConfigured]);
  });

  it('leaves the node’s own address when it stops a VIP that has become the primary address', async () => {
    const host = await openHost();
    const setting = (name: string) => `/proc/sys/net/ipv4/conf/${name}/promote_secondaries`;
    host.run(['sh', '-c', `echo 0 | tee ${setting('all')} ${setting('eth0')}`]);
    expect(call(host, 'start', '198.51.100.1/24').status).toBe(0);
    host.ip(['address add 198.51.100.200/24 dev eth0']);
    expect(call(host, 'stop', '198.51.100.1/24')).toMatchObject({ status: 0, log: '' });
    expect([ownOf(host), host.run(['cat', setting('all')]).output]).toEqual([['198.51.100.200/24'], '0\n']);
  });

  it('removes its VIP from an interface that has been renamed', async () => {
    const host = await openHost();
    expect(call(host, 'start', '198.51.100.1/24').status).toBe(0);
    host.ip(['link set eth0 down', 'link set eth0 name wan', 'link set wan up']);
    expect(call(host, 'stop', '198.51.100.1/24').status).toBe(0);
    expect(ownOf(host)).toEqual([]);
    expect(addresses(host).join()).toContain('192.0.2.1/24');
  });

  it('removes a VIP that it has only found, however the IPv6 address is written', async () => {
    const host = await openHost();
    host.ip(['address add 2001:db8:9::a/64 dev eth0 nodad']);
    expect(call(host, 'stop', '2001:DB8:9:0::A/64').status).toBe(0);
    expect(ownOf(host)).toEqual([]);
  });

  it('sends no Ethernet frames through a tunnel', async () => {
    const host = await openHost();
    host.ip(['tuntap add dev tun0 mode tun', 'link set tun0 addrgenmode none', 'link set tun0 up']);
    expect(call(host, 'start', { ip: '198.51.100.1/24', nic: 'tun0' }).status).toBe(0);
    const [{ stats64 }] = JSON.parse(host.run(['ip', '-j', '-s', 'link', 'show', 'tun0']).output);
    expect(stats64.tx.packets + stats64.tx.dropped).toBe(0);
  });

  it('does not pass its locks on to ip', async () => {
    const host = await openHost();
    const record = join(host.folder, 'descriptors');
    const wrapper = `#!/bin/sh\nls -l /proc/$$/fd >>${record}\nPATH=\${PATH#*:} exec ip "$@"\n`;
    writeFileSync(join(host.folder, 'ip'), wrapper, { mode: 0o755 });
    const variables = { PATH: `${host.folder}:${process.env['PATH']}` };
    for (const action of ['start', 'stop'])
      expect(
        host.call('vip', action, 'ip-VI_1', { ip: '198.51.100.1/24', nic: 'eth0' }, variables).status,
      ).toBe(0);
    expect(readFileSync(record, 'utf8')).not.toMatch(/(?:state|promote)\.lock/);
  });

  it('adds a deleted VIP again for the watcher whatever stat prints, as with uutils', async () => {
    const host = await openHost();
    const parameters = { ip: '198.51.100.1/24', nic: 'eth0', CRM_meta_interval: '10000' };
    writeFileSync(join(host.folder, 'stat'), '#!/bin/sh\necho 1.000000000\n', { mode: 0o755 });
    expect(call(host, 'start', parameters).status).toBe(0);
    host.ip(['address del 198.51.100.1/24 dev eth0']);
    const state = join(host.folder, 'state/vip-ip-VI_1.state');
    expect(readOrEmpty(state)).toContain('198.51.100.1/24');
    const [checksum = ''] = host.run(['sha256sum', state]).output.split(' ');
    const variables = { PATH: `${host.folder}:${process.env['PATH']}`, STATE_CHECKSUM: checksum };
    expect(host.call('vip', 'monitor', 'ip-VI_1', parameters, variables).status).toBe(0);
    expect(ownOf(host)).toEqual(['198.51.100.1/24']);
  });
});
