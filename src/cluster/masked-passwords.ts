import { type Diagnostic, report, type Span } from '../../grammar/source/diagnostic.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { factsFindings } from '../keepalived/node-facts.ts';

/** Different labels mean different passwords only if one command has masked both nodes. */
export function arePasswordsComparable(
  nodes: readonly [string, string],
  configurations: readonly NodeConfiguration[],
): boolean {
  const [one, other] = nodes.map((name) =>
    configurations.find(({ node }) => node === name)?.facts?.maskedWith?.join(),
  );
  return one === other;
}

export function reportUncomparedPasswords(
  nodes: readonly [string, string],
  at: Span | undefined,
): Diagnostic {
  return report(factsFindings.passwordsNotCompared, {
    summary: `the VRRP passwords of ${nodes.join(' and ')} cannot be compared, because they were not masked together`,
    at,
    help: 'check.sh compares them on the nodes; to compare them now, collect all nodes into a new directory with -o DIR, and translate those copies',
  });
}
