// These databases are not laid out as Debian's packages do it, so each default of their agents is wrong.

import { type NodeName, nodeNames, peerOf, run, runOnBoth, vip, writeFile } from './data-nodes.ts';
import { postgresql, redis } from './databases.ts';
import type { Product } from './product.ts';

export const databasePassword = 'correct-horse';

function buildFiles(
  check: string,
  notify: (node: NodeName) => Record<string, string>,
): Record<string, string> {
  const files = nodeNames.flatMap((node) => [
    [
      `${node}/etc/keepalived/keepalived.conf`,
      `global_defs {
        script_user root
      }
      vrrp_script alive {
        script /usr/local/bin/alive.sh
        interval 5
        fall 3
      }
      vrrp_instance VI_DB {
        state BACKUP
        nopreempt
        interface eth0
        virtual_router_id 51
        advert_int 3
        priority ${node === 'db1' ? 150 : 100}
        virtual_ipaddress {
          ${vip}/24
        }
        track_script {
          alive
        }
        ${Object.keys(notify(node))
          .map((name) => `${name} /usr/local/bin/${name}.sh`)
          .join('\n')}
      }\n`,
    ],
    ...Object.entries({ alive: check, ...notify(node) }).map(([name, command]) => [
      `${node}/usr/local/bin/${name}.sh`,
      `#!/bin/sh\n${command}\n`,
    ]),
  ]);
  return Object.fromEntries(files);
}

const buildUnit = (...lines: readonly string[]): string =>
  ['[Service]', 'Type=notify', ...lines, '[Install]', 'WantedBy=multi-user.target', ''].join('\n');

/** The programs of Debian 13. */
const bin = '/usr/lib/postgresql/17/bin';
const query = (statement: string): string =>
  `${bin}/psql -qXAt -h /run/shop -p 5544 -U dba -d postgres -c "${statement}"`;

/** Has its own port, account and directory, its configuration inside that directory, and a replication slot. */
export const customPostgresql: Product = {
  ...postgresql,
  unit: 'shop-db',
  pace: { ...postgresql.pace, timeoutS: 5, pauseS: 0.2, login: [5544] },
  slowness: 2,
  files: buildFiles(`${bin}/pg_isready -q -h /run/shop -p 5544`, () => ({
    notify_master: `runuser -u dba -- ${bin}/pg_ctl -D /srv/shop/main promote`,
  })),
  async install(nodes) {
    const unit = buildUnit(
      'User=dba',
      'RuntimeDirectory=shop',
      `ExecStart=${bin}/postgres -D /srv/shop/main -N 50`,
    );
    for (const node of nodeNames) await writeFile(nodes, node, '/etc/systemd/system/shop-db.service', unit);
    await runOnBoth(nodes, 'useradd -md /srv/shop dba');
    await run(
      nodes,
      'db1',
      `cd /srv/shop; runuser -u dba -- ${bin}/initdb -N -A trust main
      printf '%s\\n' "listen_addresses = '*'" 'port = 5544' "unix_socket_directories = '/run/shop'" >>main/postgresql.conf
      printf 'host %s all 192.0.2.0/24 trust\\n' all replication >>main/pg_hba.conf
      systemctl enable --now shop-db
      ${query('create user postgres superuser; create user copier replication; create table records (n int)')}`,
    );
    await run(
      nodes,
      'db2',
      `cd /srv/shop; runuser -u dba -- ${bin}/pg_basebackup -d password=${databasePassword} -h db1 -p 5544 -U copier -D main -RNC -S db2 -c fast
      systemctl enable --now shop-db`,
    );
  },
  traps: [/db2: the agent does not move the replication slot db2/, /db1: PostgreSQL needs \/run\/shop/],
  rejoinReplica: (postgresql.rejoinReplica ?? '')
    .replace('/var/lib/postgresql/15', '/srv/shop')
    .replaceAll('-u postgres', '-u dba')
    .replace('pg_basebackup', 'pg_basebackup -p 5544'),
  listRecords: query('select * from records'),
  identifyServer: query('select pg_postmaster_start_time()'),
  isPrimary: `${query('select pg_is_in_recovery()')} | grep -qx f`,
  isFollowing: `${query('select status from pg_stat_wal_receiver')} | grep -qx streaming`,
};

const client = `/usr/local/bin/redis-cli -p 6390 -a ${databasePassword} --no-auth-warning`;

/** Is in /usr/local, with another port, a password and upstream's paths. Debian's own Redis runs beside it. */
export const customRedis: Product = {
  ...redis,
  unit: 'sessions',
  pace: { ...redis.pace, timeoutS: 5, pauseS: 0.2, login: [6390, databasePassword] },
  slowness: 2,
  files: buildFiles(`${client} ping`, (node) => ({
    notify_master: `${client} replicaof no one`,
    notify_backup: `${client} replicaof ${peerOf(node)} 6390`,
  })),
  async install(nodes) {
    const config = '/usr/local/etc/sessions.conf';
    const unit = buildUnit(
      'User=sessions',
      'WorkingDirectory=/srv/sessions',
      'Restart=always',
      `ExecStart=/usr/local/bin/redis-server ${config} --supervised systemd`,
    );
    for (const node of nodeNames) {
      const lines = [
        'port 6390',
        'dir ./',
        'pidfile /var/run/redis_6390.pid',
        `requirepass ${databasePassword}`,
      ];
      if (node === 'db2') lines.push('replicaof db1 6390', `masterauth ${databasePassword}`);
      await writeFile(nodes, node, config, `${lines.join('\n')}\n`);
      await writeFile(nodes, node, '/etc/systemd/system/sessions.service', unit);
    }
    await runOnBoth(
      nodes,
      `useradd -md /srv/sessions sessions; cp /usr/bin/redis-{server,cli} /usr/local/bin
      systemctl enable --now sessions redis-server`,
    );
  },
  traps: [
    /db1: the agent would start Redis without its data/,
    /db1: .* no masterauth/,
    /if all nodes lose power/,
  ],
  listRecords: `${client} lrange records 0 -1`,
  identifyServer: `${client} info server | grep run_id`,
  isPrimary: `${client} role | grep -x master`,
  isFollowing: `${client} info replication | grep master_link_status:up`,
};
