import { runOnBoth } from './data-nodes.ts';
import type { DataPair } from './data-pair.ts';
import type { Persistence } from './sequence.ts';

/** Changes the running servers and their files. Nothing stays on the disk that the new setting does not write. */
const setPersistence =
  (appendOnly: 'yes' | 'no', save: string) =>
  async ({ nodes }: DataPair): Promise<void> => {
    await runOnBoth(
      nodes,
      `sed -i '/^appendonly /d; /^save /d' /etc/redis/redis.conf
      printf '%s\\n' 'appendonly ${appendOnly}' 'save ${save || '""'}' >>/etc/redis/redis.conf
      redis-cli config set appendonly ${appendOnly} save '${save}' | grep -x OK
      while redis-cli info persistence | grep -E '^(aof_rewrite|rdb_bgsave)_(in_progress|scheduled):1'; do sleep 0.2; done
      rm -rf /var/lib/redis/dump.rdb ${appendOnly === 'no' ? '/var/lib/redis/appendonlydir' : ''}`,
    );
  };

export const persistenceChanges: Readonly<Record<Persistence, (pair: DataPair) => Promise<void>>> = {
  'append-only': setPersistence('yes', '3600 1'),
  /** This is Debian's default, except that a snapshot is due after 10 s. So one is written during most faults. */
  'snapshots-only': setPersistence('no', '10 1'),
  'no-persistence': setPersistence('no', ''),
};
