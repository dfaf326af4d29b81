import { adjustToken, type OutcomeEntry } from './entry.ts';

/** The default outcomes of the keywords for the election of the MASTER. */
export const electionOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: { global_defs: ['vrrp_startup_delay'] },
    kind: 'equivalent',
    reason:
      'Keepalived took part in no election for this time after its start, until a switch port or a service was ready. A drop-in for Pacemaker’s unit delays its start by the same time.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { global_defs: ['vrrp_delay_after_boot'] },
    kind: 'equivalent',
    reason:
      'Keepalived took part in no election for this time after the boot, until a switch port or a service was ready. A drop-in for Pacemaker’s unit delays its start by the same time.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { vrrp_instance: ['state'] },
    kind: 'not-needed',
    reason:
      'It only set the state at the start; the election by priority follows at once. In the cluster the priorities decide, too.',
  },
  {
    keywords: { vrrp_instance: ['priority'] },
    kind: 'equivalent',
    reason:
      'The node with the highest priority had the addresses. The priority becomes a location score, and the node with the highest score runs them.',
    otherKinds: ['exact', 'approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['preempt'] },
    kind: 'equivalent',
    reason:
      'A node with a higher priority takes the addresses back. In Pacemaker resource-stickiness 0 does the same.',
    otherKinds: ['approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['nopreempt'] },
    kind: 'equivalent',
    reason:
      'A node with a higher priority did not take the addresses back from a running one. A high resource-stickiness of the group keeps them where they are.',
    otherKinds: ['approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['preempt_delay'] },
    kind: 'equivalent',
    reason:
      'A node with a higher priority waited this long before it took the addresses back. A cloned agent sets a node attribute during this time, and a location rule gives a waiting node a lower score than all others.',
    otherKinds: ['exact', 'approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['timer_expired_backup', 'thread_timer_expired'] },
    kind: 'approximate',
    reason:
      'A master that had been delayed for too long became backup, since another node may have taken over. A node that does not respond within the token timeout loses its membership in the cluster, which has the same effect.',
    workaround: adjustToken,
  },
];
