import type { ElectionScenario } from './play-story.ts';
import {
  buildConfigsWithPriorities,
  buildVrrpInstanceBlock,
  buildVrrpScriptBlock,
  createCheckFailureEvent,
  createCheckRecoveryEvent,
  createLinkDownEvent,
  createLinkUpEvent,
  createNodeCrashEvent,
  createNodeShutdownEvent,
  createNodeStartEvent,
  globalDefsBlock,
  startBothNodes,
  startSecondNodeFirst,
  startThreeNodes,
} from './story-words.ts';
import { syncGroupScenarios } from './sync-group-stories.ts';
import { tieScenarios } from './tie-stories.ts';
import { trackingScenarios } from './tracking-stories.ts';

const plainPair: ElectionScenario = {
  name: 'the node with the highest priority holds the VIP, and takes it back after a failure',
  nodes: buildConfigsWithPriorities([150, 100], '', ''),
  sequences: [
    [...startBothNodes, createNodeCrashEvent('n1'), createNodeStartEvent('n1')],
    [
      ...startBothNodes,
      createLinkDownEvent('n1'),
      createLinkDownEvent('n2'),
      createLinkUpEvent('n2'),
      createLinkUpEvent('n1'),
    ],
  ],
};

const threeNodes: ElectionScenario = {
  name: 'the running node with the highest priority of three holds the VIP',
  nodes: buildConfigsWithPriorities([150, 120, 90], '', ''),
  sequences: [
    [
      createNodeStartEvent('n3'),
      createNodeStartEvent('n2'),
      createNodeStartEvent('n1'),
      createNodeShutdownEvent('n1'),
      createNodeShutdownEvent('n2'),
    ],
  ],
};

const nopreempt: ElectionScenario = {
  name: 'with nopreempt the VIP does not fail back',
  nodes: buildConfigsWithPriorities([150, 100], '', 'nopreempt'),
  sequences: [
    [...startBothNodes, createNodeCrashEvent('n1'), createNodeStartEvent('n1'), createNodeCrashEvent('n2')],
  ],
};

const nopreemptOnOne: ElectionScenario = {
  name: 'nopreempt on one node does not stop another node from preempting',
  nodes: {
    n1: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 150')}`,
    n2: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 120\n  nopreempt')}`,
    n3: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 90')}`,
  },
  sequences: [
    [
      createNodeStartEvent('n3'),
      createNodeStartEvent('n2'),
      createNodeCrashEvent('n3'),
      createNodeStartEvent('n3'),
      createNodeStartEvent('n1'),
    ],
  ],
};

const stateMaster: ElectionScenario = {
  name: 'state MASTER gives no preference, and clears nopreempt',
  nodes: {
    n1: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'state MASTER\n  priority 90')}`,
    n2: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'state BACKUP\n  priority 100')}`,
    n3: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'state MASTER\n  priority 150\n  nopreempt')}`,
  },
  sequences: [[...startBothNodes, createNodeStartEvent('n3'), createNodeShutdownEvent('n3')]],
};

const owner: ElectionScenario = {
  name: 'an address owner (priority 255) always wins, and weights do not apply to it',
  nodes: {
    n1: `${globalDefsBlock}${buildVrrpScriptBlock('chk', 'weight -200')}${buildVrrpInstanceBlock(1, 'priority 255\n  track_script {\n    chk\n  }')}`,
    n2: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 200')}`,
  },
  sequences: [
    [
      ...startBothNodes,
      createCheckFailureEvent('n1', 'chk'),
      createNodeCrashEvent('n1'),
      createNodeStartEvent('n1'),
    ],
  ],
};

const defaultedOwner: ElectionScenario = {
  name: 'state MASTER without a priority makes the node the address owner',
  nodes: {
    n1: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'state MASTER')}`,
    n2: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 254')}`,
  },
  sequences: [[...startSecondNodeFirst, createNodeCrashEvent('n1')]],
};

const hardScript: ElectionScenario = {
  name: 'a failed script of weight 0 causes FAULT, and no node holds the VIP if it fails everywhere',
  nodes: buildConfigsWithPriorities([150, 100], buildVrrpScriptBlock('chk'), 'track_script {\n    chk\n  }'),
  sequences: [
    [
      ...startBothNodes,
      createCheckFailureEvent('n1', 'chk'),
      createCheckFailureEvent('n2', 'chk'),
      createCheckRecoveryEvent('n2', 'chk'),
      createCheckRecoveryEvent('n1', 'chk'),
    ],
  ],
};

