import assert from 'node:assert/strict';
import { waitUntil } from '../harness/live-cluster.ts';
import {
  addressOf,
  bootNamespaceNodes,
  type DataNodes,
  type NodeName,
  nodeNames,
  peerOf,
  run,
  runOnBoth,
  secondAddressOf,
  succeeds,
} from './data-nodes.ts';
import { readManualBlock } from './manual.ts';
import type { Product } from './product.ts';

const readBlock = (heading: string, index = 0): string =>
  readManualBlock('database.md', heading, 'sh', index);
export const query = (statement: string): string =>
  `env -C / runuser -u postgres -- psql -qXAt -c "${statement}"`;

const password = 'battery-staple';

async function rebuildStandby(nodes: DataNodes, node: NodeName): Promise<void> {
  await run(
    nodes,
    node,
    `systemctl stop postgresql@15-main; cd /var/lib/postgresql/15; rm -r main
    runuser -u postgres -- pg_basebackup -h ${peerOf(node)} -D main -R -c fast --no-sync
    systemctl start postgresql@15-main`,
  );
}

export const postgresql: Product = {
  fixture: 'postgresql',
  yaml: readManualBlock('database.md', 'PostgreSQL', 'yaml'),
  moveCommand: readBlock('Move the primary'),
  clone: 'pg-clone',
  unit: 'postgresql@15-main',
  replicationPort: 5432,
  closeReplication: "pkill -f '^postgres: .*wal(sender|receiver)'",
  rejoinReplica: readBlock('Rejoin after a crash of the PostgreSQL primary'),
  pace: { protocol: 'postgresql', timeoutS: 2, pauseS: 0.05 },
  slowness: 1,
  bootNodes: bootNamespaceNodes,
  async install(nodes) {
    await runOnBoth(
      nodes,
      `cd /etc/postgresql/15/main
      printf '%s\\n' "listen_addresses = '*'" "wal_keep_size = '256MB'" >conf.d/replication.conf
      printf 'host %s\\n' 'replication all samehost reject' 'replication all 192.0.2.0/24 scram-sha-256' \\
        'all all 192.0.2.0/24 trust' >>pg_hba.conf
      echo '*:*:replication:*:${password}' | install -m 600 -o postgres /dev/stdin ~postgres/.pgpass
      systemctl enable postgresql 2>&1`,
    );
    await run(
      nodes,
      'db1',
      `systemctl start postgresql@15-main; ${query(`create table records (n int); create table report (n int); alter user postgres password '${password}'`)}`,
    );
    await rebuildStandby(nodes, 'db2');
  },
  async resetReplication(nodes, primary) {
    const promote =
      'if [[ -e /var/lib/postgresql/15/main/standby.signal ]]; then pg_ctlcluster 15 main promote; fi';
    await run(nodes, primary, `systemctl start postgresql@15-main; ${promote}`);
    await rebuildStandby(nodes, peerOf(primary));
  },
  async prepare(nodes) {
    for (const node of nodeNames)
      await run(
        nodes,
        node,
        readBlock('Prepare PostgreSQL').replace('peer=db2', `peer=${peerOf(node)} node=${node}`),
      );
  },
  traps: [
    /db1: the agent needs application_name=db1/,
    /db2: systemd starts postgresql@15-main.service at boot/,
  ],
  keepalivedMove: 'systemctl stop postgresql@15-main',
  listRecords: query('select * from records'),
  identifyServer: query('select pg_postmaster_start_time()'),
  isPrimary: `${query('select pg_is_in_recovery()')} | grep -qx f`,
  isFollowing: `${query('select status from pg_stat_wal_receiver')} | grep -qx streaming`,
  async rejoinAfterCrash(nodes, node) {
    // The node joins the cluster, but its server must not start.
    await waitUntil('check.sh advises the rebuild', 90, async () => {
      const { stdout } = await nodes.tryRun(node, 'bash /var/lib/kp2pcm/cluster/scripts/check.sh --brief');
      return /has crashed as primary, and another node has taken over. Rebuild/.test(stdout);
    });
    assert.ok(!(await succeeds(nodes, node, 'pgrep -x postgres')));
    await run(nodes, node, readBlock('Rejoin after a crash of the PostgreSQL primary'));
  },
  faults: {
    process: 'postgres',
    needDiskSpace: `for _ in {1..80}; do
      ${query("select pg_logical_emit_message(false, 'x', 'x'), pg_switch_wal()")} || break
    done`,
  },
};

