// The pair as a tutorial would build it: each VIP is colocated with a cloned unit, and there are no checks.
import type { LiveCluster } from '../harness/live-cluster.ts';
import { services, waitForServicesOn } from './service-pair.ts';

export const handWrittenMonitorIntervalS = 15;

/** Tutorials also start the clone after the VIP. That would restart it at each move, and so favour kp2pcm. */
const writeResources = ({ unit, vip }: (typeof services)[number]): string => `
  pcs -f cib.xml resource create vip-${unit} ocf:heartbeat:IPaddr2 ip=${vip} cidr_netmask=24 op monitor interval=30s
  pcs -f cib.xml resource create ${unit} systemd:${unit} op monitor interval=${handWrittenMonitorIntervalS}s clone
  pcs -f cib.xml constraint colocation add vip-${unit} with ${unit}-clone
  pcs -f cib.xml constraint location vip-${unit} prefers lb1=50`;

/** Replaces Keepalived, with downtime. Nothing of kp2pcm is on the nodes after the rollback. */
export async function buildClusterByHand(cluster: LiveCluster, nodes: readonly string[]): Promise<void> {
  const units = services.map(({ unit }) => unit).join(' ');
  for (const node of nodes)
    await cluster.run(
      node,
      `systemctl disable --now keepalived; systemctl disable ${units}; systemctl start pcsd
      echo hacluster:password | chpasswd`,
    );
  await cluster.run(
    'lb1',
    `cd /root
    pcs host auth ${nodes.join(' ')} -u hacluster -p password
    pcs cluster setup by-hand ${nodes.join(' ')} --force --start --wait
    pcs cluster cib cib.xml
    pcs -f cib.xml property set stonith-enabled=false${services.map(writeResources).join('')}
    pcs cluster cib-push cib.xml --config; crm_resource --wait`,
  );
  await waitForServicesOn(cluster, 'lb1');
}
