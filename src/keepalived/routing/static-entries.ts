import { keepalivedFindings } from '../findings.ts';
import { isUnassignable, readVirtualAddress, type VirtualAddress } from '../instances/virtual-address.ts';
import { argumentOf, type BoundDirective, entriesOf } from '../words/bound-directive.ts';
import { type EntryContext, readRoute } from './route.ts';
import type { Route, RoutingRule } from './routing-configuration.ts';
import { readRule } from './rule.ts';

/** A track_group: instances that go to FAULT with the interface of a static entry. */
interface TrackGroup {
  readonly name: string;
  readonly directive: BoundDirective;
  readonly members: readonly string[];
}

/** What exists on a node while Keepalived runs, whatever its instances do. */
export type StaticEntries = ReturnType<StaticReader['settle']>;

/** Reads an entry of static_ipaddress, and marks one that the kernel never adds as ignored. */
function readStaticAddress(entry: BoundDirective, context: EntryContext): VirtualAddress | undefined {
  const found = readVirtualAddress(entry, context);
  if (!found || !isUnassignable(found)) return found;
  const reason = `The kernel never puts ${found.address.text} on an interface.`;
  context.log.say(entry, keepalivedFindings.unassignableAddress, {
    fate: reason,
    summary: `no node ever has the static address ${found.address.text}`,
    detail: `${reason} The translation leaves the entry out.`,
    help: 'correct the address, or delete the entry',
  });
  return found;
}

/** Gathers the static entries in the order of the text: a track_group must come before the entries that name it. */
export class StaticReader {
  private readonly found = {
    trackGroups: [] as TrackGroup[],
    staticAddresses: [] as VirtualAddress[],
    staticRoutes: [] as Route[],
    staticRules: [] as RoutingRule[],
  };
  private readonly context: EntryContext;

  constructor(context: EntryContext) {
    this.context = context;
  }

  /** Reads a block of the root; one of another kind is left alone. */
  read(block: BoundDirective): void {
    const { found } = this;
    const keyword = block.directive.words[0].value;
    if (keyword === 'track_group') this.readTrackGroup(block);
    if (!keyword.startsWith('static_')) return;
    const trackGroups = found.trackGroups.map(({ name }) => name);
    const context = { ...this.context, trackGroups };
    const read = <Entry>(readEntry: (entry: BoundDirective, context: EntryContext) => Entry | undefined) =>
      entriesOf({ children: [block] }, keyword).flatMap((entry) => readEntry(entry, context) ?? []);
    if (keyword === 'static_ipaddress') found.staticAddresses.push(...read(readStaticAddress));
    else if (keyword === 'static_routes') found.staticRoutes.push(...read(readRoute));
    else if (keyword === 'static_rules') found.staticRules.push(...read(readRule));
  }

  /** Members are looked up when everything is read: a group without any is removed, its entries stay. */
  settle(instances: ReadonlySet<string>) {
    const trackGroups = this.found.trackGroups.map(({ name, directive, members }): TrackGroup => {
      for (const unknown of members.filter((member) => !instances.has(member)))
        this.context.log.say(directive, keepalivedFindings.unknownMember, {
          summary: `track_group ${name} names ${unknown}, which is not a vrrp_instance`,
          detail: 'Keepalived ignores the name.',
          help: 'correct the name, or remove it',
        });
      return { name, directive, members: members.filter((member) => instances.has(member)) };
    });
    return { ...this.found, trackGroups };
  }

  private readTrackGroup(block: BoundDirective): void {
    const { trackGroups } = this.found;
    const name = argumentOf(block);
    let problem: string | undefined;
    if (block.directive.words.length !== 2) problem = 'a track_group has exactly one name';
    else if (trackGroups.some((other) => other.name === name))
      problem = `there is a track_group ${name} already`;
    if (problem === undefined) {
      const members = entriesOf(block, 'group').flatMap(({ directive }) => directive.words);
      trackGroups.push({ name, directive: block, members: members.map(({ value }) => value) });
      return;
    }
    this.context.log.say(block, keepalivedFindings.skippedBlock, {
      fate: `Keepalived skips the block: ${problem}.`,
      summary: `this track_group is skipped: ${problem}`,
      detail: 'Keepalived skips the whole block.',
      help: 'give it a name of its own',
    });
  }
}
