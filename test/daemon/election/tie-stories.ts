import type { ElectionScenario } from './play-story.ts';
import {
  buildConfigsWithPriorities,
  buildVrrpInstanceBlock,
  createNodeCrashEvent,
  createNodeStartEvent,
  globalDefsBlock,
  startBothNodes,
  startSecondNodeFirst,
  startThreeNodes,
} from './story-words.ts';

const equalPriorities: ElectionScenario = {
  name: 'a node does not preempt a master that has the same priority',
  nodes: buildConfigsWithPriorities([100, 100], '', ''),
  sequences: [[...startBothNodes, createNodeCrashEvent('n1'), createNodeStartEvent('n1')]],
};

const twoEqualBackups: ElectionScenario = {
  name: 'exactly one of two backups with equal priorities takes over',
  nodes: buildConfigsWithPriorities([150, 100, 100], '', ''),
  sequences: [[startThreeNodes, createNodeCrashEvent('n1')]],
};

/**
 * Returns configurations for nodes that all have priority 100. Each node gets one of the given `mcast_src_ip` lines,
 * which sets the source address of its adverts.
 */
const buildEqualPriorityConfigs = (lines: readonly string[]) =>
  Object.fromEntries(
    lines.map((line, index) => [
      `n${index + 1}`,
      `${globalDefsBlock}${buildVrrpInstanceBlock(1, `priority 100\n  ${line}`)}`,
    ]),
  );

const tieByAddress: ElectionScenario = {
  name: 'if two masters have equal priorities, the one with the higher source address stays master',
  nodes: buildEqualPriorityConfigs(['mcast_src_ip 192.0.2.1', 'mcast_src_ip 192.0.2.2']),
  sequences: [[...startBothNodes, 'parts', 'heals', createNodeCrashEvent('n2'), createNodeStartEvent('n2')]],
};

const tieByConfiguredAddress: ElectionScenario = {
  name: 'mcast_src_ip breaks a tie, and not the address of the interface',
  nodes: buildEqualPriorityConfigs(['mcast_src_ip 192.0.2.201', 'mcast_src_ip 192.0.2.102']),
  sequences: [
    [...startSecondNodeFirst, 'parts', 'heals', createNodeCrashEvent('n1'), createNodeStartEvent('n1')],
  ],
};

const tieAtTheStart: ElectionScenario = {
  name: 'if nodes with equal priorities start together, either may become master',
  nodes: buildEqualPriorityConfigs(['mcast_src_ip 192.0.2.1', 'mcast_src_ip 192.0.2.2']),
  sequences: [[[...startBothNodes], 'parts', 'heals']],
};

const healedPartition: ElectionScenario = {
  name: 'after a split brain, the node with the highest priority stays master',
  nodes: buildConfigsWithPriorities([150, 120, 90], '', 'nopreempt'),
  // Start the node with the highest priority first. If all nodes started together, a busy machine could delay that
  // node, and with nopreempt it would never take over the VIP.
  sequences: [
    [createNodeStartEvent('n1'), [createNodeStartEvent('n2'), createNodeStartEvent('n3')], 'parts', 'heals'],
  ],
};

/** Election scenarios in which nodes have equal priorities, or in which several masters meet after a split brain. */
export const tieScenarios: readonly ElectionScenario[] = [
  equalPriorities,
  twoEqualBackups,
  tieByAddress,
  tieByConfiguredAddress,
  tieAtTheStart,
  healedPartition,
];
