import { report } from '../../../grammar/source/diagnostic.ts';
import type { FailoverAddress, FailoverInstance } from '../../cluster/failover-cluster.ts';
import { keepalivedFindings } from '../../keepalived/findings.ts';
import { listImplicitlyTrackedInterfaces } from '../../keepalived/instances/interfaces.ts';
import { type Contribution, explainLinesInReport } from '../contribution.ts';
import type { Rule } from '../rule.ts';

export const unassignableEntry: Rule = {
  name: 'unassignable-entry',
  sentence:
    'an entry such as 0.0.0.0, which never appears on an interface, does not become a resource, but its link is still monitored',
  translateToPacemaker({ cluster, groups }) {
    const translatedGroups = new Set(groups.map(({ source }) => source));
    return cluster.groups.flatMap((group) =>
      group.instances.flatMap((instance) =>
        instance.unassignable.map((entry) =>
          reportUnassignableVip(entry, instance, translatedGroups.has(group)),
        ),
      ),
    );
  },
};

function reportUnassignableVip(
  { first, entries }: FailoverAddress,
  instance: FailoverInstance,
  hasGroup: boolean,
): Contribution {
  const { text, family } = first.address;
  const instanceConfig = instance.members.find(({ node }) => node === entries[0]?.node)?.configured;
  const link = first.device ?? instanceConfig?.interface.value ?? 'its interface';
  const isMonitored =
    hasGroup &&
    instanceConfig !== undefined &&
    listImplicitlyTrackedInterfaces(instanceConfig).some(({ from }) => from === first.from);
  const announcements = family === 'ipv4' ? 'gratuitous ARP' : 'neighbour advertisements';
  const reason = [
    `The kernel never puts ${text} on an interface, so the entry does not become a resource.`,
    ...(isMonitored ? [`The link of ${link} is still monitored.`] : []),
    `Keepalived sent ${announcements} for the entry on ${link}. The cluster sends none.`,
  ].join(' ');
  const remedy = `devices on ${link} must learn of a failover, give the instance a real VIP there, or send the announcement from notify_master`;
  return {
    outcomes: explainLinesInReport(
      entries.map(({ configured }) => configured.from),
      'approximate',
      reason,
      `If ${remedy}.`,
    ),
    diagnostics: [
      report(keepalivedFindings.unassignableAddress, {
        summary: `${text} on ${link} is not a VIP: no node ever has this address`,
        detail: reason,
        at: first.from.directive.span,
        help: `if ${remedy}`,
      }),
    ],
  };
}
