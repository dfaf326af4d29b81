// This file finds VIPs that several nodes hold at once. Only the comparison is stored, so a failover changes no facts.
import { compareText } from '../../grammar/source/diagnostic.ts';
import type { PossibleStop } from '../keepalived/node-facts.ts';
import { parseIpAddress } from '../keepalived/words/ip-address.ts';
import { type AskNode, type CollectedNode, withFacts } from './collect-node.ts';

export interface ConnectedNode {
  readonly node: CollectedNode;
  readonly ask: AskNode;
}

const listAddresses = `ip -o address show scope global | awk '$2 != "lo" { sub("/.*", "", $4); print $4 }'`;

const maxStops = 200;

/** The facts list all addresses that Keepalived does not manage. */
async function askForVips({ node, ask }: ConnectedNode): Promise<Set<string>> {
  const lines = (await ask(listAddresses)).filter((line) => parseIpAddress(line));
  return new Set(lines).difference(new Set(node.facts.addresses.map(({ address }) => address)));
}

const describeSplit = (address: string): PossibleStop => ({
  kind: 'split',
  subject: address,
  text: `${address} is on more than one node. Correct the settings that disagree, and make sure that no firewall drops VRRP (IP protocol 112).`,
});

/**
 * Returns the nodes with a stop for each such VIP. They are asked in turn, and then once more, because a failover
 * between two questions also shows a VIP on both.
 */
export async function addSplitBrains(
  hosts: ReadonlyMap<string, ConnectedNode>,
): Promise<Map<string, CollectedNode>> {
  const held = new Map<string, ReadonlySet<string>>();
  for (const [host, connected] of hosts.size > 1 ? [...hosts, ...hosts] : []) {
    const vips = await askForVips(connected);
    held.set(host, vips.intersection(held.get(host) ?? vips));
  }
  const isShared = (vip: string): boolean => [...held.values()].filter((vips) => vips.has(vip)).length > 1;
  return new Map(
    [...hosts].map(([host, { node }]): [string, CollectedNode] => {
      const { preflight } = node.facts;
      const shared = [...(held.get(host) ?? [])].filter(isShared).sort(compareText).slice(0, maxStops);
      if (!preflight || shared.length === 0) return [host, node];
      const stops = [...preflight.stops, ...shared.map(describeSplit)];
      return [host, withFacts(node, { ...node.facts, preflight: { ...preflight, stops } })];
    }),
  );
}
