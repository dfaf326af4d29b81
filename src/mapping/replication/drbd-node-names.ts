import { type Diagnostic, defineMessageTypes, report } from '../../../grammar/source/diagnostic.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { ReplicatedResource } from '../../companion/replicated.ts';
import { findReplicationProduct } from '../../plan/replication.ts';

export const drbdFindings = defineMessageTypes({
  nodeNameDiffers: `KP619 warning: DRBD needs node names that equal the output of uname -n
    DRBD’s agent and its handler crm-fence-peer look for that name in the cluster. With another node name, the loss of
    the Secondary suspends all writes for 90 s, and the cluster then stops the healthy Primary. Preflight therefore stops.
    Before a migration, give the name with the directory: kp2pcm db1.example.com=db1 db2.example.com=db2.
    A running cluster keeps its node names, so its hosts must be renamed. See docs/guide/nfs.md.`,
});

/** The nodes are not renamed here, because the same input must keep the node names of a cluster that already runs. */
export function warnOfNodeNamesForDrbd(
  { name, agent }: ReplicatedResource,
  nodes: readonly string[],
  { configurations }: FailoverCluster,
): Diagnostic[] {
  const differing = configurations.flatMap(({ node, facts }) =>
    facts && facts.name !== node && nodes.includes(node) ? { node, host: facts.name } : [],
  );
  if (findReplicationProduct(agent.value) !== 'DRBD' || differing.length === 0) return [];
  const hosts = differing.map(({ node, host }) => `${host} on ${node}`).join(', and ');
  return [
    report(drbdFindings.nodeNameDiffers, {
      summary: `${name.value} needs node names that equal the output of uname -n`,
      detail: `That command prints ${hosts}. After the loss of the Secondary, the cluster would stop the healthy Primary.`,
      at: name.at,
      help:
        `write ${differing.map(({ host }) => `${host}=`).join(' and ')} before the directories of these nodes, and use ` +
        'these names in kp2pcm.yaml too. If the cluster already runs, rename the hosts instead (docs/guide/nfs.md)',
    }),
  ];
}
