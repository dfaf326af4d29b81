import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  type Setup,
  startKeepalived,
  waitForVipOnNode,
} from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { countHttpRequestsDuring, installWebServer } from '../harness/web-servers.ts';
import { EventLog, type MeasurementOptions, type RowReporter } from './event-row.ts';
import { buildOneInstanceSetup } from './setups.ts';
import { printLine } from './watch.ts';

const address = '192.0.2.50';
const ports = { everywhere: 8001, unit: 8002, daemon: 8003 };
const serverLabelByPort = new Map([
  [ports.everywhere, 'server on all nodes'],
  [ports.unit, 'server started through systemd'],
  [ports.daemon, 'server started as a daemon'],
]);

const setup: Setup = {
  lines: [
    ...buildConfigBlock('global_defs', 'script_user root'),
    ...buildConfigBlock('vrrp_script healthy', 'script "/usr/bin/test ! -e /run/unhealthy"', 'interval 1'),
  ],
  instances: buildOneInstanceSetup(`${address}/24`).instances.map((instance) => ({
    ...instance,
    lines: [...buildConfigBlock('track_script', 'healthy'), 'notify /root/notify.sh'],
  })),
};

/**
 * Installs three web servers and a notify script on every node. One server always runs. The notify script starts the
 * second through systemd and the third directly. Each node logs its notify calls and its IP address changes.
 */
async function installServices(cluster: LiveCluster): Promise<void> {
  const everywhere = await installWebServer(cluster, ports.everywhere);
  const unit = await installWebServer(cluster, ports.unit);
  const daemon = await installWebServer(cluster, ports.daemon);
  const script = `#!/bin/sh
echo "$(date +%s%3N) $3 $(ip -o addr show to ${address} | wc -l)" >>/root/notified
if [ "$3" = MASTER ]; then
  systemctl start web.service &
  ${daemon.start}
else
  systemctl stop web.service &
  ${daemon.stop}
fi
wait
`;
  const service = `[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=${unit.start} -g 'daemon off;'\n`;
  for (const node of cluster.nodes) {
    await cluster.writeFile(node, '/root/notify.sh', script, '755');
    await cluster.writeFile(node, '/etc/systemd/system/web.service', service);
  }
  await cluster.runOnAll(`systemctl daemon-reload
    systemd-run --quiet --property=Type=forking ${everywhere.start}
    systemd-run --quiet --setenv=TZ=UTC --property=StandardOutput=append:/root/addresses ip -ts -o monitor address`);
}

/** Waits until the node holds the VIP and all three web servers on it are listening. */
async function waitForServices(cluster: LiveCluster, node: string): Promise<void> {
  await waitForVipOnNode(cluster, address, node);
  await waitUntil(`all servers listen on ${node}`, 60, async () => {
    const listening = await cluster.run(node, 'ss -Hltn');
    return [...serverLabelByPort.keys()].every((port) => listening.includes(`:${port} `));
  });
  await pause(2000);
}

async function readNotifyCalls(cluster: LiveCluster, node: string, sinceMs: number) {
  const monitorLines = (await cluster.run(node, 'cat /root/addresses')).split('\n');
  const arrivals = monitorLines
    .filter((line) => line.includes(` ${address}/`) && !line.includes('Deleted'))
    .map((line) => Date.parse(`${line.slice(1, 24)}Z`));
  const calls = (await cluster.run(node, 'cat /root/notified')).trim().split('\n');
  return calls.flatMap((line) => {
    const [time, state = '', vips] = line.split(' ');
    const atMs = Number(time);
    // Accept a VIP arrival up to 500 ms after the notify call, because `ip monitor` can log the arrival late.
    const arrivedMs = Math.max(...arrivals.filter((arrivalMs) => arrivalMs <= atMs + 500));
    const delayMs = Math.max(0, atMs - arrivedMs);
    return atMs < sinceMs ? [] : [{ state, hasVip: vips !== '0', delayMs }];
  });
}

/**
 * Logs the order and delay of the notify calls since `sinceMs`. Returns a message if a MASTER call came more than one
 * second after the VIP, or ran on a node without the VIP.
 */
