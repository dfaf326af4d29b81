import { findSimilarName } from '../../../grammar/directives/index.ts';
import { isReleaseAtLeast, type Release } from '../../../grammar/source/release.ts';
import { askIfMeant } from '../../text/phrases.ts';
import { keepalivedFindings } from '../findings.ts';
import type { GlobalDefinitions } from '../global-settings.ts';
import { readTrackLists, type TrackEntry, type TrackLists } from '../tracking/track-entries.ts';
import type { Definitions } from '../tracking/tracked-objects.ts';
import { type BoundDirective, findListBlockEntries, getKeywordArgument } from '../words/bound-directive.ts';
import type { ReadingLog } from '../words/reading-log.ts';
import { readNotifyScripts } from './notify-scripts.ts';
import { ownerPriority, type VrrpInstance } from './vrrp-instance.ts';

/**
 * True if this Keepalived release has a bug that drops checks with weight 0.
 * The bug is in some 2.1 and 2.2 releases (see vrrp_complete_instance in Keepalived's source). It affects only
 * instances that ignore weights, such as an instance with priority 255.
 */
function doesReleaseDropUnweightedChecks(trackListName: keyof TrackLists, release: Release): boolean {
  return (
    isReleaseAtLeast(release, '2.1.0') &&
    !isReleaseAtLeast(release, trackListName === 'trackScripts' ? '2.2.0' : '2.2.2')
  );
}

/**
 * Warns about tracked scripts, files and BFD sessions that have no effect because of a bug in some 2.1 and 2.2
 * releases. The bug affects members of a sync group and instances with priority 255.
 * A check that the sync group also tracks still works, so it gets no warning.
 */
function warnIfKeepalivedBugDisablesChecks(
  instance: VrrpInstance,
  group: SyncGroup | undefined,
  log: ReadingLog,
): void {
  for (const list of ['trackScripts', 'trackFiles', 'trackBfds'] as const) {
    if (!doesReleaseDropUnweightedChecks(list, log.release)) continue;
    const namesTrackedByGroup = new Set(group?.[list].map(({ name }) => name));
    for (const { name, weight, from } of instance[list]) {
      if (weight !== 0 || namesTrackedByGroup.has(name)) continue;
      log.reportProblemOnLine(from, keepalivedFindings.notRunToday, {
        summary: `keepalived ${log.release} does not track ${name} in vrrp_instance ${instance.name}`,
        detail:
          'This release loses the checks of ' +
          `${group ? 'the members of a sync group' : 'an instance with priority 255'}, ` +
          `without logging it. The VIPs stay on the node even if ${name} fails.`,
        after: 'After the migration, the check takes effect.',
        help: `delete the entry if ${name} should have no effect${group ? `; to make it work today, move it to vrrp_sync_group ${group.name}` : ''}`,
      });
    }
  }
}

export type SyncGroup = ReturnType<typeof readSyncGroup>;

/** Reads a vrrp_sync_group block. Members may be defined later in the file. */
export function readSyncGroup(
  block: BoundDirective,
  globals: GlobalDefinitions,
  definitions: Definitions,
  log: ReadingLog,
) {
  const memberLines = findListBlockEntries(block, 'group');
  const trackingWeightSetting = log.readFlagSetting(block, 'sync_group_tracking_weight');
  return {
    name: getKeywordArgument(block),
    directive: block,
    members: [...new Set(memberLines.flatMap((line) => line.directive.words.map((word) => word.value)))],
    memberLines,
    /** True if the weights in the track_* blocks of the member instances apply (sync_group_tracking_weight). */
    countsMemberWeights: trackingWeightSetting.value
      ? trackingWeightSetting
      : log.readFlagSetting(block, 'global_tracking'),
    smtpAlert: log.readBooleanSetting(block, 'smtp_alert', globals.smtpAlert.value),
    /** The default of notify_priority_changes for the members of the group. */
    notifiesPriorityChanges: log.readBooleanSetting(block, 'notify_priority_changes', undefined),
    ...readTrackLists(block, definitions, () => ({ weight: 0, reverse: false }), log),
    notifyScripts: readNotifyScripts(block, globals.scriptUser?.value, log),
  };
}

/** Maps each instance name to its sync group. An instance belongs to the first group that lists it. */
export function indexSyncGroupsByInstanceName(groups: readonly SyncGroup[]): ReadonlyMap<string, SyncGroup> {
  const pairs = groups.flatMap((group) => group.members.map((name): [string, SyncGroup] => [name, group]));
  return new Map(pairs.reverse());
}

