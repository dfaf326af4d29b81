import type { NodeConfiguration, SyncGroup, VrrpInstance, VrrpScript } from '../node-configuration.ts';
import { getProgramName, type ReadCommandLine, type ScriptCommand } from '../scripts/script-run.ts';
import { listLocalCommands } from './local-commands.ts';

/**
 * Creates a function that tells whether a check always succeeds on a node without the VIPs of an instance or sync group.
 * Such a check looks for a VIP first, as in `ip address | grep -q VIP || exit 0`.
 */
export function createTestForStandbySuccess(
  { argv }: VrrpScript,
  { instances }: NodeConfiguration,
  read: ReadCommandLine,
): (owner: VrrpInstance | SyncGroup) => boolean {
  const searches = listLocalCommands(read(argv)).flatMap((command) => {
    const address = findSearchedAddress(command);
    return address === undefined ? [] : [{ address, line: command.words.join(' ') }];
  });
  return (owner) => {
    if (searches.length === 0) return false;
    const members =
      'members' in owner ? instances.filter(({ name }) => owner.members.includes(name)) : [owner];
    const vips = new Set(members.flatMap(({ addresses }) => addresses.map(({ address }) => address.text)));
    const failing = new Set(searches.filter(({ address }) => vips.has(address)).map(({ line }) => line));
    if (failing.size === 0) return false;
    const assumeStatus = (words: readonly string[]) => (failing.has(words.join(' ')) ? false : undefined);
    const { succeeds, doubts } = read(argv, { assumeStatus });
    return succeeds === true && doubts.length === 0;
  };
}

/** Returns the address that grep searches for in a list of the node's addresses. */
function findSearchedAddress({ words, inputs }: ScriptCommand): string | undefined {
  const [pattern = '', ...others] = words.slice(1).filter((word) => !/^(?:-[EFioqsw]+|--quiet)$/.test(word));
  const isSearch =
    /^[ef]?grep$/.test(getProgramName(words)) &&
    others.length === 0 &&
    inputs.some((input) => /^(?:ip|ifconfig|hostname)$/.test(getProgramName(input)));
  const text = pattern.replaceAll('\\.', '.').toLowerCase();
  return isSearch ? /^(?:inet6?)? ?([\da-f.:]+)(?:\/\d*| )?$/.exec(text)?.[1] : undefined;
}