const reversed: ElectionScenario = {
  name: 'reverse inverts the effect of a script, with a weight and with weight 0',
  nodes: {
    n1: `${globalDefsBlock}${buildVrrpScriptBlock('chk', 'weight -60 reverse')}${buildVrrpInstanceBlock(1, 'priority 150\n  track_script {\n    chk\n  }')}`,
    n2: `${globalDefsBlock}${buildVrrpScriptBlock('chk', 'weight 20 reverse')}${buildVrrpInstanceBlock(1, 'priority 85\n  track_script {\n    chk\n  }')}`,
    n3: `${globalDefsBlock}${buildVrrpScriptBlock('chk', 'weight 0 reverse')}${buildVrrpInstanceBlock(1, 'priority 200\n  track_script {\n    chk\n  }')}`,
  },
  sequences: [
    [
      ...startThreeNodes,
      createCheckFailureEvent('n2', 'chk'),
      createCheckFailureEvent('n1', 'chk'),
      createCheckFailureEvent('n3', 'chk'),
    ],
  ],
};

const entryWeights: ElectionScenario = {
  name: 'a weight in track_script overrides the weight in vrrp_script',
  nodes: buildConfigsWithPriorities(
    [150, 100],
    buildVrrpScriptBlock('chk', 'weight 0'),
    'track_script {\n    chk weight -60\n  }',
  ),
  sequences: [
    [
      ...startBothNodes,
      createCheckFailureEvent('n1', 'chk'),
      createCheckFailureEvent('n2', 'chk'),
      createCheckRecoveryEvent('n1', 'chk'),
    ],
  ],
};

const severalWeights: ElectionScenario = {
  name: 'weights add up: a negative one while its script fails, a positive one while it succeeds',
  nodes: buildConfigsWithPriorities(
    [150, 100],
    buildVrrpScriptBlock('one', 'weight -30') +
      buildVrrpScriptBlock('two', 'weight -30') +
      buildVrrpScriptBlock('plus', 'weight 20'),
    'track_script {\n    one\n    two\n    plus\n  }',
  ),
  sequences: [
    [
      ...startBothNodes,
      createCheckFailureEvent('n1', 'one'),
      createCheckFailureEvent('n1', 'two'),
      createCheckFailureEvent('n2', 'plus'),
    ],
  ],
};

const clamped: ElectionScenario = {
  name: 'no priority falls below 1, and two nodes at 1 do not preempt each other',
  nodes: buildConfigsWithPriorities(
    [60, 50],
    buildVrrpScriptBlock('chk', 'weight -100'),
    'track_script {\n    chk\n  }',
  ),
  sequences: [
    [
      ...startBothNodes,
      createCheckFailureEvent('n1', 'chk'),
      createCheckFailureEvent('n2', 'chk'),
      createCheckRecoveryEvent('n1', 'chk'),
    ],
  ],
};

const clampedAbove: ElectionScenario = {
  name: 'no priority rises above 254',
  nodes: buildConfigsWithPriorities(
    [240, 230],
    buildVrrpScriptBlock('chk', 'weight 100'),
    'track_script {\n    chk\n  }',
  ),
  sequences: [
    [
      createNodeStartEvent('n2'),
      createNodeStartEvent('n1'),
      createCheckFailureEvent('n2', 'chk'),
      createNodeCrashEvent('n1'),
      createCheckRecoveryEvent('n2', 'chk'),
      createNodeStartEvent('n1'),
    ],
  ],
};

const nopreemptWithWeight: ElectionScenario = {
  name: 'with nopreempt a lowered priority does not move the VIP, but a FAULT does',
  nodes: buildConfigsWithPriorities(
    [150, 100],
    buildVrrpScriptBlock('soft', 'weight -60') + buildVrrpScriptBlock('hard'),
    'nopreempt\n  track_script {\n    soft\n    hard\n  }',
  ),
  sequences: [
    [
      ...startBothNodes,
      createCheckFailureEvent('n1', 'soft'),
      createCheckFailureEvent('n1', 'hard'),
      createCheckRecoveryEvent('n1', 'hard'),
      createCheckRecoveryEvent('n1', 'soft'),
    ],
  ],
};

