import type { Blocks } from '../../docs/generate/marked-blocks.ts';
import { tiers } from '../../src/emit/report/tiers.ts';

/** The features that each page of the guide describes, by their names in the table of tiers. */
export const featuresByGuidePage: Readonly<Record<string, readonly string[]>> = {
  'changes.md': ['updates'],
  'ci.md': [],
  'database.md': ['databases and DRBD'],
  'fencing.md': ['the quorum device', 'fencing devices', 'fencing devices in a pair', 'a watchdog'],
  'install.md': [],
  'lvs.md': ['LVS', '`--lvs ldirectord`'],
  'migration.md': ['IPv4 VIPs', 'IPv6 VIPs', '`collect`', '`run`'],
  'nfs.md': [
    'disks and nfs-ganesha',
    'fencing devices',
    'fencing devices in a pair',
    "the kernel's NFS server",
    'databases and DRBD',
  ],
  'operation.md': ['check.sh'],
  'rehearsal.md': ['`rehearse`'],
  'rollback.md': ['the rollback'],
  'services.md': ['check scripts', 'notify scripts', '`--manage-services`', 'other services of kp2pcm.yaml'],
  'troubleshooting.md': [],
  'upgrading.md': ['updates'],
};

export const tierNames: readonly string[] = [...new Set(tiers.map(({ name }) => name))];

/** @throws if no tier has the feature, so that a renamed feature cannot vanish from the manual. */
export function findTierOfFeature(feature: string): string {
  const tier = tiers.find(({ features }) => features.some(([name]) => name === feature));
  if (!tier) throw new RangeError(`no tier has the feature "${feature}"`);
  return tier.name;
}

/** Returns the block `tier` of a page such as docs/guide/nfs.md, or no block if the page describes no feature. */
export function generateTierSection(path: string): Blocks {
  const features = featuresByGuidePage[path.replace('docs/guide/', '')] ?? [];
  const sentences = tierNames.flatMap((tier) => {
    const names = features.filter((feature) => findTierOfFeature(feature) === tier);
    return names.length > 0 ? `**${tier}:** ${names.join(', ')}.` : [];
  });
  if (sentences.length === 0) return {};
  return { tier: `${sentences.join(' ')} See [the tiers](../../README.md#how-far-it-is-tested).` };
}
