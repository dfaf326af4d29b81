import { buildConfigBlock, type Setup } from '../../harness/keepalived-nodes.ts';

const priorities = { lb1: 250, lb2: 100 };

export const setup: Setup = {
  lines: [
    ...buildConfigBlock('global_defs', 'script_user root'),
    ...buildConfigBlock('vrrp_script alive', 'script "/usr/bin/test ! -e /run/bad"', 'interval 2'),
  ],
  instances: [
    {
      name: 'WEB',
      routerId: 51,
      addresses: ['192.0.2.50/24'],
      priorities,
      lines: [...buildConfigBlock('track_script', 'alive'), 'notify /root/notify'],
    },
    {
      name: 'SIX',
      routerId: 52,
      addresses: ['2001:db8:77::50/64'],
      priorities,
      lines: ['garp_master_refresh 10', 'notify /root/notify'],
    },
    {
      name: 'UNTRACKED',
      routerId: 53,
      addresses: [],
      priorities,
      lines: buildConfigBlock('virtual_ipaddress', '203.0.113.50/24 dev eth1 no_track'),
    },
  ],
};

export const yaml = `services:
  data: { follows: WEB, filesystem: { device: tmpfs, directory: /srv/data, type: tmpfs } }
  app: { follows: WEB, agent: systemd:app }
  proxy: { clone: true, needed-by: [WEB], nginx: {} }
`;
