import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { Plan } from '../../src/plan/plan.ts';
import { type AgentName, agentText } from '../../templates/agents/index.ts';
import { readStoredFile } from '../earlier-releases/stored/archive.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireTool } from '../require-tool.ts';
import {
  canUseNetworkNamespaces,
  createTestHost,
  destroyTestHosts,
  listHostAddresses,
  listTestVips,
  type Parameters,
  runVipAgent,
  sampleVipParameters,
} from './address-hosts.ts';
import { getAgentPath } from './agent-sandbox.ts';

const success = 0;
const failed = 1;
const notConfigured = 6;
const notRunning = 7;

afterEach(destroyTestHosts);

describe.skipIf(!canUseNetworkNamespaces)('ocf:kp2pcm:vip with a list of VIPs', () => {
  it('adds 200 IPv4 and two IPv6 addresses, and removes all of them at its stop', async () => {
    const host = await createTestHost();
    const before = listHostAddresses(host);
    const numbered = Array.from(
      { length: 200 },
      (_, index) => `198.51.${100 + (index >> 8)}.${index & 255}/16`,
    );
    const all = [...numbered, '2001:db8:9::1/64', '2001:db8:9::2/64'];
    expect(runVipAgent(host, 'monitor', all.join(' ')).status).toBe(7);
    expect(runVipAgent(host, 'start', all.join(' '))).toMatchObject({ status: 0, log: '' });
    expect(listTestVips(host).sort()).toEqual([...all].sort());
    expect(runVipAgent(host, 'monitor', all.join(' ')).status).toBe(0);
    expect(runVipAgent(host, 'stop', all.join(' ')).status).toBe(0);
    expect(listHostAddresses(host)).toEqual(before);
    expect(runVipAgent(host, 'stop', all.join(' ')).status).toBe(0);
  });

  it('accepts VIPs that are already configured, and names the missing ones', async () => {
    const host = await createTestHost();
    host.runIpCommands(['address add 198.51.100.1/24 dev eth0', 'address add 198.51.100.2/24 dev eth0']);
    expect(runVipAgent(host, 'monitor', '198.51.100.1/24 198.51.100.2/24').status).toBe(0);
    const list = '198.51.100.1/24 198.51.100.2/24 198.51.100.3/24';
    expect(runVipAgent(host, 'monitor', list)).toMatchObject({
      status: 1,
      log: expect.stringContaining('ocf-exit-reason:VIPs are missing: 198.51.100.3/24%eth0'),
    });
    expect(runVipAgent(host, 'start', list).status).toBe(0);
    expect(listTestVips(host)).toEqual(list.split(' '));
  });

  it('monitors the current list, even if its state file has an earlier list', async () => {
    const host = await createTestHost();
    expect(runVipAgent(host, 'start', '198.51.100.1/24 198.51.100.2/24').status).toBe(0);
    host.runIpCommands(['address del 198.51.100.2/24 dev eth0']);
    expect(runVipAgent(host, 'monitor', '198.51.100.1/24')).toMatchObject({ status: 0, log: '' });
    expect(runVipAgent(host, 'monitor', '198.51.100.3/24').status).toBe(7);
  });

  it('adds and monitors each VIP on the interface that the list gives for it', async () => {
    const host = await createTestHost();
    const list = '198.51.100.1/24 198.51.101.1/24%eth1';
    expect(runVipAgent(host, 'start', list).status).toBe(0);
    expect(
      listHostAddresses(host)
        .filter((line) => line.startsWith('eth1 '))
        .join(),
    ).toContain('198.51.101.1/24');
    host.runIpCommands(['address del 198.51.101.1/24 dev eth1', 'address add 198.51.101.1/24 dev eth0']);
    expect(runVipAgent(host, 'monitor', list).status).toBe(1);
    host.runIpCommands(['address del 198.51.101.1/24 dev eth0']);
    expect(runVipAgent(host, 'stop', list).status).toBe(0);
    expect(listTestVips(host)).toEqual([]);
  });

  it('adds and removes VIPs at a reload, and keeps the unchanged ones', async () => {
    const host = await createTestHost();
    expect(runVipAgent(host, 'start', '198.51.100.1/24 198.51.100.2/24').status).toBe(0);
    expect(runVipAgent(host, 'reload', '198.51.100.2/24 198.51.100.3/24').status).toBe(0);
    expect(listTestVips(host)).toEqual(['198.51.100.2/24', '198.51.100.3/24']);
  });

  it.each(['198.51.100.300/24', '198.51.100.3/33', 'nonsense'])(
    'keeps the valid VIPs up when the invalid entry %s is added',
    async (mistake) => {
      const host = await createTestHost();
      const before = '198.51.100.1/24 198.51.100.2/24';
      runVipAgent(host, 'start', before);
      const after = `${before} ${mistake}`;
      const reloaded = runVipAgent(host, 'reload', after);
      expect(reloaded).toMatchObject({ status: 0, log: expect.stringContaining(mistake) });
      expect(runVipAgent(host, 'monitor', after).status).toBe(0);
      expect(listTestVips(host)).toEqual(before.split(' '));
      runVipAgent(host, 'stop', after);
      expect(runVipAgent(host, 'start', after).status).toBe(0);
      expect(listTestVips(host)).toEqual(before.split(' '));
    },
  );

  it('recognises an IPv6 address in any notation', async () => {
    const host = await createTestHost();
    const list = '2001:DB8:9:0::01/64 198.51.100.1/24';
    for (const action of ['start', 'monitor']) expect(runVipAgent(host, action, list).status).toBe(0);
    expect(listTestVips(host)).toContain('2001:db8:9::1/64');
    expect(runVipAgent(host, 'stop', list).status).toBe(0);
    expect(listTestVips(host)).toEqual([]);
  });

  it('fails with a generic error if an interface is missing, so that another node can take over', async () => {
    const host = await createTestHost();
    expect(runVipAgent(host, 'start', '198.51.100.1/24 198.51.100.2/24%eth7').status).toBe(1);
  });

  it('gives each VIP its label from the list, and changes the label at a reload', async () => {
    const host = await createTestHost();
    const list = '198.51.100.1/24%eth0:web 198.51.100.2/24 198.51.101.1/24%eth1:db';
    const listAddressLabels = () =>
      listHostAddresses(host).flatMap(
        (line) => /(198\.51\S+) .* (\S+)\\ /.exec(line)?.slice(1).join(' ') ?? [],
      );
    expect(runVipAgent(host, 'start', list)).toMatchObject({ status: 0, log: '' });
    expect(listAddressLabels()).toEqual([
      '198.51.100.1/24 eth0:web',
      '198.51.100.2/24 eth0',
      '198.51.101.1/24 eth1:db',
    ]);
    expect(runVipAgent(host, 'monitor', list).status).toBe(0);
    const changed = list.replace('web', 'mail');
    expect(runVipAgent(host, 'reload', changed).status).toBe(0);
    expect(listAddressLabels()).toContain('198.51.100.1/24 eth0:mail');
    expect(runVipAgent(host, 'stop', changed).status).toBe(0);
    expect(listTestVips(host)).toEqual([]);
  });

  it.each([
    '198.51.100.1/x',
    'up; reboot/1',
    '198.51.100.1/24%a/b',
    '198.51.100.1/24%eth0:eleven-long',
    '*/24',
    '',
  ])('refuses the invalid list %j', async (list) => {
    const host = await createTestHost();
    expect(runVipAgent(host, 'start', list).status).toBe(6);
  });
});

