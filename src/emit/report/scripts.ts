import type { Plan, PlanDatabase, PlanDataScript } from '../../plan/plan.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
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

/** Returns the place in the manual that describes how the cluster can manage the data itself. */
function findPageOfManual(target: PlanDataScript['target']) {
  const file = target === 'disk' || target === 'DRBD' ? 'docs/nfs.md' : 'docs/database.md';
  return { file, anchor: target === 'DRBD' ? 'drbd-instead-of-a-shared-disk' : null };
}

function adviseOnPromotion(target: PlanDataScript['target'], databases: readonly PlanDatabase[]): string {
  const manager = databases.find(({ product }) => product === target)?.manager;
  if (manager)
    return `Let only ${manager} choose the primary, and let the VIPs follow it with a check of the role.`;
  return target === 'MySQL or MariaDB'
    ? 'kp2pcm has no tested way to let the cluster promote this database. Fencing at least stops the old primary.'
    : 'Decide whether the cluster should promote the database instead.';
}

/** Returns one decision for each script that mounts a disk, or promotes DRBD or a database. */
export function listDecisionsAboutData({ dataScripts = [], databases = [], plain }: Plan) {
  const moves = `That applies to each move of the VIPs, including ${plain ? '' : '`check.sh --drill` and '}\`pcs node standby\`.`;
  const unchecked = 'The cluster does not wait for the script and does not check its result';
  return dataScripts.map((dataScript) => {
    const { target, from } = dataScript;
    const risk =
      target === 'disk'
        ? `${unchecked}, so two nodes can have the disk mounted. Decide whether the cluster should mount the disk instead.`
        : target === 'DRBD'
          ? `${unchecked}, so the two copies can diverge. Decide whether the cluster should promote DRBD instead.`
          : 'A promotion cannot be undone by moving the VIPs back: ' +
            'there are then two primaries with different data, unless your scripts demote one. ' +
            adviseOnPromotion(target, databases);
    return {
      title: `Data is at stake: ${describeDataScript(dataScript)}`,
      instruction: `${moves} ${risk}`,
      page: findPageOfManual(target),
      places: formatSourceFileNames(from),
    };
  });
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
