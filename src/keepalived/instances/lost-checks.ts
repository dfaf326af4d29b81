import { isAtLeast, type Release } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import type { TrackEntry } from '../tracking/track-entries.ts';
import type { ReadingLog } from '../words/reading-log.ts';
import type { SyncGroup } from './sync-group.ts';
import type { VrrpInstance } from './vrrp-instance.ts';

type Tracking = Pick<VrrpInstance, 'trackScripts' | 'trackFiles' | 'trackBfds'>;

/**
 * Whether a release empties a whole list of an instance without weights, where it means to drop the weighted entries (source:
 * vrrp_complete_instance). Interfaces are noted before, processes are left alone.
 */
function loses(list: keyof Tracking, release: Release): boolean {
  return isAtLeast(release, '2.1.0') && !isAtLeast(release, list === 'trackScripts' ? '2.2.0' : '2.2.2');
}

/** A file that has the default weight in such a release: no message need say that Keepalived makes it a hard condition. */
export function lostFiles(entries: readonly TrackEntry[], release: Release): readonly TrackEntry[] {
  if (!loses('trackFiles', release)) return entries;
  return entries.map((entry) => (entry.weight === 1 ? { ...entry, weight: 0 } : entry));
}

/** Says which checks of an instance that has no weights do not count today. Those that its group tracks too do. */
export function reportLostChecks(
  instance: Tracking & Pick<VrrpInstance, 'name'>,
  group: SyncGroup | undefined,
  log: ReadingLog,
): void {
  for (const list of ['trackScripts', 'trackFiles', 'trackBfds'] as const) {
    if (!loses(list, log.release)) continue;
    const counted = new Set(group?.[list].map(({ name }) => name));
    for (const { name, weight, from } of instance[list]) {
      if (weight !== 0 || counted.has(name)) continue;
      log.say(from, keepalivedFindings.notRunToday, {
        summary: `keepalived ${log.release} does not track ${name} in vrrp_instance ${instance.name}`,
        detail: `It loses the checks of ${group ? 'the members of a sync group' : 'an instance with priority 255'}, without logging it: the addresses stay, whatever ${name} says.`,
        after: 'After the migration it counts.',
        help: `delete the entry if ${name} is not to count${group ? `; to let it count today, write it in vrrp_sync_group ${group.name}` : ''}`,
      });
    }
  }
}
