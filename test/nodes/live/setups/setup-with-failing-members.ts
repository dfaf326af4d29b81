import { buildConfigBlock, type Setup } from '../../harness/keepalived-nodes.ts';

const priorities = { lb1: 250, lb2: 100 };

/** Each group has an IPv4 VIP that always works, and a member that the tests break. */
export const setup: Setup = {
  lines: buildConfigBlock('global_defs', 'script_user root'),
  instances: [
    {
      name: 'DUAL',
      routerId: 51,
      addresses: ['192.0.2.50/24'],
      priorities,
      lines: [...buildConfigBlock('virtual_ipaddress_excluded', '2001:db8:77::50/64'), 'notify /root/notify'],
    },
    {
      name: 'SECOND',
      routerId: 54,
      addresses: ['192.0.2.80/24'],
      priorities,
      lines: [
        ...buildConfigBlock('virtual_ipaddress_excluded', '2001:db8:78::80/64 dev eth2 no_track'),
        'notify /root/notify',
      ],
    },
    {
      name: 'ROUTED',
      routerId: 52,
      addresses: ['192.0.2.60/24'],
      priorities,
      lines: buildConfigBlock('virtual_routes', '203.0.113.0/24 via 100.64.0.1 dev eth0'),
    },
    {
      name: 'UNTRACKED',
      routerId: 53,
      addresses: [],
      priorities,
      lines: [
        'nopreempt',
        ...buildConfigBlock('virtual_ipaddress', '198.51.100.70/24 dev eth1 no_track', '192.0.2.70/24'),
      ],
    },
  ],
};

export const yaml = `services:
  web: { follows: ROUTED, agent: systemd:web }
`;
