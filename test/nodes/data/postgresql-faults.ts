// The faults that only PostgreSQL has: work that is behind, and the crash of one session.

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { pause } from '../harness/live-cluster.ts';
import { waitForReaction } from './cluster-rest.ts';
import { type NodeName, nodeNames, peerOf, run, runOnBoth, vip } from './data-nodes.ts';
import type { DataPair } from './data-pair.ts';
import { query } from './databases.ts';
import type { Product } from './product.ts';
import { type EventName, isOneOf } from './sequence.ts';

/** The time of slow-disk.c for a page of 8 kB. */
const pageMs = 50;
const countPages = (seconds: number): number => (seconds * 1000) / pageMs;
const settings = '/etc/postgresql/15/main/conf.d';

const writeWal = (seconds: number): string =>
  query(
    `select count(pg_logical_emit_message(true, 'x', repeat('x', 8100))) from generate_series(1, ${countPages(seconds)})`,
  );
const startSession = (statements: string): string =>
  `PGAPPNAME=report setsid -f ${query(`${statements}; select pg_sleep(900)`)} </dev/null >/dev/null 2>&1`;
const findSession = "from pg_stat_activity where application_name = 'report' and wait_event = 'PgSleep'";
const waitForSession = (pair: DataPair, node: NodeName): Promise<void> =>
  pair.waitOn(node, `${query(`select pid ${findSession}`)} | grep .`, 20);