async function reportNotifyCalls(cluster: LiveCluster, log: EventLog, sinceMs: number): Promise<string[]> {
  const byNode = await Promise.all(cluster.nodes.map((node) => readNotifyCalls(cluster, node, sinceMs)));
  const masters = byNode.flat().filter(({ state }) => state === 'MASTER');
  const longestMs = Math.max(...masters.map(({ delayMs }) => delayMs));
  const callsWithoutVip = masters.filter(({ hasVip }) => !hasVip).length;
  for (const [index, calls] of byNode.entries()) {
    const rounds = calls.map(({ state }) => state).join(', ');
    const repeated = rounds.replace(/^(.+?)(?:, \1)+$/, '$1, in each round');
    await log.addTextResult(`moves: notify calls on ${cluster.nodes[index]}`, repeated);
  }
  await log.addTextResult('moves: longest time from the VIP to MASTER', `${(longestMs / 1000).toFixed(2)} s`);
  await log.addTextResult(
    'moves: MASTER on a node without the VIP',
    `${callsWithoutVip} of ${masters.length}`,
  );
  return [
    ...(longestMs > 1000 ? [`MASTER ran ${longestMs} ms after the VIP had arrived`] : []),
    ...(callsWithoutVip > 0 ? ['MASTER ran on a node without the VIP'] : []),
  ];
}

async function measureFailedRequests(
  cluster: LiveCluster,
  log: EventLog,
  event: string,
  run: () => Promise<unknown>,
) {
  const results = await countHttpRequestsDuring(cluster, address, [...serverLabelByPort.keys()], async () => {
    await run();
    await waitForServices(cluster, 'lb1');
  });
  for (const { port, sent, failed, longestGapMs } of results) {
    const gap = `, at most ${(longestGapMs / 1000).toFixed(2)} s in a row`;
    const finding = failed === 0 ? `**0** of ${sent}` : `${failed} of ${sent}${gap}`;
    printLine(`${event}: ${serverLabelByPort.get(port)}: ${finding}`);
    await log.addTextResult(`${event}: ${serverLabelByPort.get(port)}`, finding);
  }
}

/**
 * Moves the VIP to lb2 and back `rounds` times, by making the track script on lb1 fail and recover. Logs the failed
 * HTTP requests and the notify calls, and returns the problems with those calls.
 */
async function measureMoves(cluster: LiveCluster, log: EventLog, rounds: number): Promise<string[]> {
  const beganMs = Date.now();
  await measureFailedRequests(cluster, log, `${2 * rounds} moves`, async () => {
    for (let round = 0; round < rounds; round += 1) {
      await cluster.run('lb1', 'touch /run/unhealthy');
      await waitForServices(cluster, 'lb2');
      await cluster.run('lb1', 'rm /run/unhealthy');
      await waitForServices(cluster, 'lb1');
    }
  });
  return reportNotifyCalls(cluster, log, beganMs);
}

/**
 * Counts the failed HTTP requests to three web servers that are started in different ways, while the VIP moves. It
 * measures with Keepalived, with `--agents standard` and with `--agents fast`.
 */
export async function measureWebServerDowntime(
  cluster: LiveCluster,
  report: RowReporter,
  { rounds }: MeasurementOptions,
) {
  await installServices(cluster);
  await startKeepalived(cluster, setup);
  await waitForServices(cluster, 'lb1');
  const problems = await measureMoves(cluster, new EventLog(cluster, 'Keepalived', report), rounds);
  for (const agents of ['standard', 'fast'] as const) {
    const log = new EventLog(cluster, agents, report);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes, { agents }));
    await measureFailedRequests(cluster, log, 'migration', () =>
      runScriptOrThrow(cluster, 'lb1', 'migrate.sh'),
    );
    problems.push(...(await measureMoves(cluster, log, rounds)).map((text) => `${agents}: ${text}`));
    await measureFailedRequests(cluster, log, 'rollback', () =>
      runScriptOrThrow(cluster, 'lb1', 'rollback.sh'),
    );
  }
  return problems;
}