/**
 * Returns the sync groups after applying two rules of Keepalived:
 * - Some old releases remove a group that has only one instance.
 * - If a member has priority 255, all track_* entries of the group get weight 0.
 */
export function applyKeepalivedRulesToSyncGroups(
  groups: readonly SyncGroup[],
  instances: readonly VrrpInstance[],
  log: ReadingLog,
): SyncGroup[] {
  const names = new Set(instances.map(({ name }) => name));
  for (const group of groups) reportUndefinedSyncGroupMembers(group, names, log);
  const kept = groups.filter((group) => doesKeepalivedKeepSyncGroup(group, names, log));
  const groupOf = indexSyncGroupsByInstanceName(kept);
  const owners = new Set(
    instances.filter(({ priority }) => priority.value === ownerPriority).map(({ name }) => name),
  );
  return kept.map((group) => {
    const owner = group.members.find((name) => owners.has(name) && groupOf.get(name) === group);
    if (owner === undefined) return group;
    // Give weight 0 to everything that this sync group tracks, as Keepalived does. One of its instances has priority
    // 255, and weights must not change that priority.
    const resetWeightToZero = (entry: TrackEntry): TrackEntry => {
      if (entry.weight === 0) return entry;
      log.reportProblemOnLine(entry.from, keepalivedFindings.valueNotUsed, {
        summary: `the weight of ${entry.name} is ignored: ${owner} has priority 255`,
        detail:
          'Keepalived logs a message and uses weight 0, so the group cannot run on a node where this check fails.',
        help: 'write weight 0, or give the instance a lower priority',
      });
      return { ...entry, weight: 0, hadWeight: true };
    };
    return {
      ...group,
      trackScripts: group.trackScripts.map(resetWeightToZero),
      trackInterfaces: group.trackInterfaces.map(resetWeightToZero),
      trackFiles: group.trackFiles.map(resetWeightToZero),
      trackProcesses: group.trackProcesses.map(resetWeightToZero),
      trackBfds: group.trackBfds.map(resetWeightToZero),
    };
  });
}

function reportUndefinedSyncGroupMembers(
  group: SyncGroup,
  names: ReadonlySet<string>,
  log: ReadingLog,
): void {
  for (const { value: name, span } of group.memberLines.flatMap(({ directive }) => directive.words)) {
    if (names.has(name)) continue;
    const near = findSimilarName(name, [...names]);
    log.reportConfigProblem(keepalivedFindings.unknownMember, {
      summary: `vrrp_sync_group ${group.name} names ${name}, which is not a vrrp_instance here`,
      detail: 'Keepalived warns and runs the group without it.',
      at: span,
      help: near === undefined ? 'correct the name, or remove it' : askIfMeant(near),
    });
  }
}

/**
 * True if Keepalived keeps the sync group. Releases 1.2.20 to 1.4.1 remove a group with only one instance (tested with
 * 1.2.19, 1.2.24, 1.3.9 and 2.0.19).
 */
function doesKeepalivedKeepSyncGroup(group: SyncGroup, names: ReadonlySet<string>, log: ReadingLog): boolean {
  if (!isReleaseAtLeast(log.release, '1.2.20') || isReleaseAtLeast(log.release, '1.4.2')) return true;
  if (group.members.filter((name) => names.has(name)).length > 1) return true;
  const notifies = group.notifyScripts.length > 0;
  log.reportProblemOnLine(group.directive, keepalivedFindings.onlyMember, {
    ignoredBecause: 'Keepalived removes a vrrp_sync_group with one instance.',
    summary: `vrrp_sync_group ${group.name} has only one instance: Keepalived removes it`,
    detail: notifies
      ? 'Up to 1.4.1 its notify scripts never run.'
      : 'Releases up to 1.4.1 remove such a group. The instance fails over on its own.',
    help: notifies
      ? 'move its notify scripts to the instance'
      : 'add the other instances, or remove the group',
  });
  return false;
}

/**
 * Returns the instances with the settings that they inherit from their sync groups.
 * Also removes the weights of tracked files and BFD sessions where Keepalived ignores them:
 * - In an instance with priority 255.
 * - In the members of a sync group, unless the group has sync_group_tracking_weight.
 */
