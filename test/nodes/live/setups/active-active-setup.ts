import type { TranslateOptions } from '../../../../src/plan/translate-options.ts';
import type { Setup } from '../../harness/keepalived-nodes.ts';

/** Each node holds VIPs. lb2 is the standby of the first group, and is therefore the tie breaker. */
export const setup: Setup = {
  instances: [
    { name: 'ONE', routerId: 51, addresses: ['192.0.2.50/24'], priorities: { lb1: 150, lb2: 100 } },
    { name: 'TWO', routerId: 52, addresses: ['192.0.2.51/24'], priorities: { lb1: 100, lb2: 150 } },
    { name: 'THREE', routerId: 53, addresses: ['192.0.2.52/24'], priorities: { lb1: 100, lb2: 150 } },
  ],
};

/** The two ways to use the quorum device. */
export const optionsByDirectory = {
  device: { quorumDevice: 'lb3' },
  watchdog: { quorumDevice: 'lb3', fencing: 'watchdog' },
} as const satisfies Record<string, TranslateOptions>;
