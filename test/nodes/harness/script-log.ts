/** Extends a command that runs migrate.sh. If it succeeds, it then prints what it has written to its log. */
export function withLog(command: string): string {
  const log = '/var/lib/kp2pcm/cluster/migrate.log';
  return `rm -f ${log}; ${command} && cat ${log}`;
}
