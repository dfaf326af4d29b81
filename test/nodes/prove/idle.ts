import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { buildConfigBlock, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { EventLog, type RowReporter } from './event-row.ts';
import { haproxySetupScript } from './shapes.ts';

/** Returns the CPU time, in ms, that the given systemd units use on lb1 during one idle minute. */
export async function measureIdleCpuTime(cluster: LiveCluster, units: string): Promise<number> {
  const readCpuNanoseconds = async () => {
    const output = await cluster.run('lb1', `systemctl show --value --property=CPUUsageNSec ${units}`);
    return output
      .trim()
      .split(/\s+/)
      .reduce((sum, nanoseconds) => sum + Number(nanoseconds), 0);
  };
  await pause(10_000);
  const before = await readCpuNanoseconds();
  await pause(60_000);
  return ((await readCpuNanoseconds()) - before) / 1e6;
}

const links = Array.from({ length: 20 }, (_, number) => `near${number}`);
const manyLinksSetup: Setup = {
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: ['192.0.2.50/24'],
      priorities: { lb1: 150, lb2: 100 },
      lines: [
        'track_interface {',
        ...links.map((link) => `    ${link}`),
        '}',
        'virtual_ipaddress_excluded {',
        ...links.map((link, number) => `    10.9.${number}.1/24 dev ${link}`),
        '}',
      ],
    },
  ],
};

/** A Keepalived configuration like the sample in the manual: two instances with a track script that checks haproxy. */
const sampleSetup: Setup = {
  lines: buildConfigBlock(
    'vrrp_script chk',
    'script "/usr/bin/killall -0 haproxy"',
    'interval 2',
    'user root',
  ),
  instances: ['192.0.2.50/24', '192.0.2.60/24'].map((address, index) => ({
    name: `VI_${index + 1}`,
    routerId: 51 + index,
    addresses: [address],
    priorities: { lb1: 150, lb2: 100 },
    lines: buildConfigBlock('track_script', 'chk'),
  })),
};

/**
 * Measures the CPU time of an idle node, with Keepalived and after the migration. It uses two configurations: the
 * haproxy sample, and one with 20 tracked interfaces that have one VIP each.
 */
export async function compareIdleCpuUsage(cluster: LiveCluster, report: RowReporter): Promise<void> {
  await cluster.runOnAll(haproxySetupScript);
  await cluster.runOnAll(
    links
      .map((link) => `ip link add ${link} up type veth peer name far-${link}; ip link set far-${link} up`)
      .join('\n'),
  );
  const scenarios = [
    ['idle, 20 tracked links', manyLinksSetup],
    ['idle, the sample pair', sampleSetup],
  ] as const;
  for (const [event, setup] of scenarios) {
    await cluster.runOnAll('systemctl stop keepalived');
    await startKeepalived(cluster, setup);
    await new EventLog(cluster, 'Keepalived', report).addIdleCpuTime(
      event,
      await measureIdleCpuTime(cluster, 'keepalived'),
    );
  }
  for (const [event, setup] of [...scenarios].reverse()) {
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes));
    await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
    const units = 'pacemaker corosync pcsd';
    await new EventLog(cluster, 'migrated', report).addIdleCpuTime(
      event,
      await measureIdleCpuTime(cluster, units),
    );
  }
}
