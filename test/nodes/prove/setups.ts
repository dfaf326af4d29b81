import type { Instance, Setup } from '../harness/keepalived-nodes.ts';

export const threeNodes = ['lb1', 'lb2', 'lb3'];
/** VRRP priorities that make lb1 the preferred node, followed by lb2 and then lb3. */
const lb1FirstPriorities = { lb1: 150, lb2: 100, lb3: 50 };
const lb2FirstPriorities = { lb1: 100, lb2: 150, lb3: 50 };

const buildInstance = (
  name: string,
  routerId: number,
  address: string,
  priorities: Instance['priorities'] = lb1FirstPriorities,
): Instance => ({ name, routerId, addresses: [address], priorities });

export const buildOneInstanceSetup = (address: string): Setup => ({
  instances: [buildInstance('VI_1', 51, address)],
});

/** The Keepalived configurations whose migration is measured, each with its label in docs/measured.md. */
export const migrationScenarios: readonly (readonly [string, Setup])[] = [
  ['one instance, IPv4 /24', buildOneInstanceSetup('192.0.2.50/24')],
  [
    'one instance, IPv4 /24, the nodes’ only address in its network',
    buildOneInstanceSetup('198.51.100.50/24'),
  ],
  ['one instance, IPv4 /32', buildOneInstanceSetup('192.0.2.50/32')],
  ['one instance, IPv6 /64', buildOneInstanceSetup('2001:db8:77::50/64')],
  ['one instance, IPv6 /128', buildOneInstanceSetup('2001:db8:77::50/128')],
  [
    'active/active: one instance on lb1, one on lb2',
    {
      instances: [
        buildInstance('VI_1', 51, '192.0.2.50/24'),
        buildInstance('VI_2', 52, '192.0.2.51/32', lb2FirstPriorities),
      ],
    },
  ],
  [
    'sync group of two instances, IPv4 /24 and IPv6 /64',
    {
      lines: ['vrrp_sync_group BOTH {', '    group {', '        VI_1', '        VI_2', '    }', '}'],
      instances: [
        buildInstance('VI_1', 51, '192.0.2.50/24'),
        buildInstance('VI_2', 52, '2001:db8:77::50/64'),
      ],
    },
  ],
];
