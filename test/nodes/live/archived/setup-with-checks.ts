// The configuration from which earlier releases of kp2pcm have generated the scripts in RELEASE-checks.tar.gz.
import { buildConfigBlock, type Setup } from '../../harness/keepalived-nodes.ts';

/** Each check has its own instance and VIP, and all instances prefer lb1. */
export const weightsByCheck = { app: 0, db: 0, cache: -200 };

export const setup: Setup = {
  lines: [
    ...buildConfigBlock('global_defs', 'script_user root'),
    ...Object.entries(weightsByCheck).flatMap(([name, weight]) =>
      buildConfigBlock(
        `vrrp_script ${name}`,
        `script "/root/check ${name}"`,
        'interval 2',
        'rise 3',
        'fall 3',
        `weight ${weight}`,
      ),
    ),
  ],
  instances: Object.keys(weightsByCheck).map((name, index) => ({
    name: name.toUpperCase(),
    routerId: 51 + index,
    addresses: [`192.0.2.${51 + index}/24`],
    priorities: { lb1: 250, lb2: 100 },
    lines: [...buildConfigBlock('track_script', name), ...(name === 'db' ? ['notify /root/notify'] : [])],
  })),
};