async function compileSlowDisk(): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'kp2pcm-slow-disk-'));
  const library = join(directory, 'slow-disk.so');
  const source = fileURLToPath(new URL('slow-disk.c', import.meta.url));
  try {
    await runCommandOrThrow(['gcc', '-shared', '-fPIC', `-DPAGE_MS=${pageMs}`, '-o', library, source]);
    return readFileSync(library, 'base64');
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Adds what some of these faults need before the servers start. */
export function prepareForFaults(product: Product, events: readonly EventName[]): Product {
  return {
    ...product,
    async install(nodes) {
      if (events.some(isOneOf(['slow-replay', 'slow-checkpoint', 'kill-backend']))) {
        const library = await compileSlowDisk();
        const script = 'base64 -d >/usr/lib/slow-disk.so; echo /usr/lib/slow-disk.so >/etc/ld.so.preload';
        for (const node of nodeNames) await run(nodes, node, `umask 022; ${script}`, library);
      }
      if (events.includes('slow-archive'))
        await runOnBoth(
          nodes,
          `printf '%s\\n' 'archive_mode = on' "archive_command = 'test ! -e /run/slow-archive || sleep 5'" \\
            >${settings}/archive.conf`,
        );
      if (events.includes('stuck-reader'))
        await runOnBoth(nodes, `echo 'wal_level = logical' >${settings}/logical.conf`);
      await product.install(nodes);
    },
  };
}

export const postgresqlFaults = {
  /** The standby has received all writes, but needs a minute to replay them. */
  async 'slow-replay'({ nodes }, primary) {
    // After these checkpoints, a standby that is restarted does not replay the earlier rounds too.
    await run(nodes, primary, `${query('checkpoint')}; sleep 0.5`);
    await run(nodes, peerOf(primary), `${query('checkpoint')}; touch /run/slow-replay`);
    await run(nodes, primary, `${writeWal(60)}; sleep 1`);
  },
  /** A long report on the standby reads a table that the primary has emptied, and the replay waits for it. */
  async 'blocked-replay'(pair, primary) {
    const standby = peerOf(primary);
    await run(
      pair.nodes,
      standby,
      `echo 'max_standby_streaming_delay = 900s' >${settings}/reports.conf; ${query('select pg_reload_conf()')}
      ${startSession('begin; table report')}`,
    );
    await waitForSession(pair, standby);
    await run(pair.nodes, primary, `${query('truncate report')}; sleep 2`);
  },
  /** The archive of the primary is 45 s behind. */
  async 'slow-archive'({ nodes }, primary) {
    const endSegment = query("select pg_logical_emit_message(false, 'x', 'x'), pg_switch_wal()");
    await run(nodes, primary, `touch /run/slow-archive; for _ in {1..9}; do ${endSegment}; done`);
  },
  /** The next checkpoint of the primary needs 30 s. Each of the rows fills a page. */
  async 'slow-checkpoint'({ nodes }, primary) {
    const fill = `drop table if exists pages; create table pages (text text) with (fillfactor = 10);
      insert into pages select repeat('x', 1000) from generate_series(1, ${countPages(30)})`;
    await run(nodes, primary, `${query('checkpoint')}; ${query(fill)}; touch /run/slow-checkpoint`);
  },
  /** pg_recvlogical reads a logical slot, but nothing takes its output, so it confirms nothing. */
  async 'stuck-reader'(pair, primary) {
    const reader = `/usr/lib/postgresql/15/bin/pg_recvlogical -h ${vip} -U postgres -d postgres -S changes`;
    await run(
      pair.nodes,
      peerOf(primary),
      `${reader} --create-slot; systemd-run -q -u reader sh -c '${reader} --start -n -f - | sleep 900'`,
    );
    await pair.waitOn(primary, `${query('select active from pg_replication_slots')} | grep -x t`, 20);
    await run(pair.nodes, primary, writeWal(1));
  },
  /** The standby has a typing error in its files, and must still take over. */
  async 'standby-typo'({ nodes }, primary) {
    await run(nodes, peerOf(primary), `echo 'work_mem = 64mb' >${settings}/reports.conf; sleep 7`);
  },
  /** The standby streams from the VIP, so it cannot catch up without a primary. The crash comes just before a monitor. */
  async 'crash-behind-vip'(pair, primary) {
    const { nodes, product } = pair;
    await runOnBoth(
      nodes,
      `cd ${settings}; sed 's/host=db./host=${vip}/' peer.conf >reports.conf; ${query('select pg_reload_conf()')}; sleep 7`,
    );
    await pair.waitOn(peerOf(primary), product.isFollowing);
    await run(
      nodes,
      primary,
      `touch /run/now; until [[ /run/resource-agents/pg.server.role -nt /run/now ]]; do sleep 0.1; done
      sleep 4.4; pkill -KILL -x postgres`,
    );
    // Until the cluster has reacted, the last successful writes can be those from before the crash.
    await waitForReaction(pair);
    await pair.waitForWrites(60);
    const journal = await run(nodes, primary, 'journalctl --since "@$(stat -c %Y /run/now)"');
    assert.ok(
      !journal.includes('is the best candidate'),
      'the agent has refused to promote the last primary',
    );
  },
  /** One session is killed, as for lack of memory. The server recovers in 7 s, in which its check fails. */
  async 'kill-backend'(pair, primary) {
    await run(pair.nodes, primary, `${query('checkpoint')}; ${writeWal(6)}; ${startSession('begin')}`);
    await waitForSession(pair, primary);
    const identify = async () => (await pair.nodes.tryRun(primary, pair.product.identifyServer)).stdout;
    const server = await identify();
    await run(
      pair.nodes,
      primary,
      `touch /run/slow-replay; kill -KILL "$(${query(`select pid ${findSession}`)})"`,
    );
    await pause(7000);
    await pair.waitForWrites();
    await run(pair.nodes, primary, 'rm /run/slow-replay');
    if ((await pair.findHolders()).includes(primary))
      assert.equal(await identify(), server, 'the cluster has restarted a primary that had recovered');
  },
} as const satisfies Record<string, (pair: DataPair, primary: NodeName) => Promise<void>>;

/** Returns the time that a standby needs for the WAL that it has received. Without a slow disk, that is next to none. */
export async function measureReplayS({ nodes }: DataPair, standby: NodeName): Promise<number> {
  const pages = query('select (pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn()) / 8192');
  const { stdout } = await nodes.tryRun(standby, `test -e /run/slow-replay && ${pages}`);
  return Math.max(0, Math.round((Number(stdout) * pageMs) / 1000));
}

export async function endPostgresqlFaults({ nodes }: DataPair): Promise<void> {
  const endReport = query(
    `select pg_reload_conf(), (select count(pg_terminate_backend(pid)) ${findSession})`,
  );
  const dropSlot = query("select pg_drop_replication_slot('changes')");
  const script = `systemctl stop reader; test -e ${settings}/logical.conf && ${dropSlot}
    rm -f /run/slow-{replay,archive,checkpoint}; rm ${settings}/reports.conf && ${endReport}`;
  await Promise.all(nodeNames.map((node) => nodes.tryRun(node, script)));
}
