import { describe, expect, it } from 'vitest';
import { addDevice, createPair, pcsHook, renderMembers } from '../worlds/quorum-device-world.ts';

describe('check.sh --brief, on a node that is not part of a cluster with quorum,', () => {
  const withoutQuorum = '<node name="lb1" online="true"/>\n';
  const vipOnLb2 = 'lb2 192.0.2.1 eth0 24\n';
  const stopped = `${pcsHook}\nif [[ $name == crm_mon || $* == *is-active*pacemaker* ]]; then exit 3; fi\n`;
  const cutOff = { status: withoutQuorum, unreachable: 'lb2\n', addresses: vipOnLb2 };

  it.each<[string, Record<string, string>, number, RegExp]>([
    [
      'warns if the device votes for the other node, which it cannot reach',
      {
        ...cutOff,
        'corosync-quorumtool': renderMembers('A,NV,NMW'),
        'qdevice-status': 'State:\t\tConnected\n',
      },
      1,
      /^WARNING - lb1 has lost contact to the other node, which has the vote/,
    ],
    [
      'does not say that the VIP is down if it reaches neither the other node nor the device',
      {
        ...cutOff,
        'corosync-quorumtool': renderMembers('NR'),
        'qdevice-status': 'State:\t\tConnect failed\n',
      },
      2,
      /^CRITICAL - lb1 has no quorum .*192\.0\.2\.1 is on no node that answers;To go on without .*\n$/,
    ],
    [
      'warns if it sees the VIP on the other node',
      { status: withoutQuorum, addresses: vipOnLb2 },
      1,
      /^WARNING - lb1 has no quorum .* but the VIPs are up\n$/,
    ],
    [
      'says that the cluster is stopped there',
      { hook: stopped, addresses: vipOnLb2 },
      1,
      /^WARNING - the cluster is not running on lb1 .* but the VIPs are up\n$/,
    ],
    [
      'says that the VIP is down if no node has it',
      { hook: stopped, addresses: '' },
      2,
      /^CRITICAL - 192\.0\.2\.1 is down;the cluster is not running on lb1/,
    ],
  ])('%s', (_, files, status, line) => {
    const world = createPair();
    addDevice(world, 'witness', 'migrate.sh');
    for (const [name, text] of Object.entries(files)) world.writeFile(name, text);
    expect(world.runScript('check.sh', ['--brief'])).toEqual({ status, output: expect.stringMatching(line) });
  });
});
