// This file is about the user's scripts that promote or demote data which the cluster manages.

import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { DataScript } from '../../keepalived/node-configuration.ts';
import { findReplicationProduct } from '../../plan/replication.ts';
import { type Contribution, explainLinesInReport, listSourcePositions } from '../contribution.ts';
import { type FollowedClone, isNotifyEventSupported, type MovingGroup } from '../model/moving-group.ts';
import { getKeywordOfScript, listNotifyScriptsOfGroup } from '../model/replicated-data.ts';
import type { RuleContext } from '../rule.ts';
import { replicationFindings } from './findings.ts';

/** Finds the scripts that the cluster would run although they change the role of the resource that a group follows. */
export function findScriptsThatChangeRole(
  group: MovingGroup,
  { follows, replicated }: FollowedClone,
  { cluster, services }: RuleContext,
): { readonly scripts: readonly string[]; readonly diagnostics: readonly Diagnostic[] } {
  const product = findReplicationProduct(replicated?.agent.value);
  const ofGroup = new Set(listNotifyScriptsOfGroup(group));
  const stillRuns = ({ notify, check, target }: DataScript): boolean => {
    if (!notify) return !services.replacedCheckKeys.has(`script ${check}`);
    // A script of another instance may be about other data. That is unlikely only if it names the same database.
    const isRelated = ofGroup.has(notify) || (target === product && target !== 'DRBD');
    return isRelated && isNotifyEventSupported(notify) && !services.replaced.has(notify);
  };
  const found = cluster.configurations
    .flatMap(({ dataScripts = [], demotingScripts = [] }) => [...dataScripts, ...demotingScripts])
    .filter(({ target }) => target !== 'disk' && (product ?? target) === target)
    // Under DRBD, a database is an ordinary service.
    .filter(({ target }) => target === 'DRBD' || replicated !== undefined || !/drbd/i.test(follows.value))
    .filter(stillRuns);
  const scripts = [...groupByKey(found, ({ what }) => what).values()].map(
    (same) => same.find(({ isCertain }) => isCertain) ?? same[0],
  );
  return {
    scripts: scripts.map(({ what }) => what),
    diagnostics: scripts.map(({ what, target, isCertain, from, at, notify }) =>
      report(replicationFindings.scriptChangesRole, {
        summary: `${what} ${isCertain ? 'changes' : 'may change'} the role of ${target}, which the cluster manages as ${follows.value}`,
        detail: 'The script and the cluster would undo each other’s work, so preflight stops.',
        at: from.directive.span,
        notes: at ? [{ text: 'this command does it', at }] : [],
        help:
          notify && ofGroup.has(notify)
            ? `if nothing else in the script is needed, list ${getKeywordOfScript(notify)} under replaced-scripts of the instance in kp2pcm.yaml; otherwise remove the command`
            : 'remove the command from the script',
      }),
    ),
  };
}

/** Records the notify scripts under `replaced-scripts`. Those that kp2pcm replaces anyway have their outcome already. */
export function reportScriptsReplacedByUser(
  group: MovingGroup,
  { follows, name }: FollowedClone,
  { services }: RuleContext,
): Contribution {
  const scripts = listNotifyScriptsOfGroup(group).filter((script) => services.replacedByUser.has(script));
  const byKeyword = groupByKey(scripts, getKeywordOfScript);
  if (scripts.length === 0) return {};
  return {
    outcomes: explainLinesInReport(
      scripts.map(({ from }) => from),
      'equivalent',
      `According to kp2pcm.yaml, ${follows.value} and the members of ${group.id} do the work of this script.`,
    ),
    replacedScripts: [...byKeyword].map(([keyword, same]) => ({
      script: `${keyword} of ${name.value}`,
      by: [follows.value],
      from: listSourcePositions(same.map(({ from }) => from)),
    })),
    diagnostics: [
      report(replicationFindings.scriptsLeftOut, {
        summary: `the cluster does not run ${[...byKeyword.keys()].join(', ')} of ${name.value}`,
        at: name.at,
      }),
    ],
  };
}
