import { listInstanceConfigsOfAllNodes } from '../../cluster/failover-cluster.ts';
import type { Announcement } from '../../keepalived/instances/announcement.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import type { Workaround } from '../../plan/workaround.ts';
import { explainLinesInReport, type RuleOutcome } from '../contribution.ts';
import { genericNames, getMigrationAdviceForKeyword } from '../default-outcomes/index.ts';
import type { MovingAddress, MovingGroup } from '../model/moving-group.ts';
import type { Rule } from '../rule.ts';
import { listVipsSuitableForIpAddr2 } from './address-agent.ts';

/**
 * The default number of gratuitous ARP packets in Keepalived, IPaddr2 (resource-agents 4.7 to 4.16) and the
 * kp2pcm agent.
 */
export const defaultArpCount = 5;

/** What the report adds about repeated announcements: a sentence on what is not repeated, and the workaround. */
interface RefreshLimit {
  readonly reason: string;
  readonly workaround: Workaround;
}

export const announcement: Rule = {
  name: 'announcement',
  sentence:
    'the settings for gratuitous ARP become the parameters arp_count and arp_count_refresh of the VIP’s agent',
  translateToPacemaker({ cluster, groups }) {
    const addresses = groups.flatMap((group) => group.addresses);
    const example = addresses.find(({ address }) => address.first.address.family === 'ipv4') ?? addresses[0];
    const advice = getMigrationAdviceForKeyword(['vrrp_instance', 'garp_master_refresh'], {
      ...genericNames,
      vipResource: example?.id ?? '',
    });
    const skipsIpv6 = listVipsSuitableForIpAddr2(groups).some(
      ({ address }) => address.first.address.family === 'ipv6',
    );
    const limit: RefreshLimit = skipsIpv6
      ? {
          reason: ' IPaddr2 does this only for IPv4. It announces an IPv6 VIP only when it starts.',
          workaround: `To repeat the announcement of an IPv6 VIP, translate with \`--agents fast\`. ${advice.wayOut}`,
        }
      : { reason: '', workaround: advice };
    const instanceConfigs = groups.flatMap(({ source }) => listInstanceConfigsOfAllNodes(source));
    const defaults = cluster.configurations.map(({ globals }) => globals);
    const repeatOutcomes = [...instanceConfigs, ...defaults].flatMap((settings) =>
      explainTranslationOfGarpSettings(settings.announcement, limit),
    );
    const delayOutcomes = cluster.configurations.flatMap(({ globals, instances }) => [
      ...explainTranslationOfGarpDelay(globals.announcement, instances, limit),
      ...instances.flatMap((user) => explainTranslationOfGarpDelay(user.announcement, [user], limit)),
    ]);
    return { outcomes: [...repeatOutcomes, ...delayOutcomes] };
  },
};

/**
 * Returns the gratuitous ARP parameters for a VIP, leaving out values that equal the agent's defaults. If the nodes
 * configure different packet counts, the largest is used, because an extra packet does no harm.
 */
export function buildGratuitousArpParameters(group: MovingGroup, vip: MovingAddress): Record<string, string> {
  const instance = group.source.instances.find(({ addresses }) => addresses.includes(vip.address));
  const settings = instance?.members.map(({ configured }) => configured.announcement) ?? [];
  if (settings.length === 0) return {};
  const count = Math.max(...settings.map(({ repeat }) => repeat.value));
  const withRefresh = settings.filter(({ refreshSeconds }) => refreshSeconds.value > 0);
  const refreshCount = Math.max(0, ...withRefresh.map(({ refreshRepeat }) => refreshRepeat.value));
  return {
    ...(count !== defaultArpCount && { arp_count: String(count) }),
    ...(withRefresh.length > 0 && { arp_count_refresh: String(refreshCount) }),
  };
}

/**
 * Returns the report's explanation of a garp_master_delay line. Keepalived sent gratuitous ARP a second time after this
 * delay, whereas the resource agents repeat it at every monitor operation.
 */
function explainTranslationOfGarpDelay(
  { delaySeconds: { from } }: Announcement,
  instances: readonly Pick<VrrpInstance, 'announcement'>[],
  limit: RefreshLimit,
): RuleOutcome[] {
  // The resource agents repeat gratuitous ARP only for a VRRP instance that has garp_master_refresh.
  const isRepeated = instances.every(({ announcement: { refreshSeconds } }) => refreshSeconds.value > 0);
  // Skip a delay that comes from vrrp_min_garp rather than garp_master_delay. The migration report explains
  // vrrp_min_garp elsewhere.
  if (!from?.keywords.at(-1)?.endsWith('garp_master_delay') || instances.length === 0 || !isRepeated)
    return [];
  return explainLinesInReport(
    [from],
    'approximate',
    'Keepalived announced its VIPs a second time, with a delay after it became MASTER. ' +
      'The resource agents repeat the announcement at each monitor operation, ' +
      `every 10 s (arp_count_refresh).${limit.reason}`,
    limit.workaround,
  );
}

function explainTranslationOfGarpSettings(
  { repeat, refreshSeconds, refreshRepeat }: Announcement,
  limit: RefreshLimit,
): RuleOutcome[] {
  const formatTimes = (count: number) => (count === 1 ? 'once' : `${count} times`);
  const repeatReason = `The resource agent announces a VIP ${formatTimes(repeat.value)} when it starts (arp_count).`;
  // Collect the lines of keepalived.conf that configure periodic gratuitous ARP. Skip a line such as vrrp_min_garp,
  // which the migration report already explains under arp_count.
  const lines = [refreshSeconds.from, refreshRepeat.from].filter((line) => line !== repeat.from);
  const refreshReason =
    `Keepalived announced each VIP again every ${refreshSeconds.value} s. ` +
    `The resource agents announce it ${formatTimes(refreshRepeat.value)} at each monitor operation, ` +
    `every 10 s (arp_count_refresh).${limit.reason}`;
  const refreshOutcomes =
    refreshSeconds.value === 0
      ? explainLinesInReport(lines, 'equivalent', 'As with Keepalived, announcements are not repeated.')
      : explainLinesInReport(lines, 'approximate', refreshReason, limit.workaround);
  return [...explainLinesInReport([repeat.from], 'equivalent', repeatReason), ...refreshOutcomes];
}
