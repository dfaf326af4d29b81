import { describe, expect, it } from 'vitest';
import { canWatchCluster, watchCluster } from './watched-cluster.ts';

describe.runIf(canWatchCluster)('the node that keeps a VIP', () => {
  it.concurrent.each([
    ['announces it once, although a lost node had it too', '', [2, 0, 0]],
    ['announces it although its sleep is killed', 'sleep_status=143', [2, 0, 0]],
    ['announces it after each new stop', `at[3]='lb2="online stop 0 4"'`, [2, 0, 2]],
    ['announces it after a reboot of the peer', `at[2]='lb2="online monitor 7 4"'`, [2, 2, 0]],
    [
      'announces it as soon as a restarted peer has joined, and again after its probe',
      `lb3=unprobed at[2]=lb2=unprobed at[3]='lb2="online monitor 7 4"'`,
      [2, 2, 2],
    ],
    ['announces it while a restarted peer still has its old history', 'at[2]=join[2]=down', [2, 2, 0]],
    ['announces it as soon as the peer begins to shut down', 'at[2]=leaving=lb2', [2, 2, 0]],
    ['does not announce it for its own shutdown', 'at[2]=leaving=lb1', [2, 0, 0]],
    ['announces it if only a probe has found it', 'lb1="online monitor 0 1"', [2, 0, 0]],
    ['waits for a pending stop', `lb2="online stop 193 2" at[2]='lb2="online stop 0 2"'`, [0, 2, 0]],
    ['announces it after a live migration', 'lb1="online monitor 7 1 10"', [2, 0, 0]],
    [
      'is silent while it migrates away',
      `lb2="online stop 0 2 -1" at[2]='lb2="online stop 0 2 10"'`,
      [0, 0, 0],
    ],
    ['is silent while its own operation is pending', 'lb1="online start 0 1 -1"', [0, 0, 0]],
    ['is silent while a third node has it', 'lb3="online start 0 3"', [0, 0, 0]],
    ['is silent in a partition', 'lb2="offline stop 0 2"', [0, 0, 0]],
    ['is silent after a start in a partition', 'lb1="online monitor 0 1" lb2=unseen lb3=unseen', [0, 0, 0]],
    ['is silent in a partition of Pacemaker 3', 'lb2="0 stop 0 2"', [0, 0, 0]],
    ['is silent if Pacemaker does not run it there', 'lb1="online stop 0 1"', [0, 0, 0]],
    ['is silent if the address is gone', 'ip addr flush eth0 scope global', [0, 0, 0]],
    ['ignores the address of a fence device', 'agent=fence_virsh', [0, 0, 0]],
  ])('%s', async (_, code, counts) => {
    expect(await watchCluster(code)).toEqual({ counts, stderr: '' });
  });

  it.concurrent.each([
    ['a router', 1, 'router\n'],
    ['a host', 0, ''],
  ])('announces the IPv6 VIP of %s with the right flag', async (_, forwarding, stderr) => {
    const code = `echo ${forwarding} >/proc/sys/net/ipv6/conf/eth0/forwarding
      at[2]='ip -n client neigh | grep ^2001 | grep -o router >&2'`;
    expect(await watchCluster(code)).toEqual({ counts: [2, 0, 0], stderr });
  });
});

describe.runIf(canWatchCluster)('a node that has lost its peer', () => {
  const split = `lb3='online stop 0 3' at[2]='lb2="offline stop 0 2" lb3="offline stop 0 3"'`;
  const mute = `nft 'add table ip t; add chain ip t c { type filter hook output priority 0; policy drop; }'`;

  it.concurrent.each([
    ['defends the VIPs that it had before', '', [2, 2, 2]],
    [
      'does not defend those that it has taken over',
      `lb1='online stop 0 1' lb2='online start 0 2'; at[2]+=' lb1="online start 0 1"'`,
      [0, 0, 0],
    ],
    ['leaves it to the quorum', 'policy=stop', [2, 0, 0]],
    ['yields without its own address', 'touch "$lost"', [2, 0, 0]],
    [
      'yields with another address',
      'ip addr add 10.0.1.5 dev eth0; timeout() { echo addr = 10.0.0.7; }',
      [2, 0, 0],
    ],
    ['yields if its firewall keeps it from sending', mute, [2, 0, 0]],
  ])('%s', async (_, code, counts) => {
    expect(await watchCluster(`${split}; ${code}`)).toEqual({ counts, stderr: '' });
  });
});