describe.skipIf(!canUseNetworkNamespaces)('ocf:kp2pcm:vip with address options', () => {
  it.each([
    [sampleVipParameters, '198.51.100.10/24'],
    [{ ...sampleVipParameters, broadcast: '198.51.100.255' }, '198.51.100.10/24 scope link'],
    [{ ...sampleVipParameters, noprefixroute: 'yes' }, '198.51.100.10/24 scope link'],
    [
      { ...sampleVipParameters, cidr_netmask: '', peer: '192.0.2.9', scope: '' },
      '198.51.100.10 peer 192.0.2.8/32',
    ],
    [
      { ...sampleVipParameters, cidr_netmask: '32', scope: 'host' },
      '198.51.100.10 peer 192.0.2.8/32 scope host',
    ],
    [{ ip: '2001:db8::9', cidr_netmask: '64', nic: 'eth0', home: 'true' }, '2001:db8::9/64'],
    [
      { ip: '2001:db8::9', nic: 'eth0', home: '1', preferred_lft: '0' },
      '2001:db8::9/128 home preferred_lft 60',
    ],
    [{ ip: '2001:db8::9', nic: 'eth0', peer: '2001:db8::8' }, '2001:db8::9 peer 2001:db8::7/128'],
  ])(
    'reports "not running" if the address exists with other options, and replaces it at its start: %j',
    async (parameters, other) => {
      const host = await createTestHost();
      host.runIpCommands([`address add ${other} dev eth0${parameters.ip.includes(':') ? ' nodad' : ''}`]);
      expect(runVipAgent(host, 'monitor', parameters).status).toBe(notRunning);
      expect(runVipAgent(host, 'start', parameters)).toMatchObject({
        status: success,
        log: expect.stringContaining('with different options'),
      });
      expect(runVipAgent(host, 'monitor', parameters).status).toBe(success);
      expect(runVipAgent(host, 'stop', parameters).status).toBe(success);
      expect(listHostAddresses(host).join('\n')).not.toMatch(/198\.51\.100|2001:db8::9/);
    },
  );

  it.each([
    ['another interface', 'address add 198.51.100.10/24 dev eth1 scope link'],
    ['another prefix length', 'address add 198.51.100.10/25 dev eth0 scope link'],
    ['the interface lo', 'address add 198.51.100.10/32 dev lo'],
  ])('leaves an existing copy of the address alone if that has %s', async (_, command) => {
    const host = await createTestHost();
    host.runIpCommands([command]);
    const before = listHostAddresses(host);
    expect(runVipAgent(host, 'monitor', sampleVipParameters).status).toBe(notRunning);
    expect(runVipAgent(host, 'start', sampleVipParameters)).toMatchObject({ status: success, log: '' });
    expect(listHostAddresses(host)).toHaveLength(before.length + 1);
    expect(runVipAgent(host, 'stop', sampleVipParameters).status).toBe(success);
    expect(listHostAddresses(host)).toEqual(before);
  });

  it('does not mistake an interface named autojoin for the option autojoin', async () => {
    const host = await createTestHost();
    host.runIpCommands(['link set eth0 down', 'link set eth0 name autojoin', 'link set autojoin up']);
    const parameters = { ...sampleVipParameters, nic: 'autojoin' };
    expect(runVipAgent(host, 'start', parameters)).toMatchObject({ status: success, log: '' });
    expect(runVipAgent(host, 'monitor', { ...parameters, autojoin: 'true' }).status).toBe(notRunning);
    expect(runVipAgent(host, 'stop', parameters).status).toBe(success);
  });

  it('still reports "running" after the preferred lifetime of the address has expired', async () => {
    const host = await createTestHost();
    const parameters = {
      ip: '2001:db8::9',
      cidr_netmask: '64',
      nic: 'eth0',
      home: 'true',
      preferred_lft: '60',
    };
    expect(runVipAgent(host, 'start', parameters).status).toBe(success);
    host.runIpCommands(['address change 2001:db8::9/64 dev eth0 home preferred_lft 0']);
    expect(listHostAddresses(host).join('\n')).toMatch(/2001:db8::9\/64 .*deprecated/);
    expect(runVipAgent(host, 'monitor', parameters).status).toBe(success);
  });

  it('fails to start if the kernel refuses the address, and logs the address', async () => {
    const host = await createTestHost();
    const started = runVipAgent(host, 'start', { ...sampleVipParameters, ip: '192.0.2.10' });
    expect(started).toMatchObject({
      status: failed,
      log: expect.stringContaining('could not add 192.0.2.10/24%eth0'),
    });
    expect(runVipAgent(host, 'start', { ...sampleVipParameters, nic: 'none' }).status).toBe(failed);
    expect(runVipAgent(host, 'monitor', { ...sampleVipParameters, nic: 'none' }).status).toBe(notRunning);
    expect(runVipAgent(host, 'stop', { ...sampleVipParameters, nic: 'none' }).status).toBe(success);
  });

  it('fails to start if duplicate address detection finds the VIP on another host', async () => {
    const host = await createTestHost();
    host.runIpCommands(['address add 2001:db8::9/64 dev far0 nodad']);
    const parameters = { ip: '2001:db8::9', cidr_netmask: '64', nic: 'eth0' };
    const { status, log } = runVipAgent(host, 'start', parameters);
    expect({ status, log }).toEqual({
      status: failed,
      log: expect.stringContaining('another host already uses'),
    });
    expect(runVipAgent(host, 'monitor', parameters).status).toBe(notRunning);
  });

  it.each([
    ['2001:db8::9', '64'],
    ['fe80::9', '64'],
    ['fe80::9', '128'],
  ])('starts with nodad although another host has %s/%s, as Keepalived does', async (ip, cidr_netmask) => {
    const host = await createTestHost();
    const parameters = { ip, cidr_netmask, nic: 'eth0', nodad: 'true' };
    host.runIpCommands([`address add ${ip}/64 dev far0 nodad`]);
    // Check that the agent skips duplicate address detection. Otherwise the start would fail, or the address would
    // still be tentative.
    expect(runVipAgent(host, 'start', parameters)).toMatchObject({ status: success, log: '' });
    expect(host.run(['ip', '-6', 'addr', 'show', 'dev', 'eth0', 'tentative']).output).toBe('');
    expect(runVipAgent(host, 'monitor', parameters).status).toBe(success);
    expect(runVipAgent(host, 'stop', parameters).status).toBe(success);
    expect(host.run(['ip', '-6', 'addr', 'show', 'dev', 'eth0']).output).not.toContain(`${ip}/`);
  });

  it('rejects invalid parameters, and can still be stopped with them', async () => {
    const host = await createTestHost();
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
    for (const invalidParameters of refused) {
      const parameters = { ...sampleVipParameters, ...invalidParameters };
      const { status, log } = runVipAgent(host, 'validate-all', parameters);
      expect({ wrong: invalidParameters, status, log }).toEqual({
        wrong: invalidParameters,
        status: notConfigured,
        log: expect.stringMatching(/^ocf-exit-reason:./),
      });
      const answers = ['start', 'stop'].map((action) => runVipAgent(host, action, parameters).status);
      expect({ wrong: invalidParameters, answers }).toEqual({
        wrong: invalidParameters,
        answers: [notConfigured, success],
      });
    }
  });

  it('never treats a hostile parameter value as a command or as further arguments', async () => {
    const host = await createTestHost();
    const before = listHostAddresses(host);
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
        const { status } = runVipAgent(host, 'start', { ...sampleVipParameters, [parameter]: text });
        // Expect the start to fail for every parameter except iflabel, because the kernel accepts almost any text as an
        // address label.
        if (parameter !== 'iflabel') expect(status).not.toBe(success);
        else if (status === success) expect(listHostAddresses(host).join('\n')).toContain(`eth0:${text}\\ `);
        runVipAgent(host, 'stop', { ...sampleVipParameters, [parameter]: text });
      }
    expect(listHostAddresses(host)).toEqual(before);
    expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
  });
});

