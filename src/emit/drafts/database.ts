import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';

/** The words that reveal a database in the name of a check, a process, a script file or a program. */
const databasePatterns = {
  PostgreSQL: /postgres|pgsql|patroni|repmgr|(?<![a-z])(?:pg|psql)(?![a-z])/i,
  'MySQL or MariaDB': /mysql|mariadb/i,
  Redis: /(?<![a-z])(?:redis|valkey)(?![a-z])/i,
};

/** Returns a remark for the draft of kp2pcm.yaml about each database that the scripts promote, or seem to be about. */
export function describeDatabases({ configurations }: FailoverCluster): string[] {
  const promoted = new Set<string>(
    configurations.flatMap(({ dataScripts = [] }) => dataScripts.map(({ target }) => target)),
  );
  const words = configurations.flatMap(listWordsOfChecksAndScripts);
  return Object.entries(databasePatterns).flatMap(([database, pattern]) => {
    if (promoted.has(database))
      return (
        `Your scripts may promote ${database}. The cluster can promote the database instead, ` +
        'and let the VIPs follow it. docs/database.md describes the key "instances" for that.'
      );
    return words.some((word) => pattern.test(word))
      ? `Your checks or scripts seem to be about ${database}. ` +
          'If the database has a primary and a standby, the cluster can promote it, ' +
          'and let the VIPs follow the primary. docs/database.md describes the key "instances" for that.'
      : [];
  });
}

function listWordsOfChecksAndScripts(configuration: NodeConfiguration): string[] {
  const { scripts, trackProcesses, instances, syncGroups, scriptServices = [] } = configuration;
  const owners = [...instances, ...syncGroups];
  return [
    ...[...scripts, ...trackProcesses].flatMap(({ name, argv }) => [name, ...argv]),
    ...owners.flatMap(({ name, notifyScripts }) => [name, ...notifyScripts.flatMap(({ argv }) => argv)]),
    ...scriptServices.map(({ unit }) => unit),
  ];
}
