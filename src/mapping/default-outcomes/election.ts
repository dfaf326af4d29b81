import { type OutcomeEntry, tokenTimeoutAdvice } from './entry.ts';

const explainStartDelay = (event: string): string =>
  `Keepalived waited this long after ${event} before it joined the election, for example until a switch port or a ` +
  'service was ready. A systemd drop-in delays the start of Pacemaker by the same time.';

/** Describes what happens in the migration to each keyword for the election of the MASTER, such as `priority`. */
export const electionOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: { global_defs: ['vrrp_startup_delay'] },
    kind: 'equivalent',
    reason: explainStartDelay('its start'),
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['vrrp_delay_after_boot'] },
    kind: 'equivalent',
    reason: explainStartDelay('the boot'),
    otherKinds: ['not-needed'],
  },
  {
    keywords: { vrrp_instance: ['state'] },
    kind: 'not-needed',
    reason:
      'This line only set the initial state, and the election by priority followed immediately. In the cluster, the priorities also decide.',
  },
  {
    keywords: { vrrp_instance: ['priority'] },
    kind: 'equivalent',
    reason:
      'The node with the highest priority held the VIPs. The priority becomes a location score, and the node with the highest score runs the VIPs.',
    otherKinds: ['exact', 'approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['preempt'] },
    kind: 'equivalent',
    reason:
      'A node with a higher priority takes the VIPs back (failback). In Pacemaker, resource-stickiness 0 has the same effect.',
    otherKinds: ['approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['nopreempt'] },
    kind: 'equivalent',
    reason:
      'A node with a higher priority did not take the VIPs back from a healthy MASTER. ' +
      'In Pacemaker, a high resource-stickiness keeps the resource group on its current node.',
    otherKinds: ['approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['preempt_delay'] },
    kind: 'equivalent',
    reason:
      'A node with a higher priority waited this long before it took the VIPs back. ' +
      'A cloned agent sets a node attribute during this time, ' +
      'and a location rule gives the waiting node a lower score than all other nodes.',
    otherKinds: ['exact', 'approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['timer_expired_backup', 'thread_timer_expired'] },
    kind: 'approximate',
    reason:
      'A MASTER that had been stalled for too long became BACKUP, because another node might have taken ' +
      'over. In the cluster, a node that does not respond within the token timeout loses its membership, ' +
      'which has the same effect.',
    workaround: tokenTimeoutAdvice,
  },
];
