import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { defaultRelease, isAtLeast } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../../keepalived/findings.ts';
import { childrenNamed, entriesOf } from '../../keepalived/words/bound-directive.ts';
import type { TranslateOptions } from '../../translation.ts';
import { fatesOf, type RuleFate } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { partialExample, trackingOf } from '../tracking/tracking.ts';

export const syncGroup: Rule = {
  name: 'sync-group',
  sentence: 'a vrrp_sync_group becomes one group: all of its members run on the same node, or none runs',
  apply(context) {
    return {
      fates: syncGroupFates(context),
      diagnostics: [...droppedWeights(context), ...partialWeights(context)],
    };
  },
};

function syncGroupFates({ cluster, groups }: RuleContext): RuleFate[] {
  const ids = new Map(
    groups.flatMap(({ id, source }) => source.syncGroups.map(({ configured }) => [configured, id] as const)),
  );
  return cluster.configurations.flatMap(({ syncGroups }) =>
    syncGroups.flatMap((configured) => {
      const { directive, countsMemberWeights } = configured;
      const id = ids.get(configured);
      const lines = [directive, ...childrenNamed(directive, 'group'), ...entriesOf(directive, 'group')];
      if (id === undefined) return fatesOf(lines, 'not-needed', 'None of its members has an address.');
      return [
        ...fatesOf(lines, 'equivalent', `All its members are one group, ${id}, and run on the same node.`),
        ...fatesOf(
          [countsMemberWeights.from],
          'equivalent',
          `Weights of the members apply to the group ${id}.`,
        ),
      ];
    }),
  );
}

function droppedWeights({ groups, options }: RuleContext): Diagnostic[] {
  return groups.flatMap(({ source }) =>
    trackingOf(source)
      .dropped.filter(({ isSyncWeight, isCounted }) => isSyncWeight && !isCounted)
      .map(({ from }) =>
        report(keepalivedFindings.syncWeightDropped, {
          summary: `a failure of ${from.directive.words[0].value} does not move ${source.name}`,
          detail:
            'In a sync group Keepalived ignores the weights of the members: while it fails the addresses stay.',
          at: from.directive.span,
          help: tracksItself(options)
            ? 'write the entry in the vrrp_sync_group'
            : 'add global_tracking to the vrrp_sync_group',
        }),
      ),
  );
}

/** Up to 1.4 a sync group has no track lists. */
function tracksItself({ keepalived = defaultRelease }: TranslateOptions): boolean {
  return isAtLeast(keepalived, '2.0.0');
}

/** Keepalived moves a sync group only if all of its members would move. */
function partialWeights({ groups, options }: RuleContext): Diagnostic[] {
  return groups.flatMap(({ id, source }) =>
    [...trackingOf(source).partial].map((from) =>
      report(pacemakerFindings.partialWeight, {
        summary: `the weight of ${from.directive.words[0].value} applies to some members of ${source.name} only`,
        detail: `Keepalived moves the group only if all of its members would move; in Pacemaker the weight applies to the whole group ${id}, and may move it. ${partialExample}`,
        at: from.directive.span,
        help: `track it in ${tracksItself(options) ? 'the vrrp_sync_group, or in ' : ''}every member with the same weight`,
      }),
    ),
  );
}
