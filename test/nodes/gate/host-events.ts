// A host is damaged, in a way that does not keep Keepalived from failing over.
import { pause } from '../harness/live-cluster.ts';
import {
  brokenService,
  type GateEvent,
  inTurn,
  killDaemons,
  onPeer,
  run,
  type Step,
  type Target,
} from './event.ts';
import { web } from './forms.ts';

const onlyOn = (target: Target): NonNullable<GateEvent['only']> => ({ target, forms: ['default', 'quorum'] });

const powerOff: Step = ({ cluster }, node) => cluster.powerOff(node);
const powerOn: Step = ({ cluster }, node) => cluster.powerOn(node);
const wait =
  (seconds: number): Step =>
  () =>
    pause(seconds * 1000);

/** A mount cannot become read-only while a file on it is open. Corosync has a mount namespace of its own. */
const changeMounts = (command: string): Step =>
  run(`for pid in 1 $(pidof corosync corosync-qdevice); do
    for place in /etc /var/lib /var/log; do place=$place nsenter --target $pid --mount sh -c '${command}'; done
  done`);
const makeReadOnly = changeMounts(
  'test ! -w $place || { mount --rbind $place $place; mount -o remount,bind,ro $place; }',
);
const makeWritable = changeMounts('while ! test -w $place; do umount --lazy $place; done');

/** The size shrinks first, so that the test needs little memory. */
const fillSharedMemory = (writer: string): Step =>
  run(`mount -o remount,size=$(($(df --output=used /dev/shm | tail -n 1) + 20000))k /dev/shm
    systemd-run --quiet --unit writer sh -c '${writer}'`);
const writeOnce = 'cat /dev/zero >/dev/shm/full; exec sleep infinity';
const writeForEver = 'while sleep 0.2; do cat /dev/zero >>/dev/shm/full 2>&-; done';
const emptySharedMemory = run('systemctl stop writer; rm /dev/shm/full; mount -o remount,size=1g /dev/shm');

const restartNetwork =
  'ip -4 address flush dev eth0; ip address add $own brd + dev eth0; ip route flush cache; sleep 8';

export const hostEvents: Readonly<Record<string, GateEvent>> = {
  'smaller-mtu': {
    ...brokenService,
    cause: inTurn(onPeer(run('ip link set eth0 mtu 1280')), brokenService.cause),
    repair: inTurn(onPeer(run('ip link set eth0 mtu 1500')), brokenService.repair),
    forbidsSplitBrain: true,
    only: onlyOn('active'),
  },
  'read-only-standby': {
    cause: inTurn(onPeer(makeReadOnly), powerOff),
    repair: inTurn(powerOn, onPeer(makeWritable)),
    disablesNode: true,
    only: onlyOn('active'),
  },
  // The daemons must start again without a disk, and then take over.
  'crash-on-read-only-standby': {
    cause: inTurn(onPeer(makeReadOnly), onPeer(killDaemons), wait(20), powerOff),
    repair: inTurn(powerOn, onPeer(makeWritable)),
    disablesNode: true,
    only: onlyOn('active'),
  },
  'read-only-active': {
    cause: inTurn(onPeer(makeReadOnly), powerOff, wait(4), powerOn, wait(5)),
    repair: onPeer(makeWritable),
    forbidsSplitBrain: true,
    only: onlyOn('other'),
  },
  // Both nodes need /dev/shm for this failover.
  'full-shared-memory': {
    ...brokenService,
    cause: inTurn(
      fillSharedMemory(writeOnce),
      onPeer(fillSharedMemory(writeOnce)),
      wait(12),
      brokenService.cause,
    ),
    repair: inTurn(emptySharedMemory, onPeer(emptySharedMemory), brokenService.repair),
    forbidsSplitBrain: true,
    only: onlyOn('active'),
  },
  // The writer takes all further room too, until Pacemaker has failed on that node.
  'runaway-writer': {
    cause: inTurn(fillSharedMemory(writeForEver), wait(50)),
    repair: emptySharedMemory,
    forbidsSplitBrain: true,
    only: onlyOn('active'),
  },
  'runaway-writer-on-standby': {
    cause: inTurn(onPeer(fillSharedMemory(writeForEver)), wait(35), powerOff),
    repair: inTurn(onPeer(emptySharedMemory), powerOn),
    disablesNode: true,
    // The takeover waits for the link monitor and the checks, whose restarts fail. It took 10 s, and 3.6 s with room.
    ceilingMs: 20_000,
    only: onlyOn('active'),
  },
  'network-restarts': {
    cause: run(`for _ in {1..7}; do ${restartNetwork}; done`),
    only: onlyOn('both'),
  },
  // For a moment, no node can add a VIP, as when a VLAN is recreated on all of them. Keepalived does not call ip.
  'failed-starts': {
    cause: run(
      ':',
      `printf '%s\\n' '#!/bin/sh' 'case $* in *" add "*) exit 2; esac; exec /bin/ip "$@"' >/usr/local/sbin/ip
      chmod +x /usr/local/sbin/ip; ip address del ${web.vip}/24 dev eth0 || :
      for _ in {1..30}; do
        if (($(cibadmin --query | grep -c 'name="last-failure-vip-${web.vip}#start_0"') == 2)); then break; fi
        sleep 0.5
      done
      rm /usr/local/sbin/ip`,
    ),
    // The starts fail for up to 15 s, and kp2pcm-own-address looks every 5 s.
    ceilingMs: 25_000,
    only: onlyOn('both'),
  },
  'hanging-pcsd': {
    cause: inTurn(
      run(`printf '[Service]\\nKillSignal=SIGCONT\\n' |
        install -D -m 644 /dev/stdin /run/systemd/system/pcsd.service.d/deaf.conf; systemctl daemon-reload`),
      (pair, node) => pair.shutDown(node),
    ),
    repair: powerOn,
    only: onlyOn('other'),
  },
};
