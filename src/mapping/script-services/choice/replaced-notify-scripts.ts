import type { NotifyScript } from '../../../keepalived/node-configuration.ts';
import type { MovingGroup } from '../../model/moving-group.ts';
import { listScriptsReplacedByUser } from '../../model/replicated-data.ts';
import type { KeptStorageScript, StorageScript } from './storage-scripts.ts';

/**
 * Combines the reasons to leave a notify script out, so that each script has only one. A resource that covers the script
 * comes first. An entry under `replaced-scripts` in kp2pcm.yaml then overrules the findings that the script must stay.
 */
export function settleNotifyScripts<
  Command extends { readonly script: NotifyScript; readonly isRedundant: boolean },
>(
  groups: readonly MovingGroup[],
  notifyCommands: readonly Command[],
  {
    storageScripts,
    keptStorageScripts,
  }: { storageScripts: StorageScript[]; keptStorageScripts: KeptStorageScript[] },
) {
  const covered = new Set(
    [...notifyCommands.filter(({ isRedundant }) => isRedundant), ...storageScripts].map(
      ({ script }) => script,
    ),
  );
  const replacedByUser = new Set(
    groups.flatMap(listScriptsReplacedByUser).filter((script) => !covered.has(script)),
  );
  return {
    notifyCommands: notifyCommands.filter(({ script }) => !replacedByUser.has(script)),
    storageScripts,
    keptStorageScripts: keptStorageScripts.filter(({ script }) => !replacedByUser.has(script)),
    /** The notify scripts that are left out only because kp2pcm.yaml lists them under `replaced-scripts`. */
    replacedByUser,
    /** The notify scripts that no longer run, because a cluster resource replaces them. */
    replaced: new Set([...covered, ...replacedByUser]),
  };
}
