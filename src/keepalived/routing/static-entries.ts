import { keepalivedFindings } from '../findings.ts';
import {
  isAddressRejectedByKernel,
  readVirtualAddress,
  type VirtualAddress,
} from '../instances/virtual-address.ts';
import { type BoundDirective, findListBlockEntries, getKeywordArgument } from '../words/bound-directive.ts';
import { type EntryContext, readRoute } from './route.ts';
import type { Route, RoutingRule } from './routing-configuration.ts';
import { readRoutingRule } from './rule.ts';

/**
 * A track_group, which lists the instances that go to FAULT when the interface of a static address, route or rule is
 * down.
 */
interface TrackGroup {
  readonly name: string;
  readonly directive: BoundDirective;
  readonly members: readonly string[];
}

/** The static addresses, routes and rules, which exist while Keepalived runs, in every VRRP state. */
export type StaticEntries = ReturnType<StaticReader['collectStaticAddressesRoutesAndRules']>;

/**
 * Reads one line of static_ipaddress. If the kernel would refuse to put the address on an interface, the line is
 * reported and marked as ignored.
 */
function readStaticAddress(entry: BoundDirective, context: EntryContext): VirtualAddress | undefined {
  const found = readVirtualAddress(entry, context);
  if (!found || !isAddressRejectedByKernel(found)) return found;
  const reason = `The kernel never puts ${found.address.text} on an interface.`;
  context.log.reportProblemOnLine(entry, keepalivedFindings.unassignableAddress, {
    ignoredBecause: reason,
    summary: `no node ever has the static address ${found.address.text}`,
    detail: `${reason} The translation leaves the entry out.`,
    help: 'correct the address, or delete the entry',
  });
  return found;
}

/**
 * Collects the static addresses, routes and rules. The blocks must be passed in file order, because a track_group must
 * be defined before a line names it.
 */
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

  /** Reads a track_group, static_ipaddress, static_routes or static_rules block, and skips any other block. */
  readStaticEntriesFromBlock(block: BoundDirective): void {
    const { found } = this;
    const keyword = block.directive.words[0].value;
    if (keyword === 'track_group') this.readTrackGroup(block);
    if (!keyword.startsWith('static_')) return;
    const trackGroups = found.trackGroups.map(({ name }) => name);
    const context = { ...this.context, trackGroups };
    const readEntries = <Entry>(
      readEntry: (entry: BoundDirective, context: EntryContext) => Entry | undefined,
    ) =>
      findListBlockEntries({ children: [block] }, keyword).flatMap(
        (entry) => readEntry(entry, context) ?? [],
      );
    if (keyword === 'static_ipaddress') found.staticAddresses.push(...readEntries(readStaticAddress));
    else if (keyword === 'static_routes') found.staticRoutes.push(...readEntries(readRoute));
    else if (keyword === 'static_rules') found.staticRules.push(...readEntries(readRoutingRule));
  }

  /**
   * Returns all static addresses, routes, rules and track groups. Call this method after the last block has been read.
   * If a track_group lists a name that is not a vrrp_instance, that name is reported and removed.
   */
  collectStaticAddressesRoutesAndRules(instances: ReadonlySet<string>) {
    const trackGroups = this.found.trackGroups.map(({ name, directive, members }): TrackGroup => {
      for (const unknown of members.filter((member) => !instances.has(member)))
        this.context.log.reportProblemOnLine(directive, keepalivedFindings.unknownMember, {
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
    const name = getKeywordArgument(block);
    let problem: string | undefined;
    if (block.directive.words.length !== 2) problem = 'a track_group has exactly one name';
    else if (trackGroups.some((other) => other.name === name))
      problem = `there is a track_group ${name} already`;
    if (problem === undefined) {
      const members = findListBlockEntries(block, 'group').flatMap(({ directive }) => directive.words);
      trackGroups.push({ name, directive: block, members: members.map(({ value }) => value) });
      return;
    }
    this.context.log.reportProblemOnLine(block, keepalivedFindings.skippedBlock, {
      ignoredBecause: `Keepalived skips the block: ${problem}.`,
      summary: `this track_group is skipped: ${problem}`,
      detail: 'Keepalived skips the whole block.',
      help: 'give it a name of its own',
    });
  }
}
