import { pause } from '../harness/live-cluster.ts';
import { cutNetworkEvents } from './cut-network-events.ts';
import {
  allTargets,
  breakService,
  brokenService,
  crash,
  type GateEvent,
  killDaemons,
  run,
  type Step,
  takeNodeOut,
} from './event.ts';
import { web } from './forms.ts';
import { hostEvents } from './host-events.ts';
import { keywordEvents } from './keyword-events.ts';
import { longTermEvents } from './long-term-events.ts';
import { maintenanceEvents } from './maintenance-events.ts';
import { newAddressEvents } from './new-address-events.ts';
import { oneWayEvents } from './one-way-events.ts';
import { serviceEvents } from './service-events.ts';
import { systemdEvents } from './systemd-events.ts';

const powerOn: Step = ({ cluster }, node) => cluster.powerOn(node);
const [loseAddress, restoreAddress] = ['ip address del $own dev eth0', 'ip address add $own brd + dev eth0'];

/** Moves the node's address, and names the new interface in keepalived.conf or in the resources. */
const changeInterface = (from: string, to: string, commands: string): Step =>
  run(
    `${commands}; sed -i s/${from}/${to}/ /etc/keepalived/keepalived.conf; systemctl restart keepalived`,
    `${commands}; crm_resource -r vip-${web.vip} -p nic -v ${to}; crm_resource -r interface-eth0 -p interface -v ${to}`,
  );

const renameInterface = (from: string, to: string): Step =>
  changeInterface(from, to, `ip link set ${from} down; ip link set ${from} name ${to}; ip link set ${to} up`);

const multipleActive = 'crm_attribute --type rsc_defaults --name multiple-active';

/** Runs `ip link set` for the node's port on each switch. The names of port and switch end with `$number`. */
const setPorts =
  (setting: string): Step =>
  ({ cluster, form }, node) =>
    cluster.runNetworkScript(
      `for number in '' ${form.hasSecondNetwork ? 1 : ''}; do ip link set port$number-${node} ${setting}; done`,
    );

const secondCable: GateEvent = {
  cause: ({ cluster }, node) => cluster.runNetworkScript(`ip link set port1-${node} down`),
  repair: ({ cluster }, node) => cluster.runNetworkScript(`ip link set port1-${node} up`),
  comparesRole: true,
  forbidsSplitBrain: true,
};

/** The nodes lose contact on eth0. The client and the quorum device still reach both. */
const split: GateEvent = {
  cause: run(
    'nft "add table ip cut; add chain ip cut in { type filter hook input priority 0; ip saddr $peer drop; }"',
  ),
  repair: run('nft delete table ip cut'),
};

