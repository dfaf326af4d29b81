import type { FoundDatabase, NodeConfiguration } from '../node-configuration.ts';
import { isMessageCommand, type ReadCommandLine } from '../scripts/script-run.ts';
import type { CalledScript } from './script-calls.ts';

type Product = FoundDatabase['product'];

/** The words that reveal a database in the name of a check, a process, a script file or a program, and its port. */
const products: readonly (readonly [Product, RegExp, number])[] = [
  ['PostgreSQL', /postgres|pgsql|(?<![a-z])(?:pg|psql)(?![a-z])/i, 5432],
  ['MySQL or MariaDB', /mysql|mariadb/i, 3306],
  ['Redis', /(?<![a-z])(?:redis|valkey)(?![a-z])/i, 6379],
];

/** The programs that choose the primary themselves. Patroni answers on port 8008, and Sentinel on port 26379. */
const managers: readonly (readonly [Product, NonNullable<FoundDatabase['manager']>, RegExp])[] = [
  ['PostgreSQL', 'Patroni', /patroni|:8008\/(?:primary|master|leader|read-write|replica|read-only)\b/i],
  ['PostgreSQL', 'repmgr', /repmgr/i],
  ['Redis', 'Sentinel', /(?:redis|valkey)-sentinel|\bsentinel (?:get-master|masters?\b|failover)|\b26379\b/i],
  ['MySQL or MariaDB', 'MHA', /masterha_|mha4mysql/i],
];

/** The words that reveal Galera or Percona XtraDB Cluster. clustercheck is their usual health check. */
const galera = /galera|wsrep|clustercheck|xtradb[-_ ]?cluster|(?<![a-z])(?:pxc|garbd)(?![a-z])/i;

/** These proxies speak the protocol of a database, but hold none of its data. */
const proxyName =
  /mariadbmon\b|mysqlmon\b|proxysql|maxscale|mysql[-_]?(?:router|proxy)|pg[-_]?bouncer|twemproxy|nutcracker/gi;

/** The default ports of ProxySQL and MySQL Router, as an option of the client. */
const proxyPort = / (?:-P ?|--port[= ])(?:603[23]|644[67])\b/;

const databaseClient = /(?:^|[\s/])(?:mysql|mysqladmin|mariadb|mariadb-admin|psql|pg_isready|redis-cli) -/;

/**
 * The arguments of these programs, and the URLs of MaxScale's API, name the modules and servers of a proxy, such as
 * mariadbmon. The program may run through another one, such as sudo, ssh or docker.
 */
const proxyClient = /\b(?:maxctrl|maxadmin|proxysql-admin|percona-scheduler-admin) |\/v1\/monitors\//;

/** Removes the names of proxies from a text, and each line in which a client asks a proxy. */
function omitProxies(text: string): string {
  const asksProxy = (line: string): boolean =>
    proxyClient.test(line) ||
    (databaseClient.test(line) && (proxyPort.test(line) || line.search(proxyName) >= 0));
  return text
    .split('\n')
    .filter((line) => !asksProxy(line))
    .join('\n')
    .replace(proxyName, ' ');
}

/** Finds the databases that the checks, notify scripts and virtual servers of a node seem to be about. */
export function findDatabases(
  { instances, syncGroups, virtualServers }: NodeConfiguration,
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
): FoundDatabase[] {
  const mentions = [
    ...scripts.map((script) => ({ from: script.from, text: omitProxies(describeScript(script, read)) })),
    ...[...instances, ...syncGroups].map(({ name, directive }) => ({
      from: directive,
      text: omitProxies(name),
    })),
  ];
  return products.flatMap(([product, pattern, port]): FoundDatabase[] => {
    const [managed] = managers.flatMap(([ofProduct, manager, sign]) => {
      const mention = ofProduct === product ? mentions.find(({ text }) => sign.test(text)) : undefined;
      return mention ? [{ product, manager, from: mention.from }] : [];
    });
    if (managed) return [managed];
    const ofGalera = product === 'MySQL or MariaDB' && mentions.find(({ text }) => galera.test(text));
    if (ofGalera) return [{ product, isGalera: true, from: ofGalera.from }];
    const named = mentions.filter(({ text }) => pattern.test(text));
    // With several real servers, the clients are spread on purpose, and the VIPs do not choose their database.
    const balanced = virtualServers.find(
      ({ service, realServers }) =>
        service.kind === 'address' && service.port === port && realServers.length < 2,
    );
    const from = named[0]?.from ?? balanced?.directive;
    if (!from) return [];
    const postgres = product === 'PostgreSQL' && findPostgresPaths(named.map(({ text }) => text).join('\n'));
    const isValkey = product === 'Redis' && named.some(({ text }) => /valkey/i.test(text));
    return [{ product, from, ...(postgres && { postgres }), ...(isValkey && { isValkey }) }];
  });
}

/** Returns the name and the commands of a script. Of a script that is not understood, it also returns the code. */
export function describeScript({ check = '', commandLines }: CalledScript, read: ReadCommandLine): string {
  const runs = new Set(commandLines.map((argv) => read(argv)));
  const lines = [...runs].flatMap(({ commands, doubts, files }) => [
    ...commands.flatMap(({ words }) => (isMessageCommand(words) ? [] : words.join(' '))),
    ...(doubts.length > 0 ? files.map(({ text }) => text.replace(/^[ \t]*#.*/gm, '')) : []),
  ]);
  return [check, ...commandLines.map((argv) => argv.join(' ')), ...new Set(lines)].join('\n');
}

/** Derives the installation of PostgreSQL from the commands of the scripts, in the layout of Debian or of RHEL. */
export function findPostgresPaths(text: string): NonNullable<FoundDatabase['postgres']> {
  const [, version, cluster] =
    /(?:pg_ctlcluster |postgresql@|\/(?:var\/lib|etc)\/postgresql\/)(\d{1,2})[ /-](\w{1,40})/.exec(text) ??
    /\/usr\/lib\/postgresql\/(\d{1,2})\//.exec(text) ??
    [];
  return {
    ...(version !== undefined && { debian: { version, cluster: cluster ?? 'main' } }),
    bindir: /(\/usr\/pgsql-\d{1,2}\/bin)\//.exec(text)?.[1],
    dataDirectory: /\bpg_ctl\b.{0,80}? (?:-D ?|--pgdata[= ])(\/[\w./-]{1,200})/.exec(text)?.[1],
  };
}
