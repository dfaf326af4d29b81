// Decides which host gets the commands for which name in the script. A name without a host fails, as a dead node does.
import { isIP } from 'node:net';
import { getShortHostName } from '../collect/logins.ts';

/** A host that has been reached. */
export interface NamedHost {
  /** Its `uname -n`. */
  readonly name: string;
  /** The host of its login. */
  readonly address: string;
  /** Its name in the script, if the login tells that. */
  readonly nameInScript?: string | undefined;
}

type Likeness = (first: string, second: string) => boolean;

export const haveSameShortName: Likeness = (first, second) =>
  isIP(first) ? first === second : getShortHostName(first) === getShortHostName(second);

/** The ways in which two names can mean one host, with the most certain one first. */
const likenesses: readonly Likeness[] = [
  (first, second) => first === second,
  (first, second) => first.startsWith(`${second}.`) || second.startsWith(`${first}.`),
  haveSameShortName,
];

/**
 * Returns the index in `hosts` for each name that the script may use. A host stands for at most one of `namesInScript`,
 * and only if no other of them fits it equally well. So lb.dc1.example.com never stands in for lb.dc2.example.com.
 */
export function assignHosts(
  namesInScript: readonly string[],
  hosts: readonly NamedHost[],
): Record<string, number> {
  const assigned = hosts.map(({ nameInScript }) => nameInScript);
  for (const isAlike of likenesses) {
    const fitting = hosts.map(({ name, address }, index) =>
      assigned[index] ? [] : namesInScript.filter((one) => isAlike(one, name) || isAlike(one, address)),
    );
    for (const [index, [only, ...others]] of fitting.entries())
      if (
        others.length === 0 &&
        !assigned.includes(only) &&
        fitting.flat().filter((one) => one === only).length === 1
      )
        assigned[index] = only;
  }
  // A script also uses names that it finds on the nodes, such as that of a node which leaves the cluster.
  const ownNames = hosts.map(({ name, address }) => [name, getShortHostName(name), address]);
  const isFree = (name: string) =>
    !namesInScript.includes(name) && ownNames.filter((names) => names.includes(name)).length === 1;
  return Object.fromEntries(
    ownNames.flatMap((names, index) =>
      [...names.filter(isFree), assigned[index] ?? []].flat().map((name) => [name, index]),
    ),
  );
}

/**
 * A script that learns its nodes only when it runs may call the host lb2 by a name such as lb2.example.com. Allow that
 * only if no node is down, because the name could be that of the missing node.
 */
export function allowAnyDomain(hosts: readonly NamedHost[]): Record<string, number> {
  const isDistinct = (name: string) =>
    hosts.filter((host) => haveSameShortName(host.name, name)).length === 1;
  return Object.fromEntries(
    hosts.flatMap(({ name }, index) =>
      !name.includes('.') && isDistinct(name) ? [[`${name}.*`, index]] : [],
    ),
  );
}
