import { describe, expect, it } from 'vitest';
import { addDevice, createPair, pcsHook, renderMembers } from '../worlds/quorum-device-world.ts';

describe('check.sh --brief, on a node that is not part of a cluster with quorum,', () => {
  const withoutQuorum = '<node name="lb1" online="true"/>\n';
  const vipOnLb2 = 'lb2 192.0.2.1 eth0 24\n';
  const stopped = `${pcsHook}\nif [[ $name == crm_mon ]]; then exit 102; elif [[ $* == *is-active*pacemaker* ]]; then exit 3; fi\n`;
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
        'corosync-quorumtool': renderMembers('NA,NV,NMW'),
        'qdevice-status': 'State:\t\tConnect failed\n',
      },
      2,
      /^CRITICAL - the quorum device .*: systemctl start corosync-qnetd . 192\.0\.2\.1 is on no node that/,
    ],
    [
      'warns if it sees the VIP on the other node',
      { status: withoutQuorum, addresses: vipOnLb2 },
      1,
      /^WARNING - .* lb1 has no quorum, but the VIPs are up/,
    ],
    [
      'says that the cluster is stopped there',
      { hook: stopped, addresses: vipOnLb2 },
      1,
      /^WARNING - the cluster is not running on lb1, but the VIPs are up\. .*: pcs cluster start\n$/,
    ],
    [
      'says that the VIP is down if no node has it',
      { hook: stopped, addresses: '' },
      2,
      /^CRITICAL - the cluster is not running on lb1\..* 192\.0\.2\.1 is down\n$/,
    ],
  ])('%s', (_, files, status, line) => {
    const world = createPair();
    addDevice(world, 'witness', 'migrate.sh');
    world.setKeepalivedUnitState('inactive', 'disabled');
    for (const [name, text] of Object.entries(files)) world.writeFile(name, text);
    expect(world.runScript('check.sh', ['--brief'])).toEqual({ status, output: expect.stringMatching(line) });
  });
});

describe('check.sh begins with the cause and its safe remedy', () => {
  const alone = { status: '<node name="lb1" online="true"/>\n', unreachable: 'lb2\n', addresses: '' };
  const inMaintenance = { 'maintenance-mode': 'true\n', 'work/cutover-begun': '' };

  it.each<[string, Record<string, string>, number, RegExp]>([
    [
      'for a stopped corosync-qdevice',
      { ...alone, 'corosync-quorumtool': 'Nodeid Votes Name\n  1  1 lb1 (local)\n' },
      2,
      /for lb1, because corosync-qdevice is stopped\.\s+Run on lb1: systemctl start corosync-qdevice/,
    ],
    [
      'for a stopped corosync-qnetd',
      { ...alone, 'corosync-quorumtool': 'Nodeid Votes Qdevice Name\n  1  1  NA,NV,NMW lb1 (local)\n' },
      2,
      /corosync-qnetd does not answer\.\s+Run on witness: systemctl start corosync-qnetd/,
    ],
    [
      'for half a cutover, in which only a probe finds the VIP',
      { ...inMaintenance, unreachable: 'lb2\n', addresses: '', 'answering-addresses': '192.0.2.1\n' },
      1,
      /the cutover is half done.*\s+Unless .* on your workstation: kp2pcm run migrate\.sh/,
    ],
    [
      'for half a rollback',
      {
        ...inMaintenance,
        'work/rollback-begun': ' --keep-cluster\n',
        unreachable: 'lb2\n',
        addresses: 'lb1 192.0.2.1 lo 32\n',
      },
      2,
      /the rollback is half done.*\s+Unless .* on your workstation: kp2pcm run rollback\.sh --keep-cluster/,
    ],
  ])('%s, also in 200 characters', (_, files, status, beginning) => {
    const world = createPair();
    addDevice(world, 'witness', 'migrate.sh');
    world.setKeepalivedUnitState('inactive', 'disabled');
    for (const [name, text] of Object.entries(files)) world.writeFile(name, text);
    const { output } = world.runScript('check.sh', []);
    expect(output.split('\n').slice(0, 2).join('\n')).toMatch(beginning);
    expect(output).not.toContain('is down');
    expect(/\nRISKY .*split brain.*\n$/.test(output)).toBe(files['status'] !== undefined);
    const brief = world.runScript('check.sh', ['--brief']);
    expect(brief).toEqual({ status, output: expect.stringMatching(/^.{1,200}\n$/) });
    expect(brief.output).toMatch(beginning);
    expect(brief.output).not.toContain('split brain');
  });
});
