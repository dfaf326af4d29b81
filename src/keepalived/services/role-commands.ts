import type { RoleCommand } from '../node-configuration.ts';

/**
 * The commands that do nothing but promote or demote a local database, or ask for its role. A resource with the same
 * directory or port can replace them. Each pattern is applied to a command whose program has no directory.
 */
const roleCommands: readonly (readonly [RegExp, (parts: RegExpExecArray) => RoleCommand])[] = [
  [
    /^pg_ctlcluster ([\d.]+)[ /-](\w+) promote$/,
    ([, version, cluster]) => onPostgres(`/etc/postgresql/${version}/${cluster}`, true),
  ],
  [
    /^pg_ctl (?:-[sw] )*(?:promote (?:-[sw] )*-D ?(\/\S+)|-D ?(\/\S+) (?:-[sw] )*promote)(?: -[sw])*$/,
    ([, after, before]) => onPostgres(after ?? before ?? '', true),
  ],
  [
    /^(?:test|\[) (?:! )?-[ef] (\/\S+)\/standby\.signal(?: \])?$/,
    ([, directory = '']) => onPostgres(directory, undefined),
  ],
  [
    /^(?:redis|valkey)-cli (?:-h (?:127\.0\.0\.1|localhost) )?(?:-p (\d+) )?(?:slaveof|replicaof) (?:(no one)|[\w.:-]+ \d+)$/i,
    ([, port = '6379', noOne]) => ({
      kind: 'role',
      product: 'Redis',
      server: port,
      activates: noOne !== undefined,
    }),
  ],
];

function onPostgres(directory: string, activates: boolean | undefined): RoleCommand {
  return { kind: 'role', product: 'PostgreSQL', server: directory, activates };
}

export function parseRoleCommand([path = '', ...words]: readonly string[]): RoleCommand | undefined {
  const program = path.replace(/^\/(?:usr\/(?:local\/|lib\/postgresql\/[\d.]+\/|pgsql-[\d.]+\/)?)?bin\//, '');
  // A password does not change what a command of Redis does.
  const isLogin = (word: string, index: number): boolean =>
    program.endsWith('-cli') && (word === '-a' || words[index - 1] === '-a' || word === '--no-auth-warning');
  const text = [program, ...words.filter((word, index) => !isLogin(word, index))].join(' ');
  return roleCommands.flatMap(([pattern, build]) => {
    const parts = pattern.exec(text);
    return parts ? [build(parts)] : [];
  })[0];
}