const interfaces: ElectionScenario = {
  name: 'a tracked interface that is down lowers the priority, or causes FAULT if it has no weight',
  nodes: {
    n1: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 150\n  track_interface {\n    eth1 weight -60\n  }')}`,
    n2: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 120\n  track_interface {\n    eth1\n  }')}`,
    n3: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 100\n  dont_track_primary')}`,
  },
  sequences: [
    [
      startThreeNodes,
      createLinkDownEvent('n1', 'eth1'),
      createLinkDownEvent('n2', 'eth1'),
      createLinkUpEvent('n1', 'eth1'),
      createLinkUpEvent('n2', 'eth1'),
    ],
  ],
};

const activeActivePair: ElectionScenario = {
  name: 'instances without a sync group fail over independently',
  nodes: {
    n1: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 150')}${buildVrrpInstanceBlock(2, 'priority 100')}`,
    n2: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 100')}${buildVrrpInstanceBlock(2, 'priority 150')}`,
  },
  sequences: [[...startBothNodes, createNodeCrashEvent('n1'), createNodeStartEvent('n1')]],
};

const preemptDelay: ElectionScenario = {
  name: 'preempt_delay delays the failback, but not the failover',
  nodes: buildConfigsWithPriorities([150, 100], '', 'preempt_delay 3'),
  sequences: [[...startBothNodes, createNodeCrashEvent('n1'), createNodeStartEvent('n1')]],
};

const vrrpVersion2: ElectionScenario = {
  name: 'failover and failback work with VRRP version 2 and an interval of one second',
  nodes: {
    n1: buildVrrpInstanceBlock(1, 'priority 150', '1'),
    n2: buildVrrpInstanceBlock(1, 'priority 100', '1'),
  },
  sequences: [[...startBothNodes, createNodeCrashEvent('n1'), createNodeStartEvent('n1')]],
};

const mismatchedAdvertIntervals: ElectionScenario = {
  name: 'two nodes with different advert intervals in version 2 both hold the VIP',
  nodes: {
    n1: buildVrrpInstanceBlock(1, 'priority 150', '1'),
    n2: buildVrrpInstanceBlock(1, 'priority 100', '2'),
  },
  sequences: [[...startBothNodes, createNodeCrashEvent('n1')]],
};

const otherAddresses: ElectionScenario = {
  name: 'a node ignores adverts that list other VIPs than its own',
  nodes: {
    n1: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 150')}`,
    n2: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 100').replace('dev eth0', 'dev eth0\n    203.0.113.99/32 dev eth0')}`,
  },
  sequences: [[...startBothNodes, createNodeCrashEvent('n1'), createNodeStartEvent('n1')]],
};

const excludedAddresses: ElectionScenario = {
  name: 'a difference in virtual_ipaddress_excluded does not cause a split brain',
  nodes: {
    n1: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 150')}`,
    n2: `${globalDefsBlock}${buildVrrpInstanceBlock(1, 'priority 100\n  virtual_ipaddress_excluded {\n    203.0.113.98/32 dev eth0\n  }')}`,
  },
  sequences: [[...startBothNodes, createNodeCrashEvent('n1'), createNodeStartEvent('n1')]],
};

const unknownScript: ElectionScenario = {
  name: 'a track_script entry for an undefined script has no effect',
  nodes: buildConfigsWithPriorities([150, 100], '', 'track_script {\n    nowhere\n  }'),
  sequences: [[...startBothNodes, createNodeShutdownEvent('n1')]],
};

export const electionScenarios: readonly ElectionScenario[] = [
  ...trackingScenarios,
  ...tieScenarios,
  plainPair,
  threeNodes,
  nopreempt,
  nopreemptOnOne,
  stateMaster,
  owner,
  defaultedOwner,
  hardScript,
  reversed,
  entryWeights,
  severalWeights,
  clamped,
  clampedAbove,
  nopreemptWithWeight,
  interfaces,
  ...syncGroupScenarios,
  activeActivePair,
  preemptDelay,
  vrrpVersion2,
  mismatchedAdvertIntervals,
  otherAddresses,
  excludedAddresses,
  unknownScript,
];
