import { translateNodes } from '../memory-tree.ts';
import { vrrpInstance } from '../vrrp-instance.ts';

/**
 * Returns a node's keepalived.conf with one VRRP instance. The instance has `preempt_delay 60` unless `lines` is given.
 */
export const node = (priority: number, lines = 'preempt_delay 60', before = '') =>
  vrrpInstance({ before, priority, lines, addresses: ['192.0.2.50/24', '192.0.2.51/24'] });

export const pair = translateNodes({ lb1: node(200), lb2: node(150) });
export const onlyBest = translateNodes({ lb1: node(200), lb2: node(150, '') });
