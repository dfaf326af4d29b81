// A pair with Debian's nginx and haproxy, each behind its own VIP, with check scripts in files and the quorum device lb3.
import {
  buildConfigBlock,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
  waitForVipsOnNodes,
} from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { pingDuring } from '../harness/watched.ts';
import { countHttpRequestsDuring } from '../harness/web-servers.ts';
import type { EventRow } from '../prove/event-row.ts';
import { printLine } from '../prove/watch.ts';

export interface Variant {
  /** With two nodes, lb3 is the quorum device. */
  readonly nodes: readonly string[];
  readonly preempts: boolean;
  readonly isManaged: boolean;
}

export const services = [
  { unit: 'nginx', vip: '192.0.2.50', port: 80 },
  { unit: 'haproxy', vip: '192.0.2.51', port: 8080 },
] as const;

/** The time after which the checks give up on an HTTP request. */
export const checkTimeoutS = 1;
const request = (port: number): string =>
  `wget -q -T ${checkTimeoutS} -t 1 -O /dev/null http://127.0.0.1:${port}/`;

const scripts: Readonly<Record<string, string>> = {
  '/etc/keepalived/restart_nginx.sh': `#!/bin/bash
if ! pidof nginx >/dev/null; then
  systemctl start nginx
  sleep 1
  pidof nginx >/dev/null || systemctl stop keepalived
fi
`,
  '/etc/keepalived/check_site.sh': `#!/bin/sh\n${request(80)}\n`,
  '/etc/keepalived/check_haproxy.sh': `#!/bin/sh\nsystemctl is-active --quiet haproxy || exit 1\n${request(8080)}\n`,
};

const defineCheck = (name: string, ...lines: readonly string[]): string[] =>
  buildConfigBlock(`vrrp_script ${name}`, `script /etc/keepalived/${name}.sh`, 'interval 2', ...lines);

function buildSetup({ nodes, preempts }: Variant): Setup {
  // With nopreempt, a weight would move nothing.
  const weight = preempts ? ['weight -60'] : [];
  return {
    lines: [
      ...buildConfigBlock('global_defs', 'script_user root'),
      ...defineCheck('restart_nginx'),
      ...defineCheck('check_site', ...weight, 'fall 2'),
      ...defineCheck('check_haproxy', ...weight, 'fall 2'),
    ],
    instances: [['restart_nginx', 'check_site'], ['check_haproxy']].map((checks, index) => ({
      name: `VI_${index + 1}`,
      routerId: 51 + index,
      addresses: [`${services[index]?.vip}/24`],
      priorities: { lb1: 150, lb2: 100, ...(nodes.length > 2 && { lb3: 50 }) },
      lines: [...(preempts ? [] : ['nopreempt']), ...buildConfigBlock('track_script', ...checks)],
    })),
  };
}

export const listFilesOfNode = (variant: Variant, node: string): Record<string, string> => ({
  '/etc/keepalived/keepalived.conf': renderKeepalivedConf(buildSetup(variant), node),
  ...scripts,
});

const haproxyConfiguration = `defaults\n mode http\n timeout connect 1s\n timeout client 60s\n timeout server 60s
frontend web\n bind *:8080\n http-request return status 200\n`;

export const startQuorumDevice = (cluster: LiveCluster): Promise<string> =>
  cluster.run(
    'lb3',
    'systemctl disable --now pacemaker corosync; systemctl enable --now pcsd corosync-qnetd',
  );

export async function startServicePair(cluster: LiveCluster, variant: Variant): Promise<void> {
  if (variant.nodes.length === 2) await startQuorumDevice(cluster);
  for (const node of variant.nodes) {
    for (const [path, text] of Object.entries(scripts)) await cluster.writeFile(node, path, text, '755');
    await cluster.writeFile(node, '/etc/haproxy/haproxy.cfg', haproxyConfiguration);
    // nginx would start a worker for each processor of the host.
    await cluster.run(node, `sed -i 's/^worker_processes.*/worker_processes 2;/' /etc/nginx/nginx.conf`);
    await cluster.run(node, 'truncate -s 100M /var/www/html/large; systemctl enable --now nginx haproxy');
  }
  // With nopreempt, lb1 must be the first.
  for (const nodes of [['lb1'], variant.nodes]) await startKeepalived(cluster, buildSetup(variant), nodes);
}

/** Leaves an unread download open at nginx, which delays its stop by five seconds, and half a request at haproxy. */
export async function openConnections(cluster: LiveCluster): Promise<void> {
  const [web, proxy] = services.map(({ vip, port }) => `/dev/tcp/${vip}/${port}`);
  const script = `exec 3<>${web} 4<>${proxy}
    printf 'GET /large HTTP/1.0\\r\\n\\r\\n' >&3; printf 'GET / HTTP/1.1\\r\\n' >&4
    sleep 40 </dev/null &>/dev/null &`;
  await cluster.run('client', script);
}

/** Waits until both VIPs are on a node, and both services answer there. */
export async function waitForServicesOn(cluster: LiveCluster, node: string, limitS?: number): Promise<void> {
  await waitForVipsOnNodes(cluster, new Map(services.map(({ vip }) => [vip, node])), limitS);
  const requests = services.map(({ port }) => request(port)).join(' && ');
  await waitUntil(
    `the services answer on ${node}`,
    60,
    async () => (await cluster.tryRun(node, requests)).status === 0,
  );
}

/** The results of an event for the VIP that has fared worst, and the requests to each service. */
export interface Outage {
  readonly failedMs: number;
  readonly twoOwnersMs: number;
  readonly requestsByUnit: ReadonlyMap<string, Pick<EventRow, 'sent' | 'lost' | 'gapsMs'>>;
}

/** Runs an event while the client sends pings and HTTP requests to both VIPs, and prints the results. */
export async function measureOutage(
  cluster: LiveCluster,
  label: string,
  run: () => Promise<unknown>,
): Promise<Outage> {
  const outage = { failedMs: 0, requestsByUnit: new Map() };
  const observe = async ([service, ...others]: readonly (typeof services)[number][]): Promise<void> => {
    if (!service) return run().then(() => pause(1000));
    const [counts] = await countHttpRequestsDuring(cluster, service.vip, [service.port], () =>
      observe(others),
    );
    if (!counts?.sent) throw new Error('The client has sent no request.');
    printLine(
      `${label}, ${service.unit}: ${counts.failed} of ${counts.sent} requests failed, for ${counts.failedMs} ms`,
    );
    outage.requestsByUnit.set(service.unit, {
      sent: counts.sent,
      lost: counts.failed,
      gapsMs: [counts.failedMs],
    });
    outage.failedMs = Math.max(outage.failedMs, counts.failedMs);
  };
  const pings = await pingDuring(
    cluster,
    label,
    services.map(({ vip }) => vip),
    () => observe(services),
  );
  return { ...outage, twoOwnersMs: Math.max(...pings.map(({ twoOwnersMs }) => twoOwnersMs)) };
}
