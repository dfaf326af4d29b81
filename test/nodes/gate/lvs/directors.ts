// The two nodes of the form `lvs`, with their networks and real servers.
import { startRealServer } from '../../harness/connections.ts';
import { waitForVipOnNode } from '../../harness/keepalived-nodes.ts';
import { pause } from '../../harness/live-cluster.ts';
import { Pair } from '../pair.ts';
import { addSecondNetwork } from '../second-network.ts';
import {
  direct,
  directServers,
  gateway,
  marked,
  nat,
  natServers,
  persistentPort,
} from './virtual-servers.ts';

const withPrefix = (addresses: readonly string[]): string => addresses.map((one) => `${one}/24`).join(' ');

/** The servers for NAT are on the second network. The servers for direct routing share the network of the client. */
const addRealServers = `for name in nat direct; do ip netns add $name; ip -n $name link set lo up; done
plug segment1 nat eth0 ${withPrefix(Object.values(natServers))}
ip -n nat route add default via ${gateway}
ip netns exec direct sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
for address in ${direct} ${marked}; do ip -n direct address add $address/32 dev lo; done
plug segment direct eth0 ${withPrefix(directServers)}`;

/** The harness runs a node's file in /run/cluster/wiring at each boot. */
const forwardAndMark = (node: string): string => `echo 'ip netns exec ${node} sysctl -qw net.ipv4.ip_forward=1
  tc -n ${node} qdisc add dev eth0 ingress
  tc -n ${node} filter add dev eth0 ingress protocol ip u32 match ip dst ${marked} action skbedit mark 7' |
  tee --append /run/cluster/wiring/${node} | bash -e`;

/** Each health check has run and retried in this time. */
const detectionMs = 12_000;

export class Directors extends Pair {
  readonly #stopByServer = new Map<string, () => void>();

  override async startKeepalived(): Promise<void> {
    const { cluster, nodes } = this;
    await addSecondNetwork(cluster, nodes);
    await cluster.runNetworkScript([addRealServers, ...nodes.map(forwardAndMark)].join('\n'));
    startRealServer(cluster, 'direct', ...directServers, direct, marked);
    await Promise.all([this.stopOnly(), ...nodes.map((node) => this.installFilesOfForm(node))]);
    await this.runOnAll('systemctl enable --now keepalived');
    await waitForVipOnNode(cluster, nat, 'lb1');
  }

  /** Stops these real servers behind NAT, starts all others, and waits for the health checks. */
  async stopOnly(...stopped: readonly string[]): Promise<void> {
    for (const server of Object.values(natServers)) {
      const stop = this.#stopByServer.get(server);
      if (stopped.includes(server)) {
        stop?.();
        this.#stopByServer.delete(server);
      } else if (!stop) this.#stopByServer.set(server, startRealServer(this.cluster, 'nat', server));
    }
    await pause(detectionMs);
  }

  /** Returns the real server that answers on the persistent port. */
  async askPersistentServer(): Promise<string> {
    const ask = `exec 3<>/dev/tcp/${nat}/${persistentPort}; echo >&3; head -n 1 <&3`;
    return (await this.cluster.tryRun('client', `timeout 5 bash -c '${ask}'`)).stdout.trim();
  }

  /** Returns the real servers behind NAT that the kernel of a node has, as sorted lines `ADDRESS WEIGHT`. */
  async readWeights(node: string): Promise<string[]> {
    const table = await this.cluster.run(node, `ipvsadm -Ln -t ${nat}:80`);
    return [...table.matchAll(/-> ([\d.]+):80 +Masq +(\d+)/g)]
      .map(([, server, weight]) => `${server} ${weight}`)
      .sort();
  }
}
