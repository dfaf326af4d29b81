import { profileOf } from '../../../plan/contents.ts';
import { estimateDowntimeByEvent } from '../../../plan/downtime-by-event.ts';
import { formatSeconds } from '../../../plan/failover-time.ts';
import type { Plan } from '../../../plan/plan.ts';
import { listProtectionsFromSplitBrain } from '../../../plan/protection.ts';
import { hasUnmanagedNfsServer } from '../../../plan/unmanaged-nfs-server.ts';
import { formatDowntime } from '../downtime.ts';
import { readAdvice } from './advice-text.ts';
import { optionIf, type Point, pointIf } from './point.ts';
import { hasDataBeyondFencing } from './risks.ts';
import {
  findCheckOfPrimary,
  isManagedByCluster,
  movesData,
  mustStay,
  needsFencingForData,
} from './situation.ts';

/** Returns the one or two options that would gain most for this cluster. */
export function listBestOptions(plan: Plan): Point[] {
  if (mustStay(plan)) return [];
  return [
    ...listOptionsForData(plan),
    ...listOptionsAgainstSplitBrain(plan),
    ...listOptionsForFasterMoves(plan),
    // Only the advice has tried whether the services gain anything. Otherwise they are offered among the decisions.
    ...optionIf(
      readAdvice(plan)?.options.includes('--manage-services') === true,
      ['--manage-services'],
      '`--manage-services` lets Pacemaker run the services that your scripts check or start, and restart them when they fail.',
    ),
  ].slice(0, 2);
}

function listOptionsForData(plan: Plan): Point[] {
  const { cluster, nodes, dataScripts = [], databases = [], followed = [] } = plan;
  const hasOwnManager = (target: string): boolean =>
    databases.some(({ product, manager }) => product === target && manager !== undefined);
  const couldPromote =
    followed.length === 0 &&
    dataScripts.some(
      ({ target }) => (target === 'PostgreSQL' || target === 'Redis') && !hasOwnManager(target),
    );
  const needsDevice = nodes.length <= 2 && !cluster.quorumDevice;
  const isDisk =
    hasUnmanagedNfsServer(plan) ||
    dataScripts.some(
      ({ target }) => (target === 'disk' || target === 'DRBD') && !isManagedByCluster(plan, target),
    );
  return [
    ...pointIf(
      cluster.fencing === 'none' && needsFencingForData(plan),
      'fencing',
      `${describeGainOfFencing(plan)} Use fencing devices, ` +
        `or \`--fencing watchdog\`${needsDevice ? ' with `--quorum-device HOST`' : ''} (docs/guide/fencing.md).`,
    ),
    ...pointIf(
      isDisk || couldPromote,
      isDisk ? 'storage in kp2pcm.yaml' : 'a promotable database',
      isDisk
        ? 'With the storage in kp2pcm.yaml, Pacemaker moves it in a safe order and checks each step, which your scripts cannot do (docs/guide/nfs.md).'
        : 'If Pacemaker promotes the database, it also demotes the old primary, and the VIPs follow the new one (docs/guide/database.md).',
    ),
  ];
}

function describeGainOfFencing(plan: Plan): string {
  if (hasDataBeyondFencing(plan))
    return 'Fencing prevents a split brain, although it does not remove the other risks to the data above.';
  return movesData(plan)
    ? 'Fencing keeps two nodes from writing to the data at once.'
    : 'Fencing keeps the VIPs, and so the clients that write, on one node.';
}

export function listOptionsAgainstSplitBrain(plan: Plan): Point[] {
  const { cluster, nodes } = plan;
  if (needsFencingForData(plan)) return [];
  const isUnprotected = listProtectionsFromSplitBrain(plan).length === 0 && !findCheckOfPrimary(plan);
  return [
    ...optionIf(
      isUnprotected && nodes.length === 2,
      ['--quorum-device'],
      '`--quorum-device HOST` prevents split brain when the nodes lose contact. It needs a small third machine, which many clusters can share.',
    ),
    ...optionIf(
      isUnprotected && nodes.length > 2,
      ['--quorum', 'stop'],
      '`--quorum stop` prevents split brain when the nodes lose contact. The VIPs then need a majority of the nodes.',
    ),
    ...optionIf(
      cluster.quorumPolicy === 'stop' &&
        cluster.fencing === 'none' &&
        !cluster.quorumDevice &&
        nodes.length > 2 &&
        nodes.length % 2 === 0,
      ['--quorum-device'],
      '`--quorum-device HOST` keeps the VIPs up when half of the nodes are lost.',
    ),
  ];
}

/** The default profile is tested more, so tenths of a second are no reason to leave it. */
const gainThatJustifiesFastProfileMs = 1000;

function listOptionsForFasterMoves(plan: Plan): Point[] {
  const [own, fast] = [estimateDowntimeByEvent(plan), estimateDowntimeByEvent(plan, 'fast')];
  if (!own || !fast || profileOf(plan) === 'fast') return [];
  const { keepalivedMs, pacemakerMs } = own.stop;
  return optionIf(
    pacemakerMs >= Math.max(keepalivedMs, fast.stop.pacemakerMs) + gainThatJustifiesFastProfileMs,
    ['--agents', 'fast'],
    `\`--agents fast\` cuts the downtime of a move from ${formatSeconds(pacemakerMs)} to ` +
      `${formatDowntime(fast.stop.pacemakerMs)}. It uses agents of kp2pcm for the VIPs.`,
  );
}
