import { type Diagnostic, report } from '../../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import type { ManualStep } from '../../../plan/plan.ts';
import { type Contribution, explainLinesInReport, listSourcePositions } from '../../contribution.ts';
import { findStorageManagedByScripts, isSamePath } from '../../model/found-storage.ts';
import type { MovingGroup } from '../../model/moving-group.ts';
import { appendSyncGroupAdvice } from '../../model/sync-group-advice.ts';
import type { RuleContext } from '../../rule.ts';
import { isFencingEnabled } from '../../rule.ts';
import { getFilesystemThatServiceMounts, type StorageScript } from '../choice/storage-scripts.ts';
import { storageFindings } from './storage-findings.ts';

/**
 * Reports the disks and NFS servers that notify scripts manage. Also records which of these scripts are replaced by
 * Pacemaker resources.
 */
export function reportScriptsThatManageDisksOrNfs(context: RuleContext): Contribution {
  const { storageScripts } = context.services;
  const unmanaged = context.groups.flatMap((group) => reportUnmanagedStorage(group, context));
  return {
    manualSteps: unmanaged.map(convertStorageMessageToManualStep),
    outcomes: storageScripts.flatMap(({ script, group, services }) =>
      explainLinesInReport(
        [script.from],
        'equivalent',
        `The script only manages the storage of ${services.join(' and ')}. ` +
          `The cluster starts this storage before the VIPs of ${group.id} and stops it after them.`,
      ),
    ),
    diagnostics: [
      ...[...groupByKey(storageScripts, ({ group }) => group).values()].map(reportReplacedStorageScripts),
      ...unmanaged,
    ],
  };
}

function convertStorageMessageToManualStep({ code, summary, detail, help, at }: Diagnostic): ManualStep {
  const from = listSourcePositions([at]);
  if (code === storageFindings.nfsServerFound.code)
    return {
      kind: 'nfs-server',
      warning: code,
      title: 'Decide whether the cluster should manage the NFS server',
      instruction: `kp2pcm has found that ${summary}. ${detail} To change that, ${help}.`,
      when: 'after',
      from,
    };
  return {
    warning: code,
    title: 'Let the cluster manage the disk',
    instruction: `Warning: ${summary}. ${detail} Fix: ${help}. See docs/guide/nfs.md.`,
    when: 'before',
    from,
  };
}

function reportReplacedStorageScripts(scripts: readonly [StorageScript, ...StorageScript[]]): Diagnostic {
  const [{ script, group, services }] = scripts;
  const keywords = [...new Set(scripts.map(({ script: { from } }) => from.directive.words[0].value))];
  return report(storageFindings.storageScriptsReplaced, {
    summary: `kp2pcm.yaml replaces notify scripts of ${group.source.name} that manage the storage of ${services.join(' and ')}`,
    detail: `The cluster does not run ${keywords.join(', ')}. Leave these lines in keepalived.conf for a rollback.`,
    at: script.from.directive.span,
  });
}

const isNfsServer = (unit: string): boolean => unit === 'nfs-server' || unit === 'nfs-ganesha';

function reportUnmanagedStorage(group: MovingGroup, context: RuleContext): Diagnostic[] {
  const { name } = group.source;
  const { all } = context.services;
  const { disks, nfsLine, nfsKey } = findStorageManagedByScripts(group, context.cluster);
  const managed = all.flatMap((service) => getFilesystemThatServiceMounts(service) ?? []);
  // The verdict names a mount in a check (KP657).
  const unmanaged = disks.filter(
    (disk) =>
      disk.check === undefined &&
      managed.every(
        ({ device, directory }) => device !== disk.device && !isSamePath(directory, disk.directory),
      ),
  );
  const block = nfsLine ? nfsKey : 'filesystem';
  const isSafe = isFencingEnabled(context);
  const mounts = unmanaged.map(({ device, directory, from, isCertain }) =>
    report(isSafe ? storageFindings.mountInScript : storageFindings.mountWithoutFencing, {
      summary:
        `a notify script of ${name} ${isCertain ? 'mounts' : 'may mount'} ` +
        `${device ?? directory ?? 'a disk that is not known'}` +
        `${isSafe ? '' : ', and the cluster has no fencing'}`,
      detail: isSafe
        ? 'The cluster does not wait for notify scripts, so the next node may mount the disk before this node has unmounted it.'
        : 'If the nodes share this disk and lose contact, both mount it. That destroys the data. Keepalived has the same risk.',
      at: from.directive.span,
      help: `add ${isSafe ? '' : 'fencing devices and '}a service with \`${block}\` to kp2pcm.yaml; kp2pcm init proposes it`,
    }),
  );
  const isServerManaged = all.some(({ found, units }) => !found && units.some(isNfsServer));
  if (!nfsLine || isServerManaged) return mounts;
  const server = report(storageFindings.nfsServerFound, {
    summary: `the scripts of ${name} check or control an NFS server`,
    detail: 'This plan does not move the exports and the locks of the clients with the VIPs.',
    at: nfsLine.directive.span,
    help:
      `add a service with \`${nfsKey}\` to kp2pcm.yaml; kp2pcm init proposes it, and docs/guide/nfs.md describes the migration` +
      appendSyncGroupAdvice(nfsKey === 'nfs' ? 'nfs-server' : 'nfs-ganesha', name, context),
  });
  return [server, ...mounts];
}
