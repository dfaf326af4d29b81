import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';
import { configuredIn } from '../../cluster/failover-cluster.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import { type BoundDirective, childrenNamed } from '../../keepalived/words/bound-directive.ts';
import type { FateInWords } from '../../plan/plan.ts';
import type { MovingGroup } from '../addresses/moving-group.ts';
import { fatesInWords, fatesOf, type RuleFate } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { RuleContext } from '../rule.ts';
import type { CheckKind, PlacedChecks } from './check-rule.ts';
import type { Definition, ObjectCheck } from './checks.ts';
import { conditionOf } from './track-scores.ts';
import { checkKeyOf, partialExample, type TrackEffect, trackingOf } from './tracking.ts';

/** The fate of a block that defines a tracked object, and of its lines by their keywords; a reason alone means equivalent. */
export type DefinitionFate = FateInWords & {
  readonly lines: Readonly<Record<string, string | FateInWords>>;
  /** The fate of all other lines; if absent, they have their default fate. */
  readonly rest?: FateInWords;
};

export const exact = (reason: string) => ({ fate: 'exact', reason }) as const;
export const notNeeded = (reason: string) => ({ fate: 'not-needed', reason }) as const;

/** The fates of one block and its lines. */
export function fatesOfDefinition(
  directive: BoundDirective,
  { lines, rest, ...own }: DefinitionFate,
): RuleFate[] {
  const known = new Map(Object.entries(lines));
  return [
    ...fatesInWords([directive], own),
    ...directive.children.flatMap((child) => {
      const line = known.get(child.directive.words[0].value) ?? rest;
      if (line === undefined) return [];
      return typeof line === 'string' ? fatesOf([child], 'equivalent', line) : fatesInWords([child], line);
    }),
  ];
}

/** One fate for each line of an entry. A weight on some members only has another effect, since it applies to the whole group. */
export function entryLineFates(
  { from }: TrackEffect,
  { source }: MovingGroup,
  words: FateInWords,
): RuleFate[] {
  const { partial } = trackingOf(source);
  const reason = `${words.reason} It applies to the whole group; Keepalived moves the group only to a node that wins for every member. ${partialExample}`;
  const own = words.wayOut === undefined ? '' : `${words.wayOut} `;
  const wayOut = `${own}Track it in every instance of the sync group, so that Keepalived would move too; or remove the entry if the addresses should stay. Then translate again.`;
  return from.flatMap((line) =>
    fatesInWords([line], partial.has(line) ? { fate: 'approximate', reason, wayOut } : words),
  );
}

/** The fates of a group's entries of one kind, and of their blocks. */
export function entryFates(
  { kind, states, fidelity = 'equivalent', isPart, entryReason }: CheckKind,
  group: MovingGroup,
  checks: PlacedChecks,
): RuleFate[] {
  const { id, source } = group;
  const holders = [...configuredIn(source), ...source.syncGroups.map(({ configured }) => configured)];
  const blocks = isPart ? [] : holders.flatMap((holder) => childrenNamed(holder.directive, `track_${kind}`));
  const what = kind === 'interface' ? ` on the link's state` : '';
  return [
    ...fatesOf(blocks, fidelity, `Its entries are location rules of ${id}${what}.`),
    ...trackingOf(source).effects.flatMap((effect) => {
      const check = effect.kind === kind && !effect.isNeverUp && checks.get(checkKeyOf(effect))?.check;
      if (!check || check.notCountedBy?.has(id) || check.spokenForIn?.has(id)) return [];
      const rule = `${states ? 'Location rule' : 'Score'} of ${id}: ${effectInWords(effect, states)}.`;
      return entryLineFates(effect, group, { fate: fidelity, reason: entryReason?.(effect, id) ?? rule });
    }),
  ];
}

/**
 * The fates of all blocks that define one kind, node by node. A block that no group tracks has no effect; one that a
 * check of a real server names is not handled here.
 */
export function definitionFates(
  kind: CheckKind,
  checks: readonly ObjectCheck<Definition>[],
  { cluster, groups, services }: RuleContext,
): RuleFate[] {
  const byName = groupedBy(checks, ({ name }) => name);
  const effects = groups.flatMap(({ source }) => trackingOf(source).effects);
  const neverUp = new Set(effects.flatMap(({ isNeverUp, name }) => (isNeverUp ? [name] : [])));
  return cluster.configurations.flatMap((configuration) => {
    const checked = checkedObjects(configuration);
    return kind.definedIn(configuration, []).flatMap((definition) => {
      const { name, directive } = definition;
      if (!directive) return [];
      const variants = byName.get(name)?.flatMap((check) => check.variants) ?? [];
      const variant = variants.find(({ nodes }) => nodes.includes(configuration.node));
      if (variant && kind.fate) return fatesOfDefinition(directive, kind.fate({ ...variant, definition }));
      if (kind.unwatched && neverUp.has(name) && !kind.agent(definition, ''))
        return fatesOfDefinition(directive, kind.unwatched);
      const object = `${kind.kind} ${name}`;
      if (kind.isPart || services.gone.has(object) || checked.has(object)) return [];
      const reason = 'No instance with addresses tracks it, so it has no effect.';
      return fatesOf([directive, ...directive.children], 'not-needed', reason);
    });
  });
}

/** Files and BFD sessions that checks of real servers name. */
function checkedObjects({ virtualServers }: NodeConfiguration): ReadonlySet<string> {
  const checkers = virtualServers.flatMap(({ realServers }) =>
    realServers.flatMap((realServer) => realServer.checkers),
  );
  return new Set(
    checkers.flatMap((checker) => {
      if (checker.kind === 'FILE_CHECK') return [`file ${checker.trackFile}`];
      return checker.kind === 'BFD_CHECK' ? [`bfd ${checker.bfdInstance}`] : [];
    }),
  );
}

/** Reports checks that two nodes define differently; a file that is tracked with several weights is reported once. */
export function differing({ keyword }: CheckKind, checks: readonly ObjectCheck<Definition>[]): Diagnostic[] {
  if (keyword === undefined) return [];
  return [...groupedBy(checks, ({ name }) => name)].flatMap(([name, [{ variants }]]) => {
    const [first, second] = variants;
    if (!first || !second) return [];
    return report(pacemakerFindings.checkDiffers, {
      summary: `${keyword} ${name} differs between ${first.nodes[0]} and ${second.nodes[0]}`,
      detail: 'Each node keeps its own.',
      at: first.directives[0]?.directive.span,
      notes: second.directives.slice(0, 1).map(({ directive }) => ({
        text: `${second.nodes[0]} has it here`,
        at: directive.span,
      })),
      help: 'if they are meant to be one check, make them the same on all nodes',
    });
  });
}

/** An effect as a location rule, in words. */
export function effectInWords({ name, weight, reverse }: TrackEffect, states: CheckKind['states']): string {
  if (!states && weight === 0) return `cannot run where ${name} ${reverse ? 'is 0' : 'is other than 0'}`;
  if (!states)
    return `score changed by the value of ${name} times ${reverse ? -weight : weight}; cannot run where that is -254 or less`;
  const { score, when } = conditionOf({ weight, reverse });
  const state = `where ${name} ${states[when][2]}`;
  if (score === '-INFINITY') return `cannot run ${state}`;
  return `score ${score > 0 ? '+' : ''}${score} ${state}`;
}
