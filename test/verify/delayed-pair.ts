import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

/**
 * Returns a node's keepalived.conf with one VRRP instance. The instance has `preempt_delay 60` unless `lines` is given.
 */
export const renderPreemptDelayConfig = (priority: number, lines = 'preempt_delay 60', before = '') =>
  renderVrrpInstance({ before, priority, lines, addresses: ['192.0.2.50/24', '192.0.2.51/24'] });

export const delayOnBothNodes = translateNodes({
  lb1: renderPreemptDelayConfig(200),
  lb2: renderPreemptDelayConfig(150),
});
export const delayOnPreferredNode = translateNodes({
  lb1: renderPreemptDelayConfig(200),
  lb2: renderPreemptDelayConfig(150, ''),
});
