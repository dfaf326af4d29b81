import { nameAfterNodes } from '../plan/cluster-name.ts';
import { quoteText } from '../shell/quote-text.ts';

/** A host, and the file or directory that has its configuration. */
export interface HostFile {
  readonly name: string;
  readonly path: string;
}

/** Returns the argument NAME=PATH that names a host. */
export function toArgument({ name, path }: HostFile): string {
  return `${name}=${path}`;
}

/**
 * Returns a function that writes the command that translates one cluster. Each call names another output directory.
 *
 * @param flags options that every command has
 */
export function createCommandWriter(flags: readonly string[]): (hosts: readonly HostFile[]) => string {
  const counts = new Map<string, number>();
  return (hosts) => {
    const name = nameAfterNodes(hosts);
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    // No cluster name has a dot, so this is not the name of another cluster.
    const directory = `migration/${name}${count > 1 ? `.${count}` : ''}`;
    return ['kp2pcm', ...flags, '-o', directory, ...hosts.map(toArgument)].map(quoteText).join(' ');
  };
}