describe.skipIf(!canUseNetworkNamespaces)('the agent vip', () => {
  const names: [AgentName, Parameters, held: string[]][] = [
    ['vip', sampleVipParameters, ['198.51.100.10/24']],
    [
      'vip',
      { ip: '198.51.100.1/24 2001:db8:9::1/64', nic: 'eth0', nodad: '1' },
      ['198.51.100.1/24', '2001:db8:9::1/64'],
    ],
  ];

  it.each(names)(
    '%s starts, monitors and stops its VIPs with the parameters %j',
    async (agent, parameters, held) => {
      const host = await createTestHost();
      const getActionStatus = (action: string) => host.runAgent(agent, action, 'vip-1', parameters).status;
      expect([getActionStatus('monitor'), getActionStatus('start'), getActionStatus('monitor')]).toEqual([
        notRunning,
        success,
        success,
      ]);
      expect(listTestVips(host)).toEqual(held);
      expect([getActionStatus('stop'), getActionStatus('monitor')]).toEqual([success, notRunning]);
      expect(listTestVips(host)).toEqual([]);
    },
  );

  // An update installs the new agent before it changes the resources.
  it.each([
    ['list', 'addresses', { addresses: '198.51.100.1/24 2001:db8:9::1/64%eth1', nic: 'eth0' }],
    ['single', 'address', { ip: '2001:db8:9::1', cidr_netmask: '128', nic: 'eth0', nodad: 'true' }],
  ] as const)(
    'monitors and stops the VIPs of a cluster of 1.0.0 with --addresses %s',
    async (form, alias, parameters) => {
      const host = await createTestHost();
      const { files }: Plan = JSON.parse(readStoredFile(`1.0.0 with --addresses ${form}`, 'out/plan.json'));
      for (const { path, content } of files) writeFileSync(join(host.folder, basename(path)), content);
      const variables = Object.entries(parameters).map(([name, value]) => `OCF_RESKEY_${name}=${value}`);
      const environment = ['env', `HA_RSCTMP=${host.folder}`, 'OCF_RESOURCE_INSTANCE=vip-1', ...variables];
      const run = (action: string) =>
        host.run([...environment, 'sh', join(host.folder, alias), action]).status;
      rmSync(join(host.folder, 'watcher.py'));
      expect(run('start')).toBe(success);
      const held = listTestVips(host);
      writeFileSync(join(host.folder, 'vip'), agentText.vip);
      expect([run('monitor'), listTestVips(host)]).toEqual([success, held]);
      expect([run('stop'), run('monitor'), listTestVips(host)]).toEqual([success, notRunning, []]);
    },
  );

  it.skipIf(!requireTool('ocf-tester')).each(names)('%s passes ocf-tester: %j', async (agent, parameters) => {
    const host = await createTestHost();
    const options = Object.entries(parameters).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
    expect(host.run(['ocf-tester', '-n', agent, ...options, getAgentPath(agent)]).output).toMatch(
      /passed all tests/,
    );
  });
});
