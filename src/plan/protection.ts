import type { ClusterSettings, Plan } from './plan.ts';

/** One way to deal with split brain. The warning KP303 and MIGRATION.md show these as a table. */
export interface ProtectionChoice {
  readonly name: 'nothing' | 'quorum device' | 'watchdog' | 'fencing device';
  /** The option or file that selects the choice. */
  readonly how: string;
  readonly needs: string;
  readonly protects: string;
}

/**
 * Lists the choices of a cluster with so many nodes. An odd number of nodes cannot have a quorum device.
 * @param hasReplicatedData If true, the table does not say how to decide against fencing.
 * @param hasDataBeyondFencing True if there is data that fencing does not protect.
 */
export function listProtectionChoices(
  nodeCount: number,
  hasReplicatedData = false,
  hasDataBeyondFencing = false,
): ProtectionChoice[] {
  const isPair = nodeCount <= 2;
  const protects = hasDataBeyondFencing
    ? 'VIPs, and only the data that the cluster itself moves'
    : 'VIPs and data';
  const quorumDevice: ProtectionChoice = {
    name: 'quorum device',
    how: '--quorum-device HOST',
    needs: 'a third machine',
    protects: 'VIPs; it is not fencing',
  };
  return [
    {
      name: 'nothing',
      how: hasReplicatedData ? 'not for replicated data' : 'accept KP303 in kp2pcm.yaml',
      needs: 'nothing',
      protects: isPair ? 'nothing' : 'VIPs, if the quorum policy is stop',
    },
    ...(isPair || nodeCount % 2 === 0 ? [quorumDevice] : []),
    {
      name: 'watchdog',
      how: '--fencing watchdog',
      needs: isPair ? 'a watchdog and a quorum device' : 'a watchdog on each node',
      protects,
    },
    {
      name: 'fencing device',
      how: 'kp2pcm.yaml',
      needs: 'IPMI, a hypervisor or a cloud',
      protects,
    },
  ];
}

/** Returns the choices that a cluster uses. A quorum device can be combined with either kind of fencing. */
export function listChosenProtections({
  quorumDevice,
  fencing,
}: Pick<ClusterSettings, 'quorumDevice' | 'fencing'>): ProtectionChoice['name'][] {
  const chosen = [
    ...(quorumDevice ? ['quorum device' as const] : []),
    ...(fencing === 'watchdog' ? ['watchdog' as const] : []),
    ...(fencing === 'devices' ? ['fencing device' as const] : []),
  ];
  return chosen.length > 0 ? chosen : ['nothing'];
}

/** Lists what keeps two nodes from holding a VIP when they lose contact. The list is empty if nothing does. */
export function listProtectionsFromSplitBrain({ cluster, nodes }: Pick<Plan, 'cluster' | 'nodes'>): string[] {
  return [
    ...(nodes.length > 2 && stopsWithoutQuorum(cluster) ? ['majority'] : []),
    ...listChosenProtections(cluster).filter((name) => name !== 'nothing'),
  ];
}

export const stopsWithoutQuorum = ({ quorumPolicy }: Pick<ClusterSettings, 'quorumPolicy'>): boolean =>
  !['ignore', 'freeze'].includes(quorumPolicy);

/** True if a node without quorum stops its VIPs by itself, and no fencing makes the other nodes wait for that. */
export function reliesOnQuorumAlone(
  cluster: Pick<ClusterSettings, 'quorumPolicy' | 'quorumDevice' | 'fencing'>,
  nodeCount: number,
): boolean {
  const hasThirdVote = nodeCount > 2 || cluster.quorumDevice !== undefined;
  return cluster.fencing === 'none' && hasThirdVote && stopsWithoutQuorum(cluster);
}
