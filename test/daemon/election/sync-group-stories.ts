import type { ElectionScenario } from './play-story.ts';
import {
  buildVrrpInstanceBlock,
  buildVrrpScriptBlock,
  createCheckFailureEvent,
  createCheckRecoveryEvent,
  createLinkDownEvent,
  createLinkUpEvent,
  createNodeCrashEvent,
  createNodeStartEvent,
  globalDefsBlock,
  startBothNodes,
} from './story-words.ts';

const formatSyncGroup = (lines = '', members = ['VI_1', 'VI_2']) =>
  `vrrp_sync_group G {\n  group {\n    ${members.join('\n    ')}\n  }\n  ${lines}\n}\n`;

/**
 * Returns a keepalived.conf for each node, with two VRRP instances in one sync group. The two lists give the priorities
 * of the first and the second instance on each node.
 */
function buildSyncGroupConfigurations(
  first: readonly number[],
  second: readonly number[],
  options: { before?: string; group?: string; one?: string } = {},
) {
  const { before = '', group = '', one = '' } = options;
  return Object.fromEntries(
    first.map((priority, index) => [
      `n${index + 1}`,
      `${globalDefsBlock}${before}${formatSyncGroup(group)}${buildVrrpInstanceBlock(1, `priority ${priority}\n  ${one}`)}${buildVrrpInstanceBlock(2, `priority ${second[index]}`)}`,
    ]),
  );
}

const syncGroupFailover: ElectionScenario = {
  name: 'the members of a sync group fail over together',
  nodes: buildSyncGroupConfigurations([150, 100], [150, 100], {
    before: buildVrrpScriptBlock('hard'),
    one: 'track_script {\n    hard\n  }',
  }),
  sequences: [
    [
      ...startBothNodes,
      createCheckFailureEvent('n1', 'hard'),
      createCheckFailureEvent('n2', 'hard'),
      createCheckRecoveryEvent('n1', 'hard'),
    ],
  ],
};

const syncGroupMemberWeight: ElectionScenario = {
  name: 'the weight of a script that a member of a sync group tracks has no effect',
  nodes: buildSyncGroupConfigurations([150, 100], [150, 100], {
    before: buildVrrpScriptBlock('soft', 'weight -60'),
    one: 'track_script {\n    soft\n  }',
  }),
  sequences: [[...startBothNodes, createCheckFailureEvent('n1', 'soft')]],
};

const syncGroupMemberInterface: ElectionScenario = {
  name: 'the weight of an interface that a member of a sync group tracks applies, although Keepalived logs that it is ignored',
  nodes: buildSyncGroupConfigurations([150, 100], [150, 100], {
    one: 'track_interface {\n    eth1 weight -60\n  }',
  }),
  sequences: [
    [
      ...startBothNodes,
      createLinkDownEvent('n1', 'eth1'),
      createLinkDownEvent('n2', 'eth1'),
      createLinkUpEvent('n1', 'eth1'),
    ],
  ],
};

const groupWeights: ElectionScenario = {
  name: 'the weight of a script that the sync group tracks applies to every member',
  nodes: buildSyncGroupConfigurations([150, 100], [150, 100], {
    before: buildVrrpScriptBlock('soft', 'weight -60'),
    group: 'track_script {\n    soft\n  }',
  }),
  sequences: [
    [
      ...startBothNodes,
      createCheckFailureEvent('n1', 'soft'),
      createCheckFailureEvent('n2', 'soft'),
      createCheckRecoveryEvent('n1', 'soft'),
    ],
  ],
};

const groupTrackingWeight: ElectionScenario = {
  name: 'with sync_group_tracking_weight, a lower priority of only one member does not move the VIPs',
  nodes: buildSyncGroupConfigurations([150, 100], [150, 100], {
    before: buildVrrpScriptBlock('soft', 'weight -60'),
    group: 'sync_group_tracking_weight',
    one: 'track_script {\n    soft\n  }',
  }),
  sequences: [
    [...startBothNodes, createCheckFailureEvent('n1', 'soft'), createCheckRecoveryEvent('n1', 'soft')],
  ],
};

const syncGroupWithConflictingPriorities: ElectionScenario = {
  name: 'a sync group preempts only if all of its members have the higher priority',
  nodes: buildSyncGroupConfigurations([150, 100], [110, 120]),
  sequences: [[...startBothNodes, createNodeCrashEvent('n1'), createNodeStartEvent('n1')]],
};

/** Election scenarios in which two VRRP instances belong to one sync group. */
export const syncGroupScenarios: readonly ElectionScenario[] = [
  syncGroupFailover,
  syncGroupMemberWeight,
  syncGroupMemberInterface,
  groupWeights,
  groupTrackingWeight,
  syncGroupWithConflictingPriorities,
];
