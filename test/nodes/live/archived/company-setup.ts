import type { Setup } from '../../harness/keepalived-nodes.ts';
import { webVip, withProxyCheck } from '../web-pair.ts';

/**
 * kp2pcm 0.6.0 made the scripts in 0.6.0-company.tar.gz from this configuration, as collected from company nodes.
 * `kp2pcm --plain --manage-services -o out lb1.conf lb2.conf` of 1.0.0 made those in 1.0.0-company-plain.tar.gz.
 */
export const setup: Setup = withProxyCheck({
  instances: [
    { name: 'VI_1', routerId: 51, addresses: [`${webVip}/24`], priorities: { lb1: 150, lb2: 100 } },
    { name: 'VI_2', routerId: 52, addresses: ['192.0.2.60/24'], priorities: { lb1: 100, lb2: 150 } },
  ],
});
