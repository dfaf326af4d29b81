import { groupedBy } from '../../../grammar/source/grouped.ts';
import { ElementIds } from '../../plan/element-ids.ts';
import { restMs, schedulerPauseMs, tokenFactor } from '../../plan/failover-time.ts';
import type { AgentProfile, Downtime } from '../../plan/plan.ts';
import { agentOfAddress, distributionAgent } from '../addresses/address-agent.ts';
import { joinAddresses } from '../addresses/virtual-address.ts';
import type { MovingAddress, MovingGroup } from '../model/moving-group.ts';
import type { RuleContext } from '../rule.ts';

/** Upper estimates of what the agents take for one resource. `npm run cluster:prove -- profiles` measures the real times. */
const ipAddr2 = { startMs: 200, stopMs: 150 };
const ownAgent = { startMs: 100, stopMs: 100 };
const duplicateDetectionMs = 2000;

/** The downtime of the VIP that is down longest, if the cluster had this profile. */
export function estimateDowntime(context: RuleContext, profile: AgentProfile, tokenMs: number): Downtime {
  const groups = context.groups.map((group) => withProfile(group, profile));
  const services = context.options.companion?.services ?? [];
  const waitsForService = services.some(({ place }) => place.kind === 'follows' && place.start === 'before');
  return {
    plannedMoveMs: Math.max(0, ...groups.map((group) => plannedMoveMs(group, waitsForService))),
    nodeFailureMs: nodeFailureMs(tokenMs, groups),
  };
}

/** The time from the death of a node until all VIPs of these groups are up on another node. */
export function nodeFailureMs(tokenMs: number, groups: readonly MovingGroup[]): number {
  const starts = groups.map((group) => sum(costsOf(group).map(({ startMs }) => startMs)));
  const pauseMs = groups.some(({ profile }) => profile === 'standard') ? schedulerPauseMs : 0;
  // restMs includes the start of one resource of the kp2pcm agent.
  return Math.round(
    tokenMs * tokenFactor + restMs + pauseMs + Math.max(ownAgent.startMs, ...starts) - ownAgent.startMs,
  );
}

/** Pacemaker stops the members of a group in reverse order and then starts them: the last VIP is down for all of that time. */
export function plannedMoveMs(group: MovingGroup, waitsForService = false): number {
  const migrates =
    group.form === 'migrating' &&
    !group.following &&
    !waitsForService &&
    !group.addresses.some(detectsDuplicates);
  return migrates ? 0 : sum(costsOf(group).map(({ startMs, stopMs }) => startMs + stopMs));
}

/** The group as a new plan with that profile would have it. */
function withProfile(group: MovingGroup, profile: AgentProfile): MovingGroup {
  if (group.profile === profile) return group;
  if (profile === 'fast') return joinAddresses({ ...group, profile, form: 'migrating' }, new ElementIds());
  const addresses = group.addresses.map((moving, index) => ({ ...moving, id: `${index}`, isListed: false }));
  return { ...group, profile, form: 'single', addresses };
}

/** One entry for each resource that holds VIPs of the group. */
function costsOf(group: MovingGroup) {
  return [...groupedBy(group.addresses, ({ id }) => id).values()].map(([moving]) => {
    if (moving.isListed) return ownAgent;
    const { agent } = agentOfAddress(moving.address.first, moving.byInterface, group);
    const cost = agent === distributionAgent ? ipAddr2 : ownAgent;
    return detectsDuplicates(moving) ? { ...cost, startMs: duplicateDetectionMs } : cost;
  });
}

function detectsDuplicates({ address: { first } }: MovingAddress): boolean {
  return first.address.family === 'ipv6' && first.unusual.includes('-nodad');
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