export function applySyncGroupSettings(
  instances: readonly VrrpInstance[],
  groups: readonly SyncGroup[],
  globals: GlobalDefinitions,
  log: ReadingLog,
): VrrpInstance[] {
  const groupOf = indexSyncGroupsByInstanceName(groups);
  return instances.map((instance) => {
    const { notifiesPriorityChanges, trackFiles, trackBfds, trackInterfaces, priority, name } = instance;
    const group = groupOf.get(name);
    const explicitSetting = [notifiesPriorityChanges, group?.notifiesPriorityChanges].find(
      (setting) => setting?.value !== undefined,
    );
    const updatedInstance = {
      ...instance,
      notifiesPriorityChanges: explicitSetting ?? globals.notifiesPriorityChanges,
    };
    const isOwner = priority.value === ownerPriority;
    let reason: string | undefined;
    if (group && !group.countsMemberWeights.value)
      reason = `sync group ${group.name} ignores the weights of its members`;
    else if (isOwner) reason = 'an instance with priority 255 ignores weights';
    if (reason === undefined) return updatedInstance;
    const removeWeights = (entries: readonly TrackEntry[], resetMessage?: WeightResetMessage) =>
      entries.flatMap((entry) => dropTrackEntryOrResetItsWeight(entry, resetMessage, { reason, group, log }));
    const removeFileWeight = (entry: TrackEntry) => {
      if (entry.weight !== 1) return removeWeights([entry]);
      // Keepalived changes the weight of this track_file entry to 0. Warn about that change, except for releases 2.1.0
      // to 2.2.1, where a bug disables the whole entry and gets its own warning.
      return doesReleaseDropUnweightedChecks('trackFiles', log.release)
        ? [{ ...entry, weight: 0 }]
        : removeWeights([entry], fileWeightResetMessage);
    };
    // This instance ignores weights, because of its sync group or its priority of 255. Remove the weights from its
    // tracked files and BFD sessions, as Keepalived does. Tracked processes keep theirs. The weights of tracked scripts
    // are handled later, in `listChecksWithEffectiveWeights`.
    const member = {
      ...updatedInstance,
      trackFiles: trackFiles.flatMap(removeFileWeight),
      trackBfds: removeWeights(trackBfds),
      // In a sync group, Keepalived before 2.0 resets the weight of a tracked interface to 0. Later releases keep the
      // weight. (Measured with 1.3.9 and 2.2.7.)
      trackInterfaces:
        isOwner || isReleaseAtLeast(log.release, '2.0.0')
          ? trackInterfaces
          : removeWeights(trackInterfaces, linkWeightResetMessage),
    };
    warnIfKeepalivedBugDisablesChecks(member, group, log);
    return member;
  });
}

interface WeightResetMessage {
  readonly detail: string;
  readonly help?: string;
}

const fileWeightResetMessage: WeightResetMessage = {
  detail: 'Keepalived uses weight 0 instead, so any value other than 0 in the file means FAULT.',
};
const linkWeightResetMessage: WeightResetMessage = {
  detail:
    'Up to 1.4, Keepalived uses weight 0 instead, so a lost link puts the whole group into FAULT. Since 2.0, the weight is used.',
  help: 'write weight 0; or add global_tracking to the group, which uses the weight',
};

/**
 * Imitates how Keepalived treats a weighted track_* entry in a VRRP instance that cannot use weights, such as an
 * instance with priority 255. Keepalived either drops the entry or changes its weight to 0.
 */
function dropTrackEntryOrResetItsWeight(
  trackEntry: TrackEntry,
  /** Pass a warning text to reset the entry's weight to 0, or pass undefined to drop the entry. */
  resetMessage: WeightResetMessage | undefined,
  { reason, group, log }: { reason: string; group: SyncGroup | undefined; log: ReadingLog },
): TrackEntry[] {
  if (trackEntry.weight === 0) return [trackEntry];
  const shared = [...(group?.trackFiles ?? []), ...(group?.trackBfds ?? [])];
  if (!resetMessage && shared.some(({ name }) => name === trackEntry.name)) {
    log.markDirectiveIgnored(
      trackEntry.from,
      'Keepalived drops the entry, and uses the entry of the sync group instead.',
    );
    return [];
  }
  const wayToKeepWeight =
    group && !group.countsMemberWeights.value
      ? 'track it in the group'
      : 'give the instance a priority below 255';
  log.reportProblemOnLine(trackEntry.from, keepalivedFindings.syncWeightDropped, {
    ...(!resetMessage && { ignoredBecause: `Keepalived drops the entry: ${reason}.` }),
    summary: `the weight of ${trackEntry.name} is ignored: ${reason}`,
    detail: resetMessage?.detail ?? 'Keepalived drops the entry: the instance runs without this check.',
    help: resetMessage?.help ?? `write weight 0, or ${wayToKeepWeight}`,
  });
  return resetMessage ? [{ ...trackEntry, weight: 0, hadWeight: true }] : [];
}