export const redis: Product = {
  fixture: 'redis',
  yaml: readManualBlock('database.md', 'Redis', 'yaml'),
  moveCommand: readBlock('Move the primary').replaceAll('pg-clone', 'redis-clone'),
  clone: 'redis-clone',
  unit: 'redis-server',
  replicationPort: 6379,
  closeReplication: 'redis-cli client kill type master; redis-cli client kill type replica',
  pace: { protocol: 'redis', timeoutS: 2, pauseS: 0.05 },
  slowness: 1,
  bootNodes: bootNamespaceNodes,
  async install(nodes) {
    await runOnBoth(
      nodes,
      `sed -i 's/^bind .*/bind 0.0.0.0/; s/^protected-mode .*/protected-mode no/' /etc/redis/redis.conf
      printf '%s\\n' 'repl-diskless-sync-delay 0' 'appendonly yes' >>/etc/redis/redis.conf
      systemctl enable --now redis-server 2>&1
      ${readBlock('Prepare Redis')}`,
    );
    await this.resetReplication(nodes, 'db1');
  },
  async resetReplication(nodes, primary) {
    await run(nodes, primary, 'redis-cli replicaof no one');
    await run(nodes, peerOf(primary), `redis-cli replicaof ${primary} 6379`);
  },
  async prepare(nodes) {
    await runOnBoth(nodes, readBlock('Prepare Redis', 1));
  },
  traps: [/db1: systemd starts redis-server.service at boot/],
  keepalivedMove: 'systemctl restart keepalived',
  listRecords: 'redis-cli lrange records 0 -1',
  identifyServer: 'redis-cli info server | grep run_id',
  isPrimary: 'redis-cli role | grep -x master',
  isFollowing: 'redis-cli info replication | grep master_link_status:up',
  faults: {
    process: 'redis-server',
    limitConnections: 'redis-cli config set maxclients 100',
    needDiskSpace: 'redis-cli info persistence | grep aof_enabled:0 && redis-cli bgsave && sleep 1',
    needsDiskRepair: 'redis-cli info persistence | grep aof_last_write_status:err',
    readDiskRepair: () => readBlock('Repair Redis after a full disk'),
  },
};

const keyCount = 12_000;
const hasAllKeys = `(($(redis-cli dbsize) >= ${keyCount}))`;
export const addMissingKeys = `${hasAllKeys} ||
  redis-cli eval "for n = 1, ${keyCount} do redis.call('set', n, n) end return 1" 0 | grep -x 1`;

/** Has a password, and needs seconds to load its data. A delay for each key achieves that without processor time. */
export const ordinaryRedis: Product = {
  ...redis,
  pace: { ...redis.pace, login: [6379, password] },
  // The check gets no password. With one, it would fail in an overload, and move the VIP under Keepalived too.
  editFixture: (text) =>
    text.replaceAll('/usr/bin/redis-cli replicaof', '/usr/local/bin/redis-cli replicaof'),
  async install(nodes) {
    await runOnBoth(
      nodes,
      `printf '%s\\n' {requirepass,masterauth}' ${password}' 'key-load-delay 100' \\
        'loading-process-events-interval-bytes 1024' >>/etc/redis/redis.conf
      printf '%s\\n' '#!/bin/sh' 'REDISCLI_AUTH=${password} exec /usr/bin/redis-cli "$@"' |
        install /dev/stdin /usr/local/bin/redis-cli`,
    );
    await redis.install(nodes);
    await run(nodes, 'db1', addMissingKeys);
    // Keepalived starts as BACKUP, so its notify script lets db1 copy the data of db2 for a moment.
    await waitUntil('the replica has the keys', 30, () => succeeds(nodes, 'db2', hasAllKeys));
  },
  async prepare(nodes) {
    await runOnBoth(nodes, hasAllKeys);
    await redis.prepare(nodes);
  },
};

/** Adds a quorum device on a third node. */
export function withQuorumDevice(product: Product): Product {
  return {
    ...product,
    yaml: `${product.yaml}cluster: { quorum-device: qnetd }\n`,
    async bootNodes(name) {
      const nodes = await bootNamespaceNodes(name, ['qnetd']);
      await nodes.network.run(
        'qnetd',
        'systemctl disable --now pacemaker corosync; systemctl enable --now pcsd corosync-qnetd',
      );
      return nodes;
    },
  };
}

/** Replaces the fencing devices of the manual's example with a watchdog and a quorum device. */
export const withWatchdog = (product: Product): Product =>
  withQuorumDevice({
    ...product,
    yaml: product.yaml.replace(/^fencing:\n(?: .*\n)+/m, 'fencing: watchdog\n'),
  });

/** Gives Corosync a second link, so that a node stays in the cluster when it loses the link of the VIP. */
export function withTwoLinks(product: Product): Product {
  const lines = nodeNames.map(
    (node) => `  ${node}: { addresses: [${addressOf(node)}, ${secondAddressOf(node)}] }\n`,
  );
  return { ...product, yaml: `${product.yaml}nodes:\n${lines.join('')}` };
}
