import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fenceSwitch from './programs/fence_switch?raw';
import hostMirror from './programs/host-mirror.sh?raw';
import image from './programs/image.sh?raw';
import inside from './programs/inside.sh?raw';
import installPackages from './programs/install-packages.sh?raw';
import keeper from './programs/keeper.sh?raw';
import mountCgroups from './programs/mount-cgroups.sh?raw';
import node from './programs/node.sh?raw';
import probe from './programs/probe.py?raw';
import removeCluster from './programs/remove-cluster.sh?raw';
import sbd from './programs/sbd.sh?raw';
import sbdGuard from './programs/sbd-guard.sh?raw';
import service from './programs/service.py?raw';
import standIns from './programs/stand-ins.sh?raw';
import stubActions from './programs/stub-actions.sh?raw';
import supervisor from './programs/supervisor.sh?raw';
import watchdog from './programs/watchdog.py?raw';

/** The programs that build and control the nodes. They are part of the bundle, so that the executable has them too. */
export const harnessPrograms = {
  fence_switch: fenceSwitch,
  'host-mirror.sh': hostMirror,
  'image.sh': image,
  'inside.sh': inside,
  'install-packages.sh': installPackages,
  'keeper.sh': keeper,
  'mount-cgroups.sh': mountCgroups,
  'node.sh': node,
  'probe.py': probe,
  'remove-cluster.sh': removeCluster,
  'sbd.sh': sbd,
  'sbd-guard.sh': sbdGuard,
  'service.py': service,
  'stand-ins.sh': standIns,
  'stub-actions.sh': stubActions,
  'supervisor.sh': supervisor,
  'watchdog.py': watchdog,
} as const;

/** Returns the path in the cache for something that is built from this text. Another text gives another path. */
export function getCachePath(name: string, text: string): string {
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 12);
  const cache = join(process.env['XDG_CACHE_HOME'] || '/var/cache', 'kp2pcm');
  // The image has setuid programs that get no updates, so other users must not reach it.
  mkdirSync(cache, { recursive: true, mode: 0o700 });
  return join(cache, `${name}-${hash}`);
}

/** Returns the path of one of the programs. The first call writes them all into the cache, beside the node image. */
export function getHarnessFilePath(name: keyof typeof harnessPrograms): string {
  const directory = getCachePath('node-programs', JSON.stringify(harnessPrograms));
  if (!existsSync(directory)) {
    const unfinished = mkdtempSync(`${directory}.`);
    try {
      for (const [file, text] of Object.entries(harnessPrograms))
        writeFileSync(join(unfinished, file), text, { mode: 0o755 });
      renameSync(unfinished, directory);
    } catch (error) {
      rmSync(unfinished, { recursive: true, force: true });
      // Another process may have written the same programs meanwhile.
      if (!existsSync(directory)) throw error;
    }
  }
  return join(directory, name);
}
