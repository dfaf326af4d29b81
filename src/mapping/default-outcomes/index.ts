import { type FateInWords, type FateKind, fateKinds, type PlanBody } from '../../plan/plan.ts';
import { buildDirectiveOutcome, toWorkaroundFields, type WorkaroundFields } from '../../plan/workaround.ts';
import { addressOutcomes } from './addresses.ts';
import { daemonOutcomes } from './daemon.ts';
import { electionOutcomes } from './election.ts';
import type { ExampleNames, OutcomeEntry } from './entry.ts';
import { networkOutcomes } from './network.ts';
import { notificationOutcomes } from './notifications.ts';
import { trackingOutcomes } from './tracking.ts';
import { checkerSettings, virtualServerOutcomes } from './virtual-servers.ts';

const entries: readonly OutcomeEntry[] = [
  ...addressOutcomes,
  ...daemonOutcomes,
  ...virtualServerOutcomes,
  ...networkOutcomes,
  ...notificationOutcomes,
  ...electionOutcomes,
  ...trackingOutcomes,
];

const unknownKeyword: OutcomeEntry = {
  keywords: {},
  kind: 'not-needed',
  reason: 'Keepalived does not know this word and ignores it, so nothing is lost.',
};

/**
 * Made-up resource names and addresses for example commands. `kp2pcm explain` and the keyword reference use them,
 * because they have no keepalived.conf from which to take real names.
 */
export const genericNames: ExampleNames = {
  vipResource: 'vip-192.0.2.10',
  vip: '192.0.2.10',
  interface: 'eth0',
  group: 'VI_1',
};

/**
 * Maps a keyword with its block, such as `vrrp_instance/priority`, to the description of how it is normally translated.
 */
const entriesByPath = new Map<string, OutcomeEntry>();
for (const entry of entries) {
  for (const [block, keywords] of Object.entries(entry.keywords))
    for (const keyword of keywords)
      entriesByPath.set(block === 'topLevel' ? keyword : `${block}/${keyword}`, entry);
  for (const [path, otherKinds] of Object.entries(entry.otherKindsByPath ?? {}))
    entriesByPath.set(path, { ...entry, otherKinds });
}

/**
 * The keywords for which the migration report has a default explanation. Each keyword is written as a path, such as
 * `vrrp_instance/priority`.
 */
export const defaultOutcomePaths: readonly string[] = [...entriesByPath.keys()];

/**
 * Returns how a keepalived.conf keyword is normally translated, with the explanation for the report. A line without its
 * own description, such as an address in a list, gets the description of the block around it.
 * @param path The enclosing blocks and then the keyword, such as `['vrrp_instance', 'garp_master_delay']`.
 */
export function getDefaultTranslationOfKeyword(path: readonly string[], names = genericNames): FateInWords {
  const { kind, reason, workaround = '' } = lookUpHowKeywordIsTranslated(path);
  return buildDirectiveOutcome(
    kind,
    reason,
    typeof workaround === 'function' ? workaround(names) : workaround,
  );
}

/**
 * Returns the report's standard advice for a keyword that cannot be translated fully, such as garp_master_refresh.
 * Its text is empty if the keyword needs no advice.
 */
export function getMigrationAdviceForKeyword(
  keywordPath: readonly string[],
  namesForExampleCommands = genericNames,
): WorkaroundFields {
  const outcome = getDefaultTranslationOfKeyword(keywordPath, namesForExampleCommands);
  return toWorkaroundFields(outcome.wayOut === undefined ? '' : outcome);
}

/**
 * Lists the outcomes that the migration report can show for a keyword, such as `exact` or `approximate`. The manual and
 * `kp2pcm explain` print this list.
 */
export function listPossibleOutcomesForKeyword(keywordPath: readonly string[]): readonly FateKind[] {
  const entry = lookUpHowKeywordIsTranslated(keywordPath);
  // Outcomes that do not depend on the keyword are not listed. For example, any line is rated `ignored` if Keepalived
  // itself ignores it. An LVS line that kp2pcm fails to copy to the health checker is rated `manual`.
  return fateKinds.filter((kind) => kind === entry.kind || entry.otherKinds?.includes(kind));
}

/** True if the keyword configures Keepalived's LVS health checker and is outside any virtual_server block. */
export function isLvsHealthCheckerSetting(path: readonly string[]): boolean {
  return lookUpHowKeywordIsTranslated(path).keywords === checkerSettings.keywords;
}

function lookUpHowKeywordIsTranslated(path: readonly string[]): OutcomeEntry {
  for (let length = path.length; length > 0; length--) {
    const entry = entriesByPath.get(path.slice(0, length).join('/'));
    if (entry) return entry;
  }
  return unknownKeyword;
}

/** Picks a real VIP, interface and resource group from the migration plan, to use in the report's example commands. */
export function pickNamesForExampleCommands({
  instances,
  resources,
}: Pick<PlanBody, 'instances' | 'resources'>): ExampleNames {
  const addresses = instances.flatMap((instance) => instance.addresses);
  const ipv4 = addresses.find(({ family }) => family === 'ipv4');
  const address = ipv4 ?? addresses[0];
  const link = resources
    .filter((resource) => resource.kind === 'primitive')
    .find(({ origin }) => origin.rule === 'track-interface');
  return {
    vipResource: address?.resource ?? genericNames.vipResource,
    vip: ipv4?.address ?? genericNames.vip,
    interface:
      link?.attributes['interface'] ?? Object.values(address?.interfaces ?? {})[0] ?? genericNames.interface,
    group: instances[0]?.group ?? genericNames.group,
  };
}
