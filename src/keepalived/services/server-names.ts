/** Processes whose unit has another name, and clients that ask for one. */
const unitsOfProcesses: ReadonlyMap<string, string> = new Map([
  ['postmaster', 'postgresql'],
  ['postgres', 'postgresql'],
  ['mysqld', 'mysql'],
  ['mariadbd', 'mariadb'],
  ['redis-server', 'redis'],
  ['master', 'postfix'],
  ['rpc.nfsd', 'nfs-server'],
  ['pg_isready', 'postgresql'],
  ['mysqladmin', 'mysql'],
  ['redis-cli', 'redis'],
]);

/** The guessed unit of a process; the name itself for any other. */
export function unitOfProcess(name: string): string {
  return unitsOfProcesses.get(name) ?? name;
}

/** Names of one server: of its agent, of its units in distributions, of its process. */
const alike: readonly (readonly string[])[] = [
  ['apache', 'httpd', 'apache2'],
  ['mysql', 'mysqld', 'mariadb', 'mariadbd'],
  ['nfsserver', 'nfs-server', 'nfs-kernel-server', 'nfs', 'nfsd'],
  ['pgsql', 'postgresql', 'postgres'],
  ['nfs-ganesha', 'ganesha.nfsd', 'ganesha'],
  ['named', 'bind9'],
  ['dhcpd', 'isc-dhcp-server'],
];

/** Their processes have no other names than these. */
export const knownServers = [...alike.flat(), 'haproxy', 'nginx', 'postfix', 'redis', 'squid'];

/** Its own name and those that a check or a notify script may use. */
export function unitsOfAgent(agent: string): string[] {
  const unit = agent.replace(/^.*:/, '').replace(/\.service$/, '');
  return [...new Set([unit, unitOfProcess(unit), ...(alike.find((names) => names.includes(unit)) ?? [])])];
}

/** Of a unit; the processes of a template's instance have the name of the template. */
export function namesOf(unit: string): string[] {
  return [...new Set([unit, ...unitsOfAgent(unit.replace(/@.*/, ''))])];
}
