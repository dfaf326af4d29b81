import { readCompanion } from '../../../src/companion/companion.ts';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import {
  type Instance,
  listSetupVips,
  type Setup,
  startKeepalived,
  waitForVipsOnPreferredNodes,
} from '../harness/keepalived-nodes.ts';
import { type LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { EventLog, type EventRow, type RowReporter } from './event-row.ts';

/** A cluster topology to test, such as active/passive or N+1, with a web server behind the VIPs. */
interface Topology {
  readonly nodes: readonly string[];
  readonly instances: readonly Instance[];
  /** The contents of kp2pcm.yaml. */
  readonly companion: string;
  /** Shell commands that set up the web server. They run as root on every node before the migration. */
  readonly prepare: string;
}

const buildInstance = (number: number, priorities: Instance['priorities']): Instance => ({
  name: `VI_${number}`,
  routerId: 50 + number,
  addresses: [`192.0.2.${50 + number}/24`],
  priorities,
});

/** Shell commands that configure and start haproxy, so that it answers every HTTP request on port 80 with "up". */
export const haproxySetupScript = `printf '%s\\n' 'defaults' ' mode http' ' timeout connect 1s' ' timeout client 5s' ' timeout server 5s' \\
  'frontend web' ' bind *:80' ' http-request return status 200 content-type text/plain string up' >/etc/haproxy/haproxy.cfg
systemctl restart haproxy`;
const buildCloneServiceYaml = (service: string, instances: string) => `fencing: none
services:
  web: { clone: true, agent: 'systemd:${service}', needed-by: [${instances}] }
`;

export const topologies: Readonly<Record<string, Topology>> = {
  'active/passive, nginx follows the VIP': {
    nodes: ['lb1', 'lb2'],
    instances: [buildInstance(1, { lb1: 150, lb2: 100 })],
    companion: `fencing: none
services:
  web: { follows: VI_1, nginx: { status: 'http://127.0.0.1/nginx_status' } }
`,
    prepare: `echo 'server { listen 80 default_server; location /nginx_status { stub_status; } location / { return 200 up; } }' >/etc/nginx/sites-enabled/default
if ip -o addr show to 192.0.2.51 | grep -q .; then systemctl start nginx; fi`,
  },
  'active/active, haproxy on both nodes': {
    nodes: ['lb1', 'lb2'],
    instances: [buildInstance(1, { lb1: 150, lb2: 100 }), buildInstance(2, { lb1: 100, lb2: 150 })],
    companion: buildCloneServiceYaml('haproxy', 'VI_1, VI_2'),
    prepare: haproxySetupScript,
  },
  'N+1: two active nodes, one standby, Apache on all': {
    nodes: ['lb1', 'lb2', 'lb3'],
    instances: [buildInstance(1, { lb1: 150, lb3: 100 }), buildInstance(2, { lb2: 150, lb3: 100 })],
    companion: buildCloneServiceYaml('apache2', 'VI_1, VI_2'),
    prepare: 'echo up >/var/www/html/index.html; systemctl restart apache2',
  },
  'N-to-N: four active nodes, haproxy on all': {
    nodes: ['lb1', 'lb2', 'lb3', 'lb4'],
    instances: [1, 2, 3, 4].map((number) =>
      buildInstance(
        number,
        Object.fromEntries([1, 2, 3, 4].map((node) => [`lb${node}`, 150 - ((node - number + 4) % 4) * 25])),
      ),
    ),
    companion: buildCloneServiceYaml('haproxy', 'VI_1, VI_2, VI_3, VI_4'),
    prepare: haproxySetupScript,
  },
};

/**
 * Measures one cluster topology through a migration, a node failure, the node's return and a rollback. After each step,
 * the web server must answer on every VIP.
 */
export async function measureTopology(
  cluster: LiveCluster,
  name: string,
  report?: RowReporter,
): Promise<readonly EventRow[]> {
  const topology = topologies[name];
  if (!topology) throw new Error(`no shape ${name}`);
  const setup: Setup = { instances: topology.instances };
  const addresses = listSetupVips(setup);
  const { value: companion } = readCompanion(topology.companion, 'kp2pcm.yaml');
  if (!companion) throw new Error('kp2pcm.yaml is not read.');
  await startKeepalived(cluster, setup);
  await cluster.runOnAll(topology.prepare);
  await copyOutputToNode(
    cluster,
    'lb1',
    generateOutputFiles(setup, cluster.nodes, { agents: 'fast', companion }),
  );
  const log = new EventLog(cluster, name, report);
  const measureAndCheckWebServer = async (event: string, run: () => Promise<unknown>) => {
    await log.measureEvent(event, addresses, run);
    for (const address of addresses) await waitForHttpResponse(cluster, address);
  };
  await measureAndCheckWebServer('migrate.sh', () => runScriptOrThrow(cluster, 'lb1', 'migrate.sh'));
  await runScriptOrThrow(cluster, 'lb1', 'check.sh');
  await measureAndCheckWebServer('a node dies', async () => {
    await cluster.powerOff('lb1');
    await new Promise((resolve) => setTimeout(resolve, 8000));
  });
  await measureAndCheckWebServer('the node returns', async () => {
    await cluster.powerOn('lb1');
    await waitForVipsOnPreferredNodes(cluster, setup);
  });
  await measureAndCheckWebServer('rollback.sh', () =>
    runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--destroy-cluster'),
  );
  return log.rows;
}

async function waitForHttpResponse(cluster: LiveCluster, address: string): Promise<void> {
  const pythonCode = `import urllib.request as r; print(r.urlopen("http://${address}/", timeout=2).read())`;
  await waitUntil(`the service answers at ${address}`, 30, async () => {
    const { stdout } = await cluster.tryRun('client', `python3 -c '${pythonCode}'`);
    return stdout.includes('up');
  });
}
