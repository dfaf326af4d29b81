import { describe, expect, it } from 'vitest';
import { canWatchCluster, watchCluster } from './watched-cluster.ts';

const listCalls = async (code: string, command?: string): Promise<string[]> =>
  (await watchCluster(code, command)).stderr.match(/.+/g) ?? [];

describe.runIf(canWatchCluster)('kp2pcm-own-address', () => {
  const stopped = `lb1='online stop 0 1'`;
  it.concurrent.each([
    [
      'lets all nodes retry a VIP that could start nowhere, but not at each look',
      `${stopped} failed='lb1 lb2'`,
      ['--cleanup --force --resource r'],
    ],
    ['does not retry a VIP that is on its way to the peer', `${stopped} failed=lb1`, []],
    ['does not retry a VIP that runs on the peer', `${stopped} failed='lb1 lb2' lb2='online start 0 2'`, []],
    ['does not retry a VIP that is only stopped', stopped, []],
  ])('%s', async (_, code, calls) => {
    // Without its special meaning, SECONDS stands still.
    expect(await listCalls(`unset SECONDS; ${code}`)).toEqual(calls);
  });

  it('retries a VIP although another one keeps failing', async () => {
    const command = 'for id in a b a b; do retry_failed_start "vip-$id"; done';
    expect(await listCalls('unset SECONDS', command)).toEqual([
      '--cleanup --force --resource vip-a',
      '--cleanup --force --resource vip-b',
    ]);
  });

  it('does not wait for a peer that no longer answers a cleanup', async () => {
    const silentPeer = `unset -f timeout crm_resource; PATH=/run:$PATH
      printf '#!/bin/sh\\nsleep 10; echo waited >&2' >/run/crm_resource; chmod +x /run/crm_resource`;
    expect(await listCalls(silentPeer, '{ retry_failed_start r; echo returned >&2; }')).toEqual(['returned']);
  });

  const lateStop = `class=systemd agent=haproxy lb1='online stop 1 1' state=inactive
    unset SECONDS; systemctl() { echo $state; }`;
  it.concurrent.each([
    [
      'has a unit probed that has stopped too late, but not at each look',
      '',
      ['--refresh --force --resource r --node lb1'],
    ],
    ['waits while that unit is still stopping', 'state=deactivating', []],
    ['keeps a failed stop of a unit that Pacemaker does not ignore', 'on_fail=block', []],
    ['leaves a unit in maintenance mode', 'maintenance=true', []],
    ['keeps the fail count of that unit', 'counted=lb1', []],
    ['leaves a unit that has stopped in time', `lb1='online stop 0 1'`, []],
    ['leaves a unit whose stop is pending', `lb1='online stop 193 1'`, []],
    ['leaves a late stop on the peer to the peer', `lb1='online start 0 1' lb2='online stop 1 2'`, []],
  ])('%s', async (_, code, calls) => {
    expect(await listCalls(`${lateStop}; ${code}`)).toEqual(calls);
  });

  const deletion = 'ip addr del 10.0.0.50/24 dev eth0';
  it.concurrent.each([
    ['has a deleted VIP probed', deletion, ['--refresh --force --resource r --node lb1']],
    ['leaves a VIP that is there', '', []],
    ['leaves a VIP that Pacemaker is stopping', `${deletion}; lb1='online start 0 1 -1'`, []],
    ['leaves a VIP in maintenance mode', `${deletion}; maintenance=true`, []],
    ['leaves a VIP to the watcher of the fast profile', `${deletion}; agent=vip`, []],
  ])('%s', async (_, code, calls) => {
    const setup = `agent=IPaddr2 ip_parameter=10.0.0.50; ${code}\nwrite_cib`;
    expect(await listCalls(setup, 'restore_deleted_vips')).toEqual(calls);
  });

  it('has the deleted VIPs of up to ten groups probed at once', async () => {
    const code = `write_cib; describe_cluster() { for n in {10..21}; do echo own r$n IPaddr2 g$n none 10.0.1.$n; done; }
      crm_resource() { echo request >&2; command sleep 2; echo answer >&2; }`;
    expect(await listCalls(code, 'restore_deleted_vips')).toEqual([
      ...Array(10).fill('request'),
      ...Array(10).fill('answer'),
    ]);
  });

  const fill = 'cat /dev/zero >>/dev/shm/full 2>&-';
  const fillOften = `write_cib; for _ in {1..8}; do ${fill}; make_room_in_shared_memory; done; ${fill}`;
  const standby = 'ip addr del 10.0.0.50/24 dev eth0; ip addr del 2001:db8::50/64 dev eth0';
  const printSize = 'df -m --output=size /dev/shm | tail -n 1 | xargs >&2';
  it.concurrent.each([
    ['leaves /dev/shm alone while it has room', ':', ['64']],
    ['enlarges a full /dev/shm, and cleans up once', fill, ['--cleanup --node lb1', '96']],
    ['gives a runaway writer at most 128 MB', fillOften, ['192']],
    [
      'gives a standby no more while its peer has the VIP',
      `${standby}; ip -n client addr add 10.0.0.50/24 dev eth0; ${fillOften}`,
      ['192'],
    ],
    ['gives a standby 64 MB more when no node has the VIP', `${standby}; ${fillOften}`, ['256']],
  ])('%s', async (_, code, calls) => {
    expect(await listCalls(code, `{ (watch_cluster); ${printSize}; }`)).toEqual(calls);
  });

  const runaway = `write_cib; pkill() { echo "$1" >&2; }; for _ in 1 2; do ${fill}; make_room_in_shared_memory; done`;
  it.concurrent.each([
    [
      'suspends pacemakerd on a standby until there is room',
      'ip addr flush eth0 scope global',
      ['-STOP', '-CONT'],
    ],
    [
      'resumes pacemakerd for a shutdown',
      'ip addr flush eth0 scope global; systemctl() { [[ $* != "is-active --quiet pacemaker" ]]; }',
      ['-CONT', '-CONT'],
    ],
    ['lets pacemakerd give up on the active node', ':', ['-CONT']],
    [
      'starts a Pacemaker that has given up when there is room',
      'systemctl() { case $1 in show) echo 100 ;; start) echo "$*" >&2 ;; is-failed) false ;; esac; }',
      ['-CONT', 'start pacemaker'],
    ],
    [
      'starts a corosync-qdevice that has given up when there is room',
      'systemctl() { case $1 in start | reset-failed) echo "$*" >&2 ;; esac; }',
      ['-CONT', 'reset-failed corosync-qdevice', 'start corosync-qdevice'],
    ],
    [
      'does not start a stopped Corosync for it',
      'systemctl() { case $* in start*) echo "$*" >&2 ;; is-active*corosync) false ;; esac; }',
      ['-CONT'],
    ],
  ])('%s', async (_, code, calls) => {
    const command = `{ ${runaway}; rm /dev/shm/full; for _ in 1 2; do make_room_in_shared_memory; done; }`;
    expect(await listCalls(`self=lb1; ${code}`, command)).toEqual([...calls, '--cleanup --node lb1']);
  });

  it.concurrent.each([
    ['has a Pacemaker restarted that lacks a daemon when there is room again', 5, ['-KILL']],
    ['does not kill a complete Pacemaker whose cleanup fails', 6, []],
  ])('%s', async (_, daemons, signals) => {
    const code = `: >"$lacked_room"; crm_resource() { false; }; pkill() { echo "$1" >&2; }; pgrep() { echo ${daemons}; }`;
    expect(await listCalls(code)).toEqual(['-CONT', '-CONT', '-CONT', ...signals]);
  });

  const oldFile = `cib=/run/disk/cib.xml; mkdir /run/disk; mount -t tmpfs -o size=8m none /run/disk
    pkill() { echo "$*" >&2; }; crm_attribute() { echo "$2" >&2; }; echo '<cib admin_epoch="7" epoch="0">' >$cib`;
  it.concurrent.each([
    ['has an unsaved CIB saved, once a minute', '', ['-PIPE -x pacemaker-based', 'last-lrm-refresh']],
    ['gives a write the time until the next look', `at[2]='sed -i s/\\"0/\\"1/ $cib'`, []],
    ['waits while the disk is full', 'fallocate -l 7m /run/disk/filler', []],
    ['waits while the disk is read-only', 'mount -o remount,ro /run/disk', []],
  ])('%s', async (_, code, calls) => {
    expect(await listCalls(`unset SECONDS; ${oldFile}; ${code}`)).toEqual(calls);
  });

  const [deadPacemaker, takeover] = ['cibadmin() { false; }', 'ip -n client addr add 10.0.0.50/24 dev eth0'];
  const both = ['10.0.0.50/24', '2001:db8::50/64'];
  it.concurrent.each([
    ['deletes the VIPs of a dead Pacemaker that the peer has taken', `${deadPacemaker}; ${takeover}`, []],
    ['keeps them while the peer has not', deadPacemaker, both],
    ['keeps them while Pacemaker answers', takeover, both],
    [
      'keeps them over a short restart',
      `${takeover}; at[2]='${deadPacemaker}' at[3]='unset -f cibadmin'`,
      both,
    ],
    ['keeps them in maintenance mode', `${deadPacemaker}; ${takeover}; maintenance=true`, both],
  ])('%s', async (_, code, vips) => {
    const printVips = `ip -br addr show eth0 | grep -oE '[^ ]*50/[0-9]+' >&2`;
    expect(await listCalls(code, `{ (watch_cluster); ${printVips}; }`)).toEqual(vips);
  });
});
