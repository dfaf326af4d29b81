import { resolve } from 'node:path';
import { listVipsThatIdentifyCluster } from '../../cluster/host-groups.ts';
import { parseIpAddress, toIpAddressKey } from '../../keepalived/words/ip-address.ts';
import type { HostFile } from '../../pipeline/translation-command.ts';
import { resolveRealPath } from '../input/disk-file-tree.ts';
import { findHostsStoredLike } from '../input/find-hosts.ts';
import { parseFileArgumentsIntoNodes } from '../input/inputs.ts';
import { readKeepalivedConfOfHost } from '../input/read-host.ts';
import type { Session } from '../session.ts';
import { loadPreviousPlanIntoSession } from './read-output-directory.ts';

/** A host that has a VIP of an output directory, but whose file that directory has not recorded. */
export interface UnrecordedHost extends HostFile {
  /** The absolute path of the output directory. */
  readonly directory: string;
  readonly vip: string;
}

/**
 * Finds the files of new nodes. Such a file is stored beside the files of an output directory and has one of its VIPs,
 * but no output directory uses it. The paths in the result are absolute.
 * @param commands The command that wrote each output directory, by the absolute path of that directory.
 */
export async function findUnrecordedHosts(commands: ReadonlyMap<string, Session>): Promise<UnrecordedHost[]> {
  const clusters = [...commands].map(([directory, session]) => {
    const { words, io, options } = session;
    const { root, files } = parseFileArgumentsIntoNodes({ words, cwd: io.cwd, nodes: options.nodes }).value;
    return { directory, session, root, files: [...files.values()].flatMap((path) => path ?? []) };
  });
  const recordedFiles = new Set(clusters.flatMap(({ files }) => files.map(resolveRealPath)));
  const readVips = createCachingVipReader();
  const unrecorded: UnrecordedHost[] = [];
  for (const { directory, session, root, files } of clusters) {
    const plan = loadPreviousPlanIntoSession(session, directory).earlierPlan;
    if (!plan || files[0] === undefined || root === '/') continue;
    // plan.json has an outcome for the lines of each included file, and names the file relative to the root.
    const ownFiles = new Set(
      [...new Set(plan.fates.map(({ file }) => `${file}`))].map((file) =>
        resolveRealPath(resolve(root, file)),
      ),
    );
    const vips = plan.instances.flatMap(({ addresses }) =>
      addresses.flatMap(({ address }) => parseIpAddress(address) ?? []),
    );
    for (const host of findHostsStoredLike(files[0], root)) {
      const realPath = resolveRealPath(host.path);
      const isKnown =
        recordedFiles.has(realPath) ||
        ownFiles.has(realPath) ||
        plan.nodes.some(({ name }) => name === host.name);
      if (isKnown) continue;
      const hostVips = await readVips(host, session);
      const shared = vips.find((vip) => hostVips.has(toIpAddressKey(vip)));
      if (shared) unrecorded.push({ ...host, directory, vip: shared.text });
    }
  }
  return unrecorded;
}

/** Returns a function that reads the VIPs of a host. It reads each file once, because many clusters may lie beside it. */
function createCachingVipReader(): (host: HostFile, session: Session) => Promise<ReadonlySet<string>> {
  const vipsByPath = new Map<string, ReadonlySet<string>>();
  return async (file, session) => {
    const cached = vipsByPath.get(file.path);
    if (cached) return cached;
    const { keepalived } = session.options;
    const { host } = await readKeepalivedConfOfHost(file, {
      ...session,
      options: keepalived ? { keepalived } : {},
    });
    const instances = 'instances' in host ? host.instances : [];
    const vips = new Set(instances.flatMap(listVipsThatIdentifyCluster).map(toIpAddressKey));
    vipsByPath.set(file.path, vips);
    return vips;
  };
}
