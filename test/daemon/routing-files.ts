import type { NodeConfiguration } from '../../src/keepalived/node-configuration.ts';
import { routingNames } from '../../src/keepalived/routing/routing-configuration.ts';
import { walkDirectiveTree } from '../../src/keepalived/words/bound-directive.ts';

type Kind = keyof typeof routingNames;

/**
 * Returns a made-up number for the name of a routing table, realm or similar, for use in the test sandbox. The number
 * is a hash of the name, small enough to be valid everywhere. A collision cannot fail a test; it can only hide a mix-up
 * of the two names.
 */
export function hashRoutingNameToNumber(kind: Kind, name: string): number {
  const sum = [...name].reduce((hash, character) => (hash * 31 + character.charCodeAt(0)) % 50, 0);
  return (kind === 'transport' ? 60 : 100) + sum;
}

/**
 * Builds lookup files such as /etc/iproute2/rt_tables for the test sandbox. They define every name that the
 * configuration's routes and rules use, so that Keepalived can resolve it.
 */
export function buildRoutingLookupFiles({ directives }: NodeConfiguration): Map<string, string> {
  const files = new Map<string, string>();
  const words = new Set<string>();
  for (const bound of walkDirectiveTree(directives)) {
    const kind = bound.spec?.entry;
    if (bound.kind === 'entry' && (kind === 'route' || kind === 'rule'))
      for (const { value } of bound.directive.words) for (const name of value.split('/')) words.add(name);
  }
  // Treat every word of a route or rule as a possible name. Skip numbers and IP addresses, because Keepalived never
  // looks them up.
  const names = [...words].filter((name) => /^[^\s\d#.:][^\s#.:]*$/.test(name));
  for (const [kind, { file, builtInNames }] of Object.entries(routingNames)) {
    const lines = names
      .filter((name) => !Object.hasOwn(builtInNames, name))
      .map((name) =>
        kind === 'transport'
          ? `${name} ${hashRoutingNameToNumber('transport', name)}\n`
          : `${hashRoutingNameToNumber(kind as Kind, name)} ${name}\n`,
      );
    files.set(file, lines.join(''));
  }
  return files;
}
