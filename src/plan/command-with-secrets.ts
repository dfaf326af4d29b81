/** A command in the keepalived.conf of a node, from which migrate.sh takes secrets. */
export interface CommandWithSecrets {
  readonly node: string;
  /** True if the file of this node was not given. Its instance or sync group may then have another name. */
  readonly isAssumed?: true;
  /** The blocks and the keyword, such as `vrrp_script chk > script`. A repeated line has its number after a `#`. */
  readonly place: string;
  /** The program and its arguments, with a placeholder for each secret. */
  readonly words: readonly string[];
  readonly from: { readonly file: string; readonly line: number; readonly column: number };
}

export interface SecretsOfCommands {
  /** The commands whose secrets migrate.sh takes from keepalived.conf on the nodes. Absent if there are none. */
  readonly commandsWithSecrets?: readonly CommandWithSecrets[];
}