export const events: Readonly<Record<string, GateEvent>> = {
  reboot: { cause: (pair, node) => pair.shutDown(node), repair: powerOn, disablesNode: true },
  power: { cause: ({ cluster }, node) => cluster.powerOff(node), repair: powerOn, disablesNode: true },
  cable: {
    cause: ({ cluster }, node) => cluster.setLinkState(node, 'down'),
    repair: ({ cluster }, node) => cluster.setLinkState(node, 'up'),
    disablesNode: true,
    comparesRole: true,
  },
  address: {
    cause: run(loseAddress),
    repair: run(restoreAddress),
    disablesNode: true,
    comparesRole: true,
    finding: /no address of its own on eth0/,
  },
  // The node keeps its carrier, but reaches no machine. On both nodes, this is a restart of the switch.
  cut: {
    cause: setPorts('nomaster'),
    repair: setPorts('master segment$number'),
    disablesNode: true,
  },
  crash: { cause: run(crash), repair: run('systemctl start nginx || :') },
  broken: brokenService,
  restarts: { cause: run('for _ in 1 2 3; do systemctl try-restart nginx haproxy || :; sleep 1; done') },
  standby: {
    cause: takeNodeOut,
    disablesNode: true,
    comparesRole: true,
  },
  // Keepalived restarts its VRRP process, so the cluster gets no command either.
  daemons: { cause: killDaemons },
  // Pacemaker then finds the VIP on two nodes. If it is busy, it may stop the newer copy and not restart the older one.
  // stop_unexpected makes it do so every time.
  'surviving-vip': {
    cause: async (pair, node) => {
      await run(':', `${multipleActive} --update stop_unexpected; crm_resource --wait`)(pair, node);
      await killDaemons(pair, node);
      await pause(10_000);
    },
    repair: run(':', `${multipleActive} --delete`),
    hasLongNeighbourCache: true,
    forbidsSplitBrain: true,
    only: { target: 'active', forms: ['default', 'three-nodes', 'two-links'] },
  },
  split: { ...split, only: { target: 'both', forms: ['default', 'quorum'] } },
  // Each of two Corosync links keeps the cluster together when the other fails.
  'first-link': { ...split, forbidsSplitBrain: true, only: { target: 'both', forms: ['two-links'] } },
  'second-link': { ...secondCable, only: { target: 'both', forms: ['two-links'] } },
  'tracked-link': { ...secondCable, disablesNode: true, only: { forms: ['quorum', 'three-nodes'] } },
  // A tool for configuration management removes the files that it does not know. Then the service fails.
  purge: {
    ...brokenService,
    cause: run(`rm -f /etc/keepalived/*.kp2pcm; ${breakService}`),
    only: { target: 'active', forms: ['default', 'managed'] },
  },
  ...cutNetworkEvents,
  ...serviceEvents,
  ...systemdEvents,
  ...keywordEvents,
  ...maintenanceEvents,
  ...newAddressEvents,
  ...longTermEvents,
  ...hostEvents,
  ...oneWayEvents,
  bridge: {
    cause: changeInterface(
      'eth0',
      'br0',
      `ip link add br0 up address $(</sys/class/net/eth0/address) type bridge
      ip -4 address flush eth0; ip link set eth0 master br0; ip address add $own dev br0`,
    ),
    repair: changeInterface('br0', 'eth0', `ip link delete br0; ${restoreAddress}`),
    only: { target: 'both', forms: ['default'] },
  },
  // The interface is newer than the migration. lb2 must stay in FAULT over a restart, such as one by needrestart.
  'renamed-interface': {
    cause: async (pair, node) => {
      await renameInterface('eth0', 'lan0')(pair, node);
      const restart = 'sleep 8; ip address del $own dev lan0; sleep 5; systemctl restart';
      if (node === 'lb2') await run(`${restart} keepalived`, `${restart} kp2pcm-own-address`)(pair, node);
    },
    repair: async (pair, node) => {
      await run('ip address replace $own brd + dev lan0; sleep 8')(pair, node);
      await renameInterface('lan0', 'eth0')(pair, node);
    },
    comparesRole: true,
    only: { target: 'both', forms: ['default'] },
  },
  // A VIP that the plan does not have must not count as the node's own address.
  'added-vip': {
    cause: run(
      loseAddress,
      `pcs resource create added ocf:heartbeat:IPaddr2 ip=192.0.2.30 cidr_netmask=24 nic=eth0
      pcs constraint colocation add added with VI_1; crm_resource --wait; ${loseAddress}`,
    ),
    repair: run(
      restoreAddress,
      `${restoreAddress}
      for _ in {1..30}; do if [[ $(crm_mon -1) == *'Online: [ lb1 lb2 ]'* ]]; then break; fi; sleep 1; done
      pcs resource delete added`,
    ),
    disablesNode: true,
    comparesRole: true,
    only: { target: 'active', forms: ['default'] },
  },
};

/** Lists the events of a form as EVENT:TARGET. */
export const listEvents = (form: string): string[] =>
  Object.entries(events).flatMap(([name, { only }]) => {
    if (only && !only.forms.includes(form)) return [];
    return (only?.target ? [only.target] : allTargets).map((target) => `${name}:${target}`);
  });
