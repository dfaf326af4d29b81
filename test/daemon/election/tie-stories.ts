import type { Story } from './play-story.ts';
import { both, bothLate, dies, head, instance, nodes, returns, three } from './story-words.ts';

const equal: Story = {
  name: 'an equal priority displaces nobody',
  nodes: nodes([100, 100], '', ''),
  sequences: [[...both, dies('n1'), returns('n1')]],
};

const equalThree: Story = {
  name: 'of equal nodes one takes over',
  nodes: nodes([150, 100, 100], '', ''),
  sequences: [[three, dies('n1')]],
};

/**
 * Returns configurations for nodes that all have priority 100. Each node gets one of the given `mcast_src_ip` lines,
 * which sets the source address of its adverts.
 */
const equalFrom = (lines: readonly string[]) =>
  Object.fromEntries(
    lines.map((line, index) => [`n${index + 1}`, `${head}${instance(1, `priority 100\n  ${line}`)}`]),
  );

const tieByAddress: Story = {
  name: 'of two masters of one priority the one with the higher source address stays',
  nodes: equalFrom(['mcast_src_ip 192.0.2.1', 'mcast_src_ip 192.0.2.2']),
  sequences: [[...both, 'parts', 'heals', dies('n2'), returns('n2')]],
};

const tieByConfiguredAddress: Story = {
  name: 'the source address that is configured decides, not that of the interface',
  nodes: equalFrom(['mcast_src_ip 192.0.2.201', 'mcast_src_ip 192.0.2.102']),
  sequences: [[...bothLate, 'parts', 'heals', dies('n1'), returns('n1')]],
};

const tieAtTheStart: Story = {
  name: 'equal nodes that start together need not leave it to the higher address',
  nodes: equalFrom(['mcast_src_ip 192.0.2.1', 'mcast_src_ip 192.0.2.2']),
  sequences: [[[...both], 'parts', 'heals']],
};

const healed: Story = {
  name: 'after a partition the higher priority stays',
  nodes: nodes([150, 120, 90], '', 'nopreempt'),
  // Start the node with the highest priority first. If all nodes started together, a busy machine could delay that
  // node, and with nopreempt it would never take over the VIP.
  sequences: [[returns('n1'), [returns('n2'), returns('n3')], 'parts', 'heals']],
};

/** Election scenarios in which nodes have equal priorities, or in which several masters meet after a split brain. */
export const tieStories: readonly Story[] = [
  equal,
  equalThree,
  tieByAddress,
  tieByConfiguredAddress,
  tieAtTheStart,
  healed,
];
