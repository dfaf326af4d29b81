import { buildConfigBlock, type Setup } from '../../harness/keepalived-nodes.ts';

export const setup: Setup = {
  lines: [
    ...buildConfigBlock('global_defs', 'script_user root'),
    ...buildConfigBlock(
      'vrrp_script chk',
      'script "/usr/bin/systemctl is-active nginx"',
      'interval 2',
      'weight -60',
    ),
  ],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: ['192.0.2.50/24'],
      priorities: { lb1: 150, lb2: 100 },
      lines: buildConfigBlock('track_script', 'chk'),
    },
  ],
};
