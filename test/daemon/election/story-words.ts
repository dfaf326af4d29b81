import type { ClusterEvent, TrackedKind } from '../../../src/keepalived/election.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';

export const createNodeCrashEvent = (node: string): ClusterEvent => ({ kind: 'dies', node });
export const createNodeShutdownEvent = (node: string): ClusterEvent => ({ kind: 'leaves', node });
export const createNodeStartEvent = (node: string): ClusterEvent => ({ kind: 'returns', node });
export const createCheckFailureEvent = (
  node: string,
  name: string,
  kind: TrackedKind = 'script',
): ClusterEvent => ({
  kind: 'fails',
  node,
  object: { kind, name },
});
export const createCheckRecoveryEvent = (
  node: string,
  name: string,
  kind: TrackedKind = 'script',
): ClusterEvent => ({
  kind: 'recovers',
  node,
  object: { kind, name },
});
export const createLinkDownEvent = (node: string, name = 'eth0') =>
  createCheckFailureEvent(node, name, 'interface');
export const createLinkUpEvent = (node: string, name = 'eth0') =>
  createCheckRecoveryEvent(node, name, 'interface');
export const createTrackFileWriteEvent = (node: string, value: number, name = 'amount'): ClusterEvent => ({
  kind: 'writes',
  node,
  object: { kind: 'file', name },
  value,
});

/**
 * The global_defs block of the election scenarios. VRRP version 3 allows short advert intervals, which keep the tests
 * fast. The VRRP and BFD processes get the highest CPU priority, so that a busy machine hardly delays them.
 */
export const globalDefsBlock =
  'global_defs {\n  vrrp_version 3\n  script_user root\n  vrrp_priority -20\n  bfd_priority -20\n}\n';

/** The timers of both ends of a BFD session. The session goes down after one second without a packet. */
export const bfdTimers = 'min_rx 100\n  min_tx 100\n  multiplier 10';

/** By default the timeout of a track script is its interval, and a slow machine would make the script fail. */
export const longScriptTimeout = 'timeout 30';

export const buildVrrpScriptBlock = (name: string, lines = '') =>
  `vrrp_script ${name} {\n  script "/usr/bin/test -e @DIR@/${name}"\n  interval 1\n  ${longScriptTimeout}\n  ${lines}\n}\n`;
export const buildTrackFileBlock = (name: string, lines = '') =>
  `track_file ${name} {\n  file "@DIR@/${name}"\n  ${lines}\n}\n`;

export const buildVrrpInstanceBlock = (id: number, lines: string, interval = '0.25') =>
  renderVrrpInstance({
    id,
    lines: [`advert_int ${interval}`, lines],
    addresses: [`203.0.113.${id}/32 dev eth0`],
  });

/** Returns a keepalived.conf for each of the nodes n1, n2 and so on. The files differ only in the priority. */
export function buildConfigsWithPriorities(
  priorities: readonly number[],
  before: string,
  lines: string,
): Record<string, string> {
  return Object.fromEntries(
    priorities.map((priority, index) => [
      `n${index + 1}`,
      `${globalDefsBlock}${before}${buildVrrpInstanceBlock(1, `priority ${priority}\n  ${lines}`)}`,
    ]),
  );
}

export const startBothNodes = [createNodeStartEvent('n1'), createNodeStartEvent('n2')];
export const startSecondNodeFirst = [createNodeStartEvent('n2'), createNodeStartEvent('n1')];
export const startThreeNodes = [
  createNodeStartEvent('n1'),
  createNodeStartEvent('n2'),
  createNodeStartEvent('n3'),
];
