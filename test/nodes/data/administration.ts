// What administrators do to a healthy database, including their mistakes.

import assert from 'node:assert/strict';
import { pause } from '../harness/live-cluster.ts';
import { waitForReaction } from './cluster-rest.ts';
import { type NodeName, peerOf, run, runOnBoth } from './data-nodes.ts';
import type { DataPair } from './data-pair.ts';
import { addMissingKeys, query } from './databases.ts';
import { readManualBlock } from './manual.ts';
import { checkCommand, waitUntilProtected } from './pacemaker-events.ts';
import { serverFaults } from './server-faults.ts';

const isRedis = ({ product }: DataPair): boolean => product.pace.protocol === 'redis';
const tuning = '/etc/postgresql/15/main/conf.d/tuning.conf';
const redisConfig = '/etc/redis/redis.conf';
/** Each monitor runs at least once in this time. */
const monitorsMs = 9000;

const readReloadCommand = (): string => readManualBlock('database.md', 'Reload PostgreSQL', 'sh');

const waitForGoodCheck = (pair: DataPair, node: NodeName): Promise<void> =>
  pair.waitOn(node, `${checkCommand} --brief`, 60);

async function putOnStandby(pair: DataPair, node: NodeName): Promise<void> {
  await run(pair.nodes, node, `pcs node standby ${node}`);
  await waitForReaction(pair);
}

async function endStandby(pair: DataPair, node: NodeName): Promise<void> {
  await run(pair.nodes, peerOf(node), `pcs node unstandby ${node}`);
  await waitUntilProtected(pair, peerOf(node));
}

export const administration = {
  /** A setting changes in the running servers and in their files. Redis then writes its password in quotes. */
  async reconfigure(pair, primary) {
    await runOnBoth(
      pair.nodes,
      isRedis(pair)
        ? 'redis-cli config set slowlog-max-len 200 | grep -x OK; redis-cli config rewrite | grep -x OK'
        : `echo 'work_mem = 7MB' >${tuning}; ${readReloadCommand()}\nsleep 1; ${query('show work_mem')} | grep -x 7MB`,
    );
    await pause(monitorsMs);
    await waitForGoodCheck(pair, primary);
  },
  /** A typing error reaches the files of both nodes. check.sh must name it, and it is then corrected. */
  async typo(pair, primary) {
    const [mistake, correction, cause] = isRedis(pair)
      ? [
          `echo 'requirepass typo' >>${redisConfig}`,
          `sed -i '$d' ${redisConfig}`,
          /refuses the agent's login/,
        ]
      : [
          `echo 'work_mem = 64mb' >${tuning}; ${readReloadCommand()}`,
          `rm ${tuning}`,
          /has an error .*work_mem/,
        ];
    await runOnBoth(pair.nodes, mistake);
    await pause(monitorsMs);
    await pair.waitForWrites(10);
    assert.match((await pair.nodes.tryRun(primary, `${checkCommand} --brief`)).stdout, cause);
    await runOnBoth(pair.nodes, correction);
  },
  /** The replica is stopped by hand, and later the primary. The cluster learns of that when the mode ends. */
  async 'maintenance-stop'(pair, primary) {
    const stop = isRedis(pair)
      ? 'redis-cli shutdown'
      : 'runuser -u postgres -- pg_ctlcluster 15 main stop -m fast';
    await run(pair.nodes, primary, 'pcs property set maintenance-mode=true');
    await waitForReaction(pair);
    await run(pair.nodes, peerOf(primary), `${stop}; sleep 4`);
    await run(pair.nodes, primary, `${stop}; pcs property set maintenance-mode=false`);
  },
  /** Follows "Upgrade packages" in operation.md. */
  async 'rolling-upgrade'(pair, primary) {
    for (const node of [peerOf(primary), primary]) {
      await putOnStandby(pair, node);
      await pair.nodes.shutDown(node);
      await pair.nodes.powerOn(node);
      await endStandby(pair, node);
      await waitForGoodCheck(pair, node);
    }
  },
  /** In such an upgrade, the new primary crashes while it still writes the append-only file of its resync. */
  async 'resync-crash'(pair, primary) {
    const replica = peerOf(primary);
    // The delay below applies to each key, and an earlier round without persistence may have lost the keys.
    await run(pair.nodes, primary, addMissingKeys);
    // The old file must load before the server answers anything.
    await run(pair.nodes, replica, 'redis-cli bgrewriteaof; sleep 2');
    await putOnStandby(pair, replica);
    await run(
      pair.nodes,
      replica,
      `printf '%s\\n' 'key-load-delay 0' 'loading-process-events-interval-bytes 64000000' 'rdb-key-save-delay 900000' >>${redisConfig}`,
    );
    await pause(10_000);
    await endStandby(pair, replica);
    await run(pair.nodes, replica, `sed -i '/^rdb-key-save-delay/d' ${redisConfig}`);
    await putOnStandby(pair, primary);
    await pair.waitForWrites();
    await run(pair.nodes, replica, 'redis-cli info persistence | grep aof_rewrite_in_progress:1');
    await serverFaults.crash(pair, replica);
    await pair.waitOn(replica, pair.product.identifyServer);
    await waitForReaction(pair);
    await run(
      pair.nodes,
      replica,
      `sed -i '/^key-load-delay 0/,+1d' ${redisConfig}; pcs node unstandby ${primary}`,
    );
  },
} as const satisfies Record<string, (pair: DataPair, primary: NodeName) => Promise<void>>;
