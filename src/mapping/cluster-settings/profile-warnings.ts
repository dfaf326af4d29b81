import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { formatSeconds } from '../../plan/failover-time.ts';
import type { Downtime } from '../../plan/plan.ts';
import { linkCostMs } from '../../plan/processor-time.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { getEffectiveTrackEntries } from '../model/tracking.ts';
import type { RuleContext } from '../rule.ts';
import { estimateNodeFailureMs, estimatePlannedMoveMs } from './downtime.ts';
import { profileFindings } from './findings.ts';

/** kp2pcm warns if a planned move of the VIPs is slower than with Keepalived by more than this time. */
const toleratedMs = 1000;

/** IPaddr2 without the parameter nodad takes this long to start an IPv6 address (measured with 4.12). */
const ipv6StartMs = 3600;

/** kp2pcm warns about the CPU load if a node monitors at least this many network interfaces. */
const manyLinks = 4;

/**
 * Warns if the default resource agents (`--agents standard`) would perform clearly worse than Keepalived with this
 * configuration. Each warning suggests `--agents fast`.
 */
export function warnOfDrawbacksOfStandardAgents(
  context: RuleContext,
  tokenMs: number,
  keepalivedDowntime: (group: MovingGroup) => Downtime,
): Diagnostic[] {
  return [
    ...context.groups.flatMap((group) =>
      warnIfManyVipsMoveSlowly(
        group,
        estimateNodeFailureMs(context, [group], tokenMs),
        keepalivedDowntime(group),
      ),
    ),
    ...warnThatIpv6VipsStartSlowly(context),
    ...warnOfEthmonitorCpuLoad(context),
  ];
}

function warnIfManyVipsMoveSlowly(
  group: MovingGroup,
  failoverMs: number,
  keepalivedDowntime: Downtime,
): Diagnostic[] {
  const { id, addresses } = group;
  const moveMs = estimatePlannedMoveMs(group);
  if (addresses.length < 2 || moveMs <= keepalivedDowntime.plannedMoveMs + toleratedMs) return [];
  return [
    report(profileFindings.manyAddresses, {
      summary: `the last of the ${addresses.length} VIPs of ${id} is down for about ${formatSeconds(moveMs)} at each planned move`,
      detail:
        `Keepalived took ${formatSeconds(keepalivedDowntime.plannedMoveMs)}. Pacemaker stops and starts ` +
        'one IPaddr2 resource after the other. After a node failure, the last VIP is down for up to ' +
        `${formatSeconds(failoverMs)} instead of ${formatSeconds(keepalivedDowntime.nodeFailureMs)}.`,
      at: addresses[0]?.address.first.from.directive.span,
      help: 'use --agents fast, which moves all VIPs at once; or list the most important VIPs first',
    }),
  ];
}

/** Debian 12, Ubuntu 24.04, RHEL 10 and their successors have resource-agents 4.12 or later. */
const systemsWithNodad =
  /^(?:(?:debian|raspbian) 1[2-9]|ubuntu (?:2[4-9]|3\d)|(?:rhel|centos|rocky|almalinux|ol) 1\d)\b/;

function warnThatIpv6VipsStartSlowly({ cluster, groups, options }: RuleContext): Diagnostic[] {
  const first = groups
    .flatMap(({ addresses }) => addresses.map(({ address }) => address.first))
    .find(({ address }) => address.family === 'ipv6');
  // Do not warn about slow IPv6 VIPs if the nodes have pcs 0.12. Distributions that ship pcs 0.12 also ship a recent
  // IPaddr2, which starts an IPv6 VIP quickly because it skips duplicate address detection.
  if (!first || options.pcs === '0.12') return [];
  if (cluster.configurations.every(({ facts }) => systemsWithNodad.test(facts?.distribution ?? '')))
    return [];
  return [
    report(profileFindings.slowIpv6, {
      summary: `with resource-agents older than 4.12, each IPv6 VIP adds up to ${formatSeconds(ipv6StartMs)} to every move`,
      detail:
        'An older IPaddr2 waits for duplicate address detection, which Keepalived skipped. ' +
        'From 4.12 on (Debian 12 and later) an IPv6 VIP moves as fast as an IPv4 VIP. ' +
        'migrate.sh tells you if a node has an older version.',
      at: first.from.directive.span,
      help: 'on older systems use --agents fast',
    }),
  ];
}

function warnOfEthmonitorCpuLoad({ checks, groups }: RuleContext): Diagnostic[] {
  const perNode = new Map<string, number>();
  for (const node of checks.links.flatMap(({ variants }) => variants.flatMap(({ nodes }) => nodes)))
    perNode.set(node, (perNode.get(node) ?? 0) + 1);
  const count = Math.max(0, ...perNode.values());
  if (count < manyLinks) return [];
  const link = groups
    .flatMap(({ source }) => getEffectiveTrackEntries(source).watched)
    .find(({ kind }) => kind === 'interface');
  return [
    report(profileFindings.manyLinks, {
      summary: `monitoring ${count} links costs about ${Math.round((count * linkCostMs) / 1000)} s of processor time per minute on each node`,
      detail:
        'Keepalived needed almost none, because the kernel notified it of link changes. ' +
        'In the standard profile Pacemaker runs ethmonitor for each link every few seconds.',
      at: link?.from[0]?.directive.span,
      help: 'use --agents fast, in which the kernel reports link changes too',
    }),
  ];
}
