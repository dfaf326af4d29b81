import { existsSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import type { AgentName } from '../../templates/agents/index.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireTool } from '../require-tool.ts';
import {
  addresses,
  call,
  closeHosts,
  isPossible,
  openHost,
  ownOf,
  type Parameters,
  settings,
} from './address-hosts.ts';
import { agentFile } from './agent-stage.ts';

const success = 0;
const failed = 1;
const notConfigured = 6;
const notRunning = 7;

afterEach(closeHosts);

describe.skipIf(!isPossible)('ocf:kp2pcm:vip with a list', () => {
  it('has two hundred addresses of both families, and none after its stop', async () => {
    const host = await openHost();
    const before = addresses(host);
    const numbered = Array.from(
      { length: 200 },
      (_, index) => `198.51.${100 + (index >> 8)}.${index & 255}/16`,
    );
    const all = [...numbered, '2001:db8:9::1/64', '2001:db8:9::2/64'];
    expect(call(host, 'monitor', all.join(' ')).status).toBe(7);
    expect(call(host, 'start', all.join(' '))).toMatchObject({ status: 0, log: '' });
    expect(ownOf(host).sort()).toEqual([...all].sort());
    expect(call(host, 'monitor', all.join(' ')).status).toBe(0);
    expect(call(host, 'stop', all.join(' ')).status).toBe(0);
    expect(addresses(host)).toEqual(before);
    expect(call(host, 'stop', all.join(' ')).status).toBe(0);
  });

  it('takes addresses that are there as they are, and names the missing ones', async () => {
    const host = await openHost();
    host.ip(['address add 198.51.100.1/24 dev eth0', 'address add 198.51.100.2/24 dev eth0']);
    expect(call(host, 'monitor', '198.51.100.1/24 198.51.100.2/24').status).toBe(0);
    const list = '198.51.100.1/24 198.51.100.2/24 198.51.100.3/24';
    expect(call(host, 'monitor', list)).toMatchObject({
      status: 1,
      log: expect.stringContaining('ocf-exit-reason:VIPs are missing: 198.51.100.3/24%eth0'),
    });
    expect(call(host, 'start', list).status).toBe(0);
    expect(ownOf(host)).toEqual(list.split(' '));
  });

  it('is not kept by the state of an earlier list, after which nothing has stopped it', async () => {
    const host = await openHost();
    expect(call(host, 'start', '198.51.100.1/24 198.51.100.2/24').status).toBe(0);
    host.ip(['address del 198.51.100.2/24 dev eth0']);
    expect(call(host, 'monitor', '198.51.100.1/24')).toMatchObject({ status: 0, log: '' });
    expect(call(host, 'monitor', '198.51.100.3/24').status).toBe(7);
  });

  it('has some on other interfaces', async () => {
    const host = await openHost();
    const list = '198.51.100.1/24 198.51.101.1/24%eth1';
    expect(call(host, 'start', list).status).toBe(0);
    expect(
      addresses(host)
        .filter((line) => line.startsWith('eth1 '))
        .join(),
    ).toContain('198.51.101.1/24');
    host.ip(['address del 198.51.101.1/24 dev eth1', 'address add 198.51.101.1/24 dev eth0']);
    expect(call(host, 'monitor', list).status).toBe(1);
    host.ip(['address del 198.51.101.1/24 dev eth0']);
    expect(call(host, 'stop', list).status).toBe(0);
    expect(ownOf(host)).toEqual([]);
  });

  it('takes a changed list without touching the others', async () => {
    const host = await openHost();
    expect(call(host, 'start', '198.51.100.1/24 198.51.100.2/24').status).toBe(0);
    expect(call(host, 'reload', '198.51.100.2/24 198.51.100.3/24').status).toBe(0);
    expect(ownOf(host)).toEqual(['198.51.100.2/24', '198.51.100.3/24']);
  });

  it.each(['198.51.100.300/24', '198.51.100.3/33', 'nonsense'])(
    'keeps the others up when the list gets a mistake: %s',
    async (mistake) => {
      const host = await openHost();
      const before = '198.51.100.1/24 198.51.100.2/24';
      call(host, 'start', before);
      const after = `${before} ${mistake}`;
      const reloaded = call(host, 'reload', after);
      expect(reloaded).toMatchObject({ status: 0, log: expect.stringContaining(mistake) });
      expect(call(host, 'monitor', after).status).toBe(0);
      expect(ownOf(host)).toEqual(before.split(' '));
      call(host, 'stop', after);
      expect(call(host, 'start', after).status).toBe(0);
      expect(ownOf(host)).toEqual(before.split(' '));
    },
  );

  it('knows an IPv6 address in any notation', async () => {
    const host = await openHost();
    const list = '2001:DB8:9:0::01/64 198.51.100.1/24';
    for (const action of ['start', 'monitor']) expect(call(host, action, list).status).toBe(0);
    expect(ownOf(host)).toContain('2001:db8:9::1/64');
    expect(call(host, 'stop', list).status).toBe(0);
    expect(ownOf(host)).toEqual([]);
  });

  it('fails where an interface is missing: another node may have it', async () => {
    const host = await openHost();
    expect(call(host, 'start', '198.51.100.1/24 198.51.100.2/24%eth7').status).toBe(1);
  });

  it('gives each the label that stands with it', async () => {
    const host = await openHost();
    const list = '198.51.100.1/24%eth0:web 198.51.100.2/24 198.51.101.1/24%eth1:db';
    const labels = () =>
      addresses(host).flatMap((line) => /(198\.51\S+) .* (\S+)\\ /.exec(line)?.slice(1).join(' ') ?? []);
    expect(call(host, 'start', list)).toMatchObject({ status: 0, log: '' });
    expect(labels()).toEqual(['198.51.100.1/24 eth0:web', '198.51.100.2/24 eth0', '198.51.101.1/24 eth1:db']);
    expect(call(host, 'monitor', list).status).toBe(0);
    const changed = list.replace('web', 'mail');
    expect(call(host, 'reload', changed).status).toBe(0);
    expect(labels()).toContain('198.51.100.1/24 eth0:mail');
    expect(call(host, 'stop', changed).status).toBe(0);
    expect(ownOf(host)).toEqual([]);
  });

  it.each([
    '198.51.100.1/x',
    'up; reboot/1',
    '198.51.100.1/24%a/b',
    '198.51.100.1/24%eth0:eleven-long',
    '*/24',
    '',
  ])('refuses %j', async (list) => {
    const host = await openHost();
    expect(call(host, 'start', list).status).toBe(6);
  });
});

describe.skipIf(!isPossible)('ocf:kp2pcm:vip with options', () => {
  it.each([
    [settings, '198.51.100.10/24'],
    [{ ...settings, broadcast: '198.51.100.255' }, '198.51.100.10/24 scope link'],
    [{ ...settings, noprefixroute: 'yes' }, '198.51.100.10/24 scope link'],
    [{ ...settings, cidr_netmask: '', peer: '192.0.2.9', scope: '' }, '198.51.100.10 peer 192.0.2.8/32'],
    [{ ...settings, cidr_netmask: '32', scope: 'host' }, '198.51.100.10 peer 192.0.2.8/32 scope host'],
    [{ ip: '2001:db8::9', cidr_netmask: '64', nic: 'eth0', home: 'true' }, '2001:db8::9/64'],
    [
      { ip: '2001:db8::9', nic: 'eth0', home: '1', preferred_lft: '0' },
      '2001:db8::9/128 home preferred_lft 60',
    ],
    [{ ip: '2001:db8::9', nic: 'eth0', peer: '2001:db8::8' }, '2001:db8::9 peer 2001:db8::7/128'],
  ])('does not take it for running with other options, and adds it again: %j', async (parameters, other) => {
    const host = await openHost();
    host.ip([`address add ${other} dev eth0${parameters.ip.includes(':') ? ' nodad' : ''}`]);
    expect(call(host, 'monitor', parameters).status).toBe(notRunning);
    expect(call(host, 'start', parameters)).toMatchObject({
      status: success,
      log: expect.stringContaining('with different options'),
    });
    expect(call(host, 'monitor', parameters).status).toBe(success);
    expect(call(host, 'stop', parameters).status).toBe(success);
    expect(addresses(host).join('\n')).not.toMatch(/198\.51\.100|2001:db8::9/);
  });

  it.each([
    ['another interface', 'address add 198.51.100.10/24 dev eth1 scope link'],
    ['another prefix', 'address add 198.51.100.10/25 dev eth0 scope link'],
    ['lo, as a placeholder', 'address add 198.51.100.10/32 dev lo'],
  ])('leaves the same address alone on %s', async (_, command) => {
    const host = await openHost();
    host.ip([command]);
    const before = addresses(host);
    expect(call(host, 'monitor', settings).status).toBe(notRunning);
    expect(call(host, 'start', settings)).toMatchObject({ status: success, log: '' });
    expect(addresses(host)).toHaveLength(before.length + 1);
    expect(call(host, 'stop', settings).status).toBe(success);
    expect(addresses(host)).toEqual(before);
  });

  it('does not take the name of an interface for an option', async () => {
    const host = await openHost();
    host.ip(['link set eth0 down', 'link set eth0 name autojoin', 'link set autojoin up']);
    const parameters = { ...settings, nic: 'autojoin' };
    expect(call(host, 'start', parameters)).toMatchObject({ status: success, log: '' });
    expect(call(host, 'monitor', { ...parameters, autojoin: 'true' }).status).toBe(notRunning);
    expect(call(host, 'stop', parameters).status).toBe(success);
  });

  it('still runs when the time is over for which the address is preferred', async () => {
    const host = await openHost();
    const parameters = {
      ip: '2001:db8::9',
      cidr_netmask: '64',
      nic: 'eth0',
      home: 'true',
      preferred_lft: '60',
    };
    expect(call(host, 'start', parameters).status).toBe(success);
    host.ip(['address change 2001:db8::9/64 dev eth0 home preferred_lft 0']);
    expect(addresses(host).join('\n')).toMatch(/2001:db8::9\/64 .*deprecated/);
    expect(call(host, 'monitor', parameters).status).toBe(success);
  });

  it('says what the kernel refuses', async () => {
    const host = await openHost();
    const started = call(host, 'start', { ...settings, ip: '192.0.2.10' });
    expect(started).toMatchObject({
      status: failed,
      log: expect.stringContaining('could not add 192.0.2.10/24%eth0'),
    });
    expect(call(host, 'start', { ...settings, nic: 'none' }).status).toBe(failed);
    expect(call(host, 'monitor', { ...settings, nic: 'none' }).status).toBe(notRunning);
    expect(call(host, 'stop', { ...settings, nic: 'none' }).status).toBe(success);
  });

  it('does not start where another host has the address and detection is wanted', async () => {
    const host = await openHost();
    host.ip(['address add 2001:db8::9/64 dev far0 nodad']);
    const parameters = { ip: '2001:db8::9', cidr_netmask: '64', nic: 'eth0' };
    const { status, log } = call(host, 'start', parameters);
    expect({ status, log }).toEqual({
      status: failed,
      log: expect.stringContaining('another host already uses'),
    });
    expect(call(host, 'monitor', parameters).status).toBe(notRunning);
  });

  it.each([
    ['2001:db8::9', '64'],
    ['fe80::9', '64'],
    ['fe80::9', '128'],
  ])('starts at once where another host has %s/%s, as Keepalived does', async (ip, cidr_netmask) => {
    const host = await openHost();
    const parameters = { ip, cidr_netmask, nic: 'eth0', nodad: 'true' };
    host.ip([`address add ${ip}/64 dev far0 nodad`]);
    // Check that the agent skips duplicate address detection. Otherwise the start would fail, or the address would
    // still be tentative.
    expect(call(host, 'start', parameters)).toMatchObject({ status: success, log: '' });
    expect(host.run(['ip', '-6', 'addr', 'show', 'dev', 'eth0', 'tentative']).output).toBe('');
    expect(call(host, 'monitor', parameters).status).toBe(success);
    expect(call(host, 'stop', parameters).status).toBe(success);
    expect(host.run(['ip', '-6', 'addr', 'show', 'dev', 'eth0']).output).not.toContain(`${ip}/`);
  });

  it('refuses what it cannot use, and does not fail to stop', async () => {
    const host = await openHost();
    const refused = [
      { ip: '' },
      { ip: '192.0.2.10;dev' },
      { nic: '../all' },
      { cidr_netmask: '33' },
      { cidr_netmask: '255.255.255.0' },
      { scope: 'link dev lo' },
      { iflabel: 'eleven-long' },
      { home: 'true' },
      { arp_count: 'many' },
      { preferred_lft: 'soon' },
      { ip: '2001:db8::9', cidr_netmask: '64' },
    ];
    for (const wrong of refused) {
      const parameters = { ...settings, ...wrong };
      const { status, log } = call(host, 'validate-all', parameters);
      expect({ wrong, status, log }).toEqual({
        wrong,
        status: notConfigured,
        log: expect.stringMatching(/^ocf-exit-reason:./),
      });
      const answers = ['start', 'stop'].map((action) => call(host, action, parameters).status);
      expect({ wrong, answers }).toEqual({ wrong, answers: [notConfigured, success] });
    }
  });

  it('makes nothing else of a hostile value', async () => {
    const host = await openHost();
    const before = addresses(host);
    for (const parameter of [
      'ip',
      'cidr_netmask',
      'nic',
      'peer',
      'broadcast',
      'iflabel',
      'scope',
      'arp_count',
    ])
      for (const text of hostileTexts.filter((value) => value !== '')) {
        const { status } = call(host, 'start', { ...settings, [parameter]: text });
        // Expect the start to fail for every parameter except iflabel, because the kernel accepts almost any text as an
        // address label.
        if (parameter !== 'iflabel') expect(status).not.toBe(success);
        else if (status === success) expect(addresses(host).join('\n')).toContain(`eth0:${text}\\ `);
        call(host, 'stop', { ...settings, [parameter]: text });
      }
    expect(addresses(host)).toEqual(before);
    expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
  }, 60_000);
});

describe.skipIf(!isPossible)('the names that clusters of earlier plans have for it', () => {
  const names: [AgentName, Parameters, held: string[]][] = [
    ['vip', settings, ['198.51.100.10/24']],
    [
      'vip',
      { ip: '198.51.100.1/24 2001:db8:9::1/64', nic: 'eth0', nodad: '1' },
      ['198.51.100.1/24', '2001:db8:9::1/64'],
    ],
    ['address', settings, ['198.51.100.10/24']],
    [
      'addresses',
      { addresses: '198.51.100.1/24 2001:db8:9::1/64%eth1', nic: 'eth0' },
      ['198.51.100.1/24', '2001:db8:9::1/64'],
    ],
  ];

  it.each(names)('%s with its parameters: %j', async (agent, parameters, held) => {
    const host = await openHost();
    const answer = (action: string) => host.call(agent, action, 'vip-1', parameters).status;
    expect([answer('monitor'), answer('start'), answer('monitor')]).toEqual([notRunning, success, success]);
    expect(ownOf(host)).toEqual(held);
    expect([answer('stop'), answer('monitor')]).toEqual([success, notRunning]);
    expect(ownOf(host)).toEqual([]);
  });

  it('addresses wants a prefix length with each', async () => {
    const host = await openHost();
    const parameters = { addresses: '198.51.100.1', nic: 'eth0' };
    expect(host.call('addresses', 'start', 'vips-1', parameters).status).toBe(notConfigured);
  });

  it.skipIf(!requireTool('ocf-tester')).each(names)('%s passes ocf-tester: %j', async (agent, parameters) => {
    const host = await openHost();
    const options = Object.entries(parameters).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
    expect(host.run(['ocf-tester', '-n', agent, ...options, agentFile(agent)]).output).toMatch(
      /passed all tests/,
    );
  });
});
