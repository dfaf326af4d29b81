import { groupByKey } from '../../collections/group-by-key.ts';
import type { Plan, PlanDatabase, PlanDataScript } from '../../plan/plan.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import { isManagedByCluster } from './gain-and-cost/situation.ts';
import { formatSourceFileNames } from './outcomes.ts';

/** Returns the rows of the report's table of scripts that the cluster does not run. */
export function listReplacedScripts({ replacedScripts = [] }: Plan) {
  return replacedScripts.map(({ script, by }) => ({ script, by: by.join(', ') }));
}

/** Returns a clause such as "notify_master of VI_1 may promote Redis". */
function describeDataScript({ script, target, isCertain }: PlanDataScript): string {
  const verb = target === 'disk' ? 'mount' : 'promote';
  return `${script} ${isCertain ? `${verb}s` : `may ${verb}`} ${target === 'disk' ? 'a disk' : target}`;
}

type ScriptsOfOneTarget = readonly [PlanDataScript, ...PlanDataScript[]];

/** Groups the scripts that move the same kind of data. Those that certainly do so come first. */
export function groupDataScriptsByTarget({ dataScripts = [] }: Plan): ScriptsOfOneTarget[] {
  const sorted = [...dataScripts].sort((one, other) => Number(other.isCertain) - Number(one.isCertain));
  return [...groupByKey(sorted, ({ target }) => target).values()];
}

/** Returns one clause for several scripts, such as "notify_master of VI_1 mounts a disk, and so may notify of VI_2". */
export function describeDataScripts([first, ...others]: ScriptsOfOneTarget): string {
  if (others.length === 0) return describeDataScript(first);
  const names = joinWithAnd(others.map(({ script }) => script));
  const verb = others.every(({ isCertain }) => isCertain) ? (others.length > 1 ? 'do' : 'does') : 'may';
  return `${describeDataScript(first)}, and so ${verb} ${names}`;
}

function adviseOnPromotion(target: PlanDataScript['target'], databases: readonly PlanDatabase[]): string {
  const manager = databases.find(({ product }) => product === target)?.manager;
  if (manager)
    return `Let only ${manager} choose the primary, and let the VIPs follow it with a check of the role.`;
  return target === 'MySQL or MariaDB'
    ? 'kp2pcm has no tested way to let the cluster promote this database. Fencing at least stops the old primary.'
    : 'Decide whether the cluster should promote the database instead.';
}

function adviseOnDataScripts(target: PlanDataScript['target'], plan: Plan): string {
  if (isManagedByCluster(plan, target))
    return (
      `With kp2pcm.yaml, the cluster itself ${target === 'disk' ? 'mounts the disk' : `promotes ${target}`}. ` +
      'Just before migrate.sh, remove these commands from the scripts' +
      (target === 'disk' ? '.' : ', or list the scripts under `replaced-scripts`.')
    );
  const unchecked = 'The cluster does not wait for the script and does not check its result';
  if (target === 'disk')
    return `${unchecked}, so two nodes can have the disk mounted. Decide whether the cluster should mount the disk instead. See docs/guide/nfs.md.`;
  if (target === 'DRBD')
    return `${unchecked}, so the two copies can diverge. Decide whether the cluster should promote DRBD instead. See docs/guide/nfs.md.`;
  return (
    'A promotion cannot be undone by moving the VIPs back: ' +
    'there are then two primaries with different data, unless your scripts demote one. ' +
    `${adviseOnPromotion(target, plan.databases ?? [])} See docs/guide/database.md.`
  );
}

/** Returns one decision for each kind of data that scripts move: a disk, DRBD or a database. */
export function listDecisionsAboutData(plan: Plan) {
  const moves = 'That applies to each move of the VIPs, including `check.sh --drill` and `pcs node standby`.';
  return groupDataScriptsByTarget(plan).map((scripts) => ({
    title: `Data is at stake: ${describeDataScripts(scripts)}`,
    instruction: `${moves} ${adviseOnDataScripts(scripts[0].target, plan)}`,
    places: formatSourceFileNames(scripts.flatMap(({ from }) => from)),
  }));
}

/** Returns the sentences that `check.sh --drill` prints before it asks. */
export function listDrillWarnings({ dataScripts = [], followed = [] }: Plan): string[] {
  const scripts = dataScripts.map((dataScript) => {
    const what = dataScript.target === 'disk' ? 'mount' : 'promotion';
    return `A real ${what} ${dataScript.isCertain ? 'will' : 'may'} happen: ${describeDataScript(dataScript)}.`;
  });
  const resources = followed.map(
    ({ resource }) => `A real promotion will happen: the cluster promotes ${resource} on another node.`,
  );
  return [...new Set([...scripts, ...resources])].map(escapeToSingleLine);
}
