// 1.0.0-secrets.tar.gz has the migrate.sh that kp2pcm 1.0.0 wrote for this setup.
import { buildConfigBlock, type Setup } from '../../harness/keepalived-nodes.ts';

/** All passwords begin with this word, so that one search finds them in any quoting. */
export const passwordStart = 'Quince';

/** The password of the second check and of the notify script differs between the nodes. */
export const getSetupWithSecrets = (node: string): Setup => ({
  lines: [
    ...buildConfigBlock(
      'vrrp_script db',
      `script "/opt/log-in db --password '${passwordStart} &$1<'"`,
      'user nobody',
      'fall 2',
    ),
    ...buildConfigBlock(
      'vrrp_script own',
      `script "/opt/log-in own --token=${passwordStart}-${node}"`,
      'fall 2',
    ),
  ],
  instances: [
    {
      name: 'WEB',
      routerId: 61,
      addresses: ['192.0.2.61/24'],
      priorities: { lb1: 150, lb2: 100 },
      lines: [
        ...buildConfigBlock('track_script', 'db', 'own'),
        `notify "/opt/log-in own --token=${passwordStart}-${node}"`,
      ],
    },
  ],
});
