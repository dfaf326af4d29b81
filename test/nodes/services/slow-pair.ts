// A pair whose services are slow to start or to stop. Each has its own VIP, and a check with `systemctl is-active`.
import { readFileSync } from 'node:fs';
import {
  buildConfigBlock,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
} from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { type Period, startRequestLog } from '../harness/request-log.ts';
import { options } from './options.ts';

export const pair = ['lb1', 'lb2'];

/** Debian's squid needs 30 s to stop. The `rise` of shop covers its start, and that of mayfly its short life. */
export const slowServices = [
  { unit: 'squid', port: 3128, rise: 1 },
  { unit: 'shop', port: 8001, rise: 12, startS: 20, settings: 'RestartSec=5' },
  { unit: 'search', port: 8002, rise: 1, startS: 20, settings: 'Type=notify' },
  { unit: 'mayfly', port: 8003, rise: 4, startS: 0, settings: 'RestartSec=5' },
]
  .map((service, index) => ({ ...service, vip: `192.0.2.${50 + index}` }))
  .filter(({ unit }) => new RegExp(options.only).test(unit));

export const slowUnits = slowServices.map(({ unit }) => unit).join(' ');

const setup: Setup = {
  lines: [
    ...buildConfigBlock('global_defs', 'script_user root'),
    ...slowServices.flatMap(({ unit, rise }) =>
      buildConfigBlock(
        `vrrp_script chk_${unit}`,
        `script "/usr/bin/systemctl is-active ${unit}"`,
        'interval 2',
        `rise ${rise}`,
        'weight -60',
      ),
    ),
  ],
  instances: slowServices.map(({ unit, vip }, index) => ({
    name: `VI_${unit}`,
    routerId: 51 + index,
    addresses: [`${vip}/24`],
    priorities: { lb1: 150, lb2: 100 },
    lines: buildConfigBlock('track_script', `chk_${unit}`),
  })),
};

export const listFilesOfSlowNode = (node: string): Record<string, string> => ({
  '/etc/keepalived/keepalived.conf': renderKeepalivedConf(setup, node),
});

const readProgram = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');

export async function startSlowPair(cluster: LiveCluster): Promise<void> {
  await Promise.all(pair.map((node) => startServices(cluster, node)));
  await startKeepalived(cluster, setup, pair);
  await startRequestLog(cluster, slowServices);
}

async function startServices(cluster: LiveCluster, node: string): Promise<void> {
  await cluster.writeFile(node, '/usr/local/bin/slow-server.py', readProgram('slow-server.py'));
  const squid =
    'http_port 3128\naccess_log none\npinger_enable off\nmax_filedescriptors 1024\nvisible_hostname proxy\n';
  await cluster.writeFile(node, '/etc/squid/squid.conf', squid);
  for (const { unit, port, startS, settings } of slowServices) {
    const file = `/etc/systemd/system/${unit}.service`;
    const own = `[Service]\nExecStart=python3 -IS /usr/local/bin/slow-server.py ${unit} ${port} ${startS}
Restart=on-failure\n${settings}\n[Install]\nWantedBy=multi-user.target\nAlias=old-${unit}.service\n`;
    if (settings) await cluster.writeFile(node, file, own);
    await cluster.writeFile(
      node,
      `${file}.d/fault.conf`,
      `[Service]\nExecStartPre=test ! -e /run/fault-broken-${unit}\n`,
    );
  }
  await cluster.run(node, `systemctl enable --now ${slowUnits}`);
}

/** Pacemaker gives up a monitor after its timeout and cluster-delay. */
const longestMonitorMs = 25_000;

export interface ServiceAction {
  readonly name: string;
  readonly period: Period;
}

/**
 * Returns the periods in which Pacemaker has waited for the start or stop of a service. If systemd has begun that, it
 * waits for a monitor whose result is `pending`.
 */
export async function readServiceActions(cluster: LiveCluster): Promise<ServiceAction[]> {
  const pattern = `(execution|Result) of (start|stop|monitor) operation for (${slowUnits.replaceAll(' ', '|')}) on (lb.)`;
  const command = `journalctl -t pacemaker-controld -o short-unix | grep -E '${pattern}' | grep -v ': pending' || :`;
  const logs = await Promise.all(pair.map((node) => cluster.run(node, command)));
  const entries = [...logs.join('').matchAll(new RegExp(`^(\\S+) .*${pattern}`, 'gm'))].map(
    ([, time, kind, verb, unit, node]) => ({
      timeMs: Number(time) * 1000,
      kind,
      action: `${verb} of ${unit} on ${node}`,
    }),
  );
  return entries.flatMap(({ timeMs, kind, action }, index): ServiceAction[] => {
    const result = entries.slice(index + 1).find((entry) => entry.action === action);
    const latestMs = action.startsWith('monitor') ? timeMs + longestMonitorMs : Infinity;
    const period: Period = [timeMs, Math.min(result?.timeMs ?? Infinity, latestMs)];
    return kind === 'execution' ? [{ name: action, period }] : [];
  });
}
