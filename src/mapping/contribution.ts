import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import type { Span } from '../../grammar/source/span.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { type BoundDirective, childrenNamed, walkBound } from '../keepalived/words/bound-directive.ts';
import {
  type ClusterSettings,
  type FateInWords,
  type FateKind,
  fateInWords,
  type LossKind,
  type Origin,
  type Place,
  type PlanBody,
} from '../plan/plan.ts';
import { pacemakerFindings } from './findings.ts';

/** The fate that a rule gives to one directive. */
export type RuleFate = FateInWords & { readonly directive: BoundDirective };

/**
 * The place of a member in its group, which starts them in this order and stops them in reverse: what must be
 * running before clients reach the address (a file system, its exports), the addresses, routes and rules that need them,
 * services that bind to them, and last the agent that reports the move.
 */
export const memberPlaces = [
  'before addresses',
  'addresses',
  'routing',
  'after addresses',
  'notify',
] as const;

/** Lists of the plan to which every rule may add. With resources come the files of the kp2pcm agents that they use. */
type PlanLists = Omit<
  PlanBody,
  'sources' | 'release' | 'nodes' | 'cluster' | 'instances' | 'offers' | 'scripts' | 'fates'
>;

/** What a rule adds to the plan. */
export interface Contribution extends Partial<PlanLists> {
  /** Members for groups that the rule `instance` makes, in their order. */
  readonly groupMembers?: readonly {
    readonly group: string;
    readonly place: (typeof memberPlaces)[number];
    readonly members: readonly string[];
  }[];
  /** Meta attributes for groups that another rule makes. */
  readonly groupMeta?: readonly { readonly group: string; readonly meta: Readonly<Record<string, string>> }[];
  readonly cluster?: Partial<Omit<ClusterSettings, 'origins'>> & {
    readonly origins?: Partial<ClusterSettings['origins']>;
  };
  readonly fates?: readonly RuleFate[];
  readonly diagnostics?: readonly Diagnostic[];
}

/** The lines with these keywords in the global_defs of a node. */
export function globalLines(
  { directives }: Pick<NodeConfiguration, 'directives'>,
  ...keywords: readonly string[]
): BoundDirective[] {
  const blocks = childrenNamed({ children: directives }, 'global_defs');
  return blocks.flatMap((block) => childrenNamed(block, ...keywords));
}

export function placeOfSpan({ file, line, column }: Span): Place {
  return { file, line, column };
}

/** A place in the plan, for a message. */
export function spanOfPlace(place: Place | undefined): Span | undefined {
  return place && { ...place, endLine: place.line, endColumn: place.column };
}

/** The places of directives, or of values of the companion file, each once. */
export function placesOf(sources: readonly (BoundDirective | Span | undefined)[]): Place[] {
  const places = sources.flatMap((source) =>
    source ? [placeOfSpan('directive' in source ? source.directive.span : source)] : [],
  );
  return [...new Map(places.map((place) => [Object.values(place).join(':'), place])).values()];
}

/** Makes the fates of several directives with one reason. A kind that may be a loss needs a workaround. */
export function fatesOf<Kind extends FateKind>(
  directives: readonly (BoundDirective | undefined)[],
  fate: Kind,
  reason: string,
  ...[wayOut = '']: [Extract<Kind, LossKind>] extends [never] ? [] : [wayOut: string]
): RuleFate[] {
  return fatesInWords(directives, fateInWords(fate, reason, wayOut));
}

export function fatesInWords(
  directives: readonly (BoundDirective | undefined)[],
  words: FateInWords,
): RuleFate[] {
  return directives.flatMap((directive) => (directive ? [{ ...words, directive }] : []));
}

export function originOf(
  rule: string,
  fidelity: Origin['fidelity'],
  why: string,
  sources: readonly (BoundDirective | Span | undefined)[],
): Origin {
  return { rule, fidelity, why, from: placesOf(sources) };
}

/** Lines that the administrator carries over before the migration: a manual step, a warning, and the fates of the lines and their blocks. */
export function carriedByHand(
  title: string,
  from: readonly [BoundDirective, ...BoundDirective[]],
  reason: string,
  wayOut: string,
): Contribution {
  const instruction = `${reason} ${wayOut}`;
  return {
    fates: fatesOf([...walkBound(from)], 'manual', reason, wayOut),
    manualSteps: [{ title, instruction, when: 'before', from: placesOf(from) }],
    diagnostics: [leftToDo(from[0].path, instruction, from[0].directive.span)],
  };
}

/** The warning about something that the administrator carries over. */
export function leftToDo(
  what: string,
  instruction: string,
  at: Span | undefined,
  help = 'do it before the migration, or decide that it is not needed',
): Diagnostic {
  const summary = `${what} must be carried over manually`;
  return report(pacemakerFindings.byHand, { summary, detail: instruction, at, help });
}
