import {
  buildDirectiveOutcome,
  type FateInWords,
  type FateKind,
  fateKinds,
  type PlanBody,
} from '../../plan/plan.ts';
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
 * Placeholder names for the example commands in workarounds. They are used where no configuration was translated, as in
 * `kp2pcm explain` and the keyword reference.
 */
export const genericNames: ExampleNames = {
  vipResource: 'vip-192.0.2.10',
  vip: '192.0.2.10',
  interface: 'eth0',
  group: 'VI_1',
};

/** The default outcome for each keyword path, such as `vrrp_instance/priority`. */
const entriesByPath = new Map<string, OutcomeEntry>();
for (const entry of entries) {
  for (const [block, keywords] of Object.entries(entry.keywords))
    for (const keyword of keywords)
      entriesByPath.set(block === 'topLevel' ? keyword : `${block}/${keyword}`, entry);
  for (const [path, otherKinds] of Object.entries(entry.otherKindsByPath ?? {}))
    entriesByPath.set(path, { ...entry, otherKinds });
}

/** The paths of all keywords that define a default outcome instead of inheriting it from their block. */
export const defaultOutcomePaths: readonly string[] = [...entriesByPath.keys()];

/**
 * Returns the outcome of a keepalived.conf line that no translation rule handles. A line without its own default
 * outcome, such as an address in a list, inherits that of the surrounding block.
 * @param path This lists the keywords from the top level down to the line, such as `['vrrp_instance',
 * 'garp_master_delay']`.
 */
export function getDefaultOutcomeForKeyword(path: readonly string[], names = genericNames): FateInWords {
  const { kind, reason, workaround = '' } = findDefaultOutcomeDefinition(path);
  return buildDirectiveOutcome(kind, reason, typeof workaround === 'string' ? workaround : workaround(names));
}

/** Returns the workaround text of a keyword's default outcome, so that translation rules can reuse it. */
export function getDefaultWorkaroundForKeyword(path: readonly string[], names = genericNames): string {
  return getDefaultOutcomeForKeyword(path, names).wayOut ?? '';
}

/**
 * Lists the outcomes that a line with this keyword can have, for `kp2pcm explain` and the manual.
 * Two outcomes that are possible for any keyword are left out: `ignored` if Keepalived ignores the line, and `manual`
 * if the line cannot be written to keepalived-checker.conf.
 */
export function listPossibleOutcomes(path: readonly string[]): readonly FateKind[] {
  const entry = findDefaultOutcomeDefinition(path);
  return fateKinds.filter((kind) => kind === entry.kind || entry.otherKinds?.includes(kind));
}

/** True if the keyword configures Keepalived's LVS health checker and is outside any virtual_server block. */
export function isLvsHealthCheckerSetting(path: readonly string[]): boolean {
  return findDefaultOutcomeDefinition(path).keywords === checkerSettings.keywords;
}

function findDefaultOutcomeDefinition(path: readonly string[]): OutcomeEntry {
  for (let length = path.length; length > 0; length--) {
    const entry = entriesByPath.get(path.slice(0, length).join('/'));
    if (entry) return entry;
  }
  return unknownKeyword;
}

/** Picks a VIP, an interface and a resource group from the migration plan, for the example commands in workarounds. */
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
